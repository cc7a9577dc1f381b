package printer

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// A sharedTray lists the pages of several devices in the order in which they came out.
type sharedTray struct {
	mu    sync.Mutex
	pages string
}

func (s *sharedTray) print(page string) {
	time.Sleep(time.Second)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pages += page
}

func (s *sharedTray) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pages
}

// A trayDevice is a stream or a spooler that prints its letter for each page.
type trayDevice struct {
	plainSpooler
	tray    *sharedTray
	letter  string
	refuses bool
}

func (d *trayDevice) Traits() queue.Traits { return 0 }

func (d *trayDevice) Ready(context.Context, device.Job) (device.Readiness, error) {
	if time.Sleep(100 * time.Millisecond); d.refuses {
		return device.Readiness{}, device.ErrUnreachable
	}
	return device.Readiness{}, nil
}

func (d *trayDevice) Send(_ context.Context, w device.Window) (device.Sent, error) {
	for range w.To - w.From {
		d.tray.print(d.letter)
	}
	return device.Sent{Whole: w.To, Out: w.To}, nil
}

func (d *trayDevice) Follow(_ context.Context, j device.RemoteJob) (device.Outcome, error) {
	for range j.Job.Total() {
		d.tray.print(d.letter)
	}
	return device.Outcome{End: device.Completed, Out: j.Job.Total(), Known: true}, nil
}

// Printer a gets three jobs of three pages, and printer b gets two. No device connects to anything.
func TestTwoProtocolsTakeTurns(t *testing.T) {
	const turns, independent = "aaabbbaaabbbaaa", ""
	for name, c := range map[string]struct {
		a, b, want string
		aRefuses   bool
	}{
		"socket and IPP":    {a: "socket://laser.invalid", b: "ipp://Laser.invalid/ipp/print", want: turns},
		"IPP and socket":    {a: "ipps://laser.invalid:443/ipp/print", b: "socket://laser.invalid:9100", want: turns},
		"LPD and IPP":       {a: "lpd://laser.invalid/raw", b: "ipp://laser.invalid/ipp/print", want: turns},
		"name and address":  {a: "socket://laser.invalid", b: "lpd://192.0.2.1/raw", want: turns},
		"one port is off":   {a: "socket://laser.invalid", b: "ipp://laser.invalid/ipp/print", want: "bbbbbb", aRefuses: true},
		"two hosts":         {a: "socket://laser.invalid", b: "ipp://other.invalid/ipp/print", want: independent},
		"second port":       {a: "socket://laser.invalid:9101", b: "ipp://laser.invalid/ipp/print", want: independent},
		"two LPD queues":    {a: "lpd://server.invalid/a", b: "lpd://server.invalid/b", want: independent},
		"two IPP queues":    {a: "ipp://server.invalid/printers/a", b: "ipps://server.invalid/printers/b", want: independent},
		"nonstandard ports": {a: "socket://127.0.0.1:40001", b: "ipp://127.0.0.1:40002/ipp/print", want: independent},
	} {
		t.Run(name, func(t *testing.T) {
			tray := new(sharedTray)
			driveWith(t, 0, func(_ *fakeLog, o *Options) {
				o.Open = func(uri string) (device.Device, error) {
					d := &trayDevice{tray: tray, letter: "b"}
					d.state = device.State{Class: queue.Blind, Window: 1, Mark: device.Mark{Closed: true}}
					if uri == c.a {
						d.letter, d.refuses = "a", c.aRefuses
					}
					if strings.HasPrefix(uri, "ipp") {
						d.state.Class = queue.WholeJob
					} else if uri == "socket://laser.invalid" {
						d.state.Address = "192.0.2.1:9100"
					}
					return d, nil
				}
			}, func(l *fakeLog, _ []*fakeDevice) {
				l.printer("a", c.a)
				l.printer("b", c.b)
				for _, printer := range []string{"a", "b", "a", "a", "b"} {
					l.submitDocument(&queuepb.Submit{Printer: printer, Format: document.Text, Pages: 3, Units: 3, Copies: 1}, "1\f2\f3\f")
					time.Sleep(20 * time.Millisecond) // b asks before the log has announced a page of a
				}
				limit := 16 * time.Second // a change of turns takes no time
				if c.want == independent {
					limit = 10 * time.Second
				}
				time.Sleep(limit)
				if got := tray.String(); got != c.want && (c.want != independent || len(got) != len(turns)) {
					t.Errorf("got the pages %q, want %q", got, c.want)
				}
				time.Sleep(time.Minute)
			})
		})
	}
}
