package consensus

import (
	"errors"
	"fmt"
	"runtime"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// processReady carries out one round of what raft asks for. Every promise rests on its order:
//
//	send     what rests on nothing new: the leader's entries travel to the followers while it writes them itself
//	save     entries, term and vote: one write and one sync
//	send     what says that they are saved
//	apply    what is committed, and answer the clients who wait for it
//	advance
func (c *Core) processReady() error {
	rd := c.raft.Ready()
	before, after := c.splitMessages(rd)
	c.send(before)
	err := c.save(rd)
	if (rd.MustSync || err != nil) && c.DataLost() { // a restart would not find what was saved, so nobody may rely on it
		return nil
	}
	if err != nil {
		return err
	}
	c.send(after)
	if err := c.apply(rd.CommittedEntries); err != nil {
		return err
	}
	c.reads.confirm(rd.ReadStates)
	c.raft.Advance(rd)
	c.noteLeader()
	c.checkLagTargets()
	c.serveReads()
	return nil
}

// hasReady reports whether processReady has work. A round that found files missing is never finished, and none follows it.
func (c *Core) hasReady() bool { return !c.dataLost && c.raft.HasReady() }

// splitMessages separates the messages that may leave before the save from those that rest on it: answers to votes and
// appends, and everything while the term or the vote is new.
func (c *Core) splitMessages(rd raft.Ready) (before, after []*raftpb.Message) {
	if hs := rd.HardState; hs != nil && (vote{hs.GetTerm(), hs.GetVote()}) != c.saved || !raft.IsEmptySnap(rd.Snapshot) {
		return nil, rd.Messages
	}
	for _, m := range rd.Messages {
		switch m.GetType() {
		case raftpb.MsgAppResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
			after = append(after, m)
		default:
			before = append(before, m)
		}
	}
	return before, after
}

// save makes durable what raft wants to rely on. A hard state in which only the commit index moved is written without a
// sync. Raft does not need it, but R14 does: a restarted member defends only what it knows to be committed.
func (c *Core) save(rd raft.Ready) error {
	switch {
	case !raft.IsEmptySnap(rd.Snapshot):
		if err := c.install(rd); err != nil {
			return fmt.Errorf("install snapshot: %w", err)
		}
	case rd.MustSync:
		if err := c.log.Save(rd.HardState, rd.Entries); err != nil {
			return fmt.Errorf("write to the log: %w", err)
		}
		if err := c.log.Sync(); err != nil {
			return fmt.Errorf("write to the log: %w", err)
		}
	case rd.HardState != nil:
		if err := c.log.Save(rd.HardState, nil); err != nil {
			return fmt.Errorf("write to the log: %w", err)
		}
	}
	if hs := rd.HardState; hs != nil {
		c.saved = vote{hs.GetTerm(), hs.GetVote()}
	}
	return nil
}

func (c *Core) send(messages []*raftpb.Message) {
	if len(messages) == 0 || c.quarantine != "" {
		return
	}
	for _, m := range messages {
		if m.GetTo() == c.id || c.withholds(m) || c.postpone(m) {
			continue
		}
		c.shortenProbe(m)
		ok := listsReceiver(m) && c.shell.Send(m.GetTo(), raftFrame(m))
		switch {
		case m.GetType() == raftpb.MsgSnap:
			c.snapshotSent(m.GetTo(), ok)
		case !ok:
			c.raft.ReportUnreachable(m.GetTo())
		}
	}
	runtime.Gosched() // the connections write these now, not after this goroutine's next sync
}

// maxProbeBytes is the size above which a probe is sent without its entries.
const maxProbeBytes = 16 << 10

// shortenProbe removes the entries from a large append to a member whose log position is not known yet. Raft repeats that append
// at every heartbeat until it is answered, and the copies would occupy a slow link for minutes. The entries follow the answer.
func (c *Core) shortenProbe(m *raftpb.Message) {
	size := 0
	for _, e := range m.GetEntries() {
		size += len(e.GetData())
	}
	if m.GetType() != raftpb.MsgApp || size <= maxProbeBytes {
		return
	}
	c.raft.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if id == m.GetTo() && p.State == tracker.StateProbe {
			m.Entries = nil
		}
	})
}

// postpone keeps an answer that repeats the last one until the next tick. The leader needs it only if that one was lost.
// Otherwise followers would answer each commit index that they hear of.
func (c *Core) postpone(m *raftpb.Message) bool {
	if m.GetType() != raftpb.MsgAppResp || m.GetReject() {
		return false
	}
	at := Position{Index: m.GetIndex(), Term: m.GetTerm()}
	if at != c.acknowledged {
		c.acknowledged = at
		return false
	}
	c.postponed = m
	return true
}

// sendPostponed is called at every tick.
func (c *Core) sendPostponed() {
	if m := c.postponed; m != nil {
		c.postponed = nil
		c.shell.Send(m.GetTo(), raftFrame(m))
	}
}

// stepRaft passes on one of raft's messages.
func (c *Core) stepRaft(from uint64, m *raftpb.Message) error {
	// A read index may be forwarded by a member that no longer leads, so it may come from another member than it names.
	forwarded := m.GetType() == raftpb.MsgReadIndex
	if m.GetFrom() != from && !forwarded || m.GetTo() != c.id || raft.IsLocalMsg(m.GetType()) {
		return fmt.Errorf("%w: %v from %d to %d", errFrame, m.GetType(), m.GetFrom(), m.GetTo())
	}
	if m.GetType() == raftpb.MsgApp && len(m.GetEntries()) > 0 {
		c.Arriving(from)
	}
	c.notePromiseIn(from, m)
	if c.hold(from, m) {
		return nil
	}
	if err := c.checkHeartbeat(m); err != nil {
		return err
	}
	switch {
	case m.GetType() == raftpb.MsgSnap:
		c.snapshotAnnounced(m)
		return nil
	case forwarded && !c.lead.active: // see askReads; who asked asks again
		return nil
	case c.tellRemoval(m):
		return nil
	}
	err := c.raft.Step(m)
	c.noteLeader()
	if from == c.leader && m.GetTerm() == c.term {
		c.noteLeading()
	}
	if errors.Is(err, raft.ErrStepPeerNotFound) || errors.Is(err, raft.ErrProposalDropped) {
		return nil
	}
	return err
}

// noteLeader compares leader and term with what raft knows. It is called as soon as they may have changed, before
// anything is written or sent, so that the driver's context ends at once.
func (c *Core) noteLeader() {
	st := c.raft.BasicStatus()
	leader, term := st.Lead, st.GetTerm()
	if c.quarantine != "" {
		leader = raft.None
	}
	if leader == c.leader && term == c.term {
		return
	}
	c.endLeadership()
	if leader == c.id {
		c.counts.Elections++
	}
	c.leader, c.term = leader, term
	c.proposals = proposals{}
	c.shell.Leader(leader, term)
	c.sendAll()
	if leader != raft.None {
		c.failover.ticksLeft = 0
		c.reads.askAgain(func(*readIndex) bool { return true })
		c.logger.Info("leader", "leader", leader, "term", term)
	}
}

// Leads reports whether this member leads, and in which term.
func (c *Core) Leads() (term uint64, ok bool) { return c.term, c.leader == c.id }
