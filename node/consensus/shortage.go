package consensus

import (
	"errors"
	"fmt"

	"printq/node/nodepb"
	"printq/queue"
)

// A shortage is whatever makes a running member unfit to lead (R32): it lacks disk space or open files, and so refuses
// documents; entries do not pass its links (stall.go); or its disk does not serve the printers.
// It has an alarm, and the member is not ready. If it leads, it hands
// leadership to a voter that has no shortage. Nothing moves leadership back: if all are short, it stays where it is.

// recoveryTicks is how long a member must be free of shortages before it is fit to lead. It keeps leadership from
// bouncing between disks that hover around the limit.
const recoveryTicks = 10 * statusTicks

func (c *Core) shortage() nodepb.Health_Shortage {
	switch {
	case c.alarms.stalled:
		return nodepb.Health_STALLED
	case c.alarms.starved:
		return nodepb.Health_STARVED
	case c.alarms.lowDisk:
		return nodepb.Health_DISK
	case c.alarms.overfull:
		return nodepb.Health_OPEN_FILES
	case c.alarms.pages:
		return nodepb.Health_PAGES
	case c.alarms.reads:
		return nodepb.Health_READS
	}
	return nodepb.Health_NONE
}

// setShortage sets an alarm, and tells the others of a change at once. Before the first tick there is no time for a status.
func (c *Core) setShortage(alarm *bool, on bool) {
	changed := *alarm != on
	*alarm = on
	if changed && c.ticks > 0 {
		c.sendStatus()
	}
}

// SetPagesUnwritable tells whether rendered pages cannot be stored.
func (c *Core) SetPagesUnwritable(on bool) { c.setShortage(&c.alarms.pages, on) }

// SetReadHangs tells whether the read of a document hangs.
func (c *Core) SetReadHangs(on bool) { c.setShortage(&c.alarms.reads, on) }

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
		c.stepAside(heirs)
	}
}

// heirs returns the voters to which this leader would hand over because of its shortage. Members that are to lose their
// vote are left out, since they would pass leadership on.
func (c *Core) heirs() (heirs []uint64) {
	if c.shortage() == nodepb.Health_NONE || !c.lead.active || c.stuck() || c.membersTime().Before(c.queue.Pinned()) {
		return nil
	}
	progress := c.raft.Status().Progress
	for _, m := range c.queue.Members() {
		id := m.GetId()
		keepsVote := c.IsVoter(id) && queue.Stays(m) && !m.GetSpare()
		if id != c.id && keepsVote && c.fitToLead(id) && progress[id].Match >= c.lead.committedBefore {
			heirs = append(heirs, id)
		}
	}
	return heirs
}

// fitToLead reports whether another member could be elected and would accept documents.
func (c *Core) fitToLead(id uint64) bool {
	p := c.peer(id)
	return p.heardAt > 0 && c.ticks >= p.fitAt && c.linked(c.id, id) && c.spareVotes(id) >= 0
}

func (c *Core) whyNoHeir() string {
	if c.membersTime().Before(c.queue.Pinned()) {
		return "no member accepts documents while this one leads, and leadership is pinned: printq leader unpin"
	}
	return "no member accepts documents while this one leads, and no other is fit to take over"
}

// WouldHandBack reports whether a member has a shortage that the leader does not have, so that it would not lead for long.
func (c *Core) WouldHandBack(id uint64) bool {
	return id != 0 && c.leader != 0 && c.shortageOf(id) != nodepb.Health_NONE && c.shortageOf(c.leader) == nodepb.Health_NONE
}

// Hindrance returns why this member cannot get a document committed, although there is a leader; nil: it can, or there is
// none. The error is ErrNoQuorum if the member is cut off or entries do not pass, and ErrDiskFull or ErrOpenFiles if
// documents are refused. A member that is otherwise unfit has a hindrance while a fit one leads.
func (c *Core) Hindrance() error {
	switch {
	case c.othersLeader() != 0:
		return fmt.Errorf("%w: this member is cut off: the others have a leader, whose messages do not arrive here", ErrNoQuorum)
	case c.leader == 0:
		return nil
	case c.leader != c.id && !c.arrives(c.id, c.leader):
		return fmt.Errorf("%w: this member is cut off: its messages do not arrive at the leader", ErrNoQuorum)
	case c.alarms.stalled || c.alarms.starved:
		return fmt.Errorf("%w: %s", ErrNoQuorum, c.whyUnfit(c.id))
	case c.shortageOf(c.leader) == nodepb.Health_STALLED:
		return fmt.Errorf("%w: %s", ErrNoQuorum, c.whyUnfit(c.leader))
	case refusesDocuments(c.shortageOf(c.leader)):
		return fmt.Errorf("%w: %w on the leader", ErrLeaderRefuses, shortageError(c.shortageOf(c.leader)))
	case refusesDocuments(c.shortage()):
		return fmt.Errorf("%w: this member refuses documents, and others accept them", shortageError(c.shortage()))
	case c.WouldHandBack(c.id): // otherwise the others may be no better off, and some jobs still print
		return errors.New(c.whyUnfit(c.id))
	}
	return nil
}

// whyUnfit describes a member's shortage, unless that is one for which it refuses documents.
func (c *Core) whyUnfit(id uint64) string {
	const remedy = "although heartbeats do: check its network for an MTU mismatch, or a firewall that drops large packets"
	switch c.shortageOf(id) {
	case nodepb.Health_STALLED:
		return fmt.Sprintf("member %d is unfit to lead: its log entries do not reach a majority, %s", id, remedy)
	case nodepb.Health_STARVED:
		return fmt.Sprintf("member %d is unfit to lead: the leader's log entries do not reach it, %s", id, remedy)
	case nodepb.Health_PAGES:
		return fmt.Sprintf("member %d is unfit to lead: it cannot write to pages/ in its data directory: check space, inodes and permissions", id)
	case nodepb.Health_READS:
		return fmt.Sprintf("member %d is unfit to lead: a read from its disk hangs: check the disk", id)
	}
	return ""
}

// unfitAlarms names the other members, too: a load balancer sends nobody to a member that is not ready.
func (c *Core) unfitAlarms() (texts []string) {
	if c.overdue() {
		texts = append(texts, fmt.Sprintf("member %d leads, but has committed nothing for two minutes: check the members' disks and the links between them", c.id))
	}
	for _, id := range append(c.Others(), c.id) {
		if text := c.whyUnfit(id); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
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
