package tsc

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/labels"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/status"
)

// withLabels returns a conversation whose window has begun one unit of so many labels. Its printer never answers.
func withLabels(t *testing.T, count int64, atPort bool) (*conversation, *send.Window) {
	d := &Driver{Printer: labels.Printer{Printer: &send.Printer{Profile: profile{}, Dialect: dialect.TSPL}}}
	here, _ := net.Pipe()
	c := d.Adopt(here)
	c.AtPort = atPort
	p := &conversation{Query: status.New(d.Printer.Printer, c), d: d, c: c, began: time.Now(), askedBefore: time.Now()}
	job := device.Job{Format: document.TSPL, Units: 1, Copies: 1}
	if _, err := d.Accept(t.Context(), c, ready{p}, job); err != nil {
		t.Fatal(err)
	}
	p.s = d.NewWindow(t.Context(), device.Window{Job: job, To: 1})
	p.s.Begun, p.s.Labels().LineLabels = 1, count
	p.port = d.WatchPort(c, p.s, false, p.silentWithLabels)
	return p, p.s
}

type profile struct{ send.Profile }

func (profile) Window() int                                      { return 1 }
func (profile) Settings() setting.Printer                        { return setting.Printer{} }
func (profile) Formats() []string                                { return nil }
func (profile) Recheck(context.Context, send.Conversation) error { return nil }

// ready is a conversation that accepts a job without asking the printer.
type ready struct{ *conversation }

func (ready) Ready(context.Context, device.Job, *send.Terms) error { return nil }

func TestSingleTSPLLabelVanishes(t *testing.T) { synctest.Test(t, singleLabelVanishes) }

func singleLabelVanishes(t *testing.T) {
	for before, want := range map[dialect.State]bool{{Fault: dialect.Condition{Reason: "media-empty"}}: true, {Paused: true}: false, {Waiting: true}: false} {
		p, _ := withLabels(t, 1, false)
		p.State, p.idle.Busy = before, true
		if p.vanished(dialect.State{}) != want {
			t.Errorf("idle after %v: vanished is %v", before, !want)
		}
	}
}

func TestTSPLBatchVanishes(t *testing.T) {
	for _, c := range []struct {
		labels      int64
		before, now dialect.State
		silent      bool // the printer has ignored a query until now
		took        time.Duration
		want        bool
	}{
		{40, dialect.State{Busy: true}, dialect.State{}, false, time.Minute, false},
		{40, dialect.State{Busy: true}, dialect.State{}, true, time.Minute, true},
		{40, dialect.State{Paused: true}, dialect.State{}, false, time.Minute, true},
		{40, dialect.State{Paused: true}, dialect.State{Busy: true}, true, time.Minute, false},
		{50000, dialect.State{Busy: true}, dialect.State{}, false, 3 * time.Second, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, _ := withLabels(t, c.labels, false)
			p.State = c.before
			if c.silent {
				p.Ask()
			}
			time.Sleep(c.took)
			p.askedBefore = time.Now()
			p.receive(c.now)
			if p.lost != c.want {
				t.Errorf("%+v: lost is %v", c, p.lost)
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
			p, s := withLabels(t, 12, c.atPort)
			s.Acknowledged, s.Freezes = c.arrived, wait.DetectFreezes(asleep, send.StallTime)
			p.receive(dialect.State{Busy: true})
			time.Sleep(time.Minute)
			for _, busy := range []bool{c.stillBusy, false} {
				p.Receive(s)
				p.receive(dialect.State{Busy: busy})
				time.Sleep(2 * time.Second)
			}
			if p.lost != c.lost {
				t.Errorf("%s: lost is %t", name, p.lost)
			}
		})
	}
}

// The label can have printed after the refill, while the answer was held up.
func TestLateAnswerAfterARefill(t *testing.T) {
	for atPort, want := range map[bool]bool{false: false, true: true} {
		p, _ := withLabels(t, 1, atPort)
		p.State, p.idle.Busy, p.askedBefore = dialect.State{Fault: dialect.Condition{Reason: "media-empty"}}, true, time.Now().Add(-time.Second)
		if p.vanished(dialect.State{}) != want {
			t.Errorf("at a serial port %t: vanished is %t", atPort, !want)
		}
	}
}
