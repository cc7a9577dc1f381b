package socket

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	formats "printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/winport"
)

// overUSB is like inVirtualTime, with the connection that USB printers have on Windows.
func overUSB(t *testing.T, name string, model emulator.Options, o stream.Options, test func(*testing.T, *jet)) {
	inVirtualTime(t, name, model, o, func(t *testing.T, j *jet) {
		j.stop = make(chan struct{})
		j.device = stream.New("file:/usb/0000-0000", func(ctx context.Context) (stream.Conn, error) {
			conn, err := j.dial(ctx)
			if err != nil {
				return nil, err
			}
			port := winport.Shared{Open: func() (winport.Driver, int, error) {
				return &emulator.USBPort{Printer: j.JetDirect, Conn: conn.(net.Conn)}, 0, nil
			}}
			return port.Connect(ctx, o.HostStatus)
		}, o)
		defer j.device.Release()
		j.open()
		test(t, j)
	})
}

func TestUSBOnWindows(t *testing.T) {
	counted := stream.Options{PJL: stream.Off, HostStatus: true, CountLabels: true, Speaks: []string{"zpl"}}
	overUSB(t, "the till prints between two jobs", emulator.ZebraZT410, counted, func(t *testing.T, j *jet) {
		j.text = func(n int) string { return fmt.Sprintf("^XA^FO1,1^FD%d^FS^XZ", n) }
		for attempt := range uint64(2) {
			j.told = nil
			sent, err := j.print(t.Context(), device.Job{ID: attempt + 1, Attempt: attempt + 1, Format: formats.ZPL, Units: 3, Copies: 1})
			if err != nil || sent.Out != 3 || len(j.Pages()) != 3+4*int(attempt) {
				t.Fatalf("%+v, %v with %d labels", sent, err, len(j.Pages()))
			}
			if time.Sleep(time.Second); j.Connected() {
				t.Fatal("the port is still open")
			}
			till, _ := j.dial(t.Context())
			fmt.Fprint(till, j.text(0))
			till.Close()
			time.Sleep(time.Second)
		}
	})
	overUSB(t, "the cover is open before a job", emulator.ZebraZT410, counted, func(t *testing.T, j *jet) {
		j.OpenCover()
		if _, err := j.device.Ready(t.Context(), device.Job{Attempt: 1, Format: formats.ZPL}); !strings.Contains(fmt.Sprint(err), "open") {
			t.Errorf("got %v", err)
		}
	})

	blind, small := stream.Options{PJL: stream.Off, Speaks: []string{"escpos"}}, emulator.EpsonTMT88V
	small.Buffer = 4 << 10
	overUSB(t, "the cover opens during a job", small, blind, func(t *testing.T, j *jet) {
		j.text = receiptOf
		j.DuringPage(1, j.OpenCover)
		time.AfterFunc(time.Minute, j.CloseCover)
		sent, err := j.print(t.Context(), receiptJob(1, 4))
		if time.Sleep(time.Minute); err != nil || sent.Out != 4 || len(j.Pages()) != 4 || len(j.wait) == 0 || <-j.wait != "timed-out" {
			t.Fatalf("%+v, %v with %d receipts, or it gave no reason", sent, err, len(j.Pages()))
		}
		for i, p := range j.Pages() {
			if string(p.Data) != receiptOf(i+1) {
				t.Errorf("receipt %d has changed", i+1)
			}
		}
	})
	overUSB(t, "a job is canceled while the cover is open", small, blind, func(t *testing.T, j *jet) {
		j.text = func(int) string { return "void\n\x1dV\x00" }
		j.OpenCover()
		time.AfterFunc(time.Minute, func() { close(j.stop) })
		sent, err := j.print(t.Context(), receiptJob(1, 1))
		j.CloseCover()
		if time.Sleep(time.Minute); err != nil || sent.Out != 0 || len(j.Pages()) != 0 {
			t.Errorf("%+v, %v with %d receipts", sent, err, len(j.Pages()))
		}
	})
}
