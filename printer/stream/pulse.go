package stream

import (
	"context"
	"sync"
	"time"

	"printq/internal/wait"
)

// A leader that was frozen may have been replaced, and a person may have counted its job's pages since. No printer can refuse its units, so
// after a freeze it begins none until it has had time to hear of that.

// thawTime is longer than a leader takes to hear of its successor, or to step down for lack of a majority.
const thawTime = 4 * time.Second

// A pulse notices when this process has stood still for stallTime.
type pulse struct {
	mu         sync.Mutex
	last, woke time.Time
}

// run beats until the context ends.
func (p *pulse) run(ctx context.Context) {
	for wait.Sleep(ctx, time.Second) == nil {
		p.beat()
	}
}

// beat returns when the last freeze ended.
func (p *pulse) beat() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if now.Sub(p.last) >= stallTime {
		p.woke = now
	}
	p.last = now
	return p.woke
}

// awaitThaw is called before the first byte of a unit.
func (s *sending) awaitThaw() error {
	for time.Since(s.pulse.beat()) < thawTime {
		if err := wait.Sleep(s.ctx, writeSlice); err != nil {
			return err
		}
	}
	return nil
}
