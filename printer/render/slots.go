package render

import (
	"context"
	"errors"
	"sync"
	"time"
)

// slots decide which requests are worked on. Each channel is a semaphore, at which requests wait in their order.
type slots struct {
	common   chan struct{}
	reserved chan struct{} // for labels, when all common slots are taken
	previews chan struct{} // limits how many of the common slots previews take
}

func newSlots(n int) *slots {
	return &slots{common: make(chan struct{}, n), reserved: make(chan struct{}, 1), previews: make(chan struct{}, max(1, n/2))}
}

// A slot is the right to use a child.
type slot struct {
	reserved bool
	leave    func()
}

// free returns the number of common slots that are not taken.
func (s *slots) free() int { return cap(s.common) - len(s.common) }

// take waits for a slot.
func (s *slots) take(ctx context.Context, preview, label bool) (slot, error) {
	if preview {
		return s.takeForPreview(ctx)
	}
	common := slot{leave: func() { <-s.common }}
	select {
	case s.common <- struct{}{}:
		return common, nil
	default:
	}
	var reserved chan struct{}
	if label {
		reserved = s.reserved
	}
	select {
	case s.common <- struct{}{}:
		return common, nil
	case reserved <- struct{}{}:
		return slot{reserved: true, leave: func() { <-reserved }}, nil
	case <-ctx.Done():
		return slot{}, ctx.Err()
	}
}

func (s *slots) takeForPreview(ctx context.Context) (slot, error) {
	select {
	case s.previews <- struct{}{}:
	case <-ctx.Done():
		return slot{}, ctx.Err()
	}
	common, err := s.take(ctx, false, false)
	if err != nil {
		<-s.previews
		return slot{}, err
	}
	return slot{leave: func() { common.leave(); <-s.previews }}, nil
}

// labelTime is how long a child may work on a request in the reserved slot. A label takes a few hundredths of that.
const labelTime = time.Second

// errEvicted means that a request took too long for the reserved slot. Nothing of its result has been written.
var errEvicted = errors.New("too slow for the slot that is reserved for labels")

// evictIfSlow returns a context that ends with errEvicted when the child has worked for labelTime without a byte of the result. A request
// that has begun to write cannot be repeated, so it stays. The caller calls done when the request has ended.
func evictIfSlow(ctx context.Context, c *child, w *output) (_ context.Context, done func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	var first sync.Once // the eviction or the first byte
	w.begin = func() error {
		first.Do(func() {})
		return context.Cause(ctx)
	}
	var watching sync.WaitGroup
	watching.Go(func() {
		_ = overrun(ctx, labelTime, c.worked) // if ctx has ended, it keeps its cause
		first.Do(func() { cancel(errEvicted) })
	})
	return ctx, func() {
		cancel(nil)
		watching.Wait()
		w.begin = nil
	}
}
