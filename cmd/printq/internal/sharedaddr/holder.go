// Package sharedaddr keeps a cluster's shared address on the member that leads.
//
// The leader adds the address to its network interface with a lifetime of two seconds, and renews it while a majority still follows.
// So the kernel of a killed, frozen or isolated leader drops the address by itself. Nothing that prints depends on the address:
// two holders, or none, only cost time.
package sharedaddr

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/node"
)

const (
	// lifetime is how long the kernel keeps the address after a renewal. The kernel can be up to a second late.
	lifetime = 2 * time.Second
	renewal  = lifetime / 4
	// overlap is how long an earlier leader's kernel may still answer for the address.
	overlap = 2 * lifetime
	// poll is the time between two looks at who leads.
	poll = 20 * time.Millisecond
)

// A Node is the member whose leadership the address follows.
type Node interface {
	LeadingTerm() uint64
	Cluster() node.ClusterStatus
	Barrier(context.Context) (node.Position, error)
	Answer(subject string, answer func(context.Context, []byte) ([]byte, error))
	AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error)
}

// A Holder takes and gives up the shared address for one member. Its methods are safe for concurrent use.
type Holder struct {
	addr   netip.Addr
	node   Node
	logger *slog.Logger
	// inherits is set if the last leader that this member knows of has held the address. Nobody else can have had it then.
	inherits atomic.Bool

	mu      sync.Mutex   // guards the fields below
	term    uint64       // the last term in which this member has tried to take the address
	held    netip.Prefix // the address and the size of its subnet; zero unless this member holds it
	failure string       // why this member cannot hold the address

	mismatches map[uint64]string // by member: how its setting differs in the term compared
	compared   uint64
}

// New returns the Holder of an address. With the zero address, it only compares this member's setting with the leader's.
func New(addr netip.Addr, n Node, logger *slog.Logger) *Holder {
	h := &Holder{addr: addr, node: n, logger: logger, mismatches: map[uint64]string{}}
	n.Answer(subject, h.answer)
	return h
}

// Source returns the address and the size of its subnet, or zero if this member does not hold it. In a new term, it first waits for
// the attempt to take the address.
func (h *Holder) Source(ctx context.Context) netip.Prefix {
	for {
		h.mu.Lock()
		term, held := h.term, h.held
		h.mu.Unlock()
		leading := h.node.LeadingTerm()
		if !h.addr.IsValid() || leading == 0 {
			return netip.Prefix{}
		}
		if term == leading || wait.Sleep(ctx, poll/4) != nil {
			return held
		}
	}
}

// Alarms says why this member cannot hold the address, and which members have another setting. A follower knows only the leader's.
func (h *Holder) Alarms() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	alarms := slices.Sorted(maps.Values(h.mismatches))
	if h.failure != "" {
		alarms = append(alarms, h.failure)
	}
	return alarms
}

// Run holds the address whenever the member leads, until ctx ends.
func (h *Holder) Run(ctx context.Context) {
	var following sync.WaitGroup
	defer following.Wait()
	following.Go(func() { h.follow(ctx) })
	for h.addr.IsValid() && ctx.Err() == nil {
		if err := h.serve(ctx); err != nil {
			h.report(h.node.LeadingTerm(), netip.Prefix{}, err)
			_ = wait.Sleep(ctx, renewal)
		}
	}
}

// serve waits until the member leads, and holds the address for that term. A follower opens the interface too, so that it raises an
// alarm before it is needed.
func (h *Holder) serve(ctx context.Context) error {
	l, err := openLink(h.addr)
	if err != nil {
		return err
	}
	l.close()
	term := h.node.LeadingTerm()
	for ; term == 0; term = h.node.LeadingTerm() {
		h.report(0, netip.Prefix{}, nil)
		if wait.Sleep(ctx, poll) != nil {
			return nil
		}
	}
	if l, err = openLink(h.addr); err != nil {
		return err
	}
	defer l.close()
	if err := h.lead(ctx, l, term); err != nil {
		return err
	}
	h.report(0, netip.Prefix{}, nil)
	return nil
}

var errContested = errors.New("another host answers for it: stop keepalived there, or choose a free address")

// lead holds the address until the term ends, except while another host has it.
func (h *Holder) lead(ctx context.Context, l *link, term uint64) error {
	leads := func() bool { return h.node.LeadingTerm() == term && ctx.Err() == nil }
	ours := h.inherits.Load()
	var contested time.Time // since when another host has answered for the address
	began := time.Now()
	for first := true; leads(); first = false {
		next := time.Now().Add(renewal)
		if !first || !ours { // an heir takes the address at once
			if other, err := l.probe(); err != nil {
				return err
			} else if other {
				contested = cmp.Or(contested, time.Now())
			} else {
				contested = time.Time{}
			}
		}
		foreign := !contested.IsZero() && time.Since(contested) > overlap
		ours = contested.IsZero() || ours && !foreign
		h.inherits.Store(ours)
		switch {
		case foreign:
			h.report(term, netip.Prefix{}, cmp.Or(l.remove(), errContested))
			began = time.Now()
		case !ours || !h.confirms(ctx, term):
			h.report(term, netip.Prefix{}, nil)
			began = time.Now()
		default:
			if err := l.renew(time.Since(began) < overlap || !contested.IsZero()); err != nil {
				return err
			}
			h.report(term, l.subnet, nil)
		}
		for leads() && time.Now().Before(next) {
			_ = wait.Sleep(ctx, poll)
		}
	}
	return nil
}

// confirms reports whether a majority has just confirmed that this member leads. A member that was frozen still believes that it does.
func (h *Holder) confirms(ctx context.Context, term uint64) bool {
	ctx, cancel := context.WithTimeout(ctx, lifetime)
	defer cancel()
	asked := time.Now()
	_, err := h.node.Barrier(ctx)
	return err == nil && h.node.LeadingTerm() == term && time.Since(asked) < lifetime
}

// report records the result of an attempt to hold the address in a term.
func (h *Holder) report(term uint64, held netip.Prefix, err error) {
	failure := ""
	if err != nil {
		failure = fmt.Sprintf("this member cannot take the shared address %v, and prints from its own address: %v", h.addr, err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case failure != h.failure && failure != "":
		h.logger.Error("cannot take the shared address", "address", h.addr, "error", err)
	case held != h.held && held.IsValid():
		h.logger.Info("holding the shared address", "address", h.addr)
	}
	h.term = term
	h.held = held
	h.failure = failure
}
