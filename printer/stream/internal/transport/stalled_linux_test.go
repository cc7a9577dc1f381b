package transport_test

import (
	"context"
	"io"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
	"printq/queue"
)

// readySocket returns a device that is ready for the job, and the printer's end of its connection.
func readySocket(t *testing.T, speaks string, j device.Job) (*Device, *net.TCPConn) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	Must(t, err)
	defer l.Close()
	d, err := NewSocket("//"+l.Addr().String(), url.Values{"speaks": {speaks}, "pjl": {"off"}}, reach.Unlimited())
	Must(t, err)
	d.Printer.Speaks = strings.Split(speaks, ",")
	_, err = d.Ready(t.Context(), j)
	Must(t, err)
	printer, err := l.AcceptTCP()
	Must(t, err)
	t.Cleanup(func() { printer.Close() })
	return d, printer
}

func TestTornLabelOnTheNetworkIsEnded(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ speaks, torn, want string }{
		{"zpl", "^XA^GFB,900,900,100,", "^XA#~JX\r\n"},
		{"tspl", "BITMAP 0,0,9,100,0,", "#\r\nCLS\r\n"},
		{"pcl", "", ""}, // the end of the connection has ended that job
	} {
		w := DocumentWindow(document.OctetStream, "next\r\n")
		w.Job.Torn, w.Job.TornBytes = true, 1000
		d, printer := readySocket(t, c.speaks, w.Job)
		go d.Send(t.Context(), w)
		data, _ := io.ReadAll(printer)
		if got := WithoutImages(c.torn + string(data)); got != c.want+"next\r\n" {
			t.Errorf("%s: the printer reads %q", c.speaks, got)
		}
	}
}

func TestResetInsteadOfAClose(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		windows, waitEOF, alwaysResets, doubt bool
		delay                                 time.Duration
	}{
		"late":               {windows: true, delay: 3 * transport.Linger, doubt: true},
		"immediate":          {windows: true, doubt: true},
		"habitual":           {windows: true, alwaysResets: true},
		"Linux with waiteof": {waitEOF: true, delay: 3 * transport.Linger, doubt: true},
		"Linux":              {doubt: true},
		"Linux, late":        {delay: 3 * transport.Linger},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := ServedSocket(t, url.Values{"speaks": {"zpl"}}, func(printer *net.TCPConn) {
				if n, _ := io.Copy(io.Discard, printer); n > 0 || c.alwaysResets {
					time.Sleep(c.delay)
					printer.SetLinger(0)
				}
			})
			d.Printer.CrashResets, d.Printer.WaitEOF = c.windows, c.waitEOF
			w, completed := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ"), false
			w.Progress = func(s device.Sent) { completed = completed || s.Out > 0 }
			_, err := d.Open(t.Context(), device.Opening{})
			Must(t, err)
			_, err = d.Ready(t.Context(), w.Job)
			Must(t, err)
			sent, _ := d.Send(t.Context(), w)
			if w.Progress(sent); completed == c.doubt || sent.Unclear != c.doubt || (sent.Risk == risk.Reset) != c.doubt {
				t.Errorf("got %+v, and completed is %t", sent, completed)
			}
		})
	}
}

// The printer starts to reset every connection, and then drops a label before printq has closed its side.
func TestPrinterThatAlwaysResets(t *testing.T) {
	t.Parallel()
	connections := 0
	d := ServedSocket(t, url.Values{"speaks": {"zpl"}, "waiteof": {"true"}}, func(printer *net.TCPConn) {
		if connections++; connections > 1 {
			printer.SetLinger(0)
		}
		if connections < 5 { // two for Open, the first job, and isStillOn
			io.Copy(io.Discard, printer)
		} else {
			printer.Read(make([]byte, 1))
			time.Sleep(transport.SettleTime / 20)
		}
	})
	for range 2 {
		_, err := d.Open(t.Context(), device.Opening{})
		Must(t, err)
	}
	for _, doubt := range []bool{false, true} {
		w := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ")
		_, err := d.Ready(t.Context(), w.Job)
		Must(t, err)
		if sent, err := d.Send(t.Context(), w); sent.Unclear != doubt {
			t.Errorf("got %+v, %v", sent, err)
		}
	}
}

