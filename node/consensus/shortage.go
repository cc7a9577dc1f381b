package consensus

import (
	"errors"
	"fmt"
	"slices"

	"printq/node/nodepb"
	"printq/queue"
)

// A shortage is any condition that makes a running member unfit to lead (R32):
//
//   - It lacks disk space or open files, and therefore refuses documents.
//   - Its links do not carry entries (stall.go).
//   - It cannot read documents, or cannot render or store pages.
//   - Its driver is stalled.
//   - Its disk is slow (pace.go).
//   - It cannot reach printers that other members reach (reach.go).
//
// A shortage raises an alarm, and usually makes the member not ready (see Hindrance). A leader with a shortage hands over to a fitter
// voter, and stays if there is none. Leadership does not move back when the shortage ends.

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

// relative reports whether a shortage is defined by comparison: the member still works, but worse than other members.
func relative(s nodepb.Health_Shortage) bool {
	return s == nodepb.Health_PRINTERS || s == nodepb.Health_SLOW
}

func (c *Core) takesSmallJobs(id uint64) bool {
	return c.diskOf(id) != nil && c.roomToAccept(id).shared >= jobBytes
}

// onlyRations reports whether a member's worst shortage is a low disk that still has room for small jobs. Such a member prints every
// job that it accepts, so it is a better leader than a member that cannot print.
func (c *Core) onlyRations(id uint64) bool {
	return c.shortageOf(id) == nodepb.Health_DISK && c.takesSmallJobs(id)
}

// printsEverything reports whether a member has a shortage, but still prints all jobs that it accepts.
func (c *Core) printsEverything(id uint64) bool {
	return c.shortageOf(id) == nodepb.Health_SLOW || c.onlyRations(id)
}

// staysForDevices reports whether a member would remain the leader despite its shortage, because it still prints and has devices that
// no other member can drive. Handing over would be pointless, because the next job for such a device would bring the leadership back.
func (c *Core) staysForDevices(id uint64) bool {
	return c.printsEverything(id) && c.queue.DrivesAlone(id)
}

// setShortage sets or clears an alarm, and sends a status at once if the alarm has changed. Before the first tick it sends none,
// because the core does not know the time yet.
func (c *Core) setShortage(alarm *bool, on bool) {
	changed := *alarm != on
	*alarm = on
	if changed && c.ticks > 0 {
		c.watchFiles()
		c.sendStatus()
	}
}

// SetPagesUnwritable tells the core whether storing rendered pages fails.
func (c *Core) SetPagesUnwritable(on bool) { c.setShortage(&c.alarms.pages, on) }

// SetNoRenderer tells the core whether starting a renderer fails.
func (c *Core) SetNoRenderer(on bool) { c.setShortage(&c.alarms.renderer, on) }

// SetReadHangs tells the core whether reading a document hangs.
func (c *Core) SetReadHangs(on bool) { c.setShortage(&c.alarms.reads, on) }

// SetDriverStalled tells the core whether the driver's loop is stalled.
func (c *Core) SetDriverStalled(on bool) { c.setShortage(&c.alarms.driver, on) }

func (c *Core) shortageOf(id uint64) nodepb.Health_Shortage {
	if id == c.id {
		return c.shortage()
	}
	return c.healthOf(id).GetShortage()
}

// handOverIfUnfit starts a handover if this leader has a shortage and a fitter voter can take over.
func (c *Core) handOverIfUnfit() {
	if !c.decides() || c.ticks < c.lead.asideUntil {
		return
	}
	if candidates := c.handoverCandidates(); len(candidates) > 0 {
		if s := c.shortage(); refusesDocuments(s) {
			c.logger.Warn("handing leadership over, because this member refuses documents", "reason", shortageError(s))
		} else {
			c.logger.Warn("handing leadership over, because this member is unfit to lead", "reason", c.whyUnfit(c.id))
		}
		if c.queue.DrivesAlone(c.id) { // without a delay, a job for a device that only it drives would bring leadership back
			c.delayReturn()
		}
		c.stepAside(candidates)
	}
}

// handoverCandidates returns the voters to which this leader would hand over because of its shortage.
//
// It returns none for unreachable printers, because only a survey can find a better leader then (see reach.go). A leader with a slow
// disk still prints, so the result is also empty while a printer without a counter prints a long batch of labels: after a handover,
// nobody would know how many were printed.
func (c *Core) handoverCandidates() []uint64 {
	own := c.shortage()
	if own == nodepb.Health_NONE || own == nodepb.Health_PRINTERS || c.staysForDevices(c.id) || own == nodepb.Health_SLOW && c.queue.RunsUncountedBatch() {
		return nil
	}
	return filter(c.eligible(), func(id uint64) bool {
		if own == nodepb.Health_DISK && c.roomToAccept(id).any < 0 { // that member's disk will be low, too, after the pending entries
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

func (c *Core) whyNoSuccessor() string {
	if c.spaceHindrance() != nil {
		return "this member leads although its disk space is low, because leadership is pinned: printq leader unpin"
	}
	if c.pinned() {
		return "no member accepts documents while this one leads, and leadership is pinned: printq leader unpin"
	}
	return "no member accepts documents while this one leads, and no other is fit to take over"
}

// WouldHandBack reports whether a member would give up leadership soon after getting it, because it has a shortage and the current
// leader has none. A member that still prints would keep leadership if it has devices of its own, or is cut off from the current
// leader.
func (c *Core) WouldHandBack(id uint64) bool {
	return c.lessFitThanLeader(id) && !c.staysForDevices(id) && !(relative(c.shortageOf(id)) && c.cutOff(id))
}

func (c *Core) lessFitThanLeader(id uint64) bool {
	return id != 0 && c.leader != 0 && c.shortageOf(id) != nodepb.Health_NONE && c.shortageOf(c.leader) == nodepb.Health_NONE
}

// Hindrance returns the reason why clients should not send documents to this member, or nil. The lack of any leader is not a
// hindrance, but catching up is one even without a leader.
//
// The error wraps ErrNoQuorum if the member is cut off or entries cannot commit, and ErrDiskFull or ErrOpenFiles if documents are
// refused. Any other shortage is a hindrance only while a fit member can serve the clients instead.
func (c *Core) Hindrance() error {
	switch short := c.spaceHindrance(); {
	case c.dataLost:
		return c.errQuarantined()
	case c.queue.Outdated():
		return c.errOutdated()
	case c.othersLeader() != 0:
		return fmt.Errorf("%w: this member is cut off: the others have a leader, whose messages do not arrive here", ErrNoQuorum)
	case c.leader == 0 && c.catchUp.behind: // without this, it would look ready from a leader's first message to the next tick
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

// untested reports whether the leader's shortage calls for a self-test, and the follower has not passed that test yet.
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
