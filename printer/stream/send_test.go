package stream

import (
	"context"
	"errors"
	"io"
	"syscall"
	"testing"

	"printq/internal/wait"
	"printq/printer/device"
)

func TestSendNeedsItsOwnConnection(t *testing.T) {
	for name, change := range map[string]func(*Device, *device.Job){
		"another attempt":   func(_ *Device, j *device.Job) { j.Attempt++ },
		"nothing to follow": func(_ *Device, j *device.Job) { j.Follows = true },
		"jobs are ahead":    func(d *Device, _ *device.Job) { d.conn.ahead = []uint64{7} },
	} {
		w := window(textJob(1), 0, 1, page)
		withPrinter(t, &fakePrinter{status: ready}, Options{}, w.Job, func(t *testing.T, d *Device) {
			change(d, &w.Job)
			if err := d.checkConnection(&w); !errors.Is(err, device.ErrUnreachable) {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// A printer that is asked nothing may close its side, but a reset loses data.
func TestSendNoticesReset(t *testing.T) {
	for readErr, want := range map[error]error{io.EOF: nil, syscall.ECONNRESET: syscall.ECONNRESET} {
		s := uncountedAfter(1).s
		s.monitor, s.laser, s.asked = s.listener, nil, false
		s.ended, s.readErr = make(chan struct{}), readErr
		if close(s.ended); !errors.Is(s.check(), want) {
			t.Errorf("after %v: %v", readErr, s.check())
		}
	}
}

// withUnitInFlight runs a test with a window whose first unit was begun at a counted laser.
func withUnitInFlight(t *testing.T, o Options, job device.Job, test func(*testing.T, *sending)) {
	withPrinter(t, &fakePrinter{status: ready}, o, job, func(t *testing.T, d *Device) {
		s := &sending{connection: d.conn, ctx: t.Context(), d: d, w: &device.Window{Job: job, To: 1}, begun: 1}
		s.progress.begin(s)
		test(t, s)
	})
}

// A backloggedConn always has data on its way.
type backloggedConn struct{ Conn }

func (backloggedConn) Unacknowledged() (int, error) { return 1, nil }

// Only a reset keeps the system from delivering data that must no longer print.
func TestSendResetsConnection(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for name, fail := range map[string]func(s *sending, unwantedData bool) error{
		"loss inside a unit": func(s *sending, unwantedData bool) error {
			s.partial = unwantedData
			return errCanceled
		},
		"discarded labels": func(s *sending, unwantedData bool) error {
			if s.discarded = true; unwantedData {
				s.connection = s.d.newConnection(backloggedConn{s.conn})
				s.d.conn = s.connection
			}
			return errStopped
		},
		"the next leader sends the unit": func(s *sending, unwantedData bool) error {
			s.ctx, s.delivery.resets = ended, unwantedData
			return ended.Err()
		},
	} {
		for _, want := range []bool{false, true} {
			withUnitInFlight(t, Options{}, textJob(2), func(t *testing.T, s *sending) {
				if _, _ = s.finish(fail(s, want)); wait.Closed(s.closing) == want {
					t.Errorf("%s: reset is %v", name, !want)
				}
			})
		}
	}
}

func TestSendDistrustsCounterAfterBreak(t *testing.T) {
	for name, c := range map[string]struct {
		units                  int
		start, inexact, broken bool
	}{
		"plain":                  {units: 1, broken: true},
		"inexact counter":        {units: 1, inexact: true, broken: true},
		"start=on, one document": {units: 1, start: true},
		"start=on, single pages": {units: 2, start: true, broken: true},
	} {
		withUnitInFlight(t, Options{Start: c.start}, textJob(c.units), func(t *testing.T, s *sending) {
			s.d.counting.inexact = c.inexact
			if sent, _ := s.finish(io.EOF); sent.Broken != c.broken || s.d.losses.hideCounter != c.inexact {
				t.Errorf("%s: %+v, counter hidden %v", name, sent, s.d.losses.hideCounter)
			}
		})
	}
}
