package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// The jam is cleared before the next leader sees the printer, whose counter shows all four sheets.
func TestCounterAfterJam(t *testing.T) {
	for version, out := range map[uint32]uint32{paperVersion - 1: 4, paperVersion: 1} {
		w := newWorldAt(t, version)
		id := w.announceCounted(5, false)
		must(t, w.sent(1, 1, 4))
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.job(id).Attempts[0].Token, Reason: Jammed}}}))
		w.epoch++
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 104})
		if j := w.job(id); j.Printed != out || (j.InDoubt != nil) != (out < 4) {
			t.Errorf("version %d: %d sheets are out, and %v in doubt", version, j.Printed, j.InDoubt)
		}
	}
}