// A hold must not continue after a label that the printer has dropped. An earlier refusal does not make that reset a habit.
func TestResetAfterRelease(t *testing.T) {
	t.Parallel()
	busy := true
	d := ServedSocket(t, url.Values{"speaks": {"zpl"}}, func(printer *net.TCPConn) {
		if !busy {
			io.Copy(io.Discard, printer)
		}
		busy = false
		printer.SetLinger(0)
	})
	d.Printer.CrashResets = true
	if c, err := d.Printer.Connect(t.Context()); err == nil {
		c.Listen(func() error { _, err := c.Read(make([]byte, 1)); return err })
		<-c.Ended()
		d.Printer.Close(c, nil)
	}
	w := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ")
	w.Job.Copies, d.Printer.Speaks = 2, []string{"zpl"}
	_, err := d.Ready(t.Context(), w.Job)
	Must(t, err)
	_, err = d.Send(t.Context(), w)
	Must(t, err)
	for d.Release(); d.Lingering(); {
		time.Sleep(time.Millisecond)
	}
	if !d.Undelivered(w.Job.Attempt) {
		t.Error("the label counts as delivered")
	}
}

// The leader goes before it could notice the stall.
func TestStalledDocumentIsNotLeftToTheSystem(t *testing.T) {
	t.Parallel()
	items, cut := strings.Repeat("item\n", 1000), "\x1dV\x00"
	for name, c := range map[string]struct {
		speaks, format, data string
		before               int // copies
		whole                bool
	}{
		"receipts":    {"escpos", document.ESCPOS, strings.Repeat(items+cut, 40), 0, false},
		"second copy": {"escpos", document.ESCPOS, strings.Repeat(items+cut, 40), 1, false},
		"one receipt": {"escpos", document.ESCPOS, strings.Repeat(items, 40) + cut, 0, true},
		"labels":      {"tspl", document.TSPL, strings.Repeat(LongLabel, 24), 0, false},
		"one label":   {"tspl", document.TSPL, "BITMAP 0,0,100,2000,0," + strings.Repeat("U", 200_000) + "\r\nPRINT 1\r\n", 0, true},
	} {
		w := DocumentWindow(c.format, c.data)
		w.Job.Pages, w.Job.Copies, w.From, w.To = 0, c.before+1, c.before, c.before+1
		d, printer := readySocket(t, c.speaks, w.Job)
		Must(t, printer.SetReadBuffer(32<<10))
		ctx, exit := context.WithCancel(t.Context())
		conn, left := d.Printer.Conn().Raw(), make(chan int)
		go func() {
			window, unacknowledged := transport.Buffers(conn)
			for ; window > 0 || unacknowledged == 0; window, unacknowledged = transport.Buffers(conn) {
				time.Sleep(time.Millisecond)
			}
			exit()
			left <- unacknowledged
		}()
		sent, _ := d.Send(ctx, w)
		n, err := io.Copy(io.Discard, printer)
		// The printer's buffer shrinks after it has offered 64 KiB, so a part of that window can stay unacknowledged.
		if buffered := <-left; !sent.Unclear || (n >= int64(len(c.data))) != c.whole || !c.whole && buffered > 64<<10 {
			t.Errorf("%s: the printer got %d of %d bytes, and the system held %d: %+v", name, n, len(c.data), buffered, sent)
		}
		if c.before > 0 && (err != nil || sent.Risk != risk.None) { // a reset would endanger the first copy
			t.Errorf("%s: the printer got %v, after %+v", name, err, sent)
		}
	}
}

func TestPacedDocumentArrivesWhole(t *testing.T) {
	t.Parallel()
	data := strings.Repeat(strings.Repeat("item\n", 1000)+"\x1dV\x00", 400)
	w := DocumentWindow(document.ESCPOS, data)
	d, printer := readySocket(t, "escpos", w.Job)
	received := make(chan []byte)
	go func() {
		all, _ := io.ReadAll(iotest.HalfReader(printer))
		printer.Close()
		received <- all
	}()
	if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 1 || !strings.Contains(string(<-received), data) {
		t.Errorf("got %+v, %v", sent, err)
	}
}

func TestResetAfterACompletedJobIsReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		delay                        time.Duration
		resets, always, never, warns bool
		busy                         bool // it does not read the first connection in time, as after a failover
	}{
		"late":             {resets: true, warns: true, delay: 2 * transport.Linger},
		"after a failover": {resets: true, warns: true, busy: true, delay: 2 * transport.Linger},
		"after a refusal":  {resets: true, warns: true, always: true, delay: 2 * transport.Linger},
		"orderly":          {delay: 2 * transport.Linger},
		"habitual":         {resets: true, always: true},
		"waiteof=false":    {resets: true, never: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := ServedSocket(t, url.Values{"speaks": {"epl"}, "snmp": {"off"}}, func(printer *net.TCPConn) {
				n, _ := io.Copy(io.Discard, printer)
				if n > 0 || c.busy {
					time.Sleep(c.delay)
				}
				if n > 0 && c.resets || c.always {
					printer.SetLinger(0)
				}
			})
			d.Printer.NoWaitEOF = c.never
			logged := make(chan uint64, 2)
			ctx := device.WithWitness(t.Context(), device.Witness{LateReset: func(job uint64) { logged <- job }})
			_, err := d.Open(ctx, device.Opening{})
			Must(t, err)
			for _, id := range []uint64{7, 8} {
				w := DocumentWindow(document.EPL, "N\nP1\n")
				w.Job.ID = id
				_, err = d.Ready(ctx, w.Job)
				Must(t, err)
				if sent, err := d.Send(ctx, w); err != nil || sent.Out != 1 {
					t.Fatalf("got %+v, %v", sent, err)
				}
			}
			for d.Printer.LingeringCount() > 0 {
				time.Sleep(time.Millisecond)
			}
			if (len(logged) == 2) != c.warns || !c.warns && len(logged) > 0 || c.warns && <-logged+<-logged != 7+8 {
				t.Errorf("%d jobs were reported", len(logged))
			}
		})
	}
}

func TestLongResetHasAReasonAndCanBeStopped(t *testing.T) {
	t.Parallel()
	w := DocumentWindow(document.ESCPOS, "item\n")
	stop, reasons := make(chan struct{}), []string{}
	w.Job.Torn, w.Job.TornBytes, w.Stop = true, 8<<20, stop
	w.Waits = func(reason, _ string) {
		if reasons = append(reasons, reason); len(reasons) == 1 {
			close(stop)
		}
	}
	d, _ := readySocket(t, "escpos", w.Job)
	if sent, err := d.Send(t.Context(), w); err != nil || sent.Unclear || strings.Join(reasons, ",") != queue.Resetting+"," {
		t.Errorf("got %+v, %v, after the reasons %q", sent, err, reasons)
	}
}

func TestHoldFinishesALongReceipt(t *testing.T) {
	t.Parallel()
	w := DocumentWindow(document.ESCPOS, strings.Repeat("item\n", send.MaxWholeUnit))
	stop := make(chan struct{})
	w.Job.Sides, w.Stop, w.Holding = 1, stop, func() bool { return true }
	d, printer := readySocket(t, "escpos", w.Job)
	go func() {
		printer.Read(make([]byte, 1))
		close(stop)
		io.Copy(io.Discard, printer)
	}()
	if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 1 {
		t.Errorf("got %+v, %v", sent, err)
	}
}

func TestConnectionEndsBetweenUnits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		halfClosed, reset bool
		want              risk.Level
	}{
		"reset":                    {reset: true, want: risk.Reset},
		"reset after a half-close": {halfClosed: true, reset: true, want: risk.Reset},
		"idle timeout":             {want: risk.Disconnected},
	} {
		unit := func(n int) device.Window {
			w := DocumentWindow(document.ESCPOS, "item\n")
			w.Job.Copies, w.From, w.To = 3, n-1, n
			return w
		}
		d, printer := readySocket(t, "escpos", unit(1).Job)
		if c.halfClosed {
			printer.CloseWrite()
			<-d.Printer.Conn().Ended()
		}
		_, err := d.Send(t.Context(), unit(1))
		Must(t, err)
		if !c.reset { // unread data turns the close into a reset
			io.CopyN(io.Discard, printer, d.Printer.Conn().Written())
		}
		printer.Close()
		<-d.Printer.Conn().Ended()
		if sent, err := d.Send(t.Context(), unit(2)); err == nil || sent.Out != 1 || sent.Risk != c.want {
			t.Errorf("%s: got %+v, %v", name, sent, err)
		}
	}
}

// A leader that steps down could not report a reset.
func TestSteppingDownInsideAPageKeepsEarlierPages(t *testing.T) {
	t.Parallel()
	w := DocumentWindow(document.Text, strings.Repeat("line\n", 4<<20))
	w.Job.Units, w.From, w.To = 3, 1, 2
	ctx, stepDown := context.WithCancel(t.Context())
	defer stepDown()
	w.Waits = func(string, string) { stepDown() }
	d, printer := readySocket(t, "pcl", w.Job)
	sent, _ := d.Send(ctx, w)
	if _, err := io.Copy(io.Discard, printer); err != nil || !sent.Unclear {
		t.Errorf("the printer got %v, after %+v", err, sent)
	}
}

