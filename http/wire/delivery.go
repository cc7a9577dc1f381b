package wire

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// After answerOverdue, a client may have stopped waiting for an answer that its host has not acknowledged.
	answerOverdue = 500 * time.Millisecond
	// After answerTimeout, such an answer counts as lost.
	answerTimeout = 30 * time.Second
	// followDelay is how long Follow waits for the next request before it asks the kernel.
	followDelay = 5 * time.Millisecond
)

// Deliver writes the answer to a job, and reports whether the client has seen it. This is the rule for all protocols:
// an answer is seen once the client's host has acknowledged it. What happens to the connection afterwards does not matter.
//
// A reset counts as the acknowledgement if the client was connected at the write and the answer is not overdue. Some clients and
// proxies end every connection with a reset, which replaces their delayed acknowledgement. Outside Linux, a successful write is enough.
//
// state returns the state of the connection. Deliver calls overdue when the answer becomes overdue. From then on, ctx can end the wait.
func Deliver(ctx context.Context, state func() Hangup, write func() error, overdue func()) (seen bool, err error) {
	connected := state().Departure() == Connected
	if err := write(); err != nil {
		return false, err
	}
	return awaitDelivery(ctx, state, connected, overdue), nil
}

func awaitDelivery(ctx context.Context, state func() Hangup, connected bool, overdue func()) (seen bool) {
	if h := awaitAcknowledgement(context.WithoutCancel(ctx), state, answerOverdue); !h.InTransit || h.Reset {
		return !h.InTransit || connected
	}
	overdue()
	return !awaitAcknowledgement(ctx, state, answerTimeout).InTransit
}

// Follow applies the rule of [Deliver] to an answer that was just written to a connected client, and calls seen if the client sees it.
// The client's next request also counts as the acknowledgement, and so does a receive buffer that the answer has filled.
//
// Follow waits only if the answer is the last one on its connection, and ctx can end that wait. Otherwise, the next request or Close
// ends the observation, and only a connection that stays idle needs a goroutine.
func (c *Conn) Follow(ctx context.Context, last bool, overdue, seen func()) {
	var continued atomic.Bool
	state := func() Hangup {
		h := Hangup{}
		if !continued.Load() {
			h = c.Hangup()
		}
		h.InTransit = h.InTransit && !h.Full
		return h
	}
	settle := func(ctx context.Context) {
		if awaitDelivery(ctx, state, true, overdue) {
			seen()
		}
	}
	if last {
		settle(ctx)
		return
	}
	open, cancel := context.WithCancel(context.Background())
	await := sync.OnceFunc(func() { settle(open) })
	idle := time.AfterFunc(followDelay, await)
	end := func(closing bool) {
		continued.Store(!closing)
		if closing {
			cancel()
		}
		if idle.Stop() || closing {
			await()
		}
	}
	c.followed.Store(&end)
}

// endFollow ends the observation that Follow has begun, if there is one. Before a close, it waits until the answer is seen or overdue.
func (c *Conn) endFollow(closing bool) {
	if end := c.followed.Swap(nil); end != nil {
		(*end)(closing)
	}
}

// Bounced reports whether the client's host answers what was just written with a reset, because nobody is left to read it. It waits up
// to a second.
func Bounced(c net.Conn) bool {
	h := awaitAcknowledgement(context.Background(), func() Hangup { return HangupOf(c) }, time.Second)
	return h.InTransit && h.Reset
}

// awaitAcknowledgement returns the state once nothing is in transit, the connection is reset, or the time is over.
// It polls, because an acknowledgement wakes no reader.
func awaitAcknowledgement(ctx context.Context, state func() Hangup, timeout time.Duration) Hangup {
	for began := time.Now(); ; {
		waited := time.Since(began)
		if h := state(); !h.InTransit || h.Reset || waited >= timeout || ctx.Err() != nil {
			return h
		}
		time.Sleep(min(100*time.Microsecond+waited/4, 20*time.Millisecond))
	}
}
