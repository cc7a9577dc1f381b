package stream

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
	"printq/printer/internal/unsent"
)

// longLabel takes a slowLabelPrinter two seconds to read.
var longLabel = "CLS\r\n" + strings.Repeat("REM "+strings.Repeat("x", 200)+"\r\n", 40) + "PRINT 1\r\n"

// A slowLabelPrinter speaks TSPL, and reads twenty lines a second.
type slowLabelPrinter struct {
	full, ignores, hurries, canceled atomic.Bool
	labels                           atomic.Int32
	afterLabel                       func(n int32) (busy time.Duration) // may be nil
	state                            func() string                      // may be nil; a result that is not empty replaces the usual answer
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
		line = ""
	}
}

func (p *slowLabelPrinter) atPort() *Device {
	return New("port", func(context.Context) (Conn, error) {
		here, there := net.Pipe()
		go p.serve(there)
		return here, nil
	}, Options{PJL: Off, status: "tspl"})
}

// sendLongLabels sends one document. It is canceled after the given time, unless that is 0.
func sendLongLabels(t *testing.T, d *Device, labels int, cancelAfter time.Duration) (device.Sent, error) {
	w, stop := documentWindow(document.TSPL, strings.Repeat(longLabel, labels)), make(chan struct{})
	w.Job.Pages, w.Job.KeepsTorn, w.Stop, w.Discard = 0, true, stop, stop
	w.Waits, w.Holding = func(string, string) {}, func() bool { return d.socket } // a hold must act like a cancel
	if next := w.Next; cancelAfter > 0 {
		w.Next = func(ctx context.Context) (device.Piece, error) {
			time.AfterFunc(cancelAfter, func() { close(stop) })
			return next(ctx)
		}
	}
	_, err := d.Ready(t.Context(), w.Job)
	must(t, err)
	d.conn.atPort = !d.socket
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

func TestPauseInAFileOfLabels(t *testing.T) {
	for name, c := range map[string]struct {
		pause, busy time.Duration // after the third label
		labels      int32
	}{
		"restart":     {2 * time.Second, 0, 3},
		"full memory": {20 * time.Second, 5 * time.Second, 6},
		"slow line":   {0, 0, 6},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &slowLabelPrinter{afterLabel: func(n int32) time.Duration {
				if n == 2 { // a full memory must not hide what follows
					time.Sleep(20 * time.Second)
				}
				if n != 3 {
					return 3 * time.Second
				}
				time.Sleep(c.pause)
				return c.busy
			}}
			if sent, err := sendLongLabels(t, p.atPort(), 6, 0); p.labels.Load() != c.labels || sent.Unclear != (c.labels < 6) {
				t.Errorf("%s: got %d labels: %+v, %v", name, p.labels.Load(), sent, err)
			}
		})
	}
}

func TestAnswersAroundAPrintCommand(t *testing.T) {
	const idle, busy, empty, restart = "@@@@", "P@@@", "E@@A", "restart"
	for name, c := range map[string]struct {
		answers []string // after the second label
		doubt   bool
	}{
		"lost query":                 {[]string{busy, busy, "?", idle}, true},
		"new roll":                   {[]string{empty, empty, empty, busy}, false},
		"cleared at the panel":       {[]string{empty, empty, empty, idle}, true},
		"restart before the command": {[]string{busy, restart}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.state = func() (state string) {
				if p.labels.Load() >= 2 && len(c.answers) > 0 {
					state, c.answers = c.answers[0], c.answers[1:]
				}
				if state == restart {
					time.Sleep(4 * time.Second)
					return idle
				}
				return state
			}
			if sent, err := sendLongLabels(t, p.atPort(), 5, 0); sent.Unclear != c.doubt {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
		})
	}
}

func TestRestartInsideABatch(t *testing.T) {
	for _, c := range []struct {
		at      int // the query that is answered late; the fifth is the first one during the batch
		silence time.Duration
		doubt   bool
	}{{20, 0, false}, {20, 4500 * time.Millisecond, true}, {5, 2 * time.Second, true}, {5, 4500 * time.Millisecond, false}} {
		synctest.Test(t, func(t *testing.T) {
			answers := 0
			p := &slowLabelPrinter{state: func() string {
				if answers++; answers > 4 && answers < c.at {
					return "P@@@"
				} else if answers == c.at {
					time.Sleep(c.silence)
				}
				return ""
			}}
			d, w := p.atPort(), documentWindow(document.TSPL, strings.Replace(longLabel, "PRINT 1", "PRINT 20", 1)+longLabel)
			w.Job.KeepsTorn = true
			_, err := d.Ready(t.Context(), w.Job)
			must(t, err)
			d.conn.atPort = true
			if sent, err := d.Send(t.Context(), w); sent.Unclear != c.doubt || (p.labels.Load() == 0) != c.doubt {
				t.Errorf("%+v: got %+v, %v", c, sent, err)
			}
		})
	}
}

func TestPrintingExplainsAPause(t *testing.T) {
	for name, c := range map[string]struct {
		checkpoints
		late bool
	}{
		"first label":         {checkpoints{labels: 1}, false},
		"batch":               {checkpoints{labels: 12, pending: 1}, false},
		"label like the last": {checkpoints{labels: 1, pending: 1}, true},
		"printer reads ahead": {checkpoints{labels: 12, pending: 1, busy: true}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.passed, c.took, c.size = time.Now().Add(-4*time.Second), time.Second, 8000
			if got := c.checkpoints.late(8000); got != c.late {
				t.Errorf("%s: got %t", name, got)
			}
		})
	}
}

func TestNoQueryInsideDataOrPrograms(t *testing.T) {
	c := checkpoints{tracker: document.NewLabelTracker(document.TSPL)}
	for i, line := range []string{"BITMAP 0,0,1,10,0,\n", "PRINT 1\r\n", "\r\n", "PRINT 1\r\n", "DOWNLOAD \"A.BAS\"\r\n", "PRINT 1\r\n"} {
		if got := c.beforePrint([]byte(line)); got != (i == 3) {
			t.Errorf("line %d: got %t", i+1, got)
		}
	}
}

func TestCancelOvertakesLabelsAtAPort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(slowLabelPrinter)
		sent, err := sendLongLabels(t, p.atPort(), 20, 2500*time.Millisecond)
		if time.Sleep(time.Second); !sent.Unclear || p.labels.Load() != 1 || !p.canceled.Load() {
			t.Errorf("got %d labels: %+v, %v", p.labels.Load(), sent, err)
		}
	})
}

func TestCancelReachesAFullPrinterLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, discard := new(slowLabelPrinter), make(chan struct{})
		d := p.atPort()
		time.AfterFunc(time.Second, func() { p.full.Store(true) })
		if _, err := sendLongLabels(t, d, 20, 2*time.Second); !errors.Is(err, unsent.ErrLabelsDropped) {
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
	d := servedSocket(t, url.Values{"status": {"tspl"}}, func(conn *net.TCPConn) {
		conn.SetReadBuffer(32 << 10)
		p.serve(conn)
		close(read)
	})
	_, err := sendLongLabels(t, d, 24, stallTime)
	p.hurries.Store(true)
	if <-read; !errors.Is(err, unsent.ErrLabelsDropped) || !errors.Is(err, device.ErrUnclear) || p.labels.Load() > 20 {
		t.Errorf("got %d labels: %v", p.labels.Load(), err)
	}
}
