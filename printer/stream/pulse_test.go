package stream

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
)

// A leader learns only after it has woken up that it was replaced. A page that is merely slow to render is not held back.
func TestFrozenLeaderBeginsNoUnit(t *testing.T) {
	for frozen, want := range map[bool]int{false: 2, true: 1} {
		withEmulator(t, emulator.Options{}, "pjl=off&window=2", func(x *labelRig) {
			ctx, depose := context.WithCancel(x.t.Context())
			defer depose()
			job := textJob(2)
			if _, err := x.d.Ready(ctx, job); err != nil {
				x.t.Fatal(err)
			}
			_, _ = x.d.Send(ctx, window(job, 0, 2, func(n int) (device.Piece, error) {
				time.Sleep(20 * time.Second)
				if len(x.Pages()) > 0 {
					time.AfterFunc(2*time.Second, depose)
					if p := &x.d.conn.listener.s.pulse; frozen {
						p.mu.Lock()
						p.last = p.last.Add(-20 * time.Second)
						p.mu.Unlock()
					}
				}
				return piece("a\f"), nil
			}))
			if time.Sleep(time.Minute); len(x.Pages()) != want {
				x.t.Errorf("frozen %v: %d pages, want %d", frozen, len(x.Pages()), want)
			}
		})
	}
}
