package consensus

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node/nodepb"
	"printq/queue"
)

// A peer is what this member knows about another one, from its connection and its status frames.
type peer struct {
	connected   bool
	activeAt    uint64 // the tick of its last message
	heardAt     uint64 // the tick of its last status frame; 0: none came yet
	applied     uint64
	stored      uint64
	version     uint32 // the newest cluster version that its program supports
	tooOld      bool   // its release is refused; see upgrade.go
	software    string // the version of its program
	checkpoint  checkpoint
	clockOffset time.Duration // its clock minus this member's, when the status arrived
	clockUnread bool          // the status has no time: it was sent before that member's first step
	comparison
	report
}

// A checkpoint summarizes the state at one index, so that members can compare their states. The zero value means none.
type checkpoint struct {
	index  uint64
	chain  [32]byte
	digest uint64
}

// alarms are this member's problems that an administrator must know about.
type alarms struct {
	lowDisk  bool
	overfull bool
	stalled  bool // see stall.go
	pages    bool
	reads    bool
	starved  bool
	renderer bool
	driver   bool
	slow     bool // see pace.go
	printers bool // see reach.go
	members  string
	damaged  string
}

func (c *Core) peer(id uint64) *peer {
	p := c.peers[id]
	if p == nil {
		p = &peer{comparison: comparison{question: c.session}}
		c.peers[id] = p
	}
	return p
}

// Others returns the ids of all other members, voters first. It includes outgoing voters, which a majority may still need.
func (c *Core) Others() []uint64 {
	outgoing := filter(c.conf.GetVotersOutgoing(), func(id uint64) bool { return !c.IsVoter(id) })
	return slices.DeleteFunc(slices.Concat(c.conf.GetVoters(), outgoing, c.conf.GetLearners()), func(id uint64) bool { return id == c.id })
}

// contacts returns Others, plus the leader if Others lacks it. That happens when the entry that added the leader has not arrived here.
func (c *Core) contacts() []uint64 {
	ids := c.Others()
	if c.leader != 0 && c.leader != c.id && !slices.Contains(ids, c.leader) {
		ids = append(ids, c.leader)
	}
	return ids
}

// sendStatus sends this member's status to all other members.
func (c *Core) sendStatus() {
	for _, id := range c.contacts() {
		c.sendStatusTo(id)
	}
}

func (c *Core) sendStatusTo(id uint64) {
	if c.replaying() {
		return
	}
	s := c.status()
	s.History = c.historyFor(id)
	c.introduceMembers(id, s)
	c.shell.Send(id, Frame{Kind: frameStatus, Urgent: true, Message: s})
}

func (c *Core) status() *nodepb.Status {
	s := &nodepb.Status{Applied: c.applied.Index, Stored: c.batch.durable.Applied.Index, Time: c.now.Wall.UnixNano(), Version: queue.Version}
	s.Health, s.Software = c.Health(), c.cfg.Software
	if n := len(c.checkpoints); n > 0 {
		last := c.checkpoints[n-1]
		s.Checkpoint = &nodepb.Checkpoint{Index: last.index, Chain: last.chain[:], Digest: last.digest}
	}
	return s
}

func (c *Core) noteStatus(from uint64, s *nodepb.Status) error {
	if c.replaying() {
		return nil
	}
	p := c.peer(from)
	p.heardAt = c.ticks
	p.applied = s.GetApplied()
	p.stored = s.GetStored()
	c.noteRelease(from, s.GetVersion())
	p.software = s.GetSoftware()
	p.clockOffset = time.Unix(0, s.GetTime()).Sub(c.now.Wall)
	p.clockUnread = s.GetTime() == time.Time{}.UnixNano()
	p.checkpoint = checkpoint{index: s.GetCheckpoint().GetIndex(), digest: s.GetCheckpoint().GetDigest()}
	copy(p.checkpoint.chain[:], s.GetCheckpoint().GetChain())
	c.NoteHealth(from, s.GetHealth())
	c.compare(from, s)
	c.countCopies()
	c.heedMajority()
	if c.apart(from) {
		return nil
	}
	c.noteLagTarget(from, s)
	c.LearnMembers(s)
	if p.answered && s.GetHistory().GetAnswers() == p.question {
		if err := c.checkPromises(from, s.GetHistory().GetPromises()); err != nil {
			return err
		}
	}
	return c.passHeld(from)
}