// After a failover, a job continues on a new connection while the printer still has the old one.
func TestResetOfAnEarlierConnectionIsReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ continues, stepsDown, resetsAtOnce, closes, warns bool }{
		"job continues":     {continues: true, warns: true},
		"immediate reset":   {continues: true, resetsAtOnce: true, warns: true},
		"leader steps down": {stepsDown: true, warns: true},
		"printer closes":    {continues: true, closes: true},
		"between windows":   {warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			end := make(chan struct{})
			d := ServedSocket(t, url.Values{"speaks": {"epl"}, "snmp": {"off"}}, func(printer *net.TCPConn) {
				if n, _ := io.Copy(io.Discard, printer); n > 0 && !c.resetsAtOnce {
					<-end
				} else if n == 0 {
					return
				}
				if !c.closes {
					printer.SetLinger(0)
				}
			})
			logged := make(chan uint64, 2)
			ctx, cancel := context.WithCancel(device.WithWitness(t.Context(), device.Witness{LateReset: func(job uint64) { logged <- job }}))
			defer cancel()
			_, err := d.Open(ctx, device.Opening{})
			Must(t, err)
			w := DocumentWindow(document.EPL, "N\nP1\n")
			w.Job.Copies = 3
			_, err = d.Ready(ctx, w.Job)
			Must(t, err)
			if sent, err := d.Send(ctx, w); err != nil || sent.Out != 1 {
				t.Fatalf("got %+v, %v", sent, err)
			}
			if c.stepsDown {
				w.From, w.To = 1, 2
				w.Next = func(context.Context) (device.Piece, error) { cancel(); return device.Piece{}, ctx.Err() }
				d.Send(ctx, w)
			}
			if d.Release(); c.continues {
				_, err = d.Ready(ctx, w.Job)
				Must(t, err)
				defer d.Printer.Abort()
			}
			for close(end); d.Printer.LingeringCount() > 0; {
				time.Sleep(time.Millisecond)
			}
			if (len(logged) == 1) != c.warns || len(logged) > 1 {
				t.Errorf("%d resets were reported", len(logged))
			}
		})
	}
}

// The printer resets every connection, so only its refusal of the next one shows that it has restarted.
func TestHabitualResetHidesARestart(t *testing.T) {
	t.Parallel()
	for _, windows := range []bool{true, false} {
		var off atomic.Bool
		d := ServedSocket(t, url.Values{"speaks": {"zpl"}}, func(printer *net.TCPConn) {
			n, _ := io.Copy(io.Discard, printer)
			off.Store(n > 0)
			printer.SetLinger(0)
		})
		dial, reported := d.Dialer, false
		d.Printer.CrashResets, d.Dialer = windows, func(ctx context.Context) (stream.Conn, error) {
			if off.Swap(false) { // a short restart refuses only one connection
				return nil, syscall.ECONNREFUSED
			}
			return dial(ctx)
		}
		ctx := device.WithWitness(t.Context(), device.Witness{LateReset: func(uint64) { reported = true }})
		w := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ")
		_, err := d.Open(ctx, device.Opening{})
		Must(t, err)
		_, err = d.Ready(ctx, w.Job)
		Must(t, err)
		if sent, _ := d.Send(ctx, w); !sent.Unclear || reported {
			t.Errorf("Windows: %t; got %+v, and reported is %t", windows, sent, reported)
		}
	}
}

// The printer is out of paper for longer than a connection lingers, and is then turned off.
func TestResetIsWatchedForAfterLingering(t *testing.T) {
	t.Parallel()
	for _, closes := range []bool{false, true} {
		d, printer := readySocket(t, "epl", DocumentWindow(document.EPL, "N\nP1\n").Job)
		c, reported := d.Printer.Conn(), false
		c.OnReset = func() { reported = true }
		d.Printer.SetCloses(closes)
		d.Printer.EndLingered(c)
		printer.SetLinger(0)
		printer.Close()
		for d.Printer.WatchingCount() > 0 {
			time.Sleep(time.Millisecond)
		}
		<-c.Quit()
		if reported != closes {
			t.Errorf("the printer closes connections: %t; reported: %t", closes, reported)
		}
	}
}
