package memlimit

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// errLow ends a wait for memory that has taken too long.
var errLow = errors.New("this member is low on memory: try again, or ask another member")

const (
	// ListedJob estimates the bytes that one job of a listing takes until the response is written.
	ListedJob = 8 << 10
	// GuaranteedListings is Pool.Guaranteed for the listings of one protocol.
	GuaranteedListings = 2
)

// These counters cover all pools, because the pools share the memory of the process.
var reservedBytes, stalledWaits atomic.Int64

// Stalled reports whether a reservation has been waiting for more than a minute.
func Stalled() bool { return stalledWaits.Load() > 0 }

// A Pool makes work of one kind wait, in order of arrival, while the reservations of all pools fill [Limits.Buffer].
type Pool struct {
	// Guaranteed is how many reservations are granted however low memory is, so that other pools cannot starve this one.
	Guaranteed int

	mu      sync.Mutex // guards the fields below, and Reservation.held
	granted int
	owners  map[string]int // how many granted reservations each owner has
	waiting []*Reservation
}

// A Reservation is the memory for one piece of work. Set the exported fields, call Try or Wait, and finally call Release.
type Reservation struct {
	Pool  *Pool
	Bytes int64
	// Owner names a group whose members wait for each other; empty: none. To avoid a deadlock, Wait does not block while the
	// group has a reservation.
	Owner string

	held  bool
	ready chan struct{}
}

// Try takes the memory if that needs no wait.
func (r *Reservation) Try() bool {
	p := r.Pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if !r.held && len(p.waiting) == 0 && p.fits(r) {
		p.grant(r)
	}
	return r.held
}

// Wait takes the memory. It returns errLow if ctx ends first.
func (r *Reservation) Wait(ctx context.Context) error {
	if r.Try() {
		return nil
	}
	p := r.Pool
	p.update(func() {
		r.ready = make(chan struct{})
		if p.ownerHolds(r) {
			p.grant(r)
		} else {
			p.waiting = append(p.waiting, r)
		}
	})
	for stalled := time.After(time.Minute); ; {
		select {
		case <-r.ready:
			return nil
		case <-ctx.Done():
			p.update(func() { p.waiting = slices.DeleteFunc(p.waiting, func(w *Reservation) bool { return w == r }) })
			return errLow
		case <-time.After(time.Second): // the heap or another pool may have shrunk
			p.update(func() {})
		case <-stalled:
			stalledWaits.Add(1)
			defer stalledWaits.Add(-1)
		}
	}
}

// WaitAtMost is Wait with a timeout.
func (r *Reservation) WaitAtMost(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return r.Wait(ctx)
}

// Release returns the memory, if it was taken. It does nothing for the zero value.
func (r *Reservation) Release() {
	p := r.Pool
	if p == nil {
		return
	}
	p.update(func() {
		if !r.held {
			return
		}
		r.held, r.ready = false, nil
		reservedBytes.Add(-r.Bytes)
		p.granted--
		if p.owners[r.Owner]--; p.owners[r.Owner] == 0 {
			delete(p.owners, r.Owner)
		}
	})
}

// update makes a change under the mutex, and then grants the waiting reservations that fit.
func (p *Pool) update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	for len(p.waiting) > 0 && p.fits(p.waiting[0]) {
		first := p.waiting[0]
		p.waiting = slices.DeleteFunc(p.waiting, func(r *Reservation) bool {
			if r == first || p.ownerHolds(r) {
				p.grant(r)
			}
			return r.held
		})
	}
}

func (p *Pool) fits(r *Reservation) bool {
	return p.granted < p.Guaranteed || reservedBytes.Load()+r.Bytes <= Get().Buffer(Get().Collector()/8, None)
}

func (p *Pool) ownerHolds(r *Reservation) bool { return r.Owner != "" && p.owners[r.Owner] > 0 }

func (p *Pool) grant(r *Reservation) {
	if p.owners == nil {
		p.owners = map[string]int{}
	}
	reservedBytes.Add(r.Bytes)
	p.granted++
	p.owners[r.Owner]++
	r.held = true
	if r.ready != nil {
		close(r.ready)
	}
}

// Exhaust leaves each pool only its guaranteed reservations until release is called. It is for tests.
func Exhaust() (release func()) {
	r := &Reservation{Pool: &Pool{Guaranteed: 1}, Bytes: None / 2}
	r.Try()
	return r.Release
}
