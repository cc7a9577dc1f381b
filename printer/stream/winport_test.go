package stream

import (
	"context"
	"net"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/device/winport"
	"printq/printer/device"
	"printq/queue"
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

// The till may have printed while the agent was down.
func TestCounterOnAWindowsPortConfirmsNothingAfterARestart(t *testing.T) {
	for _, windows := range []bool{false, true} {
		withPrinter(t, &fakePrinter{status: ready}, Options{}, textJob(1), func(t *testing.T, d *Device) {
			d.port = &port{windows: windows}
			s, err := d.Open(t.Context(), device.Opening{InFlight: true, Since: time.Now(), Traits: queue.CountsPromptly})
			if err != nil || s.Unwatched != windows {
				t.Errorf("on Windows: %v, unwatched: %v, %v", windows, s.Unwatched, err)
			}
		})
	}
}
