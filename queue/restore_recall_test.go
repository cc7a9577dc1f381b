package queue

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// recalls lets a device answer as the one that cluster c1 knew, and then as the changes say.
func (w *world) recalls(device uint64, changes ...func(*queuepb.Resume)) {
	w.Helper()
	w.entry(w.tag(claim(device)))
	c := resume(device, w.Drive(device).Token, &queuepb.Mark{Closed: true}, "e1")
	for _, change := range changes {
		change(c.GetResume())
	}
	w.entry(w.tag(c))
	check(w, w.State)
	w.drain()
}

func listing(traces ...*queuepb.Trace) func(*queuepb.Resume) {
	return func(m *queuepb.Resume) { m.Traces, m.AllTraces = traces, true }
}

func marked(mark *queuepb.Mark) func(*queuepb.Resume) {
	return func(m *queuepb.Resume) { m.Mark = mark }
}

func spooled(traces ...*queuepb.Trace) func(*queuepb.Resume) {
	return func(m *queuepb.Resume) { m.Class, m.Epoch, m.Traces = uint32(WholeJob), "", traces }
}

// adopted answers as a device that has begun a new epoch for cluster c2.
func adopted(m *queuepb.Resume) { m.Epoch, m.Cluster = "e2", "c2" }

// findings returns the finding of each restored job, oldest first, and the units that it would go on after.
func (w *world) findings() (list []string) {
	for j := range w.LiveJobs(0) {
		list = slices.Insert(list, 0, fmt.Sprint(FindingOf(j.Restored), " ", j.Start))
	}
	return list
}

func (w *world) finds(want ...string) {
	w.Helper()
	if got := w.findings(); !slices.Equal(got, want) {
		w.Errorf("findings %q, want %q", got, want)
	}
}

// Job 1 is printing in the backup, with two pages in two copies, and job 2 waits.
func TestRecall(t *testing.T) {
	const attempt, later = 9, 20
	at := func(copy, page uint32) *queuepb.Mark { return &queuepb.Mark{Attempt: attempt, Copy: copy, Page: page} }
	trace := func(job, attempt uint64, copy, page uint32) *queuepb.Trace {
		return &queuepb.Trace{Job: job, Attempt: attempt, Copy: copy, Page: page, Whole: copy == 2 && page == 2}
	}
	type answer = []func(*queuepb.Resume)
	for _, c := range []struct {
		name     string
		recorded uint32
		answer
		first, second string
	}{
		{"list: nothing", 0, answer{listing()}, "not-printed 0", "not-printed 0"},
		{"list: some more", 1, answer{listing(trace(1, attempt, 2, 1))}, "not-printed 3", "not-printed 0"},
		{"list: the plan may be lost", 0, answer{listing(trace(1, attempt, 1, 1))}, "partly-printed 0", "not-printed 0"},
		{"list: another attempt", 1, answer{listing(trace(1, later, 1, 1))}, "partly-printed 1", "not-printed 0"},
		{"list: no unit of the job", 1, answer{listing(trace(1, attempt, 1, 3))}, "partly-printed 1", "not-printed 0"},
		{"list: all, and the next", 0, answer{listing(trace(1, attempt, 2, 2), trace(2, later, 1, 1))}, "printed 4", "partly-printed 0"},
		{"list: a job that is lost", 0, answer{listing(trace(3, later, 2, 2))}, "not-printed 0", "not-printed 0"},
		{"list: too long", 0, answer{
			listing(slices.Repeat([]*queuepb.Trace{{Job: 3}}, MaxTraces+1)...), marked(&queuepb.Mark{Attempt: later}),
		}, "unknown 0", "unknown 0"},
		{"list: another epoch", 1, answer{listing(), func(m *queuepb.Resume) { m.Epoch = "e2" }}, "unknown 1", "unknown 0"},
		{"list: another device", 1, answer{listing(), func(m *queuepb.Resume) { m.Identity = "new" }}, "unknown 1", "unknown 0"},
		{"list: adopted since", 0, answer{listing(trace(1, attempt, 2, 2)), func(m *queuepb.Resume) { m.Cluster = "c9" }}, "printed 4", "unknown 0"},
		{"mark: not begun", 0, nil, "not-printed 0", "not-printed 0"},
		{"mark: closed before it began", 0, answer{marked(at(0, 0))}, "not-printed 0", "not-printed 0"},
		{"mark: some more", 1, answer{marked(at(1, 2))}, "not-printed 2", "not-printed 0"},
		{"mark: all", 1, answer{marked(at(2, 2))}, "printed 4", "not-printed 0"},
		{"mark: the plan may be lost", 0, answer{marked(at(1, 1))}, "partly-printed 0", "not-printed 0"},
		{"mark: cut off", 1, answer{marked(&queuepb.Mark{Attempt: attempt, Copy: 1, Page: 2, Unclear: true})}, "partly-printed 1", "not-printed 0"},
		{"mark: a later attempt", 1, answer{marked(&queuepb.Mark{Attempt: later, Copy: 1, Page: 1})}, "unknown 1", "unknown 0"},
		{"spooler: all sides", 0, answer{spooled(&queuepb.Trace{Job: 1, Attempt: attempt, Sides: 4})}, "printed 4", "unknown 0"},
		{"spooler: fewer sides", 0, answer{spooled(&queuepb.Trace{Job: 1, Attempt: attempt, Sides: 3})}, "partly-printed 0", "unknown 0"},
		{"blind", 1, answer{func(m *queuepb.Resume) { m.Class = uint32(Blind) }}, "unknown 1", "unknown 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := trays(t)
			w.send(submitPages("p", 2, 2, 2))
			w.send(submitPages("p", 2, 2, 2))
			w.printed(1, c.recorded)
			w.restore("c2")
			if got, want := *w.Drive(1).Recall, (Recall{Cluster: "c1", Attempt: attempt, Job: 2, Epoch: "e1"}); got != want {
				t.Fatalf("the device is asked %+v, want %+v", got, want)
			}
			w.recalls(2, listing())
			w.recalls(1, c.answer...)
			w.finds(c.first, c.second)
		})
	}
}

