package stream

import (
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/zpl"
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
		l := newLabelPrinter(New("", nil, Options{}), nil)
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
		r := labelRun{showsCurrent: true, dwelt: time.Second}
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
		d := &Device{odometer: odometer{gauge: gauge{bootID: "a"}}}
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
