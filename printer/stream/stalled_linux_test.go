package stream

import (
	"context"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/printer/internal/witness"
	"printq/printer/reach"
	"printq/queue"
)

// readySocket returns a device that is ready for the job, and the printer's end of its connection.
func readySocket(t *testing.T, speaks string, j device.Job) (*Device, *net.TCPConn) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	defer l.Close()
	d, err := Socket("//"+l.Addr().String(), url.Values{"speaks": {speaks}, "pjl": {"off"}}, reach.Unlimited())
	must(t, err)
	d.speaks = d.o.Speaks
	_, err = d.Ready(t.Context(), j)
	must(t, err)
	printer, err := l.AcceptTCP()
	must(t, err)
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
		w := documentWindow(document.OctetStream, "next\r\n")
		w.Job.Torn, w.Job.TornBytes = true, 1000
		d, printer := readySocket(t, c.speaks, w.Job)
		go d.Send(t.Context(), w)
		data, _ := io.ReadAll(printer)
		if got := withoutImages(c.torn + string(data)); got != c.want+"next\r\n" {
			t.Errorf("%s: the printer reads %q", c.speaks, got)
		}
	}
}

func TestResetInsteadOfACloseIsADoubt(t *testing.T) {
	t.Parallel()
	w := documentWindow(document.ZPL, "^XA^FDlabel^FS^XZ")
	w.Job.KeepsTorn = true
	d, printer := readySocket(t, "zpl", w.Job)
	d.crashResets = true
	go func() {
		io.Copy(io.Discard, printer)
		time.Sleep(3 * linger)
		printer.SetLinger(0)
		printer.Close()
	}()
	if sent, _ := d.Send(t.Context(), w); sent.Out != 0 || !sent.Unclear || sent.Risk != risk.Reset {
		t.Errorf("got %+v", sent)
	}
}

func TestStalledDocumentIsNotLeftToTheSystem(t *testing.T) {
	t.Parallel()
	data := strings.Repeat(strings.Repeat("item\n", 1000)+"\x1dV\x00", 40)
	w := documentWindow(document.ESCPOS, data)
	ctx, exit := context.WithTimeout(t.Context(), time.Minute)
	defer exit()
	w.Waits = func(string, string) { exit() }
	d, printer := readySocket(t, "escpos", w.Job)
	must(t, printer.SetReadBuffer(32<<10))
	sent, _ := d.Send(ctx, w)
	if n, _ := io.Copy(io.Discard, printer); !sent.Unclear || n >= int64(len(data)) {
		t.Errorf("the printer got %d of %d bytes: %+v", n, len(data), sent)
	}
}

func TestStalledSecondCopyIsDropped(t *testing.T) {
	t.Parallel()
	data := strings.Repeat(strings.Repeat("item\n", 1000)+"\x1dV\x00", 40)
	w := documentWindow(document.ESCPOS, data)
	w.Job.Copies, w.Job.KeepsTorn, w.From, w.To = 2, true, 1, 2
	ctx, exit := context.WithTimeout(t.Context(), time.Minute)
	defer exit()
	ctx, w.Waits = witness.With(ctx, witness.Recorder{ExitResets: func(bool) { exit() }}), func(string, string) {}
	d, printer := readySocket(t, "escpos", w.Job)
	must(t, printer.SetReadBuffer(32<<10))
	sent, _ := d.Send(ctx, w)
	if n, _ := io.Copy(io.Discard, printer); sent.Risk != risk.Reset || n >= int64(len(data)) {
		t.Errorf("the printer got %d of %d bytes: %+v", n, len(data), sent)
	}
}

func TestLongResetHasAReasonAndCanBeStopped(t *testing.T) {
	t.Parallel()
	w := documentWindow(document.ESCPOS, "item\n")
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
	w := documentWindow(document.ESCPOS, strings.Repeat("item\n", maxWholeUnit))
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
		oldCluster, halfClosed, reset bool
		want                          risk.Level
	}{
		"reset":                    {reset: true, want: risk.Reset},
		"reset after a half-close": {halfClosed: true, reset: true, want: risk.Reset},
		"reset in an old cluster":  {oldCluster: true, reset: true, want: risk.Disconnected},
		"idle timeout":             {want: risk.Disconnected},
	} {
		unit := func(n int) device.Window {
			w := documentWindow(document.ESCPOS, "item\n")
			w.Job.Copies, w.Job.KeepsTorn, w.From, w.To = 3, !c.oldCluster, n-1, n
			return w
		}
		d, printer := readySocket(t, "escpos", unit(1).Job)
		if c.halfClosed {
			printer.CloseWrite()
			<-d.conn.ended
		}
		_, err := d.Send(t.Context(), unit(1))
		must(t, err)
		if !c.reset { // unread data turns the close into a reset
			io.CopyN(io.Discard, printer, d.conn.written)
		}
		printer.Close()
		<-d.conn.ended
		if sent, err := d.Send(t.Context(), unit(2)); err == nil || sent.Out != 1 || sent.Risk != c.want {
			t.Errorf("%s: got %+v, %v", name, sent, err)
		}
	}
}

// A leader that steps down could not report a reset.
func TestSteppingDownInsideAPageKeepsEarlierPages(t *testing.T) {
	t.Parallel()
	w := documentWindow(document.Text, strings.Repeat("line\n", 4<<20))
	w.Job.Units, w.Job.KeepsTorn, w.From, w.To = 3, true, 1, 2
	ctx, stepDown := context.WithCancel(t.Context())
	defer stepDown()
	w.Waits = func(string, string) { stepDown() }
	d, printer := readySocket(t, "pcl", w.Job)
	sent, _ := d.Send(ctx, w)
	if _, err := io.Copy(io.Discard, printer); err != nil || !sent.Unclear {
		t.Errorf("the printer got %v, after %+v", err, sent)
	}
}
