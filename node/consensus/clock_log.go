package consensus

import (
	"math"
	"slices"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// This file keeps the log's time in step with the members' time (R31).

// timekeeping is what a leader has found out about the clocks, and which of those findings it has logged.
type timekeeping struct {
	doubted     bool   // this leader has logged that the time is uncertain
	settingBack bool   // an entry that sets the time back is not applied yet
	confirmed   bool   // an administrator has just confirmed the clocks
	aheadFor    uint64 // ticks for which the log has been ahead of agreeing clocks
	skew        string // the result of describeSkew, unchanged since the tick skewSince
	skewSince   uint64
	offset      time.Duration // the value of ClockOffset when the driver last got all deadlines
	jumpEnds    time.Duration // when the probation of the last logged jump ends, as Instant.Steady
}

// noteLogTime updates the clock state after an entry was applied.
func (c *Core) noteLogTime(res *queue.Result) {
	if res.ClockConfirmed {
		c.clock.jump, c.lead.time.confirmed = jump{}, true
	}
	if res.ClockSetBack {
		c.clock.log = Instant{}
		c.lead.time.settingBack = false
		c.lead.time.aheadFor = 0
	}
	if at := c.queue.Time(); !c.now.Wall.IsZero() && at.After(c.logTime()) {
		c.clock.log = Instant{at, c.now.Steady}
	}
	c.recallJump()
}

// logTime returns the log's time: the latest timestamp of an applied entry, plus the monotonic time that has passed since.
func (c *Core) logTime() time.Time { return c.clock.log.continued(c.now) }

func (c *Core) logAhead() bool { return c.logTime().Sub(c.membersTime()) > skewLimit }

func (c *Core) logFarAhead() bool { return c.logTime().Sub(c.membersTime()) > largeJump }

// timestamp returns the time for new entries in Unix nanoseconds. That is the members' time, unless the log is ahead of it. The log's
// time then keeps advancing by the monotonic clock, because no job would expire if it waited for the clocks to catch up.
func (c *Core) timestamp() int64 {
	if c.logAhead() {
		return c.logTime().UnixNano()
	}
	return c.membersTime().UnixNano()
}

// ClockOffset returns how far the time of new entries is ahead of this member's wall clock.
func (c *Core) ClockOffset() time.Duration {
	if !c.clock.judged {
		return 0
	}
	return time.Unix(0, c.timestamp()).Sub(c.now.Wall)
}

// byOwnClock converts the deadlines in drives from the log's time to this member's wall clock, which the driver uses.
func (c *Core) byOwnClock(drives []queue.Drive) []queue.Drive {
	for _, d := range drives {
		if !hasNoDeadline(d) {
			d.Work.ShiftDeadlines(-c.ClockOffset())
		}
	}
	return drives
}

func hasNoDeadline(d queue.Drive) bool {
	if d.Work == nil {
		return true
	}
	drawer, _ := d.Work.Pulse()
	return drawer == 0 && d.Work.Expires.IsZero()
}

// renewDeadlines sends the drives that have deadlines to the driver again if ClockOffset has changed by more than a second. The
// driver's deadlines were converted with the old offset (see byOwnClock), and would be wrong.
func (c *Core) renewDeadlines() {
	if offset := c.ClockOffset(); c.lead.active && (offset-c.lead.time.offset).Abs() > time.Second {
		c.lead.time.offset = offset
		if drives := slices.DeleteFunc(c.queue.Drives(), hasNoDeadline); len(drives) > 0 {
			c.driver.Changed(c.byOwnClock(drives))
		}
	}
}

// mayStamp reports whether this leader may give new entries a timestamp. If not, proposals wait until more status frames have arrived
// or another entry has committed.
//
// If the time has jumped forward, or has become uncertain or certain again, mayStamp first proposes an entry that records the change.
func (c *Core) mayStamp() bool {
	k, t := &c.clock, &c.lead.time
	if _, set := k.sinceTick(c.now); set > skewLimit/2 {
		return false
	}
	if !k.current {
		c.judgeClocks()
	}
	doubt := c.timeDoubt()
	doubts := doubt > 0
	switch {
	case !k.current, t.settingBack:
		return false
	case !c.lead.active: // an earlier leader may have set the time back
		return !doubts && !c.logAhead() && !c.jumpUnlogged()
	case c.jumpUnlogged() && !c.logJump():
		return false
	case doubts != t.doubted && c.decideFirst(&queuepb.Command{Body: &queuepb.Command_DoubtClock{DoubtClock: &queuepb.DoubtClock{By: int64(doubt)}}}):
		t.doubted = doubts
	}
	return doubts == t.doubted
}

// timeDoubt returns how much more time may have passed than the log shows. If the clocks were far behind the log at startup, there is
// no bound, because such clocks cannot show how long the members were down.
func (c *Core) timeDoubt() time.Duration {
	if k := &c.clock; k.doubt == 0 && k.beganBehind {
		return math.MaxInt64
	}
	return c.clock.doubt
}

// decideFirst proposes a decision ahead of all waiting proposals, and reports whether raft accepted it.
func (c *Core) decideFirst(cmd *queuepb.Command) bool {
	cmd.Term = c.term
	return c.proposeEntries(c.pack([]proposal{{command: queue.Encode(cmd)}}))
}

// keepTime is called at every tick. On a leader, it renews the driver's deadlines, tracks clock skew for the alarm, and sets the log's
// time back if the clocks agree and the log has stayed ahead of them.
func (c *Core) keepTime() {
	c.renewDeadlines()
	if !c.decides() || !c.mayStamp() {
		return
	}
	t := &c.lead.time
	if skew := c.describeSkew(); skew != t.skew {
		t.skew, t.skewSince = skew, c.ticks
	}
	if !c.clock.agreed || !c.logAhead() {
		t.aheadFor, t.confirmed = 0, false
		return
	}
	if t.aheadFor++; t.aheadFor > lastingTicks || t.confirmed {
		c.setLogBack()
	}
}

// setLogBack proposes to set the log's time back to the members' time.
//
// If the difference is largeJump or more, the clocks may be wrong rather than the log, as on hosts that boot in 1970. Such a step
// therefore needs an administrator's confirmation, unless this member has seen the clocks jump forward and return.
func (c *Core) setLogBack() {
	now, from := c.membersTime(), c.clock.jump.from
	m := &queuepb.SetClockBack{By: int64(c.logTime().Sub(now))}
	returned := !c.clock.beganBehind && !from.Wall.IsZero() && from.continued(c.now).Sub(now) <= skewLimit
	if returned {
		m.Since = from.Wall.UnixNano()
	}
	if returned || c.lead.time.confirmed || m.By < int64(largeJump) {
		c.lead.time.settingBack = c.decideFirst(&queuepb.Command{Body: &queuepb.Command_SetClockBack{SetClockBack: m}})
	}
}
