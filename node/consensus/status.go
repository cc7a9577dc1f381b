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
	// Leader is 0 if this member knows no leader.
	Leader  uint64
	Term    uint64
	Applied uint64
	Commit  uint64
	// Version is the cluster version, which selects the rules for applying entries. VersionHeld means that it is not raised
	// automatically.
	Version     uint32
	VersionHeld bool
	Backup      time.Time      // when the newest stored backup was begun; zero: there is none
	Pinned      time.Time      // until when the members keep their roles
	Members     []MemberStatus // by id
	// OthersLeader is the leader that other members follow while this member is cut off and knows no leader. Otherwise it is 0.
	OthersLeader uint64
	// LostLeader is the previous leader, if it fell silent without closing its connections, as in a power cut or a freeze. Otherwise it is 0.
	LostLeader uint64
	// This member has only just started, so its connections may still be missing.
	Starting bool
	// How many more voters may fail while the rest can still elect a leader. A value of -n means that n voters must come back first.
	Tolerates int
	// The directions in which messages between running members do not arrive.
	BrokenLinks []Link
	// When the oldest pending or stopped job was submitted, or released at a printer; zero: there is none.
	OldestWaiting time.Time
	// The seq and the chain hash of the last audit log line.
	Seq   uint64
	Chain string
	Log   queue.LogSettings
	// What is wrong with this member, one sentence each.
	Alarms []string
	// How long the idempotency keys of finished jobs are actually kept, if that is less than intended. Otherwise it is 0.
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
	// Running means that the member is connected, answers when it is dialed, or is connected to another member.
	Running bool
	// Silent means that the member has stopped sending without closing its connection: it hangs, or has lost power or its network.
	Silent bool
	// CutOff means that the member is running, but cannot exchange messages with the leader.
	CutOff bool
	// Unfit means that an alarm names the member as unfit to lead.
	Unfit bool
	// Behind means that the member is so far behind the leader that it is not ready, and does not count for Tolerates.
	Behind bool
	// Apart means that the member and this one do not work together, although they may be connected: their histories differ, one of
	// them is quarantined or was rolled back (R14), or the member's release is too old.
	Apart bool
	// Leaving means that the member has been asked to leave, but still belongs to the cluster.
	Leaving bool
	// Spare means that the member becomes a voter only to replace a silent voter.
	Spare bool
	// Replaces is the member that this one will replace once it has caught up, or 0.
	Replaces uint64
	// Lag is the number of committed entries that the member lacks, or -1 if that is unknown.
	Lag int64
	// The member's program version and the newest cluster version that it supports, as last reported. Both are zero until it reports.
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
		LostLeader: c.failover.lost,
	}
	for _, m := range c.queue.Members() {
		if id := m.GetId(); queue.Belongs(m) {
			software, knows := c.program(id)
			s.Members = append(s.Members, MemberStatus{
				ID: id, HTTP: m.GetHttp(), Peer: m.GetPeer(), Zone: m.GetZone(), Voter: c.votesThroughout(id),
				Connected: id == c.id || c.responds(id), Leaving: m.GetLeaving(), Spare: m.GetSpare(), Replaces: m.GetReplaces(),
				Apart: c.apart(id), Lag: c.lag(id, commit), Running: c.running(id), CutOff: c.cutOff(id), Software: software, KnowsVersion: knows,
				Unfit: c.whyUnfit(id) != "", Behind: c.behindFor(id) > 0, Silent: id != c.id && c.peer(id).connected && !c.responds(id),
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

// silentTicks is how long a connected member may be silent before it counts as disconnected: five seconds. Every member sends its
// status once a second, unless its process is paused.
const silentTicks = 5 * statusTicks

func (c *Core) responds(id uint64) bool {
	p := c.peer(id)
	return p.connected && c.ticks-p.activeAt <= silentTicks
}

// lag returns how many committed entries a member lacks, or -1 if that is unknown. A leader gets the number from raft. A follower
// estimates it from status frames, which may be a second old.
func (c *Core) lag(id, commit uint64) int64 {
	p := c.peer(id)
	switch {
	case id == c.id && c.behindFor(id) > 0: // its own commit index cannot exceed the end of its own log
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

// Counters count events since the member started.
type Counters struct {
	Proposals, Refused, Resent        uint64
	Elections                         uint64
	Batches                           uint64 // transactions of state.db
	SnapshotsSent, SnapshotsInstalled uint64
}

// Counters returns the current values of the counters.
func (c *Core) Counters() Counters { return c.counts }

// Inflight returns the number and the bytes of the requests that wait for an answer.
func (c *Core) Inflight() (requests, bytes int) { return len(c.requests.pending), c.requests.bytes }
