package tsc_test

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

// A slowLabelPrinter speaks TSPL, and reads twenty lines a second.
type slowLabelPrinter struct {
	full, ignores, hurries, canceled atomic.Bool
	labels                           atomic.Int32
	onLine                           func(line string, busy bool)       // may be nil; called for each line and query
	afterLabel                       func(n int32) (busy time.Duration) // may be nil
	state                            func() string                      // may be nil; a result that is not empty replaces the usual answer
	reply                            func(line string) string           // may be nil; returns what the printer says after a line
}

func (p *slowLabelPrinter) serve(conn net.Conn) {
	var busyUntil time.Time
	for r, line := bufio.NewReaderSize(conn, 200), ""; ; {
		b, err := r.ReadByte()
		if err != nil || p.full.Load() {
			return
		}
		switch line += string(b); {
		case line == "\x1b!S":
			state := "@@@@"
			if time.Now().Before(busyUntil) {
				state = "P@@@"
			}
			if p.state != nil {
				state = cmp.Or(p.state(), state)
			}
			io.WriteString(conn, "\x02"+state+"\x03")
		case line == "\x1b!.":
			p.canceled.Store(true)
		case b != '\n':
			continue
		case line == "PRINT 1\r\n" && !p.ignores.Load():
			busy := time.Second
			if n := p.labels.Add(1); p.afterLabel != nil {
				busy = p.afterLabel(n)
			}
			busyUntil = time.Now().Add(busy)
		case !p.hurries.Load():
			time.Sleep(time.Second / 20)
		}
		if p.reply != nil {
			if answer := p.reply(line); answer != "" {
				io.WriteString(conn, answer)
			}
		}
		if p.onLine != nil {
			p.onLine(line, time.Now().Before(busyUntil))
		}
		line = ""
	}
}

// atPort returns the device of the printer. Its URI has status=tspl and the given options.
func (p *slowLabelPrinter) atPort(options ...string) *Device {
	return NewFromQuery("port", func(context.Context) (stream.Conn, error) {
		here, there := net.Pipe()
		go p.serve(there)
		return here, nil
	}, strings.Join(append(options, "status=tspl"), "&"))
}

// sendLongLabels sends one document. It is canceled after the given time, unless that is 0.
func sendLongLabels(t *testing.T, d *Device, labels int, cancelAfter time.Duration) (device.Sent, error) {
	return sendLabelFile(t, d, strings.Repeat(LongLabel, labels), cancelAfter, false)
}

func sendLabelFile(t *testing.T, d *Device, data string, cancelAfter time.Duration, usb bool) (device.Sent, error) {
	w, stop := DocumentWindow(document.TSPL, data), make(chan struct{})
	w.Job.Pages, w.Stop, w.Discard = 0, stop, stop
	w.Waits, w.Holding = func(string, string) {}, func() bool { return d.Printer.Socket } // a hold must act like a cancel
	if next := w.Next; cancelAfter > 0 {
		w.Next = func(ctx context.Context) (device.Piece, error) {
			time.AfterFunc(cancelAfter, func() { close(stop) })
			return next(ctx)
		}
	}
	_, err := d.Ready(t.Context(), w.Job)
	Must(t, err)
	d.Printer.Conn().AtPort, d.Printer.Conn().AtUSB = !d.Printer.Socket, usb
	return d.Send(t.Context(), w)
}

func TestLabelThatIsNeverShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(slowLabelPrinter)
		d := p.atPort()
		for i, c := range []struct{ ignores, doubt bool }{{true, false}, {false, false}, {true, true}, {false, false}} {
			p.ignores.Store(c.ignores)
			if sent, err := sendLongLabels(t, d, 1, 0); sent.Unclear != c.doubt {
				t.Errorf("label %d: got %+v, %v", i+1, sent, err)
			}
		}
	})
}

func TestCancelOvertakesLabelsAtAPort(t *testing.T) {
	for _, usb := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			sent, err := sendLabelFile(t, p.atPort(), strings.Repeat(LongLabel, 20), 2500*time.Millisecond, usb)
			if time.Sleep(time.Second); !sent.Unclear || p.labels.Load() != 1 || !p.canceled.Load() {
				t.Errorf("USB %t: got %d labels: %+v, %v", usb, p.labels.Load(), sent, err)
			}
		})
	}
}

func TestCancelReachesAFullPrinterLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, discard := new(slowLabelPrinter), make(chan struct{})
		d := p.atPort()
		time.AfterFunc(time.Second, func() { p.full.Store(true) })
		if _, err := sendLongLabels(t, d, 20, 2*time.Second); !errors.Is(err, device.ErrLabelsDropped) {
			t.Fatal(err)
		}
		p.full.Store(false)
		close(discard)
		if _, err := d.Open(t.Context(), device.Opening{Discard: discard}); err != nil || !p.canceled.Load() {
			t.Errorf("the printer was not cleared: %v", err)
		}
	})
}

func TestCancelDoesNotCutOffASingleLabel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(slowLabelPrinter)
		if sent, err := sendLongLabels(t, p.atPort(), 1, time.Millisecond); p.labels.Load() != 1 {
			t.Errorf("got %+v, %v", sent, err)
		}
	})
}

func TestCancelOvertakesLabelsOnTheNetwork(t *testing.T) {
	t.Parallel()
	p, read := new(slowLabelPrinter), make(chan struct{})
	d := ServedSocket(t, url.Values{"status": {"tspl"}}, func(conn *net.TCPConn) {
		conn.SetReadBuffer(32 << 10)
		p.serve(conn)
		close(read)
	})
	_, err := sendLongLabels(t, d, 24, send.StallTime)
	p.hurries.Store(true)
	if <-read; !errors.Is(err, device.ErrLabelsDropped) || !errors.Is(err, device.ErrUnclear) || p.labels.Load() > 20 {
		t.Errorf("got %d labels: %v", p.labels.Load(), err)
	}
}
