package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// Release 0.13 took labels with a background for one batch. Every answer with came_out that it accepted still prints the same labels.
func TestPartialWithABackground(t *testing.T) {
	answer := func(version, out uint32, partial string) [3]uint32 {
		w := newWorldAt(t, version)
		w.blindPrinter(&queuepb.PrinterSettings{}, 1)
		units, runs := uint32(10), []*queuepb.Quantity(nil)
		if version == PaperVersion {
			units, runs = 1, []*queuepb.Quantity{formats(1, 10, "one-document")}
		}
		doc := document(formatZPL, units, 3, 10)
		intake := doc.GetSubmit().Intake
		intake.Edition, intake.Quantities, intake.Layered = Edition(version), runs, version >= OwnerVersion
		w.send(doc)
		w.breakAt(1, units*3/2+1) // in the second copy
		w.must(cameOut(out, partial))
		check(w, w.State)
		g := ProgressOf(w.job(1))
		return [...]uint32{g.Out, g.LeftOut, g.Total}
	}
	for _, partial := range []string{partialReprint, partialSkip} {
		for _, out := range []uint32{0, 4, 10, 14} {
			if got, want := answer(OwnerVersion, out, partial), answer(PaperVersion, out, partial); got != want {
				t.Errorf("%s after %d labels: out, left out and total are %v, want %v", partial, out, got, want)
			}
		}
	}
	if got := answer(OwnerVersion, 14, ""); got != [...]uint32{14, 0, 30} {
		t.Errorf("without partial: out, left out and total are %v", got)
	}
}
