package dialect

import (
	"fmt"
	"testing"
)

// The first three cases have the values that owners have recorded from a QL-820NWB.
func TestQLState(t *testing.T) {
	for want, values := range map[string]map[int]byte{
		" false QL-820NWB 62x0 red=true":              {10: 62, 11: 0x0a, 14: 0x23, 25: 0x81},
		"media-empty false QL-820NWB 0x0 red=false":   {25: 1},
		"cover-open false QL-820NWB 0x0 red=false":    {9: 0x10, 18: 2, 25: 1},
		"media-empty true QL-820NWB 62x29 red=false":  {8: 2, 10: 62, 17: 29, 18: 2, 19: 1},
		"media-needed false QL-820NWB 70x0 red=false": {10: 70},
		"other false QL-820NWB 62x0 red=false":        {10: 62, 9: 0x80},
		" true QL-1100 102x153 red=false":             {4: 'C', 10: 102, 11: 0x4b, 17: 153, 18: 1},
	} {
		block := append([]byte("\x80\x20B4A0\x04"), make([]byte, 25)...)
		for offset, value := range values {
			block[offset] = value
		}
		s := QL.StateIn(append([]byte("\x80noise"), block...))
		if got := fmt.Sprintf("%s %t %v", s.Reason(), s.Busy, s.QL); got != want || QL.StateIn(block[:31]) != nil {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
