package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

// ruling applies a decision with a session and returns its outcome.
func (w *world) ruling(c *queuepb.Command) error {
	w.Helper()
	_, err := w.ask(w.tag(c))
	return err
}

func (w *world) remoteIs(device uint64, id string) error {
	w.Helper()
	d := w.Drive(device)
	return w.ruling(&queuepb.Command{Body: &queuepb.Command_Remote{Remote: &queuepb.Remote{
		Device: device, Token: d.Token.message(), Attempt: d.Work.Attempt, Id: id,
	}}})
}

func (w *world) yields(device uint64) error {
	w.Helper()
	d := w.Drive(device)
	return w.ruling(&queuepb.Command{Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{
		Device: device, Token: d.Token.message(), Attempt: d.Work.Attempt, Reason: "connecting-to-device", Detail: "refused",
	}}})
}

// Units that were not announced cannot be reported as printed.
func TestUnannouncedIsVoid(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	id := w.send(submitPages("p", 3, 1, 3))
	if err := w.sent(1, 1, 1); !errors.Is(err, ErrVoid) {
		t.Errorf("progress without an intent: %v", err)
	}
	if err := w.intends(1, &queuepb.Intent{Units: 4}); !errors.Is(err, ErrVoid) {
		t.Errorf("an intent beyond the job: %v", err)
	}
	if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 1}), w.sent(1, 1, 1)); err != nil {
		t.Fatal(err)
	}
	if err := w.intends(1, &queuepb.Intent{Units: 3, Base: 2}); !errors.Is(err, ErrVoid) {
		t.Errorf("an intent counted from unrecorded units: %v", err)
	}
	w.must(cancelJob(id))
	if err := w.intends(1, &queuepb.Intent{Units: 2}); !errors.Is(err, ErrVoid) {
		t.Errorf("an intent of a stopping job: %v", err)
	}
	w.done(1, 1, true, "")
	w.is(id, Canceled, reasonCanceled)
}

func TestRemoteJob(t *testing.T) {
	spooler := func(t *testing.T, policy string) (*world, uint64) {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"ipp://a"}, InDoubt: policy}))
		w.answers(1, &queuepb.Resume{Class: uint32(WholeJob), Formats: []string{"application/pdf"}})
		return w, w.send(submitPages("p", 4, 1, 4))
	}
	doubtful := func(w *world, units uint32) error {
		d := w.Drive(1)
		return w.ruling(&queuepb.Command{Body: &queuepb.Command_Doubtful{Doubtful: &queuepb.Doubtful{
			Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: units, Why: "not found",
		}}})
	}
	t.Run("the first id of an attempt wins", func(t *testing.T) {
		w, id := spooler(t, "")
		if err := w.remoteIs(1, "17"); err != nil {
			t.Fatal(err)
		}
		if err := w.remoteIs(1, "18"); !errors.Is(err, ErrVoid) {
			t.Errorf("a second id: %v", err)
		}
		if err := w.sent(1, 0, 4); err != nil {
			t.Fatal(err)
		}
		w.epoch++
		w.entry()
		w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
		if work := w.Drive(1).Work; work == nil || work.Remote != "17" || work.Sent != 4 {
			t.Errorf("after a takeover the device is at %+v", work)
		}
		w.done(1, 4, false, "")
		w.is(id, Completed, reasonCompleted)
		if a := w.job(id).Attempts[0]; a.Remote != "17" {
			t.Errorf("attempt %v", a)
		}
	})
	t.Run("a job that was never sent cannot be in doubt", func(t *testing.T) {
		w, id := spooler(t, "")
		w.done(1, 4, false, "")
		w.is(id, Processing, reasonPrinting)
		if err := doubtful(w, 0); !errors.Is(err, ErrVoid) {
			t.Errorf("doubt about an attempt without an id: %v", err)
		}
	})
	t.Run("a stopping job gets no id", func(t *testing.T) {
		w := newWorldAt(t, firstVersion) // newer versions end an unsent job at once
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"ipp://a"}}))
		w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
		id := w.submit("p", 1, 1)
		w.must(cancelJob(id))
		if err := w.remoteIs(1, "17"); !errors.Is(err, ErrVoid) {
			t.Errorf("an id for a stopping job: %v", err)
		}
		w.done(1, 0, true, "")
		w.is(id, Canceled, reasonCanceled)
	})
	t.Run("the device lost the job", func(t *testing.T) {
		w, id := spooler(t, "")
		if err := errors.Join(w.remoteIs(1, "17"), doubtful(w, 1)); err != nil {
			t.Fatal(err)
		}
		w.is(id, Held, reasonInDoubt)
		w.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_Printed{Printed: 2}}}})
		if work := w.Drive(1).Work; work == nil || work.Start != 2 || work.Remote != "" {
			t.Errorf("after resolve the device is at %+v", work)
		}
	})
	t.Run("the device lost the job, and it is printed again", func(t *testing.T) {
		w, id := spooler(t, "reprint")
		before := w.Drive(1).Work.Attempt
		if err := errors.Join(w.remoteIs(1, "17"), doubtful(w, 1)); err != nil {
			t.Fatal(err)
		}
		if work := w.Drive(1).Work; work.Attempt == before || work.Start != 1 || work.Remote != "" {
			t.Errorf("the device is at %+v", work)
		}
		if j := w.job(id); j.InDoubt == nil {
			t.Error("the job does not show that a page may be doubled")
		}
	})
	t.Run("the device no longer keeps jobs", func(t *testing.T) {
		w, id := spooler(t, "")
		if err := w.remoteIs(1, "17"); err != nil {
			t.Fatal(err)
		}
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		w.is(id, Held, reasonInDoubt)
	})
}

