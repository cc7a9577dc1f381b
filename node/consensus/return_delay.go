package consensus

// Some faults show only while a member leads. As a follower it looks fit again, so leadership would return and undo the
// handover. Such a member therefore asks the others to wait, and for longer each time (R32). The delay never keeps a member
// from leaving, and it binds neither an administrator nor a leader that cannot print.

// The delay grows by delayFactor from firstDelay to maxDelay. It starts over after maxDelay without a handover.
const (
	firstDelay, maxDelay = 10 * statusTicks, 3600 * statusTicks
	delayFactor          = 8
)

type returnDelay struct {
	length, until uint64 // ticks
	term          uint64 // in which this member last handed over
}

// delayReturn is called when this leader tries to hand over. Several tries in one term count once.
func (c *Core) delayReturn() {
	d := &c.returnDelay
	if c.ticks > d.until+maxDelay {
		d.length = 0
	}
	if d.term != c.term {
		d.length *= delayFactor
	}
	d.length = min(max(d.length, firstDelay), maxDelay)
	d.term, d.until = c.term, c.ticks+d.length
}

// returnsTooSoon reports whether a handover to a member would undo that member's own recent handover.
func (c *Core) returnsTooSoon(id uint64) bool { return c.healthOf(id).GetDelaysReturn() }
