package consensus

import (
	"encoding/hex"
	"slices"
	"time"

	"printq/queue"
)

// A ClusterStatus is the cluster as one member sees it.
type ClusterStatus struct {
	Cluster string
	ID      uint64
	// 0: none known.
	Leader  uint64
	Term    uint64
	Applied uint64
	Commit  uint64
	// The version of the rules by which entries are applied, and whether it is held there.
	Version     uint32
	VersionHeld bool
	Backup      time.Time      // when the newest stored backup was begun; zero: there is none
	Pinned      time.Time      // until when the members keep their roles
	Members     []MemberStatus // by id
	// The member that leads the others while this one knows no leader; 0: none.
	OthersLeader uint64
	// This member has only just started, so its connections may still be missing.
	Starting bool
	// How many more voters may fail while the rest can still elect a leader. If it is negative, so many have to come back.
	Tolerates int
	// The directions in which messages between running members do not arrive.
	BrokenLinks []Link
	// When the oldest pending or stopped job was submitted, or released at a printer; zero: there is none.
	OldestWaiting time.Time
	// The seq and the chain hash of the last log line.
	Seq   uint64
	Chain string
	Log   queue.LogSettings
	// What is wrong with this member, one sentence each.
	Alarms []string
	// How far back the idempotency keys of finished jobs reach; 0: as far as they should.
	KeyReach time.Duration
	// ClockCorrection is added to this member's wall clock to get the time that the members agree on.
	ClockCorrection time.Duration
}

// A MemberStatus is what a member knows about another one, or about itself.
type MemberStatus struct {
	ID         uint64
	HTTP, Peer string
	Zone       string // see Config
	Voter      bool
	Connected  bool
	// It is known to run: it is connected, answers when it is dialed, or is connected to another member.
	Running bool
	// It runs, but cannot exchange messages with the leader.
	CutOff bool
	// An alarm calls it unfit to lead.
	Unfit bool
	// It is so far behind the leader that it is not ready, and does not count for Tolerates.
	Behind bool
	// It and this member do not work together, although they may be connected: see rule R14.
	Apart bool
	// It has been asked to leave, and still belongs to the cluster.
	Leaving bool
	// It votes only in the place of a silent one.
	Spare bool
	// The member whose place it takes once it has caught up; 0: none.
	Replaces uint64
	// How many committed entries it lacks; -1: not known.
	Lag int64
	// The version of its program and the newest cluster version that this knows, as it said last; zero: it has not said.
	Software     string
	KnowsVersion uint32
}

// Cluster returns the cluster as this member sees it.
func (c *Core) Cluster() ClusterStatus {
	chain, commit := c.queue.Chain(), c.raft.BasicStatus().GetCommit()
	s := ClusterStatus{
		Cluster: c.queue.Cluster(), ID: c.id, Leader: c.leader, Term: c.term, Applied: c.applied.Index, Commit: commit,
		Version: c.queue.Version(), VersionHeld: c.queue.VersionHeld(), Pinned: c.queue.Pinned(), Backup: c.queue.LastBackup(),
		Seq: c.queue.Seq(), Chain: hex.EncodeToString(chain[:]), Alarms: append(c.Alarms(), c.queue.ResetAlarms(c.membersTime())...),
		KeyReach: c.queue.Stats().KeyReach,
		Log:      c.queue.LogSettings(), OthersLeader: c.othersLeader(), Tolerates: c.tolerates(), BrokenLinks: c.brokenLinks(),
		OldestWaiting: c.queue.OldestWaiting(), ClockCorrection: c.clock.correction, Starting: c.ticks <= silentTicks,
	}
	for _, m := range c.queue.Members() {
		if id := m.GetId(); queue.Belongs(m) {
			software, knows := c.program(id)
			s.Members = append(s.Members, MemberStatus{
				ID: id, HTTP: m.GetHttp(), Peer: m.GetPeer(), Zone: m.GetZone(), Voter: c.votesThroughout(id),
				Connected: id == c.id || c.responds(id), Leaving: m.GetLeaving(), Spare: m.GetSpare(), Replaces: m.GetReplaces(),
				Apart: c.apart(id), Lag: c.lag(id, commit), Running: c.running(id), CutOff: c.cutOff(id), Software: software, KnowsVersion: knows,
				Unfit: c.whyUnfit(id) != "", Behind: c.behindFor(id) > 0,
			})
		}
	}
	return s
}

func (c *Core) program(id uint64) (software string, knows uint32) {
	if id == c.id {
		return c.cfg.Software, queue.Version
	}
	return c.peer(id).software, c.peer(id).version
}

// votesThroughout reports whether a member votes, both before and after a change of voters that may be under way. Until the
// change is complete, new voters cannot replace an old one that fails.
func (c *Core) votesThroughout(id uint64) bool {
	old := c.conf.GetVotersOutgoing()
	return c.IsVoter(id) && (len(old) == 0 || slices.Contains(old, id))
}

// silentTicks is for how long a connected member may be silent before it counts as not connected: five seconds. Each
// member sends its status once a second, unless its process stands still.
const silentTicks = 5 * statusTicks

func (c *Core) responds(id uint64) bool {
	p := c.peer(id)
	return p.connected && c.ticks-p.activeAt <= silentTicks
}

// lag returns how many committed entries a member lacks. A leader knows from raft, others from status frames up to a
// second old.
func (c *Core) lag(id, commit uint64) int64 {
	p := c.peer(id)
	switch {
	case id == c.id && c.behindFor(id) > 0: // its commit index ends with its own log
		return int64(max(commit, c.peer(c.leader).applied) - c.applied.Index)
	case id == c.id:
		return int64(commit - c.applied.Index)
	case !c.responds(id) || c.apart(id):
		return -1
	case id == c.leader:
		return 0
	case c.leader == c.id:
		return max(0, int64(commit)-int64(c.raft.Status().Progress[id].Match))
	case p.heardAt == 0:
		return -1
	}
	return max(0, int64(c.applied.Index)-int64(p.applied))
}

// Stored returns the position up to which the store holds the state durably.
func (c *Core) Stored() Position { return c.batch.durable.Applied }

// Counters count since the member started.
type Counters struct {
	Proposals, Refused, Resent        uint64
	Elections                         uint64
	Batches                           uint64 // transactions of state.db
	SnapshotsSent, SnapshotsInstalled uint64
}

// Counters returns the counters.
func (c *Core) Counters() Counters { return c.counts }

// Inflight returns the number and the bytes of the requests that wait for an answer.
func (c *Core) Inflight() (requests, bytes int) { return len(c.requests.pending), c.requests.bytes }
