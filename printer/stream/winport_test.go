package stream

import (
	"context"
	"net"
	"net/url"
	"testing"
	"testing/synctest"

	"printq/internal/device/winport"
)

// A waitingDriver is a USB driver whose reads wait for data.
type waitingDriver struct{ net.Conn }

func (waitingDriver) Queued() (int, error) { return 0, nil }
func (d waitingDriver) Close(bool) error   { return d.Conn.Close() }

func TestReceiptOnAWindowsPort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(fakeReceiptPrinter)
		o, _ := parseOptions(url.Values{"status": {"escpos"}}, Off)
		d := New("file:/usb/04B8-0202", func(context.Context) (Conn, error) {
			here, there := net.Pipe()
			p.serve(there)
			p.answers <- "\x32\x72" // an old "no paper" that the till has not read
			return winport.NewConn("usb", waitingDriver{here}, 0, true), nil
		}, o)
		defer d.abort()
		w, _ := receipts(t, d, 2, imageReceipt)
		wantOut(t, d, w)
		if synctest.Wait(); p.paper != "#|#|" {
			t.Errorf("the paper has %q", p.paper)
		}
	})
}
