package ipp

import (
	"crypto/sha256"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"printq/node"
)

// maxTypes bounds a typeCache, which starts over when it is full.
const maxTypes = 1 << 15

// A typeCache remembers the bits of printer-type that depend on a printer's capabilities, by a hash of all that decides them.
// lpstat -p requests that attribute of every printer, even if it shows only one, and capabilities would take most of the time.
type typeCache struct {
	mu   sync.Mutex // guards bits
	bits map[[sha256.Size]byte]int
}

// printerType returns CUPS's printer-type (cups_ptype_t).
func (t *typeCache) printerType(p *node.PrinterStatus) int {
	const black, copies, collates = 0x0004, 0x0040, 0x0080
	return black | copies | collates | t.capabilityBits(p) | bitIf(p.Default, 0x20000) | bitIf(p.Rejecting, 0x80000)
}

func (t *typeCache) capabilityBits(p *node.PrinterStatus) int {
	inputs := fmt.Appendf(nil, "%d %t %q %q %q %q", p.Edition, p.Route.Redirected, p.GetDescription().GetMedia(), p.Settings.Defaults, p.Offers(), p.Route.Limits.Offers)
	for _, d := range p.Devices {
		inputs, _ = proto.MarshalOptions{Deterministic: true}.MarshalAppend(append(inputs, 0), d) // the state has stored the same record
	}
	key := sha256.Sum256(inputs)
	t.mu.Lock()
	defer t.mu.Unlock()
	bits, known := t.bits[key]
	if !known {
		if t.bits == nil || len(t.bits) == maxTypes {
			t.bits = map[[sha256.Size]byte]int{}
		}
		c := capabilitiesOf(p)
		bits = bitIf(c.color, 0x0008) | bitIf(c.duplex(), 0x0010)
		t.bits[key] = bits
	}
	return bits
}

func bitIf(set bool, bit int) int {
	if set {
		return bit
	}
	return 0
}
