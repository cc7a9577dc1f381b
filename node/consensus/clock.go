package consensus

import (
	"slices"
	"time"
)

// This file determines the members' time, which is the time on which a majority of the members' clocks agree (R31).

const (
	// skewLimit is the largest difference between two clocks that count as agreeing.
	skewLimit = 10 * time.Second
	// staleStatus is the longest that a status frame may have waited if the time in it is used to correct this member's clock.
	staleStatus = time.Second / 2
	// clockTicks is how long the clock reading in a member's status stays valid. It expires because a clock may be set at any time.
	clockTicks = 5 * statusTicks
	// lastingTicks is how long clocks must differ before a leader acts. It exceeds clockTicks, so that the wrong reading from one
	// delayed frame expires first.
	lastingTicks = clockTicks + statusTicks
	// If the members' time jumps by largeJump or more, nothing is deleted because of the jump until probation has passed.
	largeJump = 10 * time.Minute
	probation = time.Hour
	// An idle cluster writes no entries, so its log may be old although the clocks are right. At startup, the log's age therefore
	// counts as a jump only if it is at least shortRest, and raises an alarm only if it exceeds longRest.
	shortRest = time.Hour
	longRest  = 30 * 24 * time.Hour
)

// An Instant is a moment as read from two clocks: the wall clock, which people and NTP can set, and a monotonic clock (Steady). Both
// are needed to distinguish a clock that was set from a process that was paused.
type Instant struct {
	Wall   time.Time
	Steady time.Duration
}

// Add returns the instant d later.
func (i Instant) Add(d time.Duration) Instant { return Instant{i.Wall.Add(d), i.Steady + d} }

// continued returns what the wall clock would show at now if nobody had set it since i. It returns the zero time if i is zero.
func (i Instant) continued(now Instant) time.Time {
	if i.Wall.IsZero() {
		return i.Wall
	}
	return i.Wall.Add(now.Steady - i.Steady)
}

// clock is what this member knows about the time.
type clock struct {
	lastTick Instant
	// correction is added to the wall clock to get the members' time. It is zero while a majority agrees with the clock.
	correction time.Duration
	// Clock readings from other members are used only if they arrived after this tick.
	unknownUntil uint64

	// judged is set once a majority of the clocks has been compared since this member started. current is set at the same time, but is
	// cleared whenever this host may have slept, until the next such comparison.
	judged, current bool
	agreed          bool          // a majority of the clocks agrees now
	doubt           time.Duration // how much later the true time may be, if the clocks disagree
	jump            jump
	jumpedAt        time.Duration // when the members' time was first known or last jumped, as Instant.Steady
	stored          time.Time     // the time of the stored state when it was loaded
	beganBehind     bool          // the members' time started far behind stored, and is still far behind the log
	log             Instant       // see logTime
}

// A jump is a large change of the members' time that is not trusted yet, because it is more recent than the constant probation. The
// zero value means that there is no jump.
type jump struct {
	from  Instant       // the members' time before the jump
	usual time.Duration // a jump up to this size raises no alarm
}

func near(a, b time.Duration) bool { return (a - b).Abs() <= skewLimit }

// clockKnown reports whether the offset of a member's clock is known.
func (c *Core) clockKnown(p *peer) bool {
	fresh := p.heardAt > c.clock.unknownUntil || c.clock.unknownUntil == 0 && p.version != 0 // or p's status came before our first tick
	return p.connected && fresh && !p.clockUnread && c.ticks-p.heardAt <= clockTicks
}

// clockOffsets returns the offsets of all known clocks from this member's wall clock, in ascending order. The list includes 0 for this
// member.
func (c *Core) clockOffsets() []time.Duration {
	offsets := []time.Duration{0}
	for _, id := range c.Others() {
		if p := c.peer(id); c.clockKnown(p) {
			offsets = append(offsets, p.clockOffset)
		}
	}
	slices.Sort(offsets)
	return offsets
}

// noteClock checks this member's clock at every tick, and then compares it with the other members' clocks.
//
// If the wall clock was set, the members' time continues as if it had not been, until new readings from the other members arrive. A
// host that has slept looks like a host whose clock was set forward, so after a step forward no entry gets a timestamp until those
// readings have arrived.
//
// If the process was only paused, its clock is still right. But the frames that queued up during the pause carry old times, so their
// readings are ignored.
func (c *Core) noteClock(now Instant) {
	k := &c.clock
	passed, set := k.sinceTick(now)
	if set.Abs() > skewLimit/2 {
		k.correction -= set
		k.unknownUntil, k.current = c.ticks, k.current && set < 0
	}
	if passed > skewLimit/2 || passed > staleStatus && k.correction != 0 {
		k.unknownUntil = c.ticks + statusTicks
	}
	k.lastTick, c.now = now, now
	if now.Steady-k.jumpedAt >= probation {
		k.jump = jump{}
	}
	c.judgeClocks()
}

