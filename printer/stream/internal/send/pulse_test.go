package send_test

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	. "printq/printer/stream/internal/streamtest"
)

// A leader learns only after it has woken up that it was replaced. A page that is merely slow to render is not held back.
func TestFrozenLeaderBeginsNoUnit(t *testing.T) {
	for frozen, want := range map[bool]int{false: 2, true: 1} {
		WithEmulator(t, emulator.Options{}, "pjl=off&window=2", func(x *LabelRig) {
			ctx, depose := context.WithCancel(x.T.Context())
			defer depose()
			job := TextJob(2)
			if _, err := x.Device.Ready(ctx, job); err != nil {
				x.T.Fatal(err)
			}
			_, _ = x.Device.Send(ctx, Window(job, 0, 2, func(n int) (device.Piece, error) {
				if frozen && n == 2 {
					x.Device.Freeze()
				}
				if time.Sleep(20 * time.Second); n == 2 {
					time.AfterFunc(2*time.Second, depose)
				}
				return Piece("a\f"), nil
			}))
			if time.Sleep(time.Minute); len(x.Pages()) != want {
				x.T.Errorf("frozen %v: %d pages, want %d", frozen, len(x.Pages()), want)
			}
		})
	}
}

func TestUnitCanceledDuringSleepIsNotSent(t *testing.T) {
	WithEmulator(t, emulator.Options{}, "pjl=off", func(x *LabelRig) {
		job, stop := TextJob(1), make(chan struct{})
		if _, err := x.Device.Ready(x.T.Context(), job); err != nil {
			x.T.Fatal(err)
		}
		w := Window(job, 0, 1, func(int) (device.Piece, error) {
			x.Device.Freeze()
			time.Sleep(time.Minute)
			time.AfterFunc(time.Second, func() { close(stop) })
			return Piece("a\f"), nil
		})
		w.Stop = stop
		sent, err := x.Device.Send(x.T.Context(), w)
		if time.Sleep(time.Minute); len(x.Pages()) > 0 || sent.Unclear || err != nil {
			x.T.Errorf("%d pages, %+v, %v", len(x.Pages()), sent, err)
		}
	})
}
