package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestFailure(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	id, next := w.submit("p", 3, 1), w.submit("p", 1, 1)
	w.done(1, 2, false, "document-damaged")
	w.is(id, Held, "document-damaged")
	w.is(next, Processing, reasonPrinting)
	w.done(1, 1, false, "")
	w.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_Printed{Printed: 2}}}})
	if k := w.Drive(1).Work; k == nil || k.Start != 2 || k.Printed != 2 {
		t.Errorf("work %+v", k)
	}

	// It starts again at another printer.
	id = w.submit("p", 3, 1)
	w.done(1, 3, false, "")
	w.printed(1, 2)
	w.done(1, 1, false, "document-damaged") // progress never decreases
	if p := w.job(id).Printed; p != 2 {
		t.Errorf("printed %d", p)
	}
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
	w.takeOver(2, nil, "e2")
	w.must(moveJob(id, "q", false))
	if k := w.Drive(2).Work; k == nil || k.Start != 0 || k.Printed != 0 {
		t.Errorf("work %+v", k)
	}
	w.done(2, 1, false, "document-damaged")
	w.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_Done{Done: true}}}})
	w.is(id, Completed, reasonCompleted)
}

// Void decisions change nothing and leave a line (R1, R5).
func TestVoid(t *testing.T) {
	mk := func(f func(w *world, d Drive) *queuepb.Command) func(*world) *queuepb.Command {
		return func(w *world) *queuepb.Command { return w.tag(f(w, w.Drive(1))) }
	}
	done := func(d Drive, attempt uint64, units uint32, stopped bool) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{Device: 1, Token: d.Token.message(), Attempt: attempt, Units: units, Stopped: stopped}}}
	}
	for name, make := range map[string]func(*world) *queuepb.Command{
		"tag of an older term": func(w *world) *queuepb.Command {
			c := done(w.Drive(1), w.Drive(1).Work.Attempt, 2, false)
			c.Term = w.epoch - 1
			return c
		},
		"no tag":          func(w *world) *queuepb.Command { return done(w.Drive(1), w.Drive(1).Work.Attempt, 2, false) },
		"another token":   mk(func(w *world, d Drive) *queuepb.Command { d.Token.Index--; return done(d, d.Work.Attempt, 2, false) }),
		"no token":        mk(func(w *world, d Drive) *queuepb.Command { d.Token = Token{}; return done(d, d.Work.Attempt, 2, false) }),
		"another attempt": mk(func(w *world, d Drive) *queuepb.Command { return done(d, d.Work.Attempt-1, 2, false) }),
		"not all out":     mk(func(w *world, d Drive) *queuepb.Command { return done(d, d.Work.Attempt, 1, false) }),
		"too many out":    mk(func(w *world, d Drive) *queuepb.Command { return done(d, d.Work.Attempt, 3, false) }),
		"nobody asked":    mk(func(w *world, d Drive) *queuepb.Command { return done(d, d.Work.Attempt, 1, true) }),
		"second resume":   mk(func(w *world, d Drive) *queuepb.Command { return resume(1, d.Token, nil, "e2") }),
		"nothing to close": mk(func(w *world, d Drive) *queuepb.Command {
			return &queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: 1, Token: d.Token.message()}}}
		}),
		"claim of no device": mk(func(w *world, d Drive) *queuepb.Command { return claim(9) }),
		"progress beyond": mk(func(w *world, d Drive) *queuepb.Command {
			return &queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 3}}}
		}),
		"unknown": mk(func(w *world, d Drive) *queuepb.Command { return &queuepb.Command{} }),
	} {
		t.Run(name, func(t *testing.T) {
			w := setUp(t, nil)
			w.submit("p", 2, 1)
			w.drain()
			digest, before := w.Digest(), w.Stats().Void
			r := w.entry(make(w))
			if len(r.Lines) != 1 || !strings.Contains(string(r.Lines[0].JSON), `"type":"void"`) {
				t.Errorf("lines %v", r.Lines)
			}
			if w.Digest() != digest || w.Stats().Void != before+1 || len(r.Devices)+len(r.Jobs) != 0 {
				t.Errorf("a void decision changed devices %v and jobs %v", r.Devices, r.Jobs)
			}
		})
	}
}

func TestClaimTravelsAlone(t *testing.T) {
	w := setUp(t, nil)
	before := w.Drive(1).Token
	w.entry(w.tag(claim(1)), w.tag(claim(1)))
	if after := w.Drive(1).Token; after != before {
		t.Errorf("token went from %v to %v", before, after)
	}
}

// If a print head is cut off while its job is being canceled, only the current unit is in doubt.
func TestUnclearClose(t *testing.T) {
	w := setUp(t, nil)
	id := w.submit("p", 5, 1)
	w.must(cancelJob(id))
	d := w.Drive(1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 2, Stopped: true, Unclear: true,
	}}}))
	w.is(id, Canceled, reasonCanceled)
	if j := w.job(id); j.InDoubt.GetFrom() != 3 || j.InDoubt.GetLast() != 3 {
		t.Errorf("in doubt: %v", j.InDoubt)
	}
}

func TestBegan(t *testing.T) {
	w := setUp(t, nil)
	id := w.submit("p", 2, 1)
	began := w.now.UnixNano()
	w.now = w.now.Add(1e9)
	w.must(holdJob(id))
	w.done(1, 1, true, "")
	w.drain()
	w.must(releaseJob(id))
	w.done(1, 2, false, "")
	w.drain()
	if j := w.job(id); j.Began != began || j.State != uint32(Completed) {
		t.Errorf("it began at %d, want %d: %v", j.Began, began, j)
	}
}