// A job that was only waiting in the copy, and that a device has begun since, is not printed inside another.
func TestTraceReserves(t *testing.T) {
	for _, c := range []struct {
		name   string
		aside  bool
		first  uint64
		inside []uint64
	}{{"it keeps the device", false, 0, nil}, {"it names who got inside", true, 2, []uint64{2}}} {
		t.Run(c.name, func(t *testing.T) {
			w := trays(t)
			w.must(pausing("p", true))
			long, short := w.submit("p", 15, 1), w.submit("p", 2, 1)
			w.restore("c2")
			w.recalls(2, listing())
			w.recalls(1, listing(&queuepb.Trace{Job: long, Attempt: 20, Copy: 1, Page: 2}))
			w.must(pausing("p", false))
			w.must(releaseJob(short))
			w.must(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
			w.recalls(1, adopted)
			if c.aside {
				w.must(stepAside(long, 0))
			}
			if w.prints(c.first); c.aside {
				w.done(1, 2, false, "")
			}
			w.must(resolveJob(long, 2, 0))
			if w.prints(long); !slices.Equal(w.job(long).Inside, c.inside) {
				t.Errorf("inside it are %v, want %v", w.job(long).Inside, c.inside)
			}
		})
	}
}

// Two devices of a pool begin their jobs in one entry, so both marks have the same attempt.
func TestMarkIsOfItsOwnJob(t *testing.T) {
	w := setUp(t, &queuepb.PrinterSettings{Devices: []string{"head://a", "head://b"}})
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e1")
	w.must(pauseP())
	w.submit("p", 3, 1)
	w.submit("p", 3, 1)
	w.must(resumeP())
	attempt := w.at
	w.printed(1, 1)
	w.printed(2, 1)
	w.restore("c2")
	w.recalls(2, marked(&queuepb.Mark{Attempt: attempt, Copy: 1, Page: 3, Closed: true}))
	w.finds("unanswered 1", "printed 3")
	w.recalls(1, marked(&queuepb.Mark{Attempt: attempt, Copy: 1, Page: 2}))
	w.finds("not-printed 2", "printed 3")
}

func TestRecallOfATrayThatPrintedForALostLog(t *testing.T) {
	w := trays(t)
	w.takeOver(1, &queuepb.Mark{Attempt: 50, Closed: true}, "e1")
	w.submit("p", 1, 1)
	w.submit("p", 1, 1)
	w.restore("c2")
	w.recalls(2, listing())
	w.recalls(1, listing(&queuepb.Trace{Job: 1, Attempt: 50, Copy: 1, Page: 1, Whole: true}))
	w.finds("partly-printed 0", "unknown 0")
}

// A job waits for the trays of other printers, but not for devices that cannot list what was moved to them.
func TestRecallAwaitsTrays(t *testing.T) {
	remove := func(printer string) func(*world) {
		return func(w *world) { w.must(setPrinter(printer, &queuepb.PrinterSettings{})) }
	}
	for _, c := range []struct {
		name string
		then func(*world)
		want string
	}{
		{"only its own answers", func(w *world) { w.recalls(1, listing()) }, "unanswered 0"},
		{"only the other answers", func(w *world) { w.recalls(2, listing()) }, "unanswered 0"},
		{"both answer", func(w *world) { w.recalls(1, listing()); w.recalls(2, listing()) }, "not-printed 0"},
		{"it was moved", func(w *world) { w.recalls(2, listing(&queuepb.Trace{Job: 1, Whole: true})) }, "printed 1"},
		{"the other is removed", func(w *world) { w.recalls(1, listing()); remove("q")(w) }, "unknown 0"},
		{"its own is removed", remove("p"), "unknown 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := trays(t)
			w.must(setPrinter("r", &queuepb.PrinterSettings{Devices: []string{"head://r"}}))
			w.must(pauseP())
			w.submit("p", 1, 1)
			w.restore("c2")
			c.then(w)
			w.drain()
			w.finds(c.want)
		})
	}
}