func TestYield(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a", "socket://b"}, Pool: "ordered"}))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	first := w.send(submitPages("p", 2, 1, 2))
	second := w.send(submitPages("p", 2, 1, 2))
	if err := w.yields(1); err != nil {
		t.Fatal(err)
	}
	w.is(first, Pending, "")
	if d := w.Drive(1); d.Token != (Token{}) || d.Resumed {
		t.Errorf("the device keeps its claim: %+v", d)
	}
	w.drain()
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	if work := w.Drive(2).Work; work == nil || work.Job != first {
		t.Errorf("the other device is at %+v, want job %d", work, first)
	}
	if err := w.intends(2, &queuepb.Intent{Units: 1}); err != nil {
		t.Fatal(err)
	}
	if err := w.yields(2); !errors.Is(err, ErrVoid) {
		t.Errorf("yield of a job that has begun: %v", err)
	}
	w.is(second, Pending, "")
}

// An attempt that began in the middle of a job can be given back. The next one begins there, too.
func TestYieldInTheMiddle(t *testing.T) {
	for policy, start := range map[string]int{"skip": 2, "reprint": 1} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a", "socket://b"}, Pool: "ordered", InDoubt: policy}))
		blind := &queuepb.Resume{Class: uint32(Blind)}
		w.answers(1, blind)
		w.send(submitPages("p", 4, 1, 4))
		if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 1}), w.sent(1, 1, 0), w.intends(1, &queuepb.Intent{Units: 2})); err != nil {
			t.Fatal(err)
		}
		w.answers(1, blind) // the second unit is in doubt
		if err := w.yields(1); err != nil {
			t.Fatal(err)
		}
		w.drain()
		w.answers(2, blind)
		if work := w.Drive(2).Work; work == nil || work.Start != start || work.Printed != start {
			t.Errorf("policy %s: the other device is at %+v, want it to begin after unit %d", policy, work, start)
		}
	}
}

// The printer's job holds the first of three copies of two pages.
func TestRemoteJobOfOneCopy(t *testing.T) {
	begin := func(policy string) (*world, uint64) {
		w := newWorldAt(t, clientVersion)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"ipp://a"}, InDoubt: policy}))
		w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
		id := w.send(submitPages("p", 2, 3, 2))
		d := w.Drive(1)
		m := &queuepb.Remote{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Id: "17", Last: 7}
		if err := w.ruling(&queuepb.Command{Body: &queuepb.Command_Remote{Remote: m}}); !errors.Is(err, ErrVoid) {
			t.Errorf("a job that ends after the last copy: %v", err)
		}
		m.Last = 2
		must(t, w.ruling(&queuepb.Command{Body: &queuepb.Command_Remote{Remote: m}}))
		return w, id
	}
	goesOn := func(w *world, after string) {
		if work := w.Drive(1).Work; work == nil || work.Start != 2 || work.Remote != "" || work.RemoteLast != 0 {
			t.Errorf("after %s, the device is at %+v", after, work)
		}
	}
	w, _ := begin("")
	w.done(1, 1, false, "") // void: a page is missing
	w.done(1, 2, false, "")
	goesOn(w, "the first copy")

	w, id := begin("")
	w.must(cancelJob(id))
	w.done(1, 2, false, "")
	w.is(id, Canceled, reasonCanceled)

	w, _ = begin("skip")
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	goesOn(w, "a doubt")
}
