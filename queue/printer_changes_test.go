package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"printq/integration/testsize"
	"printq/queue/queuepb"
)

// A mirror has the status of all printers, and is updated only by ChangedPrinters.
type mirror struct {
	index  uint64
	status map[string]string
}

func statusText(s *State, name string) string {
	route := s.Route(name)
	changed, configured := s.PrinterTimes(name)
	return fmt.Sprint(s.Printer(name), s.Settings(name), s.Version(), s.Counts(name), changed, configured, s.Serving(name), route, s.Alarms(name))
}

// update fails the test if a change was missed.
func (m *mirror) update(t testing.TB, s *State) {
	t.Helper()
	names, all := s.ChangedPrinters(m.index)
	if m.index = s.Index(); all {
		m.status = map[string]string{}
	}
	for _, name := range names {
		m.status[name] = statusText(s, name)
	}
	if len(m.status) != len(s.printers) {
		t.Fatalf("entry %d: the mirror has %d of %d printers", m.index, len(m.status), len(s.printers))
	}
	for name := range s.printers {
		if want := statusText(s, name); m.status[name] != want {
			t.Fatalf("entry %d: a change of %s was missed:\n%s\n%s", m.index, name, m.status[name], want)
		}
	}
}

func TestChangedPrintersMissesNothing(t *testing.T) {
	seeds := uint64(12)
	if testsize.Full() {
		seeds = 120
	}
	for seed := range seeds {
		a, b := newWorldAt(t, firstVersion), newWorldAt(t, firstVersion)
		g := &gibberish{rnd: rand.New(rand.NewPCG(seed, 0)), w: a}
		name := func() string { return fmt.Sprint("p", g.n(2)) }
		a.raise(Version)
		for i := range 3 {
			a.must(setPrinter(fmt.Sprint("p", i), &queuepb.PrinterSettings{Devices: []string{fmt.Sprint("tray:/p", i)}}))
		}
		var steady, reloaded mirror
		for range 200 {
			switch n := g.n(40); {
			case n == 0:
				a.entry(aliasOf(name(), name()))
			case n < 3:
				a.entry(redirectTo(name(), name()))
			case n == 3:
				a.entry(redirectTo(name(), ""))
			case n == 4:
				a.entry(promoteAlias(name()))
			case seed%3 == 0:
				g.documentEntry()
			default:
				g.entry()
			}
			steady.update(t, a.State)
			for _, e := range a.log[len(b.log):] {
				b.replay(e)
			}
			if g.n(10) == 0 { // as if a snapshot had replaced the state
				b.drain()
				reloaded.update(t, b.State)
			}
		}
	}
}

func TestAJobChangesOnlyItsPrinter(t *testing.T) {
	w := newWorldAt(t, Version)
	for _, name := range []string{"p", "other"} {
		w.must(setPrinter(name, &queuepb.PrinterSettings{Devices: []string{"tray:/" + name}}))
	}
	index := w.Index()
	w.takeOver(1, nil, "e")
	id := w.submit("p", 2, 1)
	w.printed(1, 1)
	w.done(1, 2, false, "")
	w.is(id, Completed, "job-completed-successfully")
	if names, all := w.ChangedPrinters(index); all || !slices.Equal(names, []string{"p"}) {
		t.Errorf("%q have changed; all: %v", names, all)
	}
}