// A job prints once it is released and its printer is adopted, in either order. The device answers before it is adopted.
func TestAdoptAfterRestore(t *testing.T) {
	for _, adoptsFirst := range []bool{false, true} {
		w := trays(t)
		w.submit("p", 3, 1)
		w.printed(1, 1)
		attempt := w.Drive(1).Work.Attempt
		w.restore("c2")
		w.submit("p", 1, 1)
		if adoptsFirst {
			w.must(adoptPrinter("p"))
		}
		if d := w.Drive(1); d.Adopt || d.Recall == nil || d.Stopped {
			t.Errorf("before it has answered: %+v", d)
		}
		w.recalls(1, marked(&queuepb.Mark{Attempt: attempt, Copy: 1, Page: 2}))
		if d := w.Drive(1); d.Adopt != adoptsFirst || d.Recall != nil || d.Stopped == adoptsFirst {
			t.Errorf("after it has answered: %+v", d)
		}
		if adoptsFirst {
			w.recalls(1, adopted)
			w.prints(0)
			w.must(releaseJob(1))
		} else {
			w.must(releaseJob(1))
			w.prints(0)
			w.must(adoptPrinter("p"))
			w.recalls(1, adopted)
		}
		if w.prints(1); w.Drive(1).Work.Start != 2 {
			t.Errorf("the job goes on after unit %d", w.Drive(1).Work.Start)
		}
	}
}

