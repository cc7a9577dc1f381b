package sgd

import (
	"regexp"
	"strconv"
)

// HostIdentification is the ZPL command that asks for an Identity. It is the one query here that is not Set/Get/Do: its answer
// shows that the printer is in ZPL mode.
const HostIdentification = "~HI\r\n"

// An Identity is the answer to HostIdentification.
type Identity struct {
	Model, Firmware string
	// DPI is 0 if the printer names no known resolution.
	DPI int
}

// identity matches model, firmware and dots per millimeter. The letter tells it from an answer to ~HS.
var identity = regexp.MustCompile("\x02([^,\x02\x03]*), *([A-Za-z][^,\x02\x03]*), *([0-9]*)")

// FindIdentity returns the first Identity in what a printer has sent.
func FindIdentity(said string) (id Identity, ok bool) {
	m := identity.FindStringSubmatch(said)
	if m == nil {
		return Identity{}, false
	}
	dots, _ := strconv.Atoi(m[3])
	return Identity{m[1], m[2], map[int]int{6: 152, 8: 203, 12: 300, 24: 600}[dots]}, true
}
