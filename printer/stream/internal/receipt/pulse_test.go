package receipt_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	. "printq/printer/stream/internal/streamtest"
)

// The paper runs out while the receipt is rendered. The same window is then sent twice.
func TestPulseNeverWaitsInThePrinter(t *testing.T) {
	for empty, want := range map[time.Duration]int{10 * time.Second: 1, time.Minute: 0} {
		WithEmulator(t, emulator.EpsonTMT88V, "status=escpos", func(x *LabelRig) {
			ctx := x.T.Context()
			if _, err := x.Device.Open(ctx, device.Opening{}); err != nil {
				x.T.Fatal(err)
			}
			job := device.Job{ID: 1, Attempt: 1, Format: document.ESCPOS, Units: 1, Copies: 1, Pulse: device.Pulse{Drawer: 1, By: time.Now().Add(30 * time.Second)}}
			for range 2 {
				if _, err := x.Device.Ready(ctx, job); err != nil {
					x.T.Fatal(err)
				}
				sent, err := x.Device.Send(ctx, device.Window{Job: job, To: 1, Next: func(context.Context) (device.Piece, error) {
					x.PaperOut()
					time.AfterFunc(empty, x.PaperIn)
					return device.Piece{Size: int64(len(soup)), Body: strings.NewReader(soup)}, nil
				}})
				if err != nil || sent.Out != 1 || len(x.Drawers()) != want {
					x.T.Errorf("empty for %v: %+v, %v, drawers %v", empty, sent, err, x.Drawers())
				}
			}
		})
	}
}
