package queue

import "slices"

// A Durability says which members must have stored a job before its client is told that the job is accepted. The state machine only
// records the setting. The member that responds to the client does the waiting.
type Durability string

// The durabilities, the weakest first.
const (
	ByMajority Durability = ""
	InAllZones Durability = "zones" // a majority, and at least one member in each zone
	ByAll      Durability = "all"
)

var durabilities = []Durability{ByMajority, InAllZones, ByAll}

// Or returns the stronger of two durabilities.
func (d Durability) Or(other Durability) Durability {
	return durabilities[max(slices.Index(durabilities, d), slices.Index(durabilities, other), 0)]
}

// Durability returns the durability that a printer's settings require.
func (s *State) Durability(printer string) Durability {
	return Durability(s.printers[printer].settings().GetDurability())
}
