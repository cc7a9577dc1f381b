package consensus

import (
	"errors"
	"fmt"
	"runtime"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// processReady handles one raft.Ready. The guarantees of this package depend on the order of its steps:
//
//  1. Send the messages that do not depend on unsaved state. The leader thus replicates entries while it writes them itself.
//  2. Save the entries, the term and the vote, with one write and one sync.
//  3. Send the messages that acknowledge the saved state.
//  4. Apply the committed entries, and answer the clients that wait for them.
//  5. Advance raft.
func (c *Core) processReady() error {
	rd := c.raft.Ready()
	before, after := c.splitMessages(rd)
	c.send(before)
	err := c.save(rd)
	if (rd.MustSync || err != nil) && c.DataLost() { // a restart would not find the saved data, so do not acknowledge it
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

// hasReady reports whether processReady has work. Once files were found missing, the current Ready is never finished,
// and hasReady stays false.
func (c *Core) hasReady() bool { return !c.dataLost && c.raft.HasReady() }

// splitMessages separates the messages that may be sent before the save from the messages that must wait for the save.
// Responses to votes and appends must wait. All messages must wait if rd has a new term, a new vote or a snapshot.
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

// save makes the snapshot, entries and hard state of rd durable. If only the commit index has changed, save writes the hard
// state without a sync. Raft does not need that write, but R14 does: after a restart, a member protects only the entries
// that it knows to be committed.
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
		ok := !c.peer(m.GetTo()).tooOld && listsReceiver(m) && c.shell.Send(m.GetTo(), raftFrame(m))
		switch {
		case m.GetType() == raftpb.MsgSnap:
			c.snapshotSent(m.GetTo(), ok)
		case !ok:
			c.raft.ReportUnreachable(m.GetTo())
		}
	}
	runtime.Gosched() // let the connections write the messages before this goroutine blocks in its next sync
}

// maxProbeBytes is the size above which shortenProbe removes the entries from an append.
const maxProbeBytes = 16 << 10

// shortenProbe removes the entries from a large append to a member whose log position is not known yet. Raft repeats that append
// at every heartbeat until the member responds, and the copies would occupy a slow link for minutes. Raft sends the entries
// after the response.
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

// postpone reports whether m repeats the last append response, and if so keeps m until the next tick. The leader needs m only if
// the last response was lost. Without this delay, a follower would respond to every change of the commit index.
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

// sendPostponed sends the response that postpone has kept, if any. It is called at every tick.
func (c *Core) sendPostponed() {
	if m := c.postponed; m != nil {
		c.postponed = nil
		c.shell.Send(m.GetTo(), raftFrame(m))
	}
}

// stepRaft validates a raft message from another member, and passes the message to raft.
func (c *Core) stepRaft(from uint64, m *raftpb.Message) error {
	// A former leader may forward a read index request, so the member that delivers the request may differ from m.From.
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
	case forwarded && !c.lead.active: // only an active leader may answer (see askReads); the sender retries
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

// noteLeader updates c.leader and c.term from raft. It is called as soon as they may have changed, before anything is
// written or sent, so that the driver's context is canceled immediately.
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
		c.noteSuccession(leader)
		c.reads.askAgain(func(*readIndex) bool { return true })
		c.logger.Info("leader", "leader", leader, "term", term)
	}
}

// Leads reports whether this member leads, and in which term.
func (c *Core) Leads() (term uint64, ok bool) { return c.term, c.leader == c.id }
