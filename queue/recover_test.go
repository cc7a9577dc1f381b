package queue

import (
	"cmp"
	"testing"

	"printq/queue/queuepb"
)

// TestResumeMark checks how a job of two pages and two copies goes on after a resume, by recorded progress and mark (R4).
func TestResumeMark(t *testing.T) {
	const self = 1000 // stands for the current attempt
	for _, c := range []struct {
		name     string
		version  uint32 // 0: the newest
		recorded uint32
		mark     *queuepb.Mark
		epoch    string
		policy   string
		stopping *queuepb.Command

		state   JobState
		reason  string
		printed uint32
		closing bool
		bound   bool
	}{
		{name: "goes on after the mark", recorded: 1, mark: &queuepb.Mark{Attempt: self, Copy: 2, Page: 1}, state: Processing, reason: reasonPrinting, printed: 3, bound: true},
		{name: "at the mark recorded", recorded: 3, mark: &queuepb.Mark{Attempt: self, Copy: 2, Page: 1}, state: Processing, reason: reasonPrinting, printed: 3, bound: true},
		{name: "everything out, closed", mark: &queuepb.Mark{Attempt: self, Copy: 2, Page: 2, Closed: true}, state: Completed, reason: reasonCompleted, printed: 4},
		{name: "everything out, open", mark: &queuepb.Mark{Attempt: self, Copy: 2, Page: 2}, state: Completed, reason: reasonCompleted, printed: 4, closing: true},
		{name: "of an earlier attempt, closed", mark: &queuepb.Mark{Attempt: 1, Copy: 1, Page: 2, Closed: true}, state: Processing, reason: reasonPrinting, bound: true},
		{name: "of an earlier attempt, open", mark: &queuepb.Mark{Attempt: 1, Copy: 1, Page: 2}, state: Processing, reason: reasonPrinting, closing: true, bound: true},
		{name: "empty", mark: nil, state: Processing, reason: reasonPrinting, bound: true},
		{name: "of an earlier attempt, below the record", recorded: 1, mark: &queuepb.Mark{Attempt: 1, Copy: 1, Page: 2, Closed: true}, state: Held, reason: reasonInDoubt, printed: 1},
		{name: "below the record", recorded: 3, mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 2}, state: Held, reason: reasonInDoubt, printed: 3, closing: true},
		{name: "of an attempt that was never given", mark: &queuepb.Mark{Attempt: 5000, Copy: 1, Page: 1}, state: Stopped, reason: reasonRecovering, bound: true},
		{name: "of another epoch", recorded: 2, mark: &queuepb.Mark{}, epoch: "e2", state: Held, reason: reasonInDoubt, printed: 2},
		{name: "of another epoch, nothing recorded", mark: &queuepb.Mark{}, epoch: "e2", state: Held, reason: reasonInDoubt},
		{name: "that does not map: copy", mark: &queuepb.Mark{Attempt: self, Copy: 3, Page: 1}, state: Held, reason: reasonInDoubt, closing: true},
		{name: "that does not map: page", mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 3}, state: Held, reason: reasonInDoubt, closing: true},
		{name: "another epoch, policy reprint", policy: "reprint", recorded: 1, epoch: "e2", state: Processing, reason: reasonPrinting, printed: 1, bound: true},
		{name: "another epoch, policy skip", policy: "skip", recorded: 1, epoch: "e2", state: Completed, reason: reasonWarnings, printed: 4},
		{name: "another epoch, policy skip, version 12", version: paperVersion - 1, policy: "skip", recorded: 1, epoch: "e2", state: Processing, reason: reasonPrinting, printed: 2, bound: true},
		{name: "another epoch, policy skip, last unit", policy: "skip", recorded: 3, epoch: "e2", state: Completed, reason: reasonWarnings, printed: 4},
		{name: "closed early, stopping", stopping: cancelJob(1), mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 1, Closed: true}, state: Canceled, reason: reasonCanceled, printed: 1},
		{name: "closed early, holding", stopping: holdJob(1), mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 1, Closed: true}, state: Held, reason: reasonHold, printed: 1},
		{name: "closed before its first page, stopping", stopping: cancelJob(1), mark: &queuepb.Mark{Attempt: self, Closed: true}, state: Canceled, reason: reasonCanceled},
		{name: "everything out though stopping", stopping: cancelJob(1), mark: &queuepb.Mark{Attempt: self, Copy: 2, Page: 2, Closed: true}, state: Completed, reason: reasonCompleted, printed: 4},
		{name: "open and stopping", stopping: cancelJob(1), mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 1}, state: Processing, reason: reasonStopping, printed: 1, bound: true},
		{name: "closed early, nobody asked", mark: &queuepb.Mark{Attempt: self, Copy: 1, Page: 1, Closed: true}, state: Held, reason: reasonClosed, printed: 1},
		{name: "in doubt while canceled", stopping: cancelJob(1), epoch: "e2", state: Canceled, reason: reasonCanceled},
		{name: "in doubt while held", stopping: holdJob(1), policy: "reprint", epoch: "e2", state: Held, reason: reasonInDoubt},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := setUpAt(t, cmp.Or(c.version, Version), &queuepb.PrinterSettings{InDoubt: c.policy})
			w.submit("p", 2, 2)
			attempt := w.Drive(1).Work.Attempt
			if c.recorded > 0 {
				w.printed(1, c.recorded)
			}
			w.epoch++
			w.entry()
			w.is(1, Stopped, reasonRecovering)
			if c.stopping != nil {
				w.must(c.stopping)
			}
			if c.mark.GetAttempt() == self {
				c.mark.Attempt = attempt
			}
			if c.epoch == "" {
				c.epoch = "e1"
			}
			w.takeOver(1, c.mark, c.epoch)
			w.drain()
			w.is(1, c.state, c.reason)
			if p := w.job(1).Printed; p != c.printed {
				t.Errorf("printed %d, want %d", p, c.printed)
			}
			d := w.Drive(1)
			if closing := d.Closing != 0; closing != c.closing || closing && d.Closing != c.mark.Attempt {
				t.Errorf("closing %d, want %v", d.Closing, c.closing)
			}
			if (d.Work != nil) != c.bound {
				t.Errorf("work %+v, want %v", d.Work, c.bound)
			}
		})
	}
}

// A print head that was cut off reports the unit in doubt.
func TestUnclearMark(t *testing.T) {
	w := setUp(t, nil)
	id := w.submit("p", 5, 1)
	w.printed(1, 2)
	w.epoch++
	w.entry()
	w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 3, Unclear: true}, "e1")
	w.is(id, Held, reasonInDoubt)
	if j := w.job(id); j.Printed != 3 || j.InDoubt.GetFrom() != 4 || j.InDoubt.GetLast() != 4 {
		t.Errorf("%d out, in doubt %v", j.Printed, j.InDoubt)
	}
	if d := w.Drive(1); d.Closing == 0 || d.Work != nil {
		t.Errorf("the attempt is not closed first: %+v", d)
	}
}

// If the disks are rolled back to before a document's Plan, the mark of its first sheet looks like that of the whole
// document, except that the attempt is open.
func TestMarkOfAForgottenPlan(t *testing.T) {
	w := setUp(t, nil)
	id := w.send(submitPages("p", 1, 1, 2))
	w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 1}, "e1")
	w.is(id, Held, reasonInDoubt)
}
