package zebra

import (
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/stream/internal/labels"
)

// A printer that pauses finishes its current label. If it has none, a format can only go by the Cancel key.
func TestFormatLeavesAPausedPrinter(t *testing.T) {
	for name, c := range map[string]struct {
		running, paused int // labels that it shows
		lost            bool
	}{
		"it had finished":        {1, 0, true},
		"it finishes":            {1, 1, false},
		"it never shows a label": {0, 0, false},
	} {
		l := newLabelPrinter(newDriver(false), nil)
		l.run = labelRun{active: true, sent: make([]time.Time, 4)}
		l.bounds.Labels, l.bounds.batches = 4, []int{0, 1, 2, 3}
		for _, s := range []zpl.Status{{Formats: 3, Labels: c.running}, {Formats: 3, Labels: c.paused, Paused: true}, {Formats: 2, Labels: c.paused, Paused: true}} {
			l.noteRun(s, time.Now())
			l.sighted.Status = s
		}
		if l.lost != c.lost {
			t.Errorf("%s: lost is %v", name, l.lost)
		}
	}
}

func TestFormatIsGoneAtTheEndOfAStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := labelRun{showsCurrent: true, printingTime: time.Second}
		empty := sighting{Status: zpl.Status{Formats: 3, NoLabels: true}, asked: time.Now(), stopped: time.Now().Add(-time.Minute)}
		if r.goneWhileStopped(empty, zpl.Status{Formats: 2, Labels: 1}) {
			t.Error("a label that has begun is gone")
		}
		if !r.goneWhileStopped(empty, zpl.Status{Formats: 1, Labels: 1}) {
			t.Error("a label has printed in no time")
		}
		if time.Sleep(time.Second); r.goneWhileStopped(empty, zpl.Status{Formats: 1, Labels: 1}) {
			t.Error("a label that had time to print is gone")
		}
	})
}

func TestSpoiledLabelDoesNotStandInForAnother(t *testing.T) {
	for count, want := range map[uint64]bool{3: false, 4: true} {
		d := &Driver{Printer: newDriver(false).Printer, odometer: odometer{gauge: gauge{bootID: "a"}}}
		l := &labelCounter{labelPrinter: newLabelPrinter(d, nil), base: labelReading{bootID: "a"}}
		l.run, l.bounds.Labels, l.interruptions = labelRun{active: true, sent: make([]time.Time, 3), entered: 3}, 3, 1
		l.status, l.asked, l.answered = zpl.Status{Formats: 2, Labels: 1}, 1, 1 // it begins the first label again
		l.sampling = sampling{asked: true, taken: true, count: 1}
		if err := l.sample(nil); err != nil {
			t.Fatal(err)
		}
		if out, err := l.judge(labelReading{count: count, bootID: "a"}, labelLag); out != want || (err == nil) != want {
			t.Errorf("at a count of %d: %v, %v", count, out, err)
		}
	}
}

// Each case is a run of labels that take a second, with an answer every 25 ms unless it says otherwise.
func TestAnswersDuringARun(t *testing.T) {
	type answer struct {
		zpl.Status
		after time.Duration
	}
	runs := func(formats, left int) answer {
		return answer{zpl.Status{Formats: formats, Labels: left}, labels.IdleInterval}
	}
	paused := func(formats int) answer {
		return answer{zpl.Status{Formats: formats, Paused: true}, labels.IdleInterval}
	}
	peels := func(formats int) answer {
		return answer{zpl.Status{Formats: formats, Waiting: true}, labels.IdleInterval}
	}
	later := func(a answer) answer { return answer{a.Status, time.Minute} }
	for name, c := range map[string]struct {
		answers                  []answer
		counted, lost, unwatched bool
	}{
		"gone after a long pause":      {answers: []answer{paused(4), later(paused(4)), runs(2, 1)}, lost: true},
		"one gone after a long pause":  {answers: []answer{paused(4), later(paused(4)), runs(3, 0), runs(3, 1)}, lost: true},
		"a format leaves at the pause": {answers: []answer{paused(3), later(paused(3)), runs(2, 0)}, lost: true},
		"a short pause":                {answers: []answer{paused(4), runs(3, 0)}},
		"formats leave early":          {answers: []answer{runs(3, 0), runs(3, 1), paused(3), later(paused(3)), runs(2, 0)}},
		"peeled off, then paused":      {answers: []answer{peels(4), paused(3)}},
		"resumed, then waiting":        {answers: []answer{paused(4), peels(3)}},
		"not asked for a while":        {answers: []answer{later(runs(4, 1)), runs(4, 1)}, unwatched: true},
		"not asked, but counted":       {answers: []answer{later(runs(4, 1))}, counted: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := newLabelPrinter(newDriver(c.counted), nil)
			l.run = labelRun{active: true, sent: make([]time.Time, 5), printingTime: time.Second}
			l.bounds.Labels, l.bounds.batches = 5, []int{0, 1, 2, 3, 4}
			for _, a := range append([]answer{runs(4, 1)}, c.answers...) {
				time.Sleep(a.after)
				l.noteRun(a.Status, time.Now())
				if !l.sighted.Stopped() {
					l.sighted.stopped = time.Now()
				}
				l.sighted.Status, l.sighted.asked, l.sighted.heard = a.Status, time.Now(), time.Now()
			}
			if l.lost != c.lost || l.run.unwatched != c.unwatched && !l.run.disturbed {
				t.Errorf("%s: lost is %v, unwatched is %v", name, l.lost, l.run.unwatched)
			}
		})
	}
}

func TestOnlySingleLabelsSlide(t *testing.T) {
	for name, change := range map[string]func(*labelPrinter){
		"":                       func(*labelPrinter) {},
		"^JZN":                   func(l *labelPrinter) { l.bounds.NoReprint = true },
		"^XF":                    func(l *labelPrinter) { l.bounds.Recalls = true },
		"two formats in a unit":  func(l *labelPrinter) { l.bounds.units = []int{2} },
		"a batch and a setting":  func(l *labelPrinter) { l.bounds.units, l.bounds.batches = []int{2, 2}, []int{0} },
		"a window that is fixed": func(l *labelPrinter) { l.run.active = false },
	} {
		l := newLabelPrinter(newDriver(false), nil)
		l.run.active, l.bounds.Labels, l.bounds.units, l.bounds.batches = true, 2, []int{1, 2}, []int{0, 1}
		if change(l); l.Slides(nil) != (name == "") {
			t.Errorf("%q: slides is %v", name, l.Slides(nil))
		}
	}
}
