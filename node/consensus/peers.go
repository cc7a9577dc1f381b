package consensus

import (
	"slices"
	"time"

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

// IsVoter reports whether a member may vote.
func (c *Core) IsVoter(id uint64) bool { return slices.Contains(c.conf.GetVoters(), id) }
