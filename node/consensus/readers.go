package consensus

import (
	"fmt"
	"time"
)

// behindTime is how long a member may be out of contact with the cluster before LeftBehind returns an error. It allows for three
// rounds of an election. It is not counted in ticks, because a loop that waits for a slow disk misses most ticks.
const behindTime = 6 * time.Second

// contact records a member's progress as of the last tick.
type contact struct {
	at           time.Duration // Instant.Steady
	silence      time.Duration // the time since the last evidence that committed entries arrive here
	applied, seq uint64
}

// noteContact is called at every tick, and measures how long this member has been out of contact. An applied entry that adds no audit
// log line does not by itself end a long silence, because it gives waiting readers nothing.
func (c *Core) noteContact() {
	last := c.contact
	c.contact = contact{at: c.now.Steady, applied: c.applied.Index, seq: c.State().Seq()}
	steady := c.applied.Index > last.applied && last.silence < behindTime/2
	commits := c.leader == c.id && c.applied.Term == c.term
	if inTouch := steady || c.contact.seq > last.seq || commits || c.upToDate(); !inTouch && c.ticks > 1 {
		c.contact.silence = last.silence + c.now.Steady - last.at
	}
}

// upToDate reports whether this member has applied everything that a working leader has applied. It requires a recent status from the
// leader, because weaker evidence can mislead. Raft on a learner never forgets its last leader, and a leader still answers the reads
// of a removed member.
func (c *Core) upToDate() bool {
	if c.leader == 0 || c.leader == c.id || !c.receives(c.leader) || c.ticks-c.peer(c.leader).heardAt > linkTicks {
		return false
	}
	if c.healthOf(c.leader).GetLeader() != c.leader { // a new connection alone does not show that it leads
		return false
	}
	if c.applied.Term != c.term { // a leader that has committed nothing in its term may not know all that is committed
		return false
	}
	if last, _ := c.log.LastIndex(); last > c.applied.Index { // the status may have been delayed, and that entry committed since
		return false
	}
	return c.peer(c.leader).applied <= c.applied.Index
}

// LeftBehind returns an error that wraps ErrNoQuorum if the cluster may be making progress without this member. The shell must then
// pass the error to the clients that wait here for new audit log lines or for a job (R34).
func (c *Core) LeftBehind() error {
	switch {
	case c.quarantine != "":
		return c.errQuarantined()
	case c.contact.silence < behindTime:
		return nil
	}
	return fmt.Errorf("%w: member %d gets no log entries from a leader; ask another member, or read with consistency=stale", ErrNoQuorum, c.id)
}
