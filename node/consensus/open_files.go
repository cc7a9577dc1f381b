package consensus

import "printq/node/nodepb"

// Only the leader connects to the printers. If those connections exhaust its limit of open files, its followers still look fit. But a
// follower with the same limit would run out as soon as it became the leader (R32).

const (
	// Each device needs two files: a connection and a document. filesPerDevice doubles that, because clients may use half of the limit.
	filesPerDevice = 4
	// exhaustedTicks is how long a member remembers that it ran out of files, since the number of open files fluctuates.
	exhaustedTicks = 30 * statusTicks
)

type openFiles struct {
	limit       uint64 // 0: not known
	tooFewUntil uint64 // the tick until which the limit counts as too low for the printers
}

// watchFiles records whether this member has run out of file descriptors because its limit is too low for the number of devices. In
// that case, handing leadership to a member with the same limit would not help. It is called once a second, and when a shortage begins
// or ends.
func (c *Core) watchFiles() {
	limit, exhausted := c.shell.OpenFiles()
	c.files.limit = limit
	if exhausted && limit < filesPerDevice*uint64(len(c.devices())) {
		c.files.tooFewUntil = c.ticks + exhaustedTicks
	}
}

// sharesFileLimit reports whether this leader's file limit is too low for the printers, and the given member's limit is no higher.
func (c *Core) sharesFileLimit(id uint64) bool {
	theirs := c.healthOf(id).GetFileLimit()
	return c.ticks < c.files.tooFewUntil && theirs != 0 && theirs <= c.files.limit
}

// needsFiles reports whether running out of file descriptors can cause the shortage s.
func needsFiles(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_OPEN_FILES || s == nodepb.Health_PAGES || s == nodepb.Health_RENDERER || s == nodepb.Health_PRINTERS
}
