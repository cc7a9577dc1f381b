package laser_test

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

// A printer may close a connection that is idle between two pages. That is harmless only if it has reported its pages.
func TestHangUpBetweenPages(t *testing.T) {
	sheet := func(int) (device.Piece, error) { return Piece("a\f"), nil }
	for name, c := range map[string]struct {
		model emulator.Options
		after time.Duration
		lost  bool
	}{
		"all reported": {emulator.Options{}, time.Minute, false},
		"no reports":   {emulator.Options{NoStatus: true}, time.Minute, true},
		"one inside":   {emulator.Options{Mechanics: emulator.Mechanics{PathTime: 5 * time.Second}}, time.Second, true},
	} {
		for variant := range 4 {
			reconnects, unsized := variant&1 != 0, variant&2 != 0
			c.model.NoPageCount = true
			WithEmulator(t, c.model, "pjl=on", func(x *LabelRig) {
				defer x.Device.Release()
				dial := x.Device.Dialer
				x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
					conn, err := dial(ctx)
					return acknowledging{conn}, err
				}
				ctx, job := x.T.Context(), TextJob(4)
				if unsized {
					job.Pages = 0
				}
				if _, err := x.Device.Open(ctx, device.Opening{}); err != nil {
					x.T.Fatal(err)
				}
				_, _ = x.Device.Ready(ctx, job)
				_, _ = x.Device.Send(ctx, Window(job, 0, 1, sheet))
				time.Sleep(10 * time.Second)
				if _, err := x.Device.Send(ctx, Window(job, 1, 2, sheet)); err != nil {
					x.T.Fatal(err)
				}
				time.AfterFunc(c.after, x.Reset)
				if time.Sleep(2 * time.Minute); reconnects { // as a print head does
					_, _ = x.Device.Ready(ctx, job)
				}
				sent, err := x.Device.Send(ctx, Window(job, 2, 3, sheet))
				if lost := sent.Risk == risk.Dropped; lost != c.lost || lost && (sent.Whole != 2 || sent.Unclear) {
					x.T.Errorf("%s, reconnects %v, unsized %v: %+v, %v", name, reconnects, unsized, sent, err)
				}
			})
		}
	}
}

type acknowledging struct{ stream.Conn }

func (acknowledging) Unacknowledged() (int, error) { return 0, nil }

// A new leader opens the printer in the middle of a job. Even an idle one cannot say what became of the earlier pages.
func TestInheritedPages(t *testing.T) {
	for counts, want := range map[bool]risk.Level{false: risk.Dropped, true: risk.None} {
		WithEmulator(t, emulator.Options{NoPageCount: !counts}, "pjl=on", func(x *LabelRig) {
			for range 3 {
				state, err := x.Device.Open(x.T.Context(), device.Opening{Token: queue.Token{Term: 7}, Midway: true, Delivered: 5})
				if got := state.Risk.Of(5); err != nil || got != want {
					x.T.Errorf("counter %v: the risk is %d, want %d: %v", counts, got, want, err)
				}
			}
		})
	}
}
