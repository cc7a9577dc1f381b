package sitehub

import (
	"context"
	"errors"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/site/tunnel"
)

const (
	// handshakeRate is how many handshakes may begin in a second for each core, after a burst. That leaves most of it for printing.
	handshakeRate, handshakeBurst = 100, 64
	// maxWait leaves an agent enough time for its handshake.
	maxWait = tunnel.HandshakeTimeout * 6 / 10
	// An agent stays away from a member that seems dead for up to restPerSite for each site, so that the others have time to take over.
	// maxRest is less than grace, since the member may be alive.
	restPerSite, maxRest = 2 * time.Millisecond, grace - time.Second
)

var errCrowded = errors.New("too many agents are connecting at once")

// A gate is the admission control for handshakes. It limits their rate and not their number, so a slow caller delays nobody.
type gate struct {
	interval time.Duration // between two handshakes of one queue

	mu sync.Mutex // guards what follows
	// The next free turns. Those who name no site, as strangers do, have a queue of their own.
	named, unnamed time.Time
	passes         map[string]chan struct{} // by site; holds a token if its next handshake need not wait
}

// pass returns the channel of a site. The caller holds mu.
func (g *gate) pass(site string) chan struct{} {
	if g.passes[site] == nil && site != "" {
		g.passes[site] = make(chan struct{}, 1)
	}
	return g.passes[site]
}

// admit waits for the turn of a caller that says it is of a site, which may be "".
func (g *gate) admit(ctx context.Context, site string) error {
	delay, pass := g.reserve(site)
	timer := time.NewTimer(min(delay, maxWait)) // also without a turn: coming back costs a handshake of the outer TLS
	defer timer.Stop()
	select {
	case <-pass:
	case <-timer.C:
		if delay > maxWait {
			return errCrowded
		}
	case <-ctx.Done():
	}
	return ctx.Err()
}

// reserve returns the time until the next free turn, and takes that unless it is more than maxWait.
func (g *gate) reserve(site string) (time.Duration, <-chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	next := &g.named
	if site == "" {
		next = &g.unnamed
	}
	now := time.Now()
	delay := max(next.Sub(now), -handshakeBurst*g.interval)
	if delay <= maxWait {
		*next = now.Add(delay + g.interval)
	}
	return delay, g.pass(site)
}

// grace returns how long a request waits for a tunnel. A site must not count as cut off because it is kept waiting here.
func (g *gate) grace() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	if min(time.Since(g.named), time.Since(g.unnamed)) < 0 {
		return grace + maxWait
	}
	return grace
}

// forget drops the passes of the sites that are gone.
func (g *gate) forget(gone func(site string) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for site := range g.passes {
		if gone(site) {
			delete(g.passes, site)
		}
	}
}

// Expect lets the next handshake of a site go first, because a job waits for it. It never blocks.
func (h *Hub) Expect(site string) {
	h.gate.mu.Lock()
	defer h.gate.mu.Unlock()
	wait.Signal(h.gate.pass(site))
}
