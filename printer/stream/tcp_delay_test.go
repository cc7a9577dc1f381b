package stream

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
)

// A delayingConn has no acknowledgement before a given time.
type delayingConn struct {
	Conn
	until *time.Time
}

func (c delayingConn) Unacknowledged() (int, error) {
	if time.Now().Before(*c.until) {
		return 1 << 10, nil
	}
	return 0, nil
}

func TestDelayedAcknowledgementIsReportedSoon(t *testing.T) {
	for _, delay := range []time.Duration{40 * time.Millisecond, 200 * time.Millisecond} {
		withEmulator(t, emulator.Options{PageTime: time.Second}, "", func(x *labelRig) {
			var acknowledged, reported time.Time
			ctx, dial, job := x.t.Context(), x.d.dial, textJob(1)
			x.d.dial = func(ctx context.Context) (Conn, error) {
				conn, err := dial(ctx)
				return delayingConn{conn, &acknowledged}, err
			}
			if _, err := x.d.Open(ctx, device.Opening{}); err != nil {
				x.t.Fatal(err)
			}
			if _, err := x.d.Ready(ctx, job); err != nil {
				x.t.Fatal(err)
			}
			w := window(job, 0, 1, func(int) (device.Piece, error) {
				acknowledged = time.Now().Add(delay)
				return piece("a\f"), nil
			})
			w.Progress = func(s device.Sent) {
				if s.Whole == 1 && reported.IsZero() {
					reported = time.Now()
				}
			}
			_, err := x.d.Send(ctx, w)
			if late := reported.Sub(acknowledged); err != nil || late < 0 || late > time.Millisecond+delay/16 {
				x.t.Errorf("an acknowledgement after %v was reported %v later: %v", delay, late, err)
			}
		})
	}
}
