package consensus

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/nodepb"
	"printq/queue"
)

// Raft assumes that two entries with the same index and term are identical, and that a committed entry is final. Neither is true after
// a disk was rolled back, because two majorities may then have committed different histories. Members therefore compare the hashes of
// their audit log lines before they pass each other's messages to raft (R14):
//
//  1. Each status has the sender's applied index and the hash of its last line. A receiver that has applied at least as much compares
//     them with its own lines, and reports the result in its own status.
//  2. A question is a number in a status, which the receiver repeats in its own status to prove that this status is recent. A member
//     sends another member a new question when either of them has started, and when the other member leads a new term. That member's
//     raft messages are held until a status answers the question.
//  3. A leader must have compared all that this member has committed, before it may replace this member's state by a snapshot, and
//     before this member tells it that those entries match.
//  4. Members whose histories differ ignore each other's messages, except for the status. See quarantine.go for the consequences.

// A comparison is what this member knows about another member's history. It applies to that member's current run.
type comparison struct {
	// theirs is the history in the other member's last status. It is nil if no status has arrived.
	theirs *nodepb.History

	question  uint64
	committed uint64 // this member's commit index when it last called Core.question
	answered  bool
	askAfter  uint64 // the tick from which the question may be repeated
	led       uint64 // the last term in which the other member's leadership caused a new question

	compared  uint64 // this member has compared the other's history with its own, up to this entry
	confirmed uint64 // the other member has confirmed this member's history, up to this entry
	differsAt uint64 // an entry at or before which the two differ; 0: none is known

	held []*raftpb.Message // raft messages that wait for the answer; see hold
}

// maxHeld bounds the held messages of one member. Older ones are dropped, and raft recovers from the loss.
const maxHeld = 8

// replaying reports whether this member is still applying the entries that it knew to be committed at startup. Meanwhile it neither
// sends nor compares a status, because the comparison would cover only a part of its history.
func (c *Core) replaying() bool { return c.applied.Index < c.replayTo }

func (c *Core) committed() uint64 { return c.raft.BasicStatus().GetCommit() }

// historyFor returns the History for a status that this member sends to the given member.
func (c *Core) historyFor(id uint64) *nodepb.History {
	p, chain := c.peer(id), c.queue.Chain()
	c.compareLines(p)
	return &nodepb.History{
		Session: c.session, Seq: c.queue.Seq(), Chain: chain[:], Question: p.question, Answers: p.theirs.GetQuestion(),
		Compared: p.compared, Differs: p.differsAt != 0, Leader: c.leader, Term: c.term, Standing: c.standing(),
		Promises: c.promisesOf(append(c.Others(), c.id, id)),
	}
}

// compare updates the comparison with a member from the History in that member's status.
func (c *Core) compare(from uint64, s *nodepb.Status) {
	p, h := c.peer(from), s.GetHistory()
	restarted := p.theirs != nil && p.theirs.GetSession() != h.GetSession()
	p.theirs = h
	if restarted { // it may have restarted with a different disk
		p.compared = 0
		p.confirmed = 0
		p.differsAt = 0
		p.held = nil
		c.question(from)
	}
	c.compareLines(p)
	if h.GetAnswers() != p.question {
		return
	}
	p.answered = true
	switch {
	case !h.GetDiffers():
		p.confirmed = max(p.confirmed, h.GetCompared())
	case p.differsAt == 0:
		p.differsAt = h.GetCompared()
	}
}

// compareLines compares the last audit log line that p has reported with this member's audit log. It does nothing until this member
// has applied as much as p.
func (c *Core) compareLines(p *peer) {
	if p.theirs == nil || p.differsAt != 0 || p.applied <= p.compared || p.applied > c.applied.Index {
		return
	}
	p.compared = p.applied
	if c.differs(p.applied, p.theirs) {
		p.differsAt = p.applied
	}
}

