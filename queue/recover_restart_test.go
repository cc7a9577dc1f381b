package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// Four of five units were announced at a counter of 100. What does the counter prove if the printer may have restarted?
func TestCounterAfterRestart(t *testing.T) {
	const day = 24 * 60 * 60
	for _, c := range []struct {
		name                  string
		version               uint32
		sent, counted, uptime uint32
		out, last             uint32 // last: in doubt; 0: none
		why                   string
	}{
		{"unmoved", Version, 0, 0, 0, 0, 4, "counter-restarted"},
		{"moved, and perhaps short", paperVersion - 1, 2, 2, 0, 2, 4, "counter-restarted"},
		{"moved to a page that may be torn", paperVersion - 1, 1, 2, 0, 1, 4, "counter-restarted"},
		{"all that was announced is counted", paperVersion - 1, 4, 4, 0, 4, 0, ""},
		{"some counted sheets may be inside", Version, 2, 2, 0, 0, 4, "sheets-under-way"},
		{"all are counted, and may be inside", Version, 4, 4, 0, 0, 4, "sheets-under-way"},
		{"on for a day", Version, 2, 2, day, 2, 0, ""},
		{"on for a day, and a page may be torn", Version, 1, 2, day, 1, 2, "page-torn"},
		{"data was dropped, perhaps inside a page", Version, 4, 2, day, 1, 4, "counter-short"},
		{"older members take that page for whole", paperVersion - 1, 4, 2, day, 2, 4, "counter-short"},
		{"on for less than clocks may be wrong", Version, 0, 0, 300, 0, 4, "counter-restarted"},
		{"older members apply the old rule", outageVersion - 1, 0, 0, 0, 0, 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorldAt(t, c.version)
			id := w.announceCounted(5, false)
			must(t, w.sent(1, 0, c.sent))
			w.epoch++
			w.answers(1, &queuepb.Resume{
				Class: uint32(Counted), Counts: true, Counter: 100 + uint64(c.counted), MayHaveRestarted: true, UptimeSeconds: c.uptime,
			})
			if j := w.job(id); j.Printed != c.out || j.InDoubt.GetLast() != c.last || j.InDoubt.GetWhy() != c.why {
				t.Errorf("%d units are out and %v in doubt, want %d and up to %d for %q", j.Printed, j.InDoubt, c.out, c.last, c.why)
			}
		})
	}
}

// announceCounted submits five pages in this many units to a counted device, and announces up to four units.
func (w *world) announceCounted(units uint32, skips bool) (job uint64) {
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100, Skips: skips})
	job = w.send(submitPages("p", units, 1, 5))
	if err := w.intends(1, &queuepb.Intent{Units: min(units, 4), Counts: true, Counter: 100}); err != nil {
		w.Fatal(err)
	}
	return job
}

func TestRestartWithNothingInFlight(t *testing.T) {
	w := newWorld(t)
	id := w.announceCounted(5, false)
	must(t, w.sent(1, 4, 4))
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100, MayHaveRestarted: true})
	w.is(id, Processing, reasonPrinting)
}

// With start=on a document goes on after the pages that were counted, but an unmoved counter still proves nothing.
func TestRestartInADocument(t *testing.T) {
	for counted, want := range map[uint64]JobState{0: Held, 2: Processing} {
		w := newWorld(t)
		id := w.announceCounted(1, true)
		must(t, w.sent(1, 0, 1))
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100 + counted, Skips: true, MayHaveRestarted: true})
		if j := w.job(id); JobState(j.State) != want {
			t.Errorf("%d pages were counted, and the job is %s, want %s", counted, JobState(j.State), want)
		}
	}
}

// The next leader must not take a quick answer for proof if the connection had broken before its predecessor died.
func TestWatcher(t *testing.T) {
	w := newWorld(t)
	w.announceCounted(5, false)
	term := w.Drive(1).Token.Term
	want := func(watcher uint64, when string) {
		t.Helper()
		if got := w.Drive(1).Work.Watcher; got != watcher {
			t.Errorf("%s the watcher is term %d, want %d", when, got, watcher)
		}
	}
	w.epoch++
	w.entry(w.tag(claim(1)))
	want(term, "after a takeover")
	w.entry(w.tag(claim(1)))
	w.epoch++
	w.entry(w.tag(claim(1)))
	want(0, "after two claims in one term")
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100})
	want(0, "with nothing in flight")
	must(t, w.intends(1, &queuepb.Intent{Units: 4, Counts: true, Counter: 100}))
	want(w.Drive(1).Token.Term, "after the next intent")
}

func TestNextJobKnowsTheSizeOfATornReceipt(t *testing.T) {
	for _, c := range []struct {
		format, warning string
		fill            int64
	}{{formatReceipt, "other", 0}, {formatEPL, "other", 0}, {formatReceipt, "document-unfinished", 1 << 20}, {"application/octet-stream", "other", 1 << 20}} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}, InDoubt: "skip"}))
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		receipt := submitPages("p", 1, 1, 1)
		receipt.GetSubmit().Format = c.format
		receipt.GetSubmit().Intake = &queuepb.Intake{Edition: 4, Warnings: []*queuepb.Warning{{Code: c.warning, Message: "m"}}}
		size := int64(w.job(w.send(receipt)).Bytes)
		w.send(submitPages("p", 1, 1, 1))
		must(t, w.intends(1, &queuepb.Intent{Units: 1}))
		w.epoch++
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		if next := w.Drive(1).Work; size == 0 || !next.Torn || next.TornBytes != size+c.fill {
			t.Errorf("%v: %d torn bytes, want %d", c, next.TornBytes, size+c.fill)
		}
	}
}
