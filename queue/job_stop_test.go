package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

func TestStopping(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
	id := w.submit("p", 3, 1)
	w.must(holdJob(id))
	w.is(id, Processing, reasonStopping)
	if _, err := w.ask(releaseJob(id)); !errors.Is(err, ErrState) {
		t.Errorf("release while stopping: %v", err)
	}
	if _, err := w.ask(moveJob(id, "q", false)); !errors.Is(err, ErrState) {
		t.Errorf("move while holding: %v", err)
	}
	w.done(1, 1, true, "")
	w.is(id, Held, reasonHold)
	if a := w.job(id).Attempts[0]; a.Printed != 1 || a.Outcome != "held" {
		t.Errorf("attempt %v", a)
	}
	w.must(releaseJob(id))
	if k := w.Drive(1).Work; k.Printed != 0 || k.Start != 0 {
		t.Errorf("the new attempt begins at %+v", k)
	}
	w.must(moveJob(id, "q", false))
	w.must(cancelJob(id)) // overrides the hold
	w.done(1, 2, true, "")
	w.is(id, Canceled, reasonCanceled)

	id = w.submit("p", 3, 1)
	w.must(cancelJob(id))
	w.done(1, 3, true, "")
	w.is(id, Completed, reasonCompleted)
}

func TestForcedMove(t *testing.T) {
	w := setUp(t, nil)
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
	id, next := w.submit("p", 3, 1), w.submit("p", 1, 1)
	attempt := w.Drive(1).Work.Attempt
	w.printed(1, 1)
	w.epoch++
	w.entry()
	w.must(moveJob(id, "q", true))
	w.is(id, Pending, "")
	if j := w.job(id); j.Printer != "q" || j.InDoubt == nil || j.InDoubt.From != 2 || j.InDoubt.To != 3 || j.Attempts[0].Outcome != reasonInDoubt {
		t.Errorf("moved job: %v", j)
	}
	w.takeOver(1, &queuepb.Mark{Attempt: attempt, Copy: 1, Page: 2}, "e1")
	if d := w.Drive(1); d.Closing != attempt || d.Work != nil {
		t.Fatalf("drive %+v", d)
	}
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: 1, Token: w.Drive(1).Token.message(), Attempt: attempt}}}))
	if d := w.Drive(1); d.Closing != 0 || d.Work == nil || d.Work.Job != next {
		t.Fatalf("drive %+v", d)
	}

	// A device that is alive after all also has to close the attempt first.
	attempt = w.Drive(1).Work.Attempt
	w.must(moveJob(next, "q", true))
	w.submit("p", 1, 1)
	if d := w.Drive(1); d.Closing != attempt || d.Work != nil {
		t.Fatalf("drive %+v", d)
	}
}
