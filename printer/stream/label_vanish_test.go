package stream

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/printer/zpl"
)

func TestLabelsVanishFromAStoppedPrinter(t *testing.T) {
	paused := func(formats, labels int) zpl.Status {
		return zpl.Status{Paused: true, Formats: formats, Labels: labels}
	}
	for _, c := range []struct {
		before, now zpl.Status
		stood       time.Duration
		want        bool
	}{
		{paused(2, 7), paused(2, 7), time.Minute, false},
		{paused(2, 7), paused(2, 6), time.Second, false}, // the label under way
		{paused(2, 1), paused(1, 5), time.Second, false},
		{paused(2, 7), paused(1, 5), time.Second, true},
		{paused(2, 1), paused(1, 5), time.Minute, true},
		{zpl.Status{NoLabels: true, Labels: 1}, zpl.Status{NoLabels: true}, time.Minute, true},
		{zpl.Status{NoLabels: true, Labels: 1}, zpl.Status{NoLabels: true}, 0, false}, // the last label of the roll
	} {
		synctest.Test(t, func(t *testing.T) {
			l := &labelPrinter{basics: basics{d: new(Device)}, sighted: sighting{Status: c.before, asked: time.Now(), stopped: time.Now().Add(-c.stood)}}
			l.bounds.addUnit(&document.LabelTracker{Batches: []document.Quantity{{Labels: 10}, {Labels: 5}, {Labels: 5}}})
			if got := l.vanished(c.now); got != c.want {
				t.Errorf("%#v: got %v", c, got)
			}
		})
	}
}

func TestSpoiledLabelStandsInForNoCanceledOne(t *testing.T) {
	l := &labelCounter{labelPrinter: &labelPrinter{basics: basics{d: new(Device)}, lost: true, interruptions: 1}}
	l.bounds.Labels = 6
	if out, err := l.judge(labelReading{count: 6}, time.Minute); out || err == nil {
		t.Errorf("out is %v, %v", out, err)
	}
}

func TestFewLabelsVanishAtARefill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for left, want := range map[int]bool{6: true, 2: false} {
			l, now := &labelPrinter{basics: basics{d: new(Device)}, firstAnswer: time.Now().Add(-time.Minute)}, time.Now()
			l.bounds.Labels, l.bounds.batches = 14, []int{0}
			l.sighted = sighting{Status: zpl.Status{NoLabels: true, Labels: left}, pace: 1, asked: now.Add(-260 * time.Millisecond), stopped: now.Add(-9 * time.Second)}
			if l.vanished(zpl.Status{}) != want {
				t.Errorf("%d labels have gone in a quarter of a second: vanished is %v", left, !want)
			}
		}
	})
}

func TestQuantityOfAStoredFormatVanishes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &labelPrinter{basics: basics{d: new(Device)}, firstAnswer: time.Now().Add(-time.Minute)}
		l.bounds.Labels, l.bounds.Recalls, l.bounds.batches = 1, true, []int{0}
		l.sighted = sighting{Status: zpl.Status{Labels: 22}, pace: 1, asked: time.Now().Add(-maxInterval)}
		if prints, canceled := l.vanished(zpl.Status{Labels: 21}), l.vanished(zpl.Status{}); prints || !canceled {
			t.Errorf("vanished is %v while it prints, and %v after a cancel", prints, canceled)
		}
	})
}

// hears adds a format to the window, and feeds the monitor these ~HS answers, each after a pause.
func (l *labelPrinter) hears(labels document.Quantity, pause time.Duration, answers ...zpl.Status) {
	l.bounds.addUnit(&document.LabelTracker{Batches: []document.Quantity{labels}})
	for _, s := range answers {
		l.asked, l.lastAsked = l.asked+1, time.Now()
		time.Sleep(pause)
		l.receive(s)
	}
}

func TestPausedPrinterFinishesOnlyOneLabel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answers := []zpl.Status{{Labels: 2}, {Paused: true, Labels: 2}, {Paused: true, Labels: 1}, {Paused: true, Labels: 1}, {Paused: true}}
		for n, want := range map[int]bool{4: false, 5: true} {
			l := &labelPrinter{basics: basics{d: new(Device)}}
			if l.hears(document.Quantity{Labels: 5}, maxInterval, answers[:n]...); l.lost != want {
				t.Errorf("after %d answers, lost is %v", n, l.lost)
			}
		}
	})
}

func TestStoredFormatIsMissing(t *testing.T) {
	for name, c := range map[string]struct {
		document.Quantity
		shown bool // an earlier label
		pause time.Duration
		want  bool
	}{
		"a batch":                     {document.Quantity{Labels: 500, Recalls: true}, false, idleInterval, true},
		"one label":                   {document.Quantity{Labels: 1, Recalls: true}, true, idleInterval, true},
		"the printer never shows one": {document.Quantity{Labels: 1, Recalls: true}, false, idleInterval, false},
		"between two slow answers":    {document.Quantity{Labels: 1, Recalls: true}, true, time.Second, false},
		"at a virtual printer":        {document.Quantity{Labels: 500}, false, idleInterval, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := new(Device)
			if c.shown {
				(&labelPrinter{basics: basics{d: d}}).hears(document.Quantity{Labels: 1}, idleInterval, zpl.Status{Labels: 1})
			}
			l := &labelPrinter{basics: basics{d: d}}
			if l.hears(c.Quantity, c.pause, make([]zpl.Status, 50)...); l.lost != c.want {
				t.Errorf("%s: lost is %v", name, l.lost)
			}
		})
	}
}