// knownMembers tracks the member records by which this member authenticates the others: its own records, or newer ones from another
// member's status. Without the newer records, a member that was down would reject a leader that has joined meanwhile, and so would
// never receive the entry that adds that leader.
type knownMembers struct {
	changedAt uint64         // the index at which this member's own records last changed
	told      *nodepb.Status // the newest records from another member, with its applied index; nil if none
}

// publishMembers passes the changed member records to the shell, unless the shell already has newer records from another member.
func (c *Core) publishMembers() {
	c.known.changedAt = c.applied.Index
	if c.applied.Index >= c.known.told.GetApplied() {
		c.shell.Members(c.queue.Members())
	}
}

// introduceMembers adds the members to a status frame if its receiver may not know all of them.
func (c *Core) introduceMembers(to uint64, s *nodepb.Status) {
	if c.peer(to).applied >= c.known.changedAt || c.apart(to) {
		return
	}
	for _, m := range c.queue.Members() {
		b, err := proto.Marshal(m)
		if err != nil {
			panic(err) // it was decoded from protobuf
		}
		s.Members = append(s.Members, b)
	}
}

// Introduction returns the member records that were received from another member, if they are newer than the store. Otherwise it
// returns nil. The shell saves them and passes them to LearnMembers after a restart, because their sender may be gone by then.
func (c *Core) Introduction() *nodepb.Status {
	if c.known.told.GetApplied() <= c.Stored().Index {
		return nil
	}
	return c.known.told
}

// LearnMembers adopts the member records in a status, if they are newer than those that this member knows.
func (c *Core) LearnMembers(s *nodepb.Status) {
	if len(s.GetMembers()) == 0 || s.GetApplied() <= max(c.applied.Index, c.known.told.GetApplied()) {
		return
	}
	var told []*queue.Member
	for _, b := range s.GetMembers() {
		m := new(queue.Member)
		if proto.Unmarshal(b, m) != nil {
			return
		}
		told = append(told, m)
	}
	c.known.told = &nodepb.Status{Applied: s.GetApplied(), Members: s.GetMembers()}
	c.shell.Members(told)
}

// keptCheckpoints is how many checkpoints a member keeps, to compare them with those of members that lag behind.
const keptCheckpoints = 8

func (c *Core) keepCheckpoint(p queue.Checkpoint) {
	c.checkpoints = append(c.checkpoints, checkpoint{p.Index, p.Chain, p.Digest})
	if n := len(c.checkpoints); n > keptCheckpoints {
		c.checkpoints = slices.Delete(c.checkpoints, 0, n-keptCheckpoints)
	}
	c.sendStatus()
}

// contradicts reports whether another member's checkpoint differs from this member's at the same entry.
func (c *Core) contradicts(theirs checkpoint) bool {
	return slices.ContainsFunc(c.checkpoints, func(own checkpoint) bool { return own.index == theirs.index && own != theirs })
}

// SetLowDisk tells the core whether the disk is nearly full.
func (c *Core) SetLowDisk(low bool) { c.setShortage(&c.alarms.lowDisk, low) }

// SetOverfull tells the core whether so many files are open that the log cannot start a new segment.
func (c *Core) SetOverfull(overfull bool) {
	if overfull && !c.alarms.overfull {
		c.logger.Warn("too many files are open for the log to begin another: documents are refused until it can")
	}
	c.setShortage(&c.alarms.overfull, overfull)
}

// SetDamaged raises an alarm about damage on this member's disk.
func (c *Core) SetDamaged(what string) { c.alarms.damaged = what }

// Alarms returns this member's current alarms, one sentence each.
func (c *Core) Alarms() (texts []string) {
	a := c.alarms
	texts = c.historyAlarms()
	texts = slices.Concat(texts, c.upgradeAlarms(), c.spaceAlarms(), c.lineAlarms(), c.lagAlarms())
	if a.overfull {
		texts = append(texts, "too many files are open: this member refuses new documents until fewer are, or its limit is raised (LimitNOFILE, ulimit -n)")
	}
	texts = append(texts, c.unfitAlarms()...)
	if c.lead.active && refusesDocuments(c.shortage()) && (c.spaceHindrance() == nil || c.pinned()) && len(c.Others()) > 0 && len(c.handoverCandidates()) == 0 {
		texts = append(texts, c.whyNoSuccessor())
	}
	for _, text := range []string{a.members, a.damaged} {
		if text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// IsVoter reports whether a member may vote.
func (c *Core) IsVoter(id uint64) bool { return slices.Contains(c.conf.GetVoters(), id) }