// judgeClocks sets the members' time to the time on which a majority of the clocks agrees. Without such a majority, the members' time
// normally continues by the monotonic clock.
//
// The monotonic clock is of no use after a start, or after this host may have slept. If a majority of the clocks is known then, but
// they disagree, judgeClocks chooses a lower bound for the time, and records the uncertainty in doubt.
func (c *Core) judgeClocks() {
	k, offsets := &c.clock, c.clockOffsets()
	if k.log.Wall.IsZero() {
		k.log = Instant{c.queue.Time(), c.now.Steady}
	}
	n := len(offsets)
	majority := max(n, len(c.conf.GetVoters()))/2 + 1
	k.agreed = false
	if n < majority {
		return
	}
	before, median := c.membersTime(), offsets[(n-1)/2]
	switch {
	case countNear(offsets, 0) >= majority:
		k.correction = 0
		k.doubt = 0
		k.agreed = true
	case countNear(offsets, median) >= majority:
		k.correction = median
		k.doubt = 0
		k.agreed = true
	case k.judged && k.doubt == 0 && (k.current || countNear(offsets, k.correction) > 0): // keep to monotonic time
	default: // assume that any majority has one right clock, and use the latest time that a majority has reached
		if least := offsets[n-majority]; !k.judged || least > k.correction {
			k.correction = least
		}
		k.doubt = max(offsets[n-1]-time.Unix(0, c.timestamp()).Sub(c.now.Wall), 1)
	}
	if k.judged {
		c.noteJump(before, largeJump, largeJump)
	} else {
		k.jumpedAt, k.beganBehind = c.now.Steady, k.stored.Sub(c.membersTime()) > largeJump && c.queue.TimeIsEvidence()
		c.noteJump(k.stored, shortRest, longRest)
	}
	k.judged = true
	k.current = true
	k.beganBehind = k.beganBehind && c.logFarAhead()
	c.recallJump()
}

func countNear(offsets []time.Duration, to time.Duration) (n int) {
	for _, offset := range offsets {
		if near(offset, to) {
			n++
		}
	}
	return n
}

// noteJump records a jump, and starts its probation, if the members' time differs from the argument before by the duration least or
// more. A jump no larger than the duration usual raises no alarm.
func (c *Core) noteJump(before time.Time, least, usual time.Duration) {
	if c.membersTime().Sub(before).Abs() < least {
		return
	}
	j := &c.clock.jump
	// If the previous jump went backward and the log's time followed it, as in a log that began afterwards, measure this jump from the
	// time that was set back.
	followedBack := j.from.continued(c.now).Sub(before) >= largeJump && c.clock.log.continued(c.now).Sub(before) < largeJump
	if j.from.Wall.IsZero() || followedBack {
		j.from = Instant{before, c.now.Steady}
	}
	c.clock.jumpedAt, j.usual = c.now.Steady, usual
}

// sinceTick returns the monotonic time that has passed since the last tick, and how far the wall clock was set in that time. set is
// positive if the clock was set forward.
func (k *clock) sinceTick(now Instant) (passed, set time.Duration) {
	if k.lastTick.Wall.IsZero() {
		return 0, 0
	}
	passed = now.Steady - k.lastTick.Steady
	return passed, now.Wall.Sub(k.lastTick.Wall) - passed
}

// membersTime returns the current time according to a majority of the clocks. It ignores a step of the wall clock since the last tick,
// because the correction does not include that step yet.
func (c *Core) membersTime() time.Time {
	now := c.now.Wall
	if _, set := c.clock.sinceTick(c.now); set.Abs() > skewLimit/2 {
		now = now.Add(-set)
	}
	return now.Add(c.clock.correction)
}

// settledTime returns the members' time, without any forward jump that is still on probation. Decisions to delete data use this time,
// so that a wrong clock deletes nothing.
func (c *Core) settledTime() time.Time {
	now := c.membersTime()
	if without := c.clock.jump.from.continued(c.now); !without.IsZero() && without.Before(now) {
		return without
	}
	return now
}
