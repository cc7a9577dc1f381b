package consensus

import (
	"cmp"
	"fmt"
	"time"
)

// LineLimits returns which log lines are no longer kept: those below a seq, and those before a time. The time is zero while
// no majority of clocks agrees, or this member may not know the newest settings: no deleted line comes back.
func (c *Core) LineLimits() (seq uint64, before time.Time) {
	current := c.lead.active || c.leader != 0 && c.leader != c.id && c.hears(c.leader) && c.applied.Index >= c.peer(c.leader).applied
	if current && c.clock.agreed {
		before = c.settledTime().Add(-c.queue.LogSettings().Keep)
	}
	return c.oldestByNumber(), before
}

// oldestByNumber returns the seq of the oldest line that the limit on their number keeps.
func (c *Core) oldestByNumber() uint64 {
	return c.queue.SeqOfNewest(cmp.Or(c.cfg.MaxLines, c.queue.LogSettings().Lines))
}

// TrimLines deletes the lines below seq with the next batch, or as many of them as the store deletes at a time.
func (c *Core) TrimLines(seq uint64) {
	c.batch.trimLines = max(c.batch.trimLines, seq)
	c.batch.touch(c.ticks)
}

// SetLinesCut tells whether the limit on their number deletes lines that their age would keep.
func (c *Core) SetLinesCut(cut bool) { c.linesCut = cut }

func (c *Core) lineAlarms() []string {
	if !c.linesCut || c.cfg.MaxLines != 0 || c.oldestByNumber() <= 1 {
		return nil
	}
	return []string{fmt.Sprintf("the audit log is at its limit of %d lines, so events and usage are deleted sooner than --keep says: "+
		"raise --lines or lower --keep with printq log settings", c.queue.LogSettings().Lines)}
}
