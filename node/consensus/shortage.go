package consensus

import (
	"errors"
	"fmt"
	"slices"

	"printq/node/nodepb"
	"printq/queue"
)

// A shortage is whatever makes a running member unfit to lead (R32): it lacks disk space or open files, and so refuses
// documents; entries do not pass its links (stall.go); it cannot read, render or store pages; its driver is stalled; its disk is slow (pace.go); or it
// misses printers (reach.go). It has an alarm, and the member is not ready. If it leads, it hands leadership to a voter that has
// no shortage. Nothing moves leadership back: if all are short, it stays where it is.

// recoveryTicks is how long a member must be free of shortages before it is fit to lead. It keeps leadership from
// bouncing between disks that hover around the limit.
const recoveryTicks = 10 * statusTicks

// shortage returns the worst of this member's shortages.
func (c *Core) shortage() nodepb.Health_Shortage {
	switch {
	case c.alarms.stalled:
		return nodepb.Health_STALLED
	case c.alarms.starved:
		return nodepb.Health_STARVED
	case c.alarms.lowDisk && !c.takesSmallJobs(c.id):
		return nodepb.Health_DISK
	case c.alarms.overfull:
		return nodepb.Health_OPEN_FILES
	case c.alarms.pages:
		return nodepb.Health_PAGES
	case c.alarms.reads:
		return nodepb.Health_READS
	case c.alarms.renderer:
		return nodepb.Health_RENDERER
	case c.alarms.driver:
		return nodepb.Health_DRIVER
	case c.alarms.printers:
		return nodepb.Health_PRINTERS
	case c.alarms.lowDisk:
		return nodepb.Health_DISK
	case c.alarms.slow:
		return nodepb.Health_SLOW
	}
	return nodepb.Health_NONE
}

// relative reports whether a member with a shortage only does worse than others.
func relative(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_PRINTERS || s == nodepb.Health_SLOW
}

func (c *Core) takesSmallJobs(id uint64) bool {
	return c.diskOf(id) != nil && c.roomToAccept(id).shared >= jobBytes
}

// onlyRations reports whether a member's worst shortage is a low disk that still has a reserve. It would print everything, so it is a
// better leader than one that cannot.
func (c *Core) onlyRations(id uint64) bool {
	return c.shortageOf(id) == nodepb.Health_DISK && c.takesSmallJobs(id)
}

// printsEverything reports whether a member has a shortage with which it still prints all jobs that it accepts.
func (c *Core) printsEverything(id uint64) bool {
	return c.shortageOf(id) == nodepb.Health_SLOW || c.onlyRations(id)
}

// staysForDevices reports whether a member would keep leading despite its shortage. The next job for a device that only it drives
// would undo a handover.
func (c *Core) staysForDevices(id uint64) bool {
	return c.printsEverything(id) && c.queue.DrivesAlone(id)
}

// setShortage sets an alarm, and tells the others of a change at once. Before the first tick there is no time for a status.
func (c *Core) setShortage(alarm *bool, on bool) {
	changed := *alarm != on
	*alarm = on
	if changed && c.ticks > 0 {
		c.watchFiles()
		c.sendStatus()
	}
}

// SetPagesUnwritable tells whether rendered pages cannot be stored.
func (c *Core) SetPagesUnwritable(on bool) { c.setShortage(&c.alarms.pages, on) }

// SetNoRenderer tells whether no renderer can be started.
func (c *Core) SetNoRenderer(on bool) { c.setShortage(&c.alarms.renderer, on) }

// SetReadHangs tells whether the read of a document hangs.
func (c *Core) SetReadHangs(on bool) { c.setShortage(&c.alarms.reads, on) }

// SetDriverStalled tells whether the driver's loop is stalled.
func (c *Core) SetDriverStalled(on bool) { c.setShortage(&c.alarms.driver, on) }

func (c *Core) shortageOf(id uint64) nodepb.Health_Shortage {
	if id == c.id {
		return c.shortage()
	}
	return c.healthOf(id).GetShortage()
}

// relieve hands leadership over if this member has a shortage and there is an heir.
func (c *Core) relieve() {
	if !c.decides() || c.ticks < c.lead.asideUntil {
		return
	}
	if heirs := c.heirs(); len(heirs) > 0 {
		if s := c.shortage(); refusesDocuments(s) {
			c.logger.Warn("handing leadership over, because this member refuses documents", "reason", shortageError(s))
		} else {
			c.logger.Warn("handing leadership over, because this member is unfit to lead", "reason", c.whyUnfit(c.id))
		}
		if c.queue.DrivesAlone(c.id) { // its devices will draw leadership back
			c.delayReturn()
		}
		c.stepAside(heirs)
	}
}

// heirs returns the voters to which this leader would hand over because of its shortage. For printers, only a survey can tell.
// A slow leader still prints, so it lets batches end.
func (c *Core) heirs() []uint64 {
	own := c.shortage()
	if own == nodepb.Health_NONE || own == nodepb.Health_PRINTERS || c.staysForDevices(c.id) || own == nodepb.Health_SLOW && c.queue.RunsUncountedBatch() {
		return nil
	}
	return filter(c.eligible(), func(id uint64) bool {
		if own == nodepb.Health_DISK && c.roomToAccept(id).any < 0 { // it has yet to get what is on its way
			return false
		}
		if c.printsEverything(c.id) && c.returnsTooSoon(id) {
			return false
		}
		if c.untested(id) || needsFiles(own) && c.sharesFileLimit(id) {
			return false
		}
		return c.fitToLead(id) || !relative(own) && c.shortageOf(id) == nodepb.Health_SLOW || showsOnlyAtWork(own) && c.onlyRations(id)
	})
}

