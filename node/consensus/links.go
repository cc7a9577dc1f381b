package consensus

import (
	"cmp"
	"slices"

	"printq/node/nodepb"
)

// This file tracks which members can exchange messages. A member sends only over connections that it has dialed, so a firewall or a
// wrong address can break one direction while the other still works. Two members are linked if each receives the other's messages, and
// only then can they commit together. Each status frame lists the members whose messages its sender receives. Safety does not depend
// on any of this.

// linkTicks is how long a member may be silent before its messages count as not arriving: three seconds.
const linkTicks = 3 * statusTicks

// A report is what another member has last said about itself.
type report struct {
	health     *nodepb.Health // nil if there is no report, or the member's program is too old to send one
	lastDisk   *nodepb.Disk   // the last reported disk space, kept after a disconnect; nil if never reported
	lastBudget int64          // the last reported memory budget for jobs, also kept after a disconnect
	reportedAt uint64         // tick
	fitAt      uint64         // the tick from which the member counts as fit again after a shortage
}

// Health returns what this member tells others about itself, or nil while it replays its log.
func (c *Core) Health() *nodepb.Health {
	if c.replaying() {
		return nil
	}
	h := &nodepb.Health{Receives: filter(c.contacts(), c.receives), Leader: c.leader, Shortage: c.shortage(), Arrivals: new(c.stall.arrivals)}
	h.SyncNanos, h.Untested = int64(c.pace.typical()), !c.selfTest.passed
	h.Disk = c.space.disk
	h.Tight = c.tight(diskSpace)
	h.JobMemory = c.space.budgets.own
	h.BehindNanos, h.SnapshotFailure = int64(c.catchUp.reported()), c.snapshots.failure
	h.DelaysReturn, h.FileLimit = c.ticks < c.returnDelay.until, c.files.limit
	h.LeaderAlarms = c.leaderAlarms()
	if c.alarms.printers {
		h.Unreached = c.unreached.detail
	}
	return h
}

// Silent returns the members whose messages do not arrive here. The shell tries to dial them, asks for their Health, and passes the
// result to NoteHealth. A member that nobody can dial thus learns that the others are still working.
func (c *Core) Silent() []uint64 {
	return filter(c.Others(), func(id uint64) bool { return !c.receives(id) })
}

// NoteHealth records the Health that a member has reported. h is nil if the member has reported none, or has disconnected.
func (c *Core) NoteHealth(id uint64, h *nodepb.Health) {
	p := c.peer(id)
	c.countDryReport(id, h)
	p.health, p.reportedAt = h, c.ticks
	if d := h.GetDisk(); d != nil {
		p.lastDisk = d
	}
	if h != nil {
		p.lastBudget = h.JobMemory
	}
	if h.GetShortage() != nodepb.Health_NONE {
		p.fitAt = c.ticks + recoveryTicks
	}
}

// healthOf returns the Health that another member has reported within the last linkTicks, or nil.
func (c *Core) healthOf(id uint64) *nodepb.Health {
	if p := c.peer(id); c.ticks-p.reportedAt <= linkTicks {
		return p.health
	}
	return nil
}

// receives reports whether another member's messages arrive here.
func (c *Core) receives(id uint64) bool {
	p := c.peer(id)
	return p.connected && c.ticks-p.activeAt <= linkTicks
}

// running reports whether a member is known to be running, directly or from a third member's report. Such a report counts only if it
// came more than silentTicks after the member's last message here. By then, the third member would have noticed a failure.
func (c *Core) running(id uint64) bool {
	return id == c.id || c.receives(id) || c.healthOf(id) != nil || slices.ContainsFunc(c.Others(), func(other uint64) bool {
		return slices.Contains(c.healthOf(other).GetReceives(), id) && c.peer(other).reportedAt > c.peer(id).activeAt+silentTicks
	})
}

// arrives reports whether the messages of one running member arrive at another. It assumes that they do unless there is evidence
// against it.
func (c *Core) arrives(from, to uint64) bool {
	if to == c.id {
		return c.receives(from)
	}
	if h := c.healthOf(to); h != nil {
		return slices.Contains(h.GetReceives(), from)
	}
	theirs := c.peer(to).theirs // without recent Health, only its leader is known
	return from != c.leader || !c.receives(to) || theirs == nil || theirs.GetLeader() != 0
}

// takesPart reports whether a member is running, and is not excluded by rule R14 (see apart).
func (c *Core) takesPart(id uint64) bool { return c.running(id) && !c.apart(id) }

func (c *Core) linked(a, b uint64) bool {
	return c.takesPart(a) && c.takesPart(b) && (a == b || c.arrives(a, b) && c.arrives(b, a))
}

// spareVotes returns how many votes a member could get beyond a majority. The result is negative if the member could not be elected. A
// voter that receives no entries or is far behind does not count, because it cannot help to commit.
func (c *Core) spareVotes(id uint64) int {
	voters := filter(c.conf.GetVoters(), c.votesThroughout)
	return len(filter(voters, func(voter uint64) bool { return c.linked(id, voter) && c.replicates(voter) })) - (len(voters)/2 + 1)
}

// tolerates returns how many arbitrary voters may fail while a leader can still be elected. The result is negative if none can be
// elected now. If k+1 voters each have k votes to spare, then after any k failures one of them is left and has a majority.
func (c *Core) tolerates() int {
	var spare []int
	for _, id := range filter(c.conf.GetVoters(), c.votesThroughout) {
		spare = append(spare, c.spareVotes(id))
	}
	if len(spare) == 0 {
		return -1
	}
	slices.Sort(spare)
	slices.Reverse(spare)
	k := min(0, spare[0])
	for k >= 0 && k+1 < len(spare) && spare[k+1] >= k+1 {
		k++
	}
	return k
}

// linksSettled reports whether the newest connection is old enough to appear in all members' reports. Until then, a missing link is no
// reason for an alarm.
func (c *Core) linksSettled() bool { return c.ticks-c.greetedAt > linkTicks }

// A Link is one direction of the communication between two members.
type Link struct{ From, To uint64 }

// brokenLinks returns the links between running members on which no messages arrive, sorted by sender and receiver.
func (c *Core) brokenLinks() (broken []Link) {
	if !c.linksSettled() {
		return nil
	}
	// A member that is far behind may not know the newer members yet, and then refuses their connections.
	members := filter(append(c.Others(), c.id), func(id uint64) bool { return c.takesPart(id) && c.behindFor(id) == 0 })
	slices.Sort(members)
	for _, from := range members {
		for _, to := range members {
			if from != to && !c.arrives(from, to) {
				broken = append(broken, Link{from, to})
			}
		}
	}
	return broken
}

// othersLeader returns the leader that other members report, if this member knows no leader and is not linked to that one. Otherwise it
// returns 0.
func (c *Core) othersLeader() uint64 {
	if c.leader != 0 || !c.linksSettled() {
		return 0
	}
	for _, id := range c.Others() {
		if leader := c.healthOf(id).GetLeader(); leader != 0 && c.takesPart(leader) && !c.linked(c.id, leader) {
			return leader
		}
	}
	return 0
}

// cutOff reports whether a member runs, but is not linked to the leader.
func (c *Core) cutOff(id uint64) bool {
	leader := cmp.Or(c.leader, c.othersLeader())
	return c.linksSettled() && leader != 0 && c.takesPart(leader) && c.takesPart(id) && !c.linked(id, leader)
}

// filter returns the members that meet a condition, in a new slice.
func filter(members []uint64, keep func(id uint64) bool) (kept []uint64) {
	for _, id := range members {
		if keep(id) {
			kept = append(kept, id)
		}
	}
	return kept
}
