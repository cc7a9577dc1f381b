package consensus

import (
	"fmt"

	"printq/node/nodepb"
)

// whyUnfit returns the alarm for a member's shortage, or "". It also returns "" for low disk space and too many open files, which have
// their own alarms.
func (c *Core) whyUnfit(id uint64) string {
	const remedy = "although heartbeats do: check its network for an MTU mismatch, or a firewall that drops large packets"
	if c.peer(id).tooOld { // it takes its refusal for a network fault
		return ""
	}
	switch c.shortageOf(id) {
	case nodepb.Health_STALLED:
		return fmt.Sprintf("member %d is unfit to lead: its log entries do not reach a majority, %s", id, remedy)
	case nodepb.Health_STARVED:
		return fmt.Sprintf("member %d is unfit to lead: the leader's log entries do not reach it, %s", id, remedy)
	case nodepb.Health_PAGES:
		return fmt.Sprintf("member %d is unfit to lead: it cannot write to pages/ in its data directory: check space, inodes and permissions", id)
	case nodepb.Health_READS:
		return fmt.Sprintf("member %d is unfit to lead: a read from its disk hangs: check the disk", id)
	case nodepb.Health_RENDERER:
		return fmt.Sprintf("member %d is unfit to lead: it cannot start a renderer: its own log says why", id)
	case nodepb.Health_DRIVER:
		return fmt.Sprintf("member %d is unfit to lead: the loop that drives its printers is stalled: check its disks and local devices, and restart it", id)
	case nodepb.Health_SLOW:
		return fmt.Sprintf("member %d is unfit to lead: its disk syncs far more slowly than the others': check the disk", id)
	case nodepb.Health_PRINTERS:
		example := c.unreached.detail
		if id != c.id {
			example = c.healthOf(id).GetUnreached()
		}
		return fmt.Sprintf("member %d is unfit to lead: it cannot reach printers that other members reach, such as %s: check its firewall, DNS and limit of open files", id, example)
	}
	return ""
}

// unfitAlarms returns the alarms about all unfit members, and the leader's alarms. Every member reports them, because a load balancer
// sends no clients to an unfit member, so its own alarms would go unseen.
func (c *Core) unfitAlarms() (texts []string) {
	for _, id := range append(c.Others(), c.id) {
		if text := c.whyUnfit(id); text != "" {
			texts = append(texts, text)
		}
	}
	if c.leader != 0 && c.leader != c.id {
		return append(texts, c.healthOf(c.leader).GetLeaderAlarms()...)
	}
	return append(texts, c.leaderAlarms()...)
}

// leaderAlarms returns the alarms that only a leader can raise.
func (c *Core) leaderAlarms() (texts []string) {
	if c.overdue() {
		texts = append(texts, fmt.Sprintf("member %d leads, but has committed nothing for two minutes: check the members' disks and the links between them", c.id))
	}
	if why := c.whyStays(); why != "" {
		texts = append(texts, fmt.Sprintf("member %d stays leader, because %s", c.id, why))
	}
	return append(texts, c.clockAlarms()...)
}

const whyPinned = "leadership is pinned: printq leader unpin"

// whyStays explains why this leader does not hand over, although it is unfit or a device needs another leader. It returns "" if there
// is nothing to explain.
func (c *Core) whyStays() string {
	const anyway = ": to move anyway, run printq leader transfer"
	own, unfit := c.shortage(), c.whyUnfit(c.id) != ""
	fit := filter(filter(c.Others(), c.IsVoter), c.fitToLead)
	switch {
	case !c.lead.active || c.alarms.stalled || len(c.Others()) == 0:
	case unfit && c.pinned():
		return whyPinned
	case c.ticks < c.lead.asideUntil: // it is handing over
	case needsFiles(own) && allOf(fit, c.sharesFileLimit):
		return fmt.Sprintf("the other members would run out of open files, too: raise their limit above %d (LimitNOFILE, ulimit -n) and restart them one at a time", c.files.limit)
	case c.lead.survey.advice != "":
		return c.lead.survey.advice
	case c.staysForDevices(c.id) && len(fit) > 0:
		return "it has devices that no other member drives" + anyway
	case c.printsEverything(c.id) && allOf(fit, c.returnsTooSoon):
		return "the other members had to give up leadership a short time ago" + anyway
	case !unfit:
	case relative(own) && c.queue.RunsUncountedBatch():
		return "a handover would leave a running batch of labels in doubt"
	case !c.hasFitFollower():
		return "no other member is fit to take over"
	}
	return ""
}

// allOf reports whether members is not empty, and every member in it meets the condition.
func allOf(members []uint64, meets func(id uint64) bool) bool {
	return len(members) > 0 && len(filter(members, meets)) == len(members)
}
