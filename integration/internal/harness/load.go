package harness

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// A Load is a number of clients, each of which submits one document after the other.
type Load struct {
	cluster *Cluster
	Client  *Client
	group   *errgroup.Group
	leaving chan struct{}
	count   atomic.Int64 // documents begun

	mu sync.Mutex
	// The times of the acknowledgements; changed is closed and replaced with each. Guarded by mu.
	acks    []time.Time
	changed chan struct{}
}

// Load starts clients that talk to all members. Each waits for the time every after an acknowledgement before it
// submits its next document.
func (c *Cluster) Load(ctx context.Context, clients int, every time.Duration, next func(n int) *Document) *Load {
	return c.Visits(ctx, clients, every, func(ctx context.Context, l *Load, n int) error {
		if err := c.Submit(ctx, l.Client, next(n)); err != nil {
			return err
		}
		l.Note()
		return nil
	})
}

// Visits starts clients that call visit instead of submitting a document. visit must call Note for each
// acknowledgement.
func (c *Cluster) Visits(ctx context.Context, clients int, every time.Duration, visit func(ctx context.Context, l *Load, n int) error) *Load {
	l := &Load{cluster: c, Client: c.ClientOf(c.Members...), leaving: make(chan struct{}), changed: make(chan struct{})}
	l.group, ctx = errgroup.WithContext(ctx)
	for range clients {
		l.group.Go(func() error {
			for l.another(ctx, every) {
				if err := visit(ctx, l, int(l.count.Add(1))); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return l
}

// another waits until the next document is due, and reports whether there is one.
func (l *Load) another(ctx context.Context, every time.Duration) bool {
	select {
	case <-time.After(every):
		select {
		case <-l.leaving:
			return false
		default:
			return true
		}
	case <-l.leaving:
		return false
	case <-ctx.Done():
		return false
	}
}

// Note records an acknowledgement.
func (l *Load) Note() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acks = append(l.acks, time.Now())
	close(l.changed)
	l.changed = make(chan struct{})
}

// Acked waits until that many more documents are acknowledged.
func (l *Load) Acked(ctx context.Context, more int) {
	l.cluster.T.Helper()
	begin := -1
	for {
		l.mu.Lock()
		n, changed := len(l.acks), l.changed
		l.mu.Unlock()
		if begin < 0 {
			begin = n
		}
		if n >= begin+more {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			l.cluster.T.Fatalf("%d of %d more documents are acknowledged: %v", n-begin, more, context.Cause(ctx))
		}
	}
}

// FirstAfter returns the time from moment to the first acknowledgement after it.
func (l *Load) FirstAfter(ctx context.Context, moment time.Time) time.Duration {
	l.cluster.T.Helper()
	for {
		l.mu.Lock()
		i := slices.IndexFunc(l.acks, func(t time.Time) bool { return t.After(moment) })
		at, changed := moment, l.changed
		if i >= 0 {
			at = l.acks[i]
		}
		l.mu.Unlock()
		if i >= 0 {
			return at.Sub(moment).Round(time.Millisecond)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			l.cluster.T.Fatalf("nothing is acknowledged: %v", context.Cause(ctx))
		}
	}
}

// Stop waits until each client's current document is acknowledged.
func (l *Load) Stop() {
	l.cluster.T.Helper()
	close(l.leaving)
	if err := l.group.Wait(); err != nil {
		l.cluster.T.Fatal(err)
	}
}

// Gap returns the longest time between two acknowledgements.
func (l *Load) Gap() (longest time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := 1; i < len(l.acks); i++ {
		longest = max(longest, l.acks[i].Sub(l.acks[i-1]))
	}
	return longest.Round(time.Millisecond)
}

// Recovered waits until the member serves requests and documents are acknowledged, so that only one member is down at
// a time.
func (c *Cluster) Recovered(ctx context.Context, l *Load, m *Member) {
	c.T.Helper()
	c.Ready(ctx, m)
	l.Acked(ctx, 10)
}