// differs reports whether the last audit log line in h differs from this member's last line as of the entry at index. Lines that this
// member has already deleted cannot be compared, and count as equal.
func (c *Core) differs(index uint64, h *nodepb.History) bool {
	seq, chain := h.GetSeq(), c.queue.Chain()
	if seq >= c.queue.Seq() {
		return seq > c.queue.Seq() || !bytes.Equal(h.GetChain(), chain[:])
	}
	if last, ok := c.readLineHead(seq); ok && last.Hash != hex.EncodeToString(h.GetChain()) {
		return true
	}
	next, ok := c.readLineHead(seq + 1)
	return ok && next.Index <= index
}

// A lineHead holds the fields of an audit log line that are needed for a comparison.
type lineHead struct {
	Index uint64 `json:"index"`
	Hash  string `json:"hash"`
}

// readLineHead reads an audit log line from the batches that are not written yet, or from the store.
func (c *Core) readLineHead(seq uint64) (head lineHead, ok bool) {
	l, ok := findLine(c.batch.lines, seq)
	if w := c.batch.writing; !ok && w != nil {
		l, ok = findLine(w.Lines, seq)
	}
	if !ok {
		stored, err := c.store.Lines(seq, 1)
		if err != nil {
			c.logger.Warn("cannot read a log line to compare it with another member's", "seq", seq, "error", err)
		}
		l, ok = findLine(stored, seq)
	}
	ok = ok && json.Unmarshal(l.JSON, &head) == nil
	return head, ok
}

// findLine looks for a line among consecutive ones.
func findLine(lines []queue.Line, seq uint64) (queue.Line, bool) {
	if len(lines) == 0 || seq < lines[0].Seq || seq-lines[0].Seq >= uint64(len(lines)) {
		return queue.Line{}, false
	}
	return lines[seq-lines[0].Seq], true
}

// question sends a member a new number (the question), which that member must repeat in its status to prove that the status is recent.
// Until then, the member counts as not having answered.
func (c *Core) question(id uint64) {
	p := c.peer(id)
	p.question++
	p.committed = c.committed()
	p.answered = false
	p.askAfter = 0
	c.ask(id)
}

// ask sends this member's status to another member, and requests that member's status. It does so at most once per tick and member.
func (c *Core) ask(id uint64) {
	if p := c.peer(id); c.ticks >= p.askAfter && !c.replaying() {
		p.askAfter = c.ticks + 1
		c.sendStatusTo(id)
		c.shell.Send(id, Frame{Kind: frameAskStatus, Urgent: true, Message: &nodepb.AskStatus{}})
	}
}

// hold reports whether m must wait for a comparison of histories before raft may see it. If so, hold keeps m for passHeld, and
// requests the sender's status.
func (c *Core) hold(from uint64, m *raftpb.Message) bool {
	p := c.peer(from)
	leads := m.GetType() == raftpb.MsgApp || m.GetType() == raftpb.MsgHeartbeat || m.GetType() == raftpb.MsgSnap
	if leads && m.GetTerm() >= c.term && m.GetTerm() > p.led {
		p.led = m.GetTerm()
		c.question(from)
	}
	switch {
	case m.GetType() == raftpb.MsgSnap: // see mayReplace
		return false
	case c.leader == c.id && m.GetTerm() <= c.term && !leads: // the follower has already compared with this leader
		return false
	case !p.answered:
	case m.GetType() == raftpb.MsgApp && m.GetTerm() >= c.term && m.GetIndex() < c.committed() && p.confirmed < p.committed:
		// Raft would answer that this member's log matches the leader's up to this member's commit index. The leader has not confirmed
		// that yet.
	default:
		return false
	}
	p.held = append(p.held, m)
	p.held = slices.Delete(p.held, 0, max(0, len(p.held)-maxHeld))
	c.ask(from)
	return true
}

// passHeld passes the held messages of a member to stepRaft after its status has arrived. Messages that must still wait are held again.
func (c *Core) passHeld(from uint64) error {
	p := c.peer(from)
	held := p.held
	p.held = nil
	for _, m := range held {
		if err := c.stepRaft(from, m); err != nil {
			return err
		}
	}
	return nil
}

// mayReplace reports whether a leader's snapshot may replace this member's state.
func (c *Core) mayReplace(leader uint64) bool {
	p := c.peer(leader)
	return !c.apart(leader) && p.answered && p.confirmed >= c.committed()
}