func TestSingleTSPLLabelVanishes(t *testing.T) {
	for before, want := range map[dialect.State]bool{{Fault: dialect.Condition{Reason: "media-empty"}}: true, {Paused: true}: false, {Waiting: true}: false} {
		p := &stateWatcher{stateQuery: newStateQuery(new(Device), &connection{tracker: &document.LabelTracker{LineLabels: 1}})}
		if p.status, p.idle.busy = before, true; p.vanished(dialect.State{}) != want {
			t.Errorf("idle after %v: vanished is %v", before, !want)
		}
	}
}

func TestBatchVanishesFasterThanItHasPrinted(t *testing.T) {
	for _, format := range []document.Quantity{{Labels: 12}, {Labels: 1, Recalls: true}} {
		for left, want := range map[int]bool{1: false, 3: false, 4: true} {
			synctest.Test(t, func(t *testing.T) {
				l := &labelPrinter{basics: basics{d: new(Device)}}
				l.hears(format, 0)
				var answers []zpl.Status
				for n := 12; n >= left; n-- {
					answers = append(answers, zpl.Status{Formats: 1, Labels: n}, zpl.Status{Formats: 1, Labels: n})
				}
				if l.hears(format, maxInterval*3/4, append(answers, zpl.Status{Labels: 12})...); l.lost != want {
					t.Errorf("%+v ends with %d left: lost is %v", format, left, l.lost)
				}
			})
		}
	}
}

func TestCountMustReachWhatAStoredFormatHasShown(t *testing.T) {
	l := &labelCounter{labelPrinter: &labelPrinter{basics: basics{d: new(Device)}}}
	l.hears(document.Quantity{Labels: 1, Recalls: true}, 0, zpl.Status{Labels: 12})
	for count, want := range map[uint64]bool{11: false, 12: true, 13: true} {
		if out, err := l.judge(labelReading{count: count}, time.Minute); out != want || (err == nil) != want {
			t.Errorf("%d counted: out is %v, %v", count, out, err)
		}
	}
}

// Two batches were sent, and the printer is idle after the first. A printer may count the current format as buffered.
func TestBufferedBatchVanishes(t *testing.T) {
	for _, c := range []struct {
		labels  int
		formats []int // during each batch
		known   bool
		want    bool
	}{{60, []int{1}, false, true}, {30, []int{1}, true, true}, {60, []int{1, 0}, true, false}, {60, []int{2, 1}, false, false}} {
		synctest.Test(t, func(t *testing.T) {
			l := &labelPrinter{basics: basics{d: &Device{labels: labelState{omitsCurrent: c.known}}}, sighted: sighting{asked: time.Now()}}
			var answers []zpl.Status
			for _, formats := range c.formats {
				for n := c.labels; n > 0; n-- {
					answers = append(answers, zpl.Status{Formats: formats, Labels: n})
				}
			}
			l.hears(document.Quantity{Labels: c.labels}, 0)
			if l.hears(document.Quantity{Labels: c.labels}, maxInterval*3/4, append(answers, zpl.Status{})...); l.lost != c.want {
				t.Errorf("%+v: lost is %v", c, l.lost)
			}
		})
	}
}

func TestBatchVanishesAfterItsFirstLabels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &labelPrinter{basics: basics{d: new(Device)}}
		if l.hears(document.Quantity{Labels: 12}, maxInterval, []zpl.Status{{Labels: 12}, {Labels: 11}, {Labels: 11}, {Labels: 10}, {Labels: 1}}...); !l.lost {
			t.Error("nine labels have gone unnoticed")
		}
	})
}

func TestLabelGoesLaterThanAPauseTakes(t *testing.T) {
	for answers, want := range map[int]bool{5: false, 20: true} {
		synctest.Test(t, func(t *testing.T) {
			l := newLabelPrinter(new(Device), new(connection))
			says := slices.Repeat([]zpl.Status{{Labels: 3}}, 6)
			says = append(says, zpl.Status{Labels: 2}, zpl.Status{Labels: 2})
			says = append(says, slices.Repeat([]zpl.Status{{Paused: true, Labels: 2}}, answers)...)
			if l.hears(document.Quantity{Labels: 3}, 100*time.Millisecond, append(says, zpl.Status{Paused: true, Labels: 1})...); l.lost != want {
				t.Errorf("after %d tenths of a second, lost is %v", answers, l.lost)
			}
		})
	}
}

