package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

// answers makes a Resume of a device without a fence.
func (w *world) answers(device uint64, m *queuepb.Resume) Result {
	w.Helper()
	w.entry(w.tag(claim(device)))
	m.Device, m.Token, m.Cluster = device, w.Drive(device).Token.message(), "c1"
	return w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Resume{Resume: m}}))
}

func (w *world) intends(device uint64, m *queuepb.Intent) error {
	w.Helper()
	d := w.Drive(device)
	m.Device, m.Token, m.Attempt = device, d.Token.message(), d.Work.Attempt
	return w.ruling(&queuepb.Command{Body: &queuepb.Command_Intent{Intent: m}})
}

func (w *world) sent(device uint64, units, sent uint32) error {
	w.Helper()
	d := w.Drive(device)
	return w.ruling(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: device, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: units, Sent: sent,
	}}})
}

func submitPages(printer string, units, copies, pages uint32) *queuepb.Command {
	c := submit(printer, units, copies)
	c.GetSubmit().Pages = pages
	return c
}

// The page counter of a replacement says nothing about the pages that the previous device had.
func TestCounterOfAnotherDevice(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	counts := func(identity string, n uint64) *queuepb.Resume {
		return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n, Identity: identity}
	}
	w.answers(1, counts("one", 100))
	id := w.send(submitPages("p", 4, 1, 4))
	if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 3, Counts: true, Counter: 100}), w.sent(1, 0, 2)); err != nil {
		t.Fatal(err)
	}
	w.answers(1, counts("two", 102))
	w.must(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
	w.answers(1, counts("two", 102))
	w.is(id, Held, reasonInDoubt)
	if j := w.job(id); j.Printed != 0 || j.InDoubt.GetFrom() != 1 || j.InDoubt.GetLast() != 3 {
		t.Errorf("%d units are out and %v in doubt, want 0 and 1 to 3", j.Printed, j.InDoubt)
	}
}

// TestTakeoverWithoutFence checks what a takeover concludes from the announced units and the answer of a device without a fence.
func TestTakeoverWithoutFence(t *testing.T) {
	counted := func(n uint64) *queuepb.Resume {
		return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n}
	}
	skips := func(n uint64) *queuepb.Resume {
		m := counted(n)
		m.Skips = true
		return m
	}
	blind := &queuepb.Resume{Class: uint32(Blind)}
	from := func(units uint32, counter uint64, base uint32) *queuepb.Intent {
		return &queuepb.Intent{Units: units, Counts: true, Counter: counter, Base: base}
	}
	for _, row := range []struct {
		name          string
		units, pages  uint32
		first         *queuepb.Resume // also sets the initial class
		printed, sent uint32
		intent        *queuepb.Intent // nil: none was committed
		answer        *queuepb.Resume
		state         JobState
		out, last     uint32 // progress afterwards; last unit in doubt; 0: none
		pagesOut      int
	}{
		{"nothing was announced", 5, 5, blind, 0, 0, nil, blind, Processing, 0, 0, 0},
		{"all that was announced is out", 5, 5, blind, 2, 2, &queuepb.Intent{Units: 2}, blind, Processing, 2, 0, 0},
		{"blind: the unit in flight is in doubt", 5, 5, blind, 2, 2, &queuepb.Intent{Units: 3}, blind, Held, 2, 3, 0},
		{"counted: none of the window came out", 5, 5, counted(100), 1, 1, from(4, 100, 0), counted(101), Processing, 1, 0, 0},
		{"counted: two of the window did", 5, 5, counted(100), 1, 3, from(4, 100, 0), counted(103), Processing, 3, 0, 0},
		{"counted: fewer than arrived", 5, 5, counted(100), 1, 4, from(4, 100, 0), counted(103), Held, 2, 4, 0},
		{"counted: all of the job did", 5, 5, counted(100), 1, 5, from(5, 100, 0), counted(105), Completed, 5, 0, 0},
		{"counted: the last page may be torn", 5, 5, counted(100), 1, 2, from(4, 100, 0), counted(103), Held, 2, 3, 0},
		{"counted: only the last one may be", 5, 5, counted(100), 1, 1, from(4, 100, 0), counted(104), Held, 3, 4, 0},
		{"counted: somebody else prints there", 5, 5, counted(100), 1, 4, from(4, 100, 0), counted(105), Held, 1, 4, 0},
		{"counted: fewer than were reported", 5, 5, counted(100), 3, 4, from(4, 100, 0), counted(102), Held, 3, 4, 0},
		{"counted: the counter went back", 5, 5, counted(100), 1, 4, from(4, 100, 0), counted(7), Held, 1, 4, 0},
		{"counted: it cannot count any more", 5, 5, counted(100), 1, 4, from(4, 100, 0), blind, Held, 1, 4, 0},
		{"counted: it could not count before", 5, 5, counted(100), 1, 4, &queuepb.Intent{Units: 4}, counted(102), Held, 1, 4, 0},
		{"a document untouched", 1, 9, counted(100), 0, 0, from(1, 100, 0), counted(100), Processing, 0, 0, 0},
		{"a document all out", 1, 9, counted(100), 0, 1, from(1, 100, 0), counted(109), Completed, 1, 0, 0},
		{"a document that the device cut off", 1, 9, skips(100), 0, 1, from(1, 100, 0), skips(104), Processing, 0, 0, 4},
		{"a document cut off, and the device cannot skip", 1, 9, counted(100), 0, 1, from(1, 100, 0), counted(104), Held, 0, 1, 0},
		{"a document cut off while it was sent", 1, 9, skips(100), 0, 0, from(1, 100, 0), skips(104), Held, 0, 1, 0},
		{"unknown pages, none came out", 1, 0, counted(100), 0, 0, from(1, 100, 0), counted(100), Processing, 0, 0, 0},
		{"unknown pages, some did", 1, 0, counted(100), 0, 1, from(1, 100, 0), counted(101), Held, 0, 1, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorld(t)
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
			w.answers(1, row.first)
			id := w.send(submitPages("p", row.units, 1, row.pages))
			if row.printed > 0 {
				if err := errors.Join(w.intends(1, from(row.printed, 100, 0)), w.sent(1, row.printed, row.printed)); err != nil {
					t.Fatal(err)
				}
			}
			if row.intent != nil && row.intent.Units > row.printed {
				if err := w.intends(1, row.intent); err != nil {
					t.Fatal(err)
				}
			}
			if row.sent > row.printed {
				if err := w.sent(1, row.printed, row.sent); err != nil {
					t.Fatal(err)
				}
			}
			w.drain()
			w.epoch++
			w.entry()
			w.answers(1, row.answer)
			w.drain()
			j := w.job(id)
			if JobState(j.State) != row.state || j.Printed != row.out || j.InDoubt.GetLast() != row.last {
				t.Errorf("job is %s with %d out, in doubt: %v; want %s, %d, last %d", JobState(j.State), j.Printed, j.InDoubt, row.state, row.out, row.last)
			}
			if work := w.Drive(1).Work; work != nil && work.PagesOut != row.pagesOut {
				t.Errorf("%d pages of the next unit are out, want %d", work.PagesOut, row.pagesOut)
			}
		})
	}
}

