package device

import (
	"testing"

	"printq/internal/decision/decisiontest"
)

func TestFlightIsCertainOnlyIfTheCountAddsUp(t *testing.T) {
	var f Flight
	var out, rise, perUnit int
	small := func(n *int) decisiontest.Choice { return decisiontest.OneOf(n, 0, 1, 2, 3, 4) }
	for range decisiontest.Combinations(&f, small(&f.From), small(&f.Whole), small(&f.Sent), small(&out), small(&rise), small(&perUnit)) {
		arrived := max(f.Whole, out)
		if arrived < f.From || arrived > f.Sent {
			continue
		}
		want := perUnit > 0 && rise == (arrived-f.From)*perUnit
		if units, certain := f.Pages(out, uint64(rise), perUnit); units != arrived || certain != want {
			t.Fatalf("%+v.Pages(%d, %d, %d) = %d, %v", f, out, rise, perUnit, units, certain)
		}
		want = arrived <= f.From+rise && f.From+rise <= f.Sent
		if units, certain := f.Labels(out, uint64(rise)); units != f.From+rise || certain != want {
			t.Fatalf("%+v.Labels(%d, %d) = %d, %v", f, out, rise, units, certain)
		}
	}
}
