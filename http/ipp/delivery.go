package ipp

import (
	"context"
	"errors"
	"math/rand/v2"
	nethttp "net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/OpenPrinting/goipp"

	httpwire "printq/http/internal/wire"
	"printq/internal/wait"
	"printq/queue"
)

// A delivery is a response on its way to a client that was still waiting for it. It counts as arrived once the client's host has
// it. That is weaker than the proof of reportWhenSeen, which a client that leaves its connection idle never gives.
type delivery struct {
	receipt
	inTransit func() (yes, broken bool)
	sent      time.Time
	overdue   bool
	arrived   atomic.Bool
}

const (
	// After deliveryOverdue, a client may have given up on a response. After deliveryTimeout, it is no longer polled.
	deliveryOverdue = 500 * time.Millisecond
	deliveryTimeout = 30 * time.Second
)

// followsDelivery reports whether the log can learn if the response has arrived.
func (q *request) followsDelivery(c *capabilities) bool {
	return q.inTransit != nil && c.printer.Edition >= queue.Edition(queue.PaperVersion)
}

// deliver writes a response, and has the request's receipt recorded if it arrives.
func (h *Handler) deliver(ctx context.Context, w nethttp.ResponseWriter, q *request, a *response) {
	gone := ctx.Err() != nil // a client that closes later may have read the response
	if q.op == goipp.OpPrintJob {
		gone = q.sender.departure() != httpwire.Connected || errors.Is(context.Cause(ctx), httpwire.ErrPortClosed)
	}
	h.write(w, q, a)
	if gone || nethttp.NewResponseController(w).Flush() != nil {
		h.missResponse(q)
		return
	}
	d := &delivery{receipt: q.receipt, inTransit: q.inTransit, sent: time.Now()}
	q.whenSeen(func() { h.seen.arrive(d) })
	h.seen.follow(d)
}

// missResponse notes that a client has not learned of its job. If it never waited for that, its next equal job here is not a retry.
func (h *Handler) missResponse(q *request) {
	if q.sender.departure() != httpwire.NeverWaited {
		h.seen.endStreak()
	}
}

// endStreak says that a response may be lost, so that any job from now on may be the retry of an earlier one.
func (s *seen) endStreak() { s.streak.Store(rand.Uint64() | 1) }

func (s *seen) arrive(d *delivery) {
	if !d.arrived.Swap(true) {
		s.add(d.receipt)
	}
}

func (s *seen) follow(list ...*delivery) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deliveries = append(s.deliveries, list...)
	s.deliveries = s.deliveries[max(0, len(s.deliveries)-maxSeen):]
	wait.Signal(s.ready)
}

// checkDeliveries collects the receipts of the responses that have arrived.
func (s *seen) checkDeliveries() {
	s.mu.Lock()
	list := s.deliveries
	s.deliveries = nil
	s.mu.Unlock()
	if list = slices.DeleteFunc(list, s.settle); len(list) > 0 {
		s.follow(list...)
	}
}

// settle polls a delivery, and reports whether that was the last time.
func (s *seen) settle(d *delivery) bool {
	inTransit, broken := d.inTransit()
	if broken && d.document { // nothing is known, and within one job a retry is likelier than a wanted repeat
		return true
	}
	if d.arrived.Load() || !inTransit {
		s.arrive(d)
		return true
	}
	if !d.overdue && time.Since(d.sent) >= deliveryOverdue {
		d.overdue = true
		s.endStreak()
	}
	return time.Since(d.sent) >= deliveryTimeout
}
