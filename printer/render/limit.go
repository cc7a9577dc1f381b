package render

import (
	"context"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/render/failure"
)

// patience is how many times longer than its limit a request may take while the child gets little processor time.
const patience = 20

// askWithin is ask, but kills the child when it has worked for longer than the limit, or when ctx ends.
func (c *child) askWithin(ctx context.Context, limit time.Duration, d *Document, q request, w *output) (answer, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { cancel(overrun(ctx, limit, c.worked)) })
	defer watching.Wait()
	defer cancel(nil)
	stop := context.AfterFunc(ctx, c.kill)
	a, err := c.ask(d, q, w)
	if !stop() {
		err = context.Cause(ctx)
	}
	return a, err
}

// overrun waits until a request has taken too long, or until ctx ends, and returns why. worked returns how long the child has
// worked. If that stays below the limit for too long, the machine is to blame, and not the document.
func overrun(ctx context.Context, limit time.Duration, worked func() time.Duration) error {
	begun, before := time.Now(), worked()
	for time.Since(begun) < patience*limit {
		left := limit - (worked() - before)
		if left <= 0 {
			return failure.TooSlow
		}
		if err := wait.Sleep(ctx, max(left, limit/10)); err != nil {
			return err
		}
	}
	return failure.Broken
}