// eligible returns the voters to which this leader could hand over. Members that are to lose their vote are left out, since
// they would pass leadership on.
func (c *Core) eligible() (ids []uint64) {
	if !c.lead.active || c.stuck() || c.pinned() {
		return nil
	}
	progress := c.raft.Status().Progress
	for _, m := range c.queue.Members() {
		id := m.GetId()
		keepsVote := c.IsVoter(id) && queue.Stays(m) && !m.GetSpare()
		if id != c.id && keepsVote && c.electable(id) && progress[id].Match >= c.lead.committedBefore {
			ids = append(ids, id)
		}
	}
	return ids
}

func (c *Core) pinned() bool { return c.membersTime().Before(c.queue.Pinned()) }

func (c *Core) electable(id uint64) bool {
	return c.peer(id).heardAt > 0 && c.linked(c.id, id) && c.spareVotes(id) >= 0
}

// fitToLead reports whether another member could be elected, and has had no shortage lately.
func (c *Core) fitToLead(id uint64) bool { return c.ticks >= c.peer(id).fitAt && c.electable(id) }

func (c *Core) whyNoHeir() string {
	if c.spaceHindrance() != nil {
		return "this member leads although its disk space is low, because leadership is pinned: printq leader unpin"
	}
	if c.pinned() {
		return "no member accepts documents while this one leads, and leadership is pinned: printq leader unpin"
	}
	return "no member accepts documents while this one leads, and no other is fit to take over"
}

// WouldHandBack reports whether a member has a shortage that the leader does not have, so that it would not lead for long.
// A member that still prints would stay if it has devices of its own, or is cut off from the present leader.
func (c *Core) WouldHandBack(id uint64) bool {
	return c.lessFitThanLeader(id) && !c.staysForDevices(id) && !(relative(c.shortageOf(id)) && c.cutOff(id))
}

func (c *Core) lessFitThanLeader(id uint64) bool {
	return id != 0 && c.leader != 0 && c.shortageOf(id) != nodepb.Health_NONE && c.shortageOf(c.leader) == nodepb.Health_NONE
}

// Hindrance returns why this member cannot get a document committed, although there is a leader; nil: it can, or there is
// none. The error is ErrNoQuorum if the member is cut off or entries do not pass, and ErrDiskFull or ErrOpenFiles if
// documents are refused. A member that is otherwise unfit has a hindrance only while a fit one can take its clients.
// Hindrance always returns an error while this member is catching up, even if there is no leader.
func (c *Core) Hindrance() error {
	switch short := c.spaceHindrance(); {
	case c.dataLost:
		return c.errQuarantined()
	case c.othersLeader() != 0:
		return fmt.Errorf("%w: this member is cut off: the others have a leader, whose messages do not arrive here", ErrNoQuorum)
	case c.leader == 0 && c.catchUp.behind: // or it would be ready from the leader's first message until the next tick
		return errBehind
	case c.leader == 0:
		return nil
	case c.leader != c.id && !c.arrives(c.id, c.leader):
		return fmt.Errorf("%w: this member is cut off: its messages do not arrive at the leader", ErrNoQuorum)
	case c.alarms.stalled || c.alarms.starved:
		return fmt.Errorf("%w: %s", ErrCannotCommit, c.whyUnfit(c.id))
	case c.shortageOf(c.leader) == nodepb.Health_STALLED:
		return fmt.Errorf("%w: %s", ErrCannotCommit, c.whyUnfit(c.leader))
	case c.catchUp.behind:
		return errBehind
	case c.majorityIsBehind():
		return fmt.Errorf("%w: nothing commits until a member that is far behind has caught up", ErrCannotCommit)
	case short != nil:
		return short
	case refusesDocuments(c.shortageOf(c.leader)):
		return fmt.Errorf("%w: %w on the leader", ErrLeaderRefuses, shortageError(c.shortageOf(c.leader)))
	case refusesDocuments(c.shortage()):
		return fmt.Errorf("%w: this member refuses documents, and others accept them", shortageError(c.shortage()))
	case c.lessFitThanLeader(c.id):
		return errors.New(c.whyUnfit(c.id))
	case c.shortage() != nodepb.Health_NONE && c.shortageOf(c.leader) != nodepb.Health_NONE && c.hasFitFollower():
		return errors.New(c.whyUnfit(c.id))
	}
	return c.memoryHindrance()
}

// hasFitFollower reports whether another voter works with the leader, and is known to have no shortage.
func (c *Core) hasFitFollower() bool {
	return slices.ContainsFunc(c.conf.GetVoters(), func(id uint64) bool {
		return id != c.id && id != c.leader && c.healthOf(id).GetLeader() == c.leader && c.linked(id, c.leader) &&
			c.shortageOf(id) == nodepb.Health_NONE && !c.untested(id)
	})
}

// untested reports whether a follower may share the leader's shortage without knowing it.
func (c *Core) untested(id uint64) bool {
	return showsOnlyAtWork(c.shortageOf(c.leader)) && c.healthOf(id).GetUntested()
}

func refusesDocuments(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_DISK || s == nodepb.Health_OPEN_FILES
}

func shortageError(s nodepb.Health_Shortage) error {
	if s == nodepb.Health_OPEN_FILES {
		return ErrOpenFiles
	}
	return ErrDiskFull
}
