package consensus

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
)

// A barrier waits until this member has applied everything that was committed when the barrier was created, so that a read after it is
// linearizable. Raft's read index says which entry to wait for. Raft's leases are not used, because a paused process does not notice
// that its lease has expired.
type barrier struct {
	done     func(Position, error)
	answered bool
}

func (b *barrier) answer(at Position, err error) {
	if !b.answered {
		b.answered = true
		b.done(at, err)
	}
}

// reads holds the pending barriers. Barriers that arrive together share one read index.
type reads struct {
	waiting   []*barrier            // no read index has been requested for these yet
	asked     map[uint64]*readIndex // requested from raft, by request number
	confirmed []*readIndex          // raft has answered, but the index is not applied yet
	next      uint64
}

type readIndex struct {
	barriers []*barrier
	askedAt  uint64 // tick
	index    uint64 // as raft confirmed it
}

func newReads() reads { return reads{asked: map[uint64]*readIndex{}} }

// readTicks is how long raft has to confirm a read index before it is asked again.
const readTicks = 10

// Barrier calls done once this member has applied everything that is committed now. Calling cancel before that ends the wait with
// ErrNoQuorum.
func (c *Core) Barrier(done func(Position, error)) (cancel func()) {
	if c.quarantine != "" {
		done(Position{}, c.errQuarantined())
		return func() {}
	}
	if c.queue.Outdated() {
		done(Position{}, c.errOutdated())
		return func() {}
	}
	b := &barrier{done: done}
	c.reads.waiting = append(c.reads.waiting, b)
	return func() {
		b.answer(Position{}, fmt.Errorf("%w: no majority answered in time; retry, or read with consistency=stale", ErrNoQuorum))
		c.reads.waiting = slices.DeleteFunc(c.reads.waiting, func(x *barrier) bool { return x == b })
	}
}

// askReads requests one read index from raft for all waiting barriers. Every request has a new number, because raft could answer a
// repeated number with an older index.
//
// A leader waits until it has applied an entry of its own term, because after a restart it may not know what was committed. Raft has
// the same check, but skips it for a single voter.
func (c *Core) askReads() {
	r := &c.reads
	if len(r.waiting) == 0 || c.leader == raft.None || c.leader == c.id && !c.lead.active {
		return
	}
	r.next++
	r.asked[r.next] = &readIndex{barriers: r.waiting, askedAt: c.ticks}
	r.waiting = nil
	c.raft.ReadIndex(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, c.session), r.next))
}

// confirm records the read indexes that raft has confirmed.
func (r *reads) confirm(states []raft.ReadState) {
	for _, s := range states {
		if len(s.RequestCtx) != 16 {
			continue
		}
		number := binary.BigEndian.Uint64(s.RequestCtx[8:])
		if x := r.asked[number]; x != nil {
			delete(r.asked, number)
			x.index = s.Index
			r.confirmed = append(r.confirmed, x)
		}
	}
}

// serveReads answers the barriers whose index is applied.
func (c *Core) serveReads() {
	c.reads.confirmed = slices.DeleteFunc(c.reads.confirmed, func(x *readIndex) bool {
		if x.index > c.applied.Index {
			return false
		}
		for _, b := range x.barriers {
			b.answer(c.applied, nil)
		}
		return true
	})
}

// retryReads repeats the read index requests that raft has not answered in time, because raft may drop a request silently.
func (c *Core) retryReads() {
	c.reads.askAgain(func(x *readIndex) bool { return c.ticks-x.askedAt >= readTicks })
}

// askAgain abandons each unanswered request x for which the call which(x) returns true. Their barriers wait for the next request.
func (r *reads) askAgain(which func(*readIndex) bool) {
	for _, number := range slices.Sorted(maps.Keys(r.asked)) {
		if x := r.asked[number]; which(x) {
			delete(r.asked, number)
			r.waiting = append(r.waiting, x.barriers...)
		}
	}
}

// close answers all barriers with an error.
func (r *reads) close(err error) {
	r.askAgain(func(*readIndex) bool { return true })
	for _, x := range r.confirmed {
		r.waiting = append(r.waiting, x.barriers...)
	}
	for _, b := range r.waiting {
		b.answer(Position{}, err)
	}
	r.waiting, r.confirmed = nil, nil
}
