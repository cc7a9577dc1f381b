package wait

import (
	"context"
	"sync"
	"time"
)

// Elapsed is time.Since, but includes the time that the computer has slept. Go's monotonic clock counts that time on Windows,
// but not on Linux.
func Elapsed(since time.Time) time.Duration { return elapsed(since, since.Round(0)) }

func elapsed(monotonic, wall time.Time) time.Duration {
	return max(time.Since(monotonic), time.Since(wall))
}

// A Pulse notices when this process has stood still, because it was frozen or the computer was asleep. A nil Pulse notices nothing.
type Pulse struct {
	limit time.Duration

	mu              sync.Mutex // guards the times
	monotonic, wall time.Time  // of the last beat
	woke            time.Time
}

// StartPulse returns a Pulse that notices pauses longer than limit. Its goroutine ends with ctx.
func StartPulse(ctx context.Context, limit time.Duration) *Pulse {
	now := time.Now()
	p := &Pulse{limit: limit, monotonic: now, wall: now.Round(0)}
	go Every(ctx, limit/4, func() { p.Woke() })
	return p
}

// Woke returns when the last pause ended, or the zero time. It reads the clocks itself, so the result does not depend on which
// goroutine runs first after a pause.
func (p *Pulse) Woke() time.Time {
	if p == nil {
		return time.Time{}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if elapsed(p.monotonic, p.wall) > p.limit {
		p.woke = time.Now()
	}
	p.monotonic, p.wall = now, now.Round(0)
	return p.woke
}

// Settle waits until the last pause is at least d ago. If ctx ends first, it returns its error.
func (p *Pulse) Settle(ctx context.Context, d time.Duration) error {
	for time.Since(p.Woke()) < d {
		if err := Sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}