func TestDecisionsAboutRestoredJobs(t *testing.T) {
	release := setJob(1, func(m *queuepb.SetJob) { m.Hold = new(false) })
	for _, c := range []struct {
		whole   bool
		command *queuepb.Command
		state   JobState
		reason  string
		start   uint32
	}{
		{true, releaseJob(1), Completed, reasonCompleted, 3},
		{true, release, Completed, reasonCompleted, 3},
		{true, resolveJob(1, 1, 0), Pending, "", 1},
		{false, startOverJob(1), Pending, "", 0},
		{false, moveAnew(1, "q", false), Held, reasonHold, 0},
		{false, resolveJob(1, 2, 0), Pending, "", 2},
		{false, holdJob(1), Held, Restored, 0},
		{false, moveJob(1, "q", false), Held, Restored, 0},
		{false, cancelJob(1), Canceled, reasonCanceled, 0},
	} {
		w := trays(t)
		w.must(pauseP())
		w.submit("p", 3, 1)
		w.restore("c2")
		w.recalls(1, listing(&queuepb.Trace{Job: 1, Attempt: 20, Copy: 1, Page: 2, Whole: c.whole}))
		w.must(c.command)
		w.is(1, c.state, c.reason)
		if j := w.job(1); j.Start != c.start || (j.Restored != nil) != (c.reason == Restored) {
			t.Errorf("after %v: %v", c.command, j)
		}
	}
}

// The sentence names the last sheet only while a single attempt is known to have left paper.
func TestSentenceOfAJobThatHadFailed(t *testing.T) {
	traces := []*queuepb.Trace{{Job: 1, Attempt: 20, Copy: 2, Page: 2}, {Job: 1, Attempt: 30, Copy: 1, Page: 1}}
	for i, part := range []string{"it up to sheet 2 of copy 2", "some or all of it"} {
		w := trays(t)
		w.submit("p", 3, 2)
		w.done(1, 4, true, "document-damaged")
		w.restore("c2")
		w.recalls(1, listing(traces[:i+1]...))
		want := "restored, and was held before: device tray:/p has printed " + part + "; count its complete pages over all copies up to the first missing one, then run printq job resolve 1 --came-out N (expect at least 4)"
		if got := w.Waits(1); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestRestoredSentences(t *testing.T) {
	w := trays(t)
	for range 5 {
		w.submit("p", 3, 1)
	}
	w.printed(1, 1)
	w.must(holdJob(2))
	w.submit("q", 1, 1)
	w.restore("c2")
	added := w.submit("q", 1, 1)
	says := func(job uint64, want string) {
		t.Helper()
		if got := w.Waits(job); got != want {
			t.Errorf("job %d:\ngot  %s\nwant %s", job, got, want)
		}
	}
	says(1, "restored: waiting for its printer to say whether it has printed the rest (at least 1 of 3 are out)")
	says(added, "printer q is stopped: the cluster was restored; once the old one is off for good, run printq printer adopt q")
	w.recalls(1, listing(&queuepb.Trace{Job: 3, Whole: true}, &queuepb.Trace{Job: 4, Copy: 1, Page: 2}, &queuepb.Trace{Job: 5}))
	says(2, "restored, and was held before: it may have been moved to printer q; waiting for device tray:/q to say whether it has printed it")
	w.recalls(2, adopted)
	says(1, "restored: its printer has not printed the rest (at least 1 of 3 are out); run printq job release 1")
	says(2, "restored, and was held before: its printer has not printed it; run printq job release 2")
	says(3, "restored: device tray:/p has printed all of it; printq job release 3 completes it without printing")
	says(4, "restored: device tray:/p has printed it up to sheet 2 of copy 1; count its complete pages up to the first missing one, then run printq job resolve 4 --came-out N")
	says(5, "restored: device tray:/p has printed some or all of it; count its complete pages up to the first missing one, then run printq job resolve 5 --came-out N")
	says(6, "restored: its printer cannot say whether it has printed it; look at the paper, then run printq job release 6 or cancel it")
	if d := w.Device(1); !d.Stopped || d.Reason != Restored || w.Printer("p").Reason != Restored || FailureOf(w.job(1)) != "" {
		t.Errorf("device %v, failure %q", d, FailureOf(w.job(1)))
	}
}

// A document that has lost its plan is one unit, so an answer in sheets would complete it.
func TestSentenceWithoutThePlan(t *testing.T) {
	w := trays(t)
	w.submit("p", 1, 1)
	w.restore("c2")
	w.recalls(1, listing(&queuepb.Trace{Job: 1, Attempt: 20, Copy: 1, Page: 1}))
	if got := w.Waits(1); !strings.HasSuffix(got, "then cancel it, or print it again with printq job release 1 --start-over") {
		t.Error(got)
	}
}
