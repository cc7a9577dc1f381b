package consensus

import (
	"fmt"
	"time"

	"printq/queue"
)

// behindTime is for how long a member may be out of touch before it sends its readers away: time for three rounds of an election.
// It is not counted in ticks, since a loop that waits for a slow disk misses most of them.
const behindTime = 6 * time.Second

// contact is the state of a member at its last tick.
type contact struct {
	at           time.Duration // Instant.Steady
	silence      time.Duration // since it last had reason to believe that it gets what is committed
	applied, seq uint64
}

// noteContact is called at every tick. An entry without a line gives a reader nothing, so it does not end a long silence.
func (c *Core) noteContact() {
	last := c.contact
	c.contact = contact{at: c.now.Steady, applied: c.applied.Index, seq: c.State().Seq()}
	steady := c.applied.Index > last.applied && last.silence < behindTime/2
	commits := c.leader == c.id && c.applied.Term == c.term
	if inTouch := steady || c.contact.seq > last.seq || commits || c.keepsUp(); !inTouch && c.ticks > 1 {
		c.contact.silence = last.silence + c.now.Steady - last.at
	}
}

// keepsUp reports whether this member has all that a working leader has applied. That raft names a leader is not enough: a member
// without a vote never gives up on its last one. Nor are other frames than a status: a leader still answers the reads of a removed member.
func (c *Core) keepsUp() bool {
	if c.leader == 0 || c.leader == c.id || !c.receives(c.leader) || c.ticks-c.peer(c.leader).heardAt > linkTicks {
		return false
	}
	// It must say that it leads, unless its program may be too old for that. A greeting does not say so.
	if h := c.healthOf(c.leader); h.GetLeader() != c.leader && (h != nil || c.peer(c.leader).version >= queue.PaperVersion) {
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

// LeftBehind returns an ErrNoQuorum if the cluster may be going on without this member. Whoever waits here for new lines or for a
// job must then be told (R34).
func (c *Core) LeftBehind() error {
	switch {
	case c.quarantine != "":
		return c.errQuarantined()
	case c.contact.silence < behindTime:
		return nil
	}
	return fmt.Errorf("%w: member %d gets no log entries from a leader; ask another member, or read with consistency=stale", ErrNoQuorum, c.id)
}
