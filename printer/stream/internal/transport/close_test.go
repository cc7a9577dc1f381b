package transport_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

func socketDevice() *Device {
	return NewDevice("socket://printer", func(context.Context) (stream.Conn, error) {
		here, there := net.Pipe()
		return &FakeSocket{Conn: here, Printer: there}, nil
	}, stream.Options{PJL: stream.Off})
}

// sendFirst sends the first unit of a job and returns its connection.
func sendFirst(t *testing.T, d *Device, job device.Job) stream.Conn {
	t.Helper()
	if _, err := d.Ready(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	conn := d.Printer.Conn().Raw()
	if sent, err := d.Send(t.Context(), Window(job, 0, 1, Page)); err != nil || sent.Out != 1 {
		t.Fatalf("%+v, %v", sent, err)
	}
	return conn
}

func TestLateStatusFindsConnectionOpen(t *testing.T) {
	for name, units := range map[string]int{"job is complete": 1, "job is left for the next": 2} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := socketDevice()
				s := sendFirst(t, d, TextJob(units)).(*FakeSocket)
				if _, err := d.Ready(t.Context(), TextJob(1)); err != nil {
					t.Fatal(err)
				}
				_ = d.Release()
				for range 3 {
					time.Sleep(time.Minute)
					if _, err := io.WriteString(s.Printer, "%%[ status: busy ]%%"); err != nil {
						t.Fatal(err)
					}
				}
				s.Printer.Close()
				synctest.Wait()
				if !s.Closed.Load() {
					t.Error("the connection stays open after the printer has closed it")
				}
			})
		})
	}
}

func TestPrinterThatNeverCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := socketDevice()
		var sockets []*FakeSocket
		for range transport.MaxLingering + 5 {
			begun := time.Now()
			sockets = append(sockets, sendFirst(t, d, TextJob(1)).(*FakeSocket))
			if err := d.Release(); err != nil || time.Since(begun) > transport.Linger {
				t.Errorf("a job took %v of virtual time: %v", time.Since(begun), err)
			}
		}
		for _, want := range []int{transport.MaxLingering, 0} {
			open := 0
			for _, s := range sockets {
				if !s.Closed.Load() {
					open++
				}
			}
			if open != want {
				t.Errorf("%d connections are open, want %d", open, want)
			}
			time.Sleep(transport.LingerSilent)
		}
	})
}

// A fakePort takes some time for each transfer, and cancels a pending one when it is closed, as usblp does.
type fakePort struct {
	stream.Conn
	transfer time.Duration
	done     time.Time
	canceled chan bool
}

func (*fakePort) WriteOnly() bool { return true }

func (*fakePort) SetWriteDeadline(time.Time) error { return nil }

func (p *fakePort) Write(b []byte) (int, error) {
	p.done = time.Now().Add(p.transfer)
	return len(b), nil
}

func (p *fakePort) Unacknowledged() (int, error) {
	return int(max(0, min(1, time.Until(p.done)))), nil
}

func (p *fakePort) Close() error {
	p.canceled <- time.Now().Before(p.done)
	return nil
}

func TestPortIsClosedAfterLastTransfer(t *testing.T) {
	for _, transfer := range []time.Duration{time.Millisecond, 5 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			p := &fakePort{transfer: transfer, canceled: make(chan bool, 1)}
			d := NewDevice("file:port", func(context.Context) (stream.Conn, error) { return p, nil }, stream.Options{PJL: stream.OneWay})
			sendFirst(t, d, TextJob(1))
			if _, err := d.Ready(t.Context(), TextJob(1)); errors.Is(err, device.ErrUsed) != (transfer > transport.LingerUnsent) {
				t.Errorf("the next job, after a transfer of %v: %v", transfer, err)
			}
			if <-p.canceled {
				t.Errorf("a transfer of %v was canceled", transfer)
			}
		})
	}
}

func TestEndLingering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := socketDevice()
		d.Printer.Socket = true
		conn, sent := sendFirst(t, d, TextJob(1)).(*FakeSocket), time.Now()
		if conn.Closed.Load() {
			t.Fatal("the socket does not transport.Linger")
		}
		if d.EndLingering(); !conn.Closed.Load() || time.Since(sent) > transport.Linger {
			t.Errorf("closed is %v after %v", conn.Closed.Load(), time.Since(sent))
		}
	})
}

func TestCompletedJobIsNotExposedToACrash(t *testing.T) {
	for name, c := range map[string]struct {
		waitEOF                string
		atOpen, afterJob, want time.Duration // until the printer closes, and until Send returns
	}{
		"slow printer":      {"true", 0, 20 * time.Second, 20 * time.Second},
		"busy at the start": {"true", time.Minute, 20 * time.Second, 20 * time.Second},
		"out of paper":      {"true", 0, time.Hour, time.Hour},
		"never closes":      {"true", time.Hour, time.Hour, transport.LingerSilent},
		"told not to wait":  {"false", time.Hour, time.Hour, transport.Linger},
	} {
		synctest.Test(t, func(t *testing.T) {
			d, delay := socketDevice(), c.atOpen
			d = NewFromQuery(d.Printer.Name, d.Dialer, "pjl=off&waiteof="+c.waitEOF)
			dial := d.Dialer
			d.Printer.CrashResets, d.Dialer = true, func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				time.AfterFunc(delay, func() { conn.(*FakeSocket).Printer.Close() })
				return conn, err
			}
			if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
				t.Fatal(err)
			}
			delay = c.afterJob
			begun := time.Now()
			closed := sendFirst(t, d, TextJob(1)).(*FakeSocket).Closed.Load()
			if took := time.Since(begun); closed != (c.waitEOF == "true") || (took-c.want).Abs() > transport.Linger {
				t.Errorf("%s: closed is %v after %v of virtual time", name, closed, took)
			}
			time.Sleep(2 * time.Hour)
		})
	}
}

func TestJobWaitsForItsEarlierConnection(t *testing.T) {
	for name, c := range map[string]struct {
		closesAfter time.Duration
		wait        time.Duration
		undelivered bool
	}{
		"slow printer": {closesAfter: 20 * time.Second, wait: 20 * time.Second},
		"out of paper": {closesAfter: time.Hour, wait: transport.Linger + transport.LingerSilent, undelivered: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			d, job := socketDevice(), TextJob(2)
			d.Printer.Socket, d.Printer.CrashResets = true, true
			d.Printer.SetCloses(true)
			conn, begun := sendFirst(t, d, job).(*FakeSocket), time.Now()
			defer time.AfterFunc(c.closesAfter, func() { conn.Printer.Close() }).Stop()
			_, err := d.Ready(t.Context(), job)
			for errors.As(err, new(*device.Trouble)) && time.Since(begun) < time.Hour {
				_, err = d.Ready(t.Context(), job)
			}
			if took := time.Since(begun); err != nil || (took-c.wait).Abs() > transport.Linger || d.Undelivered(job.Attempt) != c.undelivered {
				t.Errorf("%s: got %v after %v of virtual time; undelivered: %t", name, err, took, d.Undelivered(job.Attempt))
			}
			d.Printer.Abort()
			time.Sleep(2 * transport.LingerSilent)
		})
	}
}