// If the leader saw the device drop the connection, units that the device had taken are lost, and the last counted page
// may be torn.
func TestTakenAndLostAgain(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	counts := func(n uint64) *queuepb.Resume {
		return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n}
	}
	w.answers(1, counts(100))
	id := w.send(submitPages("p", 5, 1, 5))
	before := w.Drive(1).Token.message()
	if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 4, Counts: true, Counter: 100}), w.sent(1, 1, 4)); err != nil {
		t.Fatal(err)
	}
	answer := counts(103)
	answer.Before, answer.Units, answer.Sent = before, 1, 1
	w.answers(1, answer)
	w.is(id, Held, reasonInDoubt)
	if j := w.job(id); j.Printed != 2 || j.InDoubt.GetLast() != 3 {
		t.Errorf("%d units are out and %v in doubt, want 2 and the third", j.Printed, j.InDoubt)
	}
}

// Recorded units are never in doubt, whatever a leader reports as lost.
func TestOutIsNotLost(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	counts := func(n uint64) *queuepb.Resume {
		return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n}
	}
	w.answers(1, counts(100))
	id := w.send(submitPages("p", 5, 1, 5))
	before := w.Drive(1).Token.message()
	if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 4, Counts: true, Counter: 100}), w.sent(1, 2, 4)); err != nil {
		t.Fatal(err)
	}
	answer := counts(102)
	answer.Before = before
	w.answers(1, answer)
	w.is(id, Processing, reasonPrinting)
	if j := w.job(id); j.Printed != 2 || j.InDoubt != nil {
		t.Errorf("%d units are out and %v in doubt, want 2 and none", j.Printed, j.InDoubt)
	}
}

