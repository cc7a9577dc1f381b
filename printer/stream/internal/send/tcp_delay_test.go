package send_test

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

// A delayingConn has no acknowledgement before a given time.
type delayingConn struct {
	stream.Conn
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
		WithEmulator(t, emulator.Options{PageTime: time.Second}, "", func(x *LabelRig) {
			var acknowledged, reported time.Time
			ctx, dial, job := x.T.Context(), x.Device.Dialer, TextJob(1)
			x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				return delayingConn{conn, &acknowledged}, err
			}
			if _, err := x.Device.Open(ctx, device.Opening{}); err != nil {
				x.T.Fatal(err)
			}
			if _, err := x.Device.Ready(ctx, job); err != nil {
				x.T.Fatal(err)
			}
			w := Window(job, 0, 1, func(int) (device.Piece, error) {
				acknowledged = time.Now().Add(delay)
				return Piece("a\f"), nil
			})
			w.Progress = func(s device.Sent) {
				if s.Whole == 1 && reported.IsZero() {
					reported = time.Now()
				}
			}
			_, err := x.Device.Send(ctx, w)
			if late := reported.Sub(acknowledged); err != nil || late < 0 || late > time.Millisecond+delay/16 {
				x.T.Errorf("an acknowledgement after %v was reported %v later: %v", delay, late, err)
			}
		})
	}
}
