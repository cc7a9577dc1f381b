package consensus

import (
	"cmp"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/nodepb"
)

// A member's term never falls. Within a term, it keeps its vote and the entries that it has acknowledged. The others
// remember the newest such promise of each member and pass it on with their status. A member that hears of a promise
// which its disk does not keep was rolled back, and ends (R14). It decides this itself, because the others cannot tell a
// rollback from a frame that is late.

// A promise is a nodepb.Promise.
type promise struct{ term, vote, index uint64 }

// and returns the promise that follows from two.
func (p promise) and(q promise) promise {
	switch {
	case p.term > q.term:
		return p
	case p.term < q.term:
		return q
	}
	return promise{p.term, cmp.Or(p.vote, q.vote), max(p.index, q.index)}
}

// lastEntry returns the end of the log on the disk.
func (c *Core) lastEntry() Position {
	index, _ := c.log.LastIndex() // neither fails for an open log
	term, _ := c.log.Term(index)
	return Position{Index: index, Term: term}
}

// ownPromise returns what this member can promise now.
func (c *Core) ownPromise() promise {
	p := promise{c.saved.term, c.saved.candidate, c.applied.Index}
	if last := c.lastEntry(); last.Term == p.term { // the leader may still replace entries of earlier terms
		p.index = last.Index
	}
	return p
}

// keeps reports whether this member's disk keeps a promise.
func (c *Core) keeps(p promise) bool {
	if p.term != c.saved.term {
		return p.term < c.saved.term
	}
	last := c.lastEntry() // a snapshot may be of a later term than the leader that sent it
	return (p.vote == 0 || p.vote == c.saved.candidate) && (p.index <= last.Index || last.Term > p.term)
}

// notePromiseIn remembers what one of raft's messages shows of its sender's disk. A leader's entries show nothing: it
// sends them before it has saved them.
func (c *Core) notePromiseIn(from uint64, m *raftpb.Message) {
	p := promise{term: m.GetTerm()}
	switch kind := m.GetType(); {
	case m.GetReject():
		return
	case kind == raftpb.MsgAppResp:
		p.index = m.GetIndex()
	case kind == raftpb.MsgVoteResp:
		p.vote = c.id
	case kind == raftpb.MsgApp && len(m.GetEntries()) == 0 && p.term > c.promises[from].term: // see tellRemoval
		return
	case kind == raftpb.MsgApp, kind == raftpb.MsgHeartbeat:
		p.index = m.GetCommit()
	default:
		return
	}
	c.promises[from] = c.promises[from].and(p)
}

// Promises returns the newest promise of each other member. A shell that keeps them for Remember lets this member notice
// a rollback after its own restart, too. It may keep them late, or lose them.
func (c *Core) Promises() []*nodepb.Promise { return c.promisesOf(c.Others()) }

func (c *Core) promisesOf(members []uint64) (list []*nodepb.Promise) {
	slices.Sort(members)
	for _, id := range slices.Compact(members) {
		p := c.promises[id]
		if id == c.id {
			p = c.ownPromise()
		}
		list = append(list, &nodepb.Promise{Member: id, Term: p.term, Vote: p.vote, Index: p.index})
	}
	return list
}

// Remember takes promises of the other members of this cluster.
func (c *Core) Remember(promises []*nodepb.Promise) {
	for _, p := range promises {
		if id := p.GetMember(); id != c.id && lists(c.conf, id) {
			c.promises[id] = c.promises[id].and(promise{p.GetTerm(), p.GetVote(), p.GetIndex()})
		}
	}
}

// checkPromises takes the promises that another member knows. One of them is this member's.
func (c *Core) checkPromises(from uint64, promises []*nodepb.Promise) error {
	c.Remember(promises)
	for _, x := range promises {
		if p := (promise{x.GetTerm(), x.GetVote(), x.GetIndex()}); x.GetMember() == c.id && !c.keeps(p) {
			return c.refuse(from, p)
		}
	}
	return nil
}

// checkHeartbeat refuses this member if the leader counts on entries that it lacks, where raft would panic. It also
// works if the leader's program is too old to know promises.
func (c *Core) checkHeartbeat(m *raftpb.Message) error {
	if m.GetType() == raftpb.MsgHeartbeat && m.GetTerm() >= c.term && m.GetCommit() > c.lastEntry().Index {
		return c.refuse(m.GetFrom(), promise{term: m.GetTerm(), index: m.GetCommit()})
	}
	return nil
}

// refuse tells the others that this member ends, and returns the error that ends it.
func (c *Core) refuse(witness uint64, p promise) error {
	c.rolledBack = true
	c.sendStatus()
	return fmt.Errorf("%w: member %d knows that it had reached term %d, vote %d, entry %d, but the disk has term %d, vote %d, entry %d. "+
		"It cannot come back with this data directory: run `printq member replace %d`, and start the new member with an empty one",
		ErrRolledBack, witness, p.term, p.vote, p.index, c.saved.term, c.saved.candidate, c.lastEntry().Index, c.id)
}
