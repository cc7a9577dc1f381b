package consensus

import (
	"slices"
)

// alarms are this member's problems that an administrator must know about.
type alarms struct {
	lowDisk  bool
	overfull bool
	stalled  bool // see stall.go
	pages    bool
	reads    bool
	starved  bool
	renderer bool
	driver   bool
	slow     bool // see pace.go
	printers bool // see reach.go
	members  string
	damaged  string
}

// SetLowDisk tells the core whether the disk is nearly full.
func (c *Core) SetLowDisk(low bool) { c.setShortage(&c.alarms.lowDisk, low) }

// SetOverfull tells the core whether so many files are open that the log cannot start a new segment.
func (c *Core) SetOverfull(overfull bool) {
	if overfull && !c.alarms.overfull {
		c.logger.Warn("too many files are open for the log to begin another: documents are refused until it can")
	}
	c.setShortage(&c.alarms.overfull, overfull)
}

// SetDamaged raises an alarm about damage on this member's disk.
func (c *Core) SetDamaged(what string) { c.alarms.damaged = what }

// Alarms returns this member's current alarms, one sentence each.
func (c *Core) Alarms() (texts []string) {
	a := c.alarms
	texts = c.historyAlarms()
	texts = slices.Concat(texts, c.upgradeAlarms(), c.spaceAlarms(), c.lineAlarms(), c.lagAlarms())
	if a.overfull {
		texts = append(texts, "too many files are open: this member refuses new documents until fewer are, or its limit is raised (LimitNOFILE, ulimit -n)")
	}
	texts = append(texts, c.unfitAlarms()...)
	if c.lead.active && refusesDocuments(c.shortage()) && (c.spaceHindrance() == nil || c.pinned()) && len(c.Others()) > 0 && len(c.handoverCandidates()) == 0 {
		texts = append(texts, c.whyNoSuccessor())
	}
	for _, text := range []string{a.members, a.damaged} {
		if text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}
