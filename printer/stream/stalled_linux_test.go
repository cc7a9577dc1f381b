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
	d, printer := readySocket(t, "zpl", w.Job)
	d.crashResets = true
	go func() {
		io.Copy(io.Discard, printer)
		time.Sleep(3 * linger)
		printer.SetLinger(0)
		printer.Close()
	}()
	if sent, _ := d.Send(t.Context(), w); sent.Out != 0 || !sent.Unclear || sent.Risk != risk.Dropped {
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
	w.Waits = func(string, string) { exit() }
	d, printer := readySocket(t, "escpos", w.Job)
	must(t, printer.SetReadBuffer(32<<10))
	sent, _ := d.Send(ctx, w)
	if n, _ := io.Copy(io.Discard, printer); sent.Risk != risk.Disconnected || n >= int64(len(data)) {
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

// No rendered image may be larger than the padding that follows an interrupted label.
func TestNetworkLabelsAreRenderedInBands(t *testing.T) {
	t.Parallel()
	d, _ := readySocket(t, "tspl", documentWindow(document.TSPL, "").Job)
	defer d.abort()
	if state, err := d.identify(t.Context(), d.conn, device.Opening{}); err != nil || !state.Drawing.Bands {
		t.Errorf("got %+v, %v", state.Drawing, err)
	}
}

func TestResetBetweenUnitsIsADoubt(t *testing.T) {
	t.Parallel()
	w := documentWindow(document.ESCPOS, "item\n")
	w.Job.Copies, w.From, w.To = 3, 1, 2
	d, printer := readySocket(t, "escpos", w.Job)
	d.crashResets = true
	printer.SetLinger(0)
	printer.Close()
	<-d.conn.ended
	if sent, err := d.Send(t.Context(), w); err == nil || sent.Out != 1 || sent.Risk != risk.Dropped {
		t.Errorf("got %+v, %v", sent, err)
	}
}
