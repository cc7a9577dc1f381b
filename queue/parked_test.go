package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// A parked job is stopped, and never in doubt.
func TestParkedJob(t *testing.T) {
	for name, c := range map[string]struct {
		act    func(*world)
		state  JobState
		reason string
	}{
		"new leader":  {func(w *world) { w.epoch++; w.entry() }, Stopped, reasonStopped},
		"new agent":   {func(w *world) { w.takeOver(1, &queuepb.Mark{Closed: true}, "e2") }, Processing, reasonPrinting},
		"new address": {func(w *world) { w.must(replacing("p", "tray:/new")) }, Pending, ""},
		"pause":       {func(w *world) { w.must(pausing("p", true)) }, Pending, ""},
		"cancel":      {func(w *world) { w.must(cancelJob(1)) }, Canceled, reasonCanceled},
		"forced move": {func(w *world) { w.must(moveJob(1, "q", true)) }, Processing, reasonPrinting},
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			id, d := w.submit("p", 2, 1), w.devices[1]
			w.reports(1, Offline)
			w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{Device: 1, Token: d.Token, Attempt: d.Attempt, Reason: Offline}}}))
			w.done(1, 0, true, "")
			w.is(id, Stopped, reasonStopped)
			if drive := w.Drive(1); drive.Work != nil || !drive.Wanted {
				t.Errorf("the driver sees %+v", drive)
			}
			j := w.jobs[id]
			c.act(w)
			if w.is(id, c.state, c.reason); j.InDoubt != nil {
				t.Errorf("in doubt: %v", j.InDoubt)
			}
		})
	}
}
