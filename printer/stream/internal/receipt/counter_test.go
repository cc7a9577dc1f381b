package receipt_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

// A pipeSocket has the method with which a poll closes its connection.
type pipeSocket struct{ net.Conn }

func (c pipeSocket) CloseWrite() error { return c.Close() }

func TestExtraCutBetweenJobs(t *testing.T) {
	for name, c := range map[string]struct {
		event func(*LabelRig)
		want  queue.Traits
	}{
		"unexplained": {func(*LabelRig) {}, queue.CountDistrusted},
		"a poll sees the cover open": {func(x *LabelRig) {
			x.OpenCover()
			dial := x.Device.Dialer
			x.Device.Printer.Socket, x.Device.Dialer = true, func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				return pipeSocket{conn.(net.Conn)}, err
			}
			_, err := x.Device.Poll(x.T.Context())
			Must(x.T, err)
			x.Device.Printer.Socket, x.Device.Dialer = false, dial
			x.CloseCover()
		}, queue.ReceiptsAddUp},
		"a check has the printer": {func(x *LabelRig) {
			conn, err := x.Device.Dial(x.T.Context())
			Must(x.T, err)
			Must(x.T, conn.Close())
		}, queue.ReceiptsAddUp},
	} {
		t.Run(name, func(t *testing.T) {
			WithEmulator(t, emulator.EpsonTMT88V, "status=escpos&count=on", func(x *LabelRig) {
				for range 2 {
					_, err := x.Print(language.ESCPOS, escpos.Reset+"a\n"+escpos.Cut)
					Must(x.T, err)
				}
				Must(x.T, x.Device.Release())
				c.event(x)
				x.AddCuts(1)
				_, err := x.Device.Ready(x.T.Context(), device.Job{Attempt: 2, Format: language.ESCPOS, Units: 1, Copies: 1})
				if got := x.Device.Traits(); got != c.want || errors.Is(err, device.ErrRefused) != (got == queue.CountDistrusted) {
					x.T.Errorf("the traits are %b, want %b; %v", got, c.want, err)
				}
			})
		})
	}
}

// This or a later leader would take the cut for the end of the receipt in flight.
func TestTornReceiptIsNotCutBeforeItsCount(t *testing.T) {
	p := &FakeReceiptPrinter{Deaf: true, Image: ImageSize}
	WithReceiptPrinter(t, p, "status=escpos&count=on", func(t *testing.T, d *Device) {
		batch := &queue.Batch{Counter: 7, Labels: 1, Receipts: true}
		if state, err := d.Open(t.Context(), device.Opening{InFlight: true, Since: time.Now(), Batch: batch, Traits: queue.ReceiptsAddUp}); err != nil || state.Counts {
			t.Errorf("got %+v, %v", state, err)
		}
	})
	if p.Image > 0 || strings.Contains(p.Paper, "|") {
		t.Errorf("the image lacks %d bytes, and the paper has %q", p.Image, p.Paper)
	}
}
