package consensus

import (
	"maps"
	"slices"
	"strings"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"printq/internal/texts"
	"printq/node/nodepb"
	"printq/queue"
)

// How a member that is too far behind gets a snapshot:
//
//	leader    raft asks the storage for a snapshot, gets a descriptor, and sends it as MsgSnap
//	receiver  does not pass the message to raft yet. It fetches the bytes: a copy of the leader's store as it is by then, and
//	          the entries that hold the live documents. It stages and syncs them beside its own files
//	receiver  passes MsgSnap to raft with the position that was fetched. If raft accepts it, save installs what is staged
//	receiver  tells the leader how it ended. The leader tells raft, which would otherwise never write to that member again

// snapshots tracks the snapshots that this member sends, and the one that it receives.
type snapshots struct {
	sent     map[uint64]uint64        // the tick at which each was sent, by member
	resumeAt map[uint64]uint64        // by receiver, the index after which it needs entries, until it has caught up
	fetching *raftpb.Message          // the MsgSnap whose snapshot is being fetched, or nil
	staged   *raftpb.SnapshotMetadata // a fetched snapshot that waits until the current batch is written

	// The fetches that have failed since this member was last up to date.
	failures int
	failure  string // the cause of the last failure; empty until a second fetch has failed
	// At the tick retryAt, the last failure is reported to the leader retryFrom, which then announces another snapshot. retryFrom is 0
	// if no report is pending.
	retryFrom, retryAt uint64
}

// snapshotTicks is how long a leader waits for the result of a snapshot: ten minutes.
const snapshotTicks = 12_000

// snapshotAnnounced starts to fetch the snapshot that m announces. It reports a failure instead if the sender has not compared
// histories yet, or if another leader's snapshot is still being fetched. The sender then announces a snapshot again later.
func (c *Core) snapshotAnnounced(m *raftpb.Message) {
	switch {
	case c.snapshots.fetching == nil && !c.mayReplace(m.GetFrom()):
		c.ask(m.GetFrom())
		c.reportSnapshot(m.GetFrom(), false)
	case c.snapshots.fetching == nil:
		c.snapshots.fetching, c.snapshots.retryFrom = m, 0
		c.shell.Fetch(m)
	case c.snapshots.fetching.GetFrom() != m.GetFrom():
		if m.GetTerm() > c.snapshots.fetching.GetTerm() {
			c.shell.AbortFetch() // raft would ignore the old leader's snapshot, and that leader may be unable to send it
		}
		c.reportSnapshot(m.GetFrom(), false)
	}
}

// Fetched tells the core that the announced snapshot is staged, and has the position and configuration in meta. The core waits until
// no batch is being written to the old store, and then passes the snapshot to raft, in a round without other work.
func (c *Core) Fetched(meta *raftpb.SnapshotMetadata) error {
	m := c.snapshots.fetching
	if m == nil {
		return nil
	}
	if c.batch.writing != nil {
		c.snapshots.staged = meta // Written calls Fetched again
		return nil
	}
	c.snapshots.fetching, c.snapshots.staged = nil, nil
	if err := c.processAll(); err != nil {
		return err
	}
	if !c.mayReplace(m.GetFrom()) { // check again, because a fetch can take minutes
		c.shell.Staged()
		c.reportSnapshot(m.GetFrom(), false)
		return nil
	}
	m.Snapshot = &raftpb.Snapshot{Metadata: meta}
	if err := c.raft.Step(m); err != nil {
		return err
	}
	c.noteLeader()
	if err := c.processAll(); err != nil {
		return err
	}
	c.shell.Staged()
	c.reportSnapshot(m.GetFrom(), true)
	return nil
}

func (c *Core) processAll() error {
	for c.hasReady() {
		if err := c.processReady(); err != nil {
			return err
		}
	}
	return nil
}

// FetchFailed tells the core that the announced snapshot could not be fetched. The leader will announce another one. The first failure
// is retried at once, because it may only mean that the leader has changed. Further failures raise an alarm, and delay the next attempt
// by a time that doubles from 1 to 32 seconds.
func (c *Core) FetchFailed(cause error) {
	s := &c.snapshots
	if s.fetching == nil {
		return
	}
	leader := s.fetching.GetFrom()
	s.fetching, s.staged = nil, nil
	s.failures++
	if s.failures == 1 {
		c.reportSnapshot(leader, false)
		return
	}
	s.failure = texts.Clip(strings.ToValidUTF8(cause.Error(), "?"), queue.MaxText)
	s.retryFrom, s.retryAt = leader, c.ticks+statusTicks<<min(s.failures-2, 5)
}

