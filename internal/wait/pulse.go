package wait

import (
	"context"
	"sync"
	"time"
)

// Elapsed is time.Since, but includes the time that the computer has slept. Go's monotonic clock counts that time on Windows,
// but not on Linux.
func Elapsed(since time.Time) time.Duration {
	return max(time.Since(since), time.Since(since.Round(0)))
}

// A Pulse notices when this process has stood still, because it was frozen or the computer was asleep. A nil Pulse notices nothing.
type Pulse struct {
	limit time.Duration

	mu              sync.Mutex // guards the times
	monotonic, wall time.Time  // of the last beat
	woke            time.Time
	paused          time.Duration // the sum of all pauses
	longest         time.Duration // between two beats
	slept           time.Duration // the last result of suspended
}

// StartPulse returns a Pulse that notices pauses longer than limit. Its goroutine ends with ctx.
func StartPulse(ctx context.Context, limit time.Duration) *Pulse {
	now := time.Now()
	p := &Pulse{limit: limit, monotonic: now, wall: now.Round(0)}
	p.slept, _ = suspended()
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
	p.beat()
	return p.woke
}

// Paused returns the total length of all pauses. Like Woke, it reads the clocks itself. p must not be nil.
func (p *Pulse) Paused() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.beat()
	return p.paused
}

// LongestGap returns the longest time between two readings of the clocks, which also shows pauses below the limit. While the process
// runs, it is at most a quarter of the limit. Like Woke, it reads the clocks itself. p must not be nil.
func (p *Pulse) LongestGap() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.beat()
	return p.longest
}

func (p *Pulse) beat() {
	now := time.Now()
	pause := now.Sub(p.monotonic)
	p.longest = max(p.longest, pause, now.Sub(p.wall))
	if wall := now.Sub(p.wall); wall > p.limit { // the computer may have slept, or its clock was set
		if slept, known := suspended(); known {
			wall, p.slept = min(wall, pause+slept-p.slept), slept
		}
		pause = max(pause, wall)
	}
	if pause > p.limit {
		p.woke, p.paused = now, p.paused+pause
	}
	p.monotonic, p.wall = now, now.Round(0)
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
