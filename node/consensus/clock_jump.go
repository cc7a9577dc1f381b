package consensus

import (
	"time"

	"printq/queue/queuepb"
)

// This file records a clock jump in the log, so that its probation continues after a restart (R31).

// jumpUnlogged reports whether the members' time has jumped forward, and this leader must still log that jump.
func (c *Core) jumpUnlogged() bool {
	return c.lead.time.jumpEnds != c.clock.jumpedAt+probation && c.membersTime().Sub(c.settledTime()) >= largeJump
}

// logJump proposes an entry that records the jump, and reports whether raft accepted the proposal.
func (c *Core) logJump() bool {
	j := c.clock.jump
	now := c.timestamp()
	ends := c.clock.jumpedAt + probation
	m := &queuepb.ClockJump{
		By: now - c.settledTime().UnixNano(), Usual: int64(j.usual),
		Since: j.from.Wall.UnixNano(), Until: now + int64(ends-c.now.Steady),
	}
	if !c.decideFirst(&queuepb.Command{Body: &queuepb.Command_ClockJump{ClockJump: m}}) {
		return false
	}
	c.lead.time.jumpEnds = ends
	return true
}

// recallJump restores the clock jump that the log records, so that this member distrusts the new time until the jump's probation ends.
// It does nothing if this member's settledTime already leaves out a jump that is at least as large.
func (c *Core) recallJump() {
	k, m := &c.clock, c.queue.ClockJump()
	if !k.judged || m.GetBy() < int64(largeJump) {
		return
	}
	left, without := time.Duration(m.Until-c.timestamp()), time.Unix(0, c.timestamp()-m.By)
	if left <= 0 || c.settledTime().Sub(without) <= skewLimit {
		return
	}
	if k.jump.from.Wall.IsZero() {
		k.jumpedAt = c.now.Steady + left - probation
		k.beganBehind = k.beganBehind || c.logFarAhead() // the stored state was older than the jump
	}
	since := time.Unix(0, m.Since)
	k.jump = jump{Instant{since, c.now.Steady - without.Sub(since)}, time.Duration(m.Usual)}
}
