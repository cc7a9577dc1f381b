package device

import (
	"cmp"
	"slices"
	"strings"

	"printq/queue"
)

// This file says which supplies of a device are low. Lists of printers, the console and mail all ask it.
//
// A supply is low if at most [queue.LowSupply] percent are left, or if the device warns of it. Paper is not a supply.

// NearlyLow is the level, in percent, up to which a device's warning may mean a supply. Levels waver, so a low supply also counts as
// refilled only above it.
const NearlyLow = 25

// A kind is the supplies that some printer-state-reasons keywords warn of, without saying which one.
type kind struct {
	// name and typ stand for a supply that cannot be identified.
	name, typ string
	reasons   []string
	includes  func(typ string) bool
}

var kinds = []kind{
	{"Toner", "toner", []string{"toner-low", "toner-empty"}, func(typ string) bool { return typ == "" || strings.HasPrefix(typ, "toner") }},
	{"Ink, toner or ribbon", "", []string{"marker-supply-low", "marker-supply-empty"}, func(typ string) bool { return !isWaste(typ) }},
	{"Waste container", "waste-toner", []string{"marker-waste-almost-full", "marker-waste-full"}, isWaste},
}

func isWaste(typ string) bool { return strings.HasPrefix(typ, "waste") }

// LowSupplies returns the low supplies in a condition, which may be nil. Their level is negative if it is not known. They must not be changed.
func LowSupplies(c *queue.Condition) (low []*queue.Supply) {
	for _, s := range c.GetSupplies() {
		if s.Level >= 0 && s.Level <= queue.LowSupply {
			low = append(low, s)
		}
	}
	for _, k := range kinds {
		explained := slices.ContainsFunc(low, func(s *queue.Supply) bool { return k.includes(s.Type) })
		if !explained && slices.ContainsFunc(c.GetReasons(), k.warns) {
			low = append(low, k.meant(c.Supplies))
		}
	}
	return low
}

func (k kind) warns(reason string) bool {
	return slices.ContainsFunc(k.reasons, func(r string) bool { return reason == r || strings.HasPrefix(reason, r+"-") })
}

// meant returns the supply that a warning is about: the lowest if that is nearly low, or else the only one without a level.
func (k kind) meant(supplies []*queue.Supply) *queue.Supply {
	var nearlyLow, unmeasured []*queue.Supply
	for _, s := range supplies {
		switch {
		case !k.includes(s.Type):
		case s.Level < 0:
			unmeasured = append(unmeasured, s)
		case s.Level <= NearlyLow:
			nearlyLow = append(nearlyLow, s)
		}
	}
	switch {
	case len(nearlyLow) > 0:
		return slices.MinFunc(nearlyLow, func(a, b *queue.Supply) int { return cmp.Compare(a.Level, b.Level) })
	case len(unmeasured) == 1:
		return unmeasured[0]
	}
	return &queue.Supply{Name: k.name, Type: k.typ, Level: -1}
}