// A two-sided printer also counts the empty back of the last sheet.
func TestBlankBackIsCounted(t *testing.T) {
	for _, row := range []struct {
		sides     string
		units     uint32
		counter   uint64
		state     JobState
		out, last uint32
	}{
		{"two-sided-long-edge", 5, 106, Completed, 5, 0},
		{"two-sided-long-edge", 5, 105, Completed, 5, 0},
		{"two-sided-long-edge", 5, 107, Held, 0, 5},
		{"two-sided-long-edge", 4, 105, Held, 0, 4},
		{"one-sided", 5, 106, Held, 0, 5},
	} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
		counts := func(n uint64) *queuepb.Resume {
			return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n}
		}
		w.answers(1, counts(100))
		c := submitPages("p", row.units, 1, row.units)
		c.GetSubmit().Options = []*queuepb.Option{{Name: "sides", Value: row.sides}}
		id := w.send(c)
		if err := errors.Join(w.intends(1, &queuepb.Intent{Units: row.units, Counts: true, Counter: 100}), w.sent(1, 0, row.units)); err != nil {
			t.Fatal(err)
		}
		w.epoch++
		w.answers(1, counts(row.counter))
		if j := w.job(id); JobState(j.State) != row.state || j.Printed != row.out || j.InDoubt.GetLast() != row.last {
			t.Errorf("%+v: job is %s with %d out, in doubt: %v", row, JobState(j.State), j.Printed, j.InDoubt)
		}
	}
}

// If a cancel cuts off a unit, the unit is in doubt and the job is canceled all the same.
func TestCutOffIsInDoubt(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	id := w.send(submitPages("p", 1, 1, 40))
	if err := w.intends(1, &queuepb.Intent{Units: 1}); err != nil {
		t.Fatal(err)
	}
	w.must(cancelJob(id))
	d := w.Drive(1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Stopped: true, Unclear: true,
	}}}))
	w.is(id, Canceled, reasonCanceled)
	if j := w.job(id); j.InDoubt.GetLast() != 1 {
		t.Errorf("in doubt: %v", j.InDoubt)
	}
}

// After a takeover, a counter that lags or counts sheets looks as if pages had not come out. They must not print again unasked.
func TestCounterShowsLessThanWasTaken(t *testing.T) {
	for _, c := range []struct {
		version, counted, out uint32
		want                  JobState
	}{{Version, 0, 0, Held}, {Version, 2, 1, Held}, {Version, 4, 4, Processing}, {firstVersion, 2, 2, Processing}} {
		w := newWorldAt(t, c.version)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100})
		id := w.send(submitPages("p", 8, 1, 8))
		must(t, errors.Join(w.intends(1, &queuepb.Intent{Units: 6, Counts: true, Counter: 100}), w.sent(1, 0, 4)))
		w.epoch++
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100 + uint64(c.counted)})
		if j := w.job(id); JobState(j.State) != c.want || j.Printed != c.out || c.want == Held && j.InDoubt.Last != 6 {
			t.Errorf("%+v: %v", c, j)
		}
	}
}

// A device that keeps jobs has no counter to be short: the next leader follows the job there.
func TestDeliveredJobIsFollowed(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id := w.send(submitPages("p", 8, 1, 8))
	w.breakAt(1, 2)
	w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
	w.must(resolveJob(id, 2, 0))
	must(t, errors.Join(w.remoteIs(1, "17"), w.sent(1, 3, 8)))
	w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
	w.is(id, Processing, reasonPrinting)
}

// The printer resets the connection and ejects half a page. The leader claims again, and dies before it has said why.
func TestResetAndThenTakeover(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100})
	id := w.send(submitPages("p", 8, 1, 8))
	must(t, errors.Join(w.intends(1, &queuepb.Intent{Units: 8, Counts: true, Counter: 100}), w.sent(1, 1, 2)))
	w.entry(w.tag(claim(1)))
	w.epoch++
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 102})
	if d := w.job(id).InDoubt; d.GetFrom() != 2 || d.GetWhy() != "page-torn" {
		t.Errorf("in doubt: %v", d)
	}
}

// Two sheets were announced, and the log knows only of the first. A count of two may be its sides, or both sheets.
func TestTwoSheetsAreNotTakenForTwoSides(t *testing.T) {
	for traits, want := range map[Traits]string{0: "counter-lags", CountsSides: ""} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
		w.answers(1, counterAt(100))
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.devices[1].Token, Traits: new(uint32(traits))}}}))
		c := submitPages("p", 4, 1, 4)
		c.GetSubmit().Options = []*queuepb.Option{{Name: "sides", Value: "two-sided-long-edge"}}
		id := w.send(c)
		if err := errors.Join(w.intends(1, &queuepb.Intent{Units: 4, Counts: true, Counter: 100}), w.sent(1, 2, 2)); err != nil {
			t.Fatal(err)
		}
		if w.answers(1, counterAt(102)); w.job(id).InDoubt.GetWhy() != want {
			t.Errorf("with traits %d, in doubt: %v", traits, w.job(id).InDoubt)
		}
	}
}