func TestPowerFailureDuringATransferToAPort(t *testing.T) {
	for _, showsLabel := range []bool{false, true} {
		p := new(fakeLabelPrinter)
		withLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
			d.conn.atPort = true
			back := time.Now().Add(20 * time.Second)
			p.set(func() {
				p.onAsk = func(p *fakeLabelPrinter) {
					wasSilent := p.silent
					if p.status, p.silent = (zpl.Status{}), p.labels > 0 && time.Now().Before(back); wasSilent && showsLabel {
						p.status.Labels = 1
					}
				}
			})
			w := window(job, 0, 1, label)
			w.Waits = func(string, string) {}
			if sent, err := d.Send(t.Context(), w); sent.Unclear == showsLabel || sent.Risk != risk.Unwatched {
				t.Errorf("the printer shows the label: %t; got %+v, %v", showsLabel, sent, err)
			}
		})
	}
}

func TestLabelsVanishFromAPortDuringASleep(t *testing.T) {
	for name, c := range map[string]struct {
		arrived                 int
		atPort, stillBusy, lost bool
	}{
		"empty after waking":             {1, true, false, true},
		"still printing":                 {1, true, true, false},
		"during the transfer":            {0, true, true, true},
		"a restart would break a socket": {0, false, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			asleep, sleep := context.WithCancel(t.Context())
			sleep()
			conn := &connection{atPort: c.atPort, asked: true, tracker: &document.LabelTracker{LineLabels: 12}}
			s := &sending{connection: conn, d: new(Device), begun: 1, acknowledged: c.arrived, pulse: wait.StartPulse(asleep, stallTime)}
			p := &stateWatcher{stateQuery: newStateQuery(s.d, conn), began: time.Now()}
			p.receive(dialect.State{Busy: true})
			time.Sleep(time.Minute)
			for _, busy := range []bool{c.stillBusy, false} {
				s.noteSleep()
				p.receive(dialect.State{Busy: busy})
				time.Sleep(2 * time.Second)
			}
			if p.lost != c.lost {
				t.Errorf("%s: lost is %t", name, p.lost)
			}
		})
	}
}

// A stallingPort pauses after each #.
type stallingPort struct {
	Conn
	pause time.Duration
	after byte // zero means #
	until time.Time
}

func (p *stallingPort) Write(b []byte) (int, error) {
	if time.Now().Before(p.until) {
		time.Sleep(writeSlice)
		return 0, nil
	} else if i := bytes.IndexByte(b, cmp.Or(p.after, '#')); i >= 0 {
		b, p.until = b[:i+1], time.Now().Add(p.pause)
	}
	return p.Conn.Write(b)
}

func TestRestartAtAPort(t *testing.T) {
	const label, slowLabel = "^XA^FDa#b^FS^XZ\n", "^XA^FDa#b#c#d^FS^XZ\n"
	for name, c := range map[string]struct {
		data                string
		pause, silence      time.Duration // in the transfer, and before the label has gone
		usb, ignored, doubt bool
	}{
		"long stall":              {data: label, pause: 20 * time.Second, doubt: true},
		"short stall":             {data: label, pause: 2 * time.Second, doubt: true},
		"short stall on USB":      {data: label, pause: 2 * time.Second, usb: true},
		"long stall on USB":       {data: label, pause: 20 * time.Second, usb: true, doubt: true},
		"storing in flash memory": {data: "~DGE:A.GRF,1,1,00\n" + label, pause: 2 * time.Second},
		"storing in RAM":          {data: "~DGR:A.GRF,1,1,00\n" + label, pause: 2 * time.Second, doubt: true},
		"too short for a restart": {data: label, pause: time.Second},
		"slow port":               {data: slowLabel, pause: 2 * time.Second},
		"label never shown":       {data: slowLabel, pause: time.Second, ignored: true, doubt: true},
		"silence while printing":  {data: label, silence: 2 * time.Second, doubt: true},
		"slow answer":             {data: label, silence: time.Second / 2},
		"first of two labels":     {data: "^XA^FDa#b^FS^XZ^XA^FDc^FS^XZ\n", pause: 20 * time.Second, doubt: true},
		"may be out of labels":    {data: "^XA^FDa^FS^XZ^XA^FDb#c^FS^XZ\n", pause: 20 * time.Second},
	} {
		p, printed := new(fakeLabelPrinter), false
		withLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
			d.dial = func(ctx context.Context) (Conn, error) {
				conn, err := p.dial(ctx)
				return &stallingPort{Conn: conn, pause: c.pause}, err
			}
			_, err := d.Ready(t.Context(), job)
			must(t, err)
			d.conn.atPort, d.conn.atUSB, d.labels.showsOneLabel = true, c.usb, true
			p.set(func() {
				p.onAsk = func(p *fakeLabelPrinter) {
					if p.status.Labels = 0; p.labels > 0 && p.asked < 20 && !c.ignored && !printed {
						p.status.Labels = 1
					} else if p.asked == 20 && !printed {
						printed = true
						time.Sleep(c.silence)
					}
				}
			})
			w := window(job, 0, 1, func(int) (device.Piece, error) { return piece(c.data), nil })
			w.Waits = func(string, string) {}
			if sent, err := d.Send(t.Context(), w); sent.Unclear != c.doubt {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
		})
	}
}