// snapshotFailure returns why a member keeps failing to get a snapshot, or "".
func (c *Core) snapshotFailure(id uint64) string {
	if id == c.id {
		return c.snapshots.failure
	}
	return c.healthOf(id).GetSnapshotFailure()
}

func (c *Core) reportSnapshot(leader uint64, installed bool) {
	c.shell.Send(leader, Frame{Kind: frameSnapshotResult, Urgent: true, Message: &nodepb.SnapshotResult{Installed: installed}})
}

// install replaces this member's state by the staged snapshot. Pending requests are sent again, because the snapshot may cover their
// entries, and this member would then never see their outcomes.
func (c *Core) install(rd raft.Ready) error {
	if c.batch.writing != nil || len(rd.Entries) > 0 {
		panic("consensus: a snapshot arrived with other work") // Fetched prevents it
	}
	hs := rd.HardState
	if hs == nil {
		hs = &raftpb.HardState{Term: new(c.saved.term), Vote: new(c.saved.candidate), Commit: rd.Snapshot.GetMetadata().Index}
	}
	var err error
	if c.log, c.store, err = c.shell.Install(rd.Snapshot.GetMetadata(), hs); err != nil {
		return err
	}
	if err := c.load(); err != nil {
		return err
	}
	c.counts.SnapshotsInstalled++
	c.snapshots.failures, c.snapshots.failure = 0, ""
	c.checkpoints = nil
	c.wakeAll()
	c.sendAll()
	return nil
}

// listsReceiver reports false if m is a snapshot whose configuration does not list its receiver, because raft would discard such a
// snapshot. That happens briefly after a learner was added, until the entry that added it has reached the store.
func listsReceiver(m *raftpb.Message) bool {
	conf := m.GetSnapshot().GetMetadata().GetConfState()
	return conf == nil || lists(conf, m.GetTo())
}

func lists(conf *raftpb.ConfState, id uint64) bool {
	return slices.Contains(slices.Concat(conf.GetVoters(), conf.GetLearners(), conf.GetVotersOutgoing()), id)
}

// snapshotSent records that a snapshot was announced to a member. If ok is false, the announcement could not be sent.
func (c *Core) snapshotSent(member uint64, ok bool) {
	if !ok {
		c.raft.ReportSnapshot(member, raft.SnapshotFailure)
		return
	}
	c.snapshots.sent[member] = c.ticks
	c.counts.SnapshotsSent++
	if _, known := c.snapshots.resumeAt[member]; !known { // keep an existing index: an earlier snapshot may still be in transfer
		c.snapshots.resumeAt[member] = c.Stored().Index
	}
}

const (
	// catchUpFactor times Config.RetainBytes bounds the entries that are kept for the receivers of snapshots.
	catchUpFactor = 4
	// absentTicks is how long those entries are kept for a receiver that is silent.
	absentTicks = 30 * statusTicks
)

// retention returns how many applied entries the log keeps, and how many bytes of them. The receiver of a snapshot needs all
// entries that were committed during the transfer. Without them it would need another snapshot, and never catch up.
func (c *Core) retention() (entries, bytes uint64) {
	entries, bytes = c.cfg.RetainEntries, c.cfg.RetainBytes
	for id, index := range c.snapshots.resumeAt {
		progress, followsThis := c.raft.Status().Progress[id]
		needs := c.applied.Index - min(c.applied.Index, max(index, progress.Match))
		caughtUp := progress.Match >= index && needs <= c.cfg.RetainEntries && c.behindFor(id) == 0
		if !followsThis || caughtUp || c.ticks-c.peer(id).activeAt > absentTicks {
			delete(c.snapshots.resumeAt, id)
		} else if !c.WantsSpace() {
			entries, bytes = max(entries, needs), catchUpFactor*c.cfg.RetainBytes
		}
	}
	return entries, bytes
}

func (c *Core) snapshotEnded(member uint64, installed bool) {
	delete(c.snapshots.sent, member)
	status := raft.SnapshotFailure
	if installed {
		status = raft.SnapshotFinish
	}
	c.raft.ReportSnapshot(member, status)
}

// reportSnapshots tells raft that a snapshot has failed if its receiver has disconnected or timed out. It also reports this member's
// own failed fetch to the leader, once the retry delay has passed.
func (c *Core) reportSnapshots() {
	if s := &c.snapshots; s.retryFrom != 0 && c.ticks >= s.retryAt {
		c.reportSnapshot(s.retryFrom, false)
		s.retryFrom = 0
	}
	for _, member := range slices.Sorted(maps.Keys(c.snapshots.sent)) {
		age := c.ticks - c.snapshots.sent[member]
		if age > snapshotTicks || age > electionTicks && !c.peer(member).connected {
			c.snapshotEnded(member, false)
		}
	}
}
