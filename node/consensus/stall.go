package consensus

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"printq/node/nodepb"
)

// A link may pass heartbeats and no entries, as after an MTU mismatch. Raft is content with that for ever (R32).
//
// Time alone does not tell such a link from a slow one. So a link counts as dry only if both its ends have kept running while
// entries were due, and not one byte of them has arrived. A member that waits for its disk or for a processor neither ticks
// nor reports. A leader is stalled if dry links cost it its majority. A follower is starved if the others commit without it.

const (
	// dryReports is how many status frames must pass a link that passes no entries, and stallTicks in how long at least.
	dryReports = 5
	stallTicks = dryReports * statusTicks
	// abstainTicks is for how long a stalled member leaves an election to the others. Its log may be the only one that can win.
	abstainTicks = 10 * electionTicks
	// overdueTicks is how long entries may wait for their commit without an alarm, whatever the cause.
	overdueTicks = 120 * statusTicks
	// echoBytes is more than a jumbo frame holds.
	echoBytes = 16 << 10
)

// stall is what a member knows about entries that do not pass.
type stall struct {
	arrivals uint64   // see nodepb.Health
	behind   []uint64 // see echoBesideSnapshots

	// The commit index and term at which this member has waited for entries since a tick, and how many reports of each member
	// in a row have shown a dry link since.
	at    Position
	since uint64
	dry   map[uint64]int

	// Where this member last stalled, and who has returned an echo since.
	stalledAt Position
	echoed    map[uint64]bool
	resigned  uint64 // the term in which it gave up leading
	ledAt     uint64 // the last tick with a leader
}

// Arriving tells that bytes of a member's frames that are not urgent arrive, although no frame may be complete yet.
func (c *Core) Arriving(from uint64) {
	if from == c.leader {
		c.stall.arrivals++
		clear(c.stall.dry)
	}
}

// countDryReport takes a member's report before that replaces its last one.
func (c *Core) countDryReport(id uint64, h *nodepb.Health) {
	if h != nil && h.Arrivals != nil && h.GetLeader() == c.leader && h.GetArrivals() == c.peer(id).health.GetArrivals() {
		c.stall.dry[id]++
	} else {
		delete(c.stall.dry, id)
	}
}

// watchEntries is called at every tick.
func (c *Core) watchEntries() {
	s := &c.stall
	if c.leader != 0 {
		s.ledAt = c.ticks
	}
	if at := (Position{c.raft.BasicStatus().GetCommit(), c.term}); at != s.at || !c.awaitsEntries(at.Index) {
		s.at, s.since = at, c.ticks
		clear(s.dry)
	}
	c.setShortage(&c.alarms.starved, c.dry(c.leader))
	switch {
	case c.stuck():
		c.resign()
	case c.alarms.stalled && c.recovered():
		c.logger.Info("this member's log entries reach a majority again")
		c.setShortage(&c.alarms.stalled, false)
	}
	if c.alarms.stalled && c.ticks%statusTicks == 0 {
		c.sendEchoes()
	}
	if c.leader == c.id && c.ticks%statusTicks == 0 {
		c.echoBesideSnapshots()
	}
	if c.leader == c.id && c.ticks%stallTicks == 0 {
		c.testLinks()
	}
}

// awaitsEntries reports whether there are entries after the commit index that have to pass this member's links.
func (c *Core) awaitsEntries(commit uint64) bool {
	if c.leader == c.id {
		last, err := c.log.LastIndex()
		return err == nil && last > commit
	}
	return c.leader != 0 && c.peer(c.leader).applied > commit
}

// dry reports whether the link with a member passes everything but entries.
func (c *Core) dry(id uint64) bool {
	return c.ticks-c.stall.since >= stallTicks && c.stall.dry[id] >= dryReports && c.linked(c.id, id)
}

// passesEntries reports whether a member is neither stalled nor starved, according to its last status.
func (c *Core) passesEntries(id uint64) bool {
	s := c.shortageOf(id)
	return s != nodepb.Health_STALLED && s != nodepb.Health_STARVED
}

// replicates reports whether a member would help to commit a new entry soon.
func (c *Core) replicates(id uint64) bool { return c.passesEntries(id) && c.behindFor(id) == 0 }

// stuck reports whether this member leads, and cannot commit because of dry links.
func (c *Core) stuck() bool {
	if c.leader != c.id || c.ticks-c.stall.since < stallTicks {
		return false
	}
	progress := c.raft.Status().Progress
	linked := func(id uint64) bool { return c.linked(c.id, id) }
	return c.majority(linked) && !c.majority(func(id uint64) bool {
		return linked(id) && (!c.dry(id) || progress[id].Match > c.stall.at.Index)
	})
}

// overdue reports whether this member leads, and has committed nothing for long although no link is dry. Another leader may do no better.
func (c *Core) overdue() bool {
	return c.leader == c.id && !c.alarms.stalled && c.ticks-c.stall.since >= overdueTicks
}

// majority reports whether a majority of the voters meets a condition, both before and after a change that is under way.
func (c *Core) majority(meets func(id uint64) bool) bool {
	of := func(voters []uint64) bool { return len(voters) == 0 || len(filter(voters, meets)) > len(voters)/2 }
	return of(c.conf.GetVoters()) && of(c.conf.GetVotersOutgoing())
}

// resign marks this leader as stalled. It gives up its term, even if it is pinned, provided that another member can be elected
// without those that have stalled. So each member gives up once at most, however many links are dry.
func (c *Core) resign() {
	s := &c.stall
	s.stalledAt = s.at
	clear(s.echoed)
	if !c.alarms.stalled {
		c.setShortage(&c.alarms.stalled, true)
		c.logger.Error("nothing commits", "reason", c.whyUnfit(c.id))
	}
	sound := func(id uint64) bool { return c.shortageOf(id) != nodepb.Health_STALLED }
	electable := func(heir uint64) bool {
		return sound(heir) && c.majority(func(id uint64) bool { return sound(id) && c.linked(heir, id) })
	}
	if s.resigned != c.term && slices.ContainsFunc(c.conf.GetVoters(), electable) {
		c.logger.Warn("giving up leadership, because nothing commits")
		s.resigned = c.term
	}
}

// withholds reports whether one of raft's messages is dropped, which is always safe. A transfer needs a follower that has all
// entries, so a leader that resigns falls silent instead: raft deposes it, and the others hold an election.
func (c *Core) withholds(m *raftpb.Message) bool {
	if c.leader == c.id {
		return c.stall.resigned == c.term
	}
	return c.alarms.stalled && m.GetType() == raftpb.MsgPreVote && c.ticks-c.stall.ledAt < abstainTicks
}

// recovered reports whether the entry that stalled has committed after all, or large messages reach a majority again. Older
// programs return no echo.
func (c *Core) recovered() bool {
	s := &c.stall
	return s.at.Term == s.stalledAt.Term && s.at.Index > s.stalledAt.Index || c.majority(func(id uint64) bool {
		return id == c.id || s.echoed[id] || c.healthOf(id) != nil && c.healthOf(id).Arrivals == nil
	})
}

func (c *Core) sendEchoes() {
	for _, id := range c.Others() {
		if !c.stall.echoed[id] {
			c.sendEcho(id)
		}
	}
}

// testLinks sends an echo to each follower. A leader whose host drops large packets would commit small entries, and then send
// pages that never arrive. The echo holds up those entries, so the leader resigns before it sends a page.
func (c *Core) testLinks() {
	for _, id := range c.Others() {
		if h := c.healthOf(id); h != nil && h.Arrivals != nil && c.passesEntries(id) {
			c.sendEcho(id)
		}
	}
}

// echoBesideSnapshots sends an echo, at every other call, to each member that needs a snapshot. Such a member gets no entries while
// it waits, so without the echo its link would count as dry.
func (c *Core) echoBesideSnapshots() {
	first, err := c.log.FirstIndex()
	progress, due := c.raft.Status().Progress, c.stall.behind
	c.stall.behind = nil
	for _, id := range c.Others() {
		switch h := c.healthOf(id); {
		case err != nil || h == nil || h.Arrivals == nil || progress[id].Next >= first && progress[id].PendingSnapshot == 0:
		case slices.Contains(due, id):
			c.sendEcho(id)
		default:
			c.stall.behind = append(c.stall.behind, id)
		}
	}
}

func (c *Core) sendEcho(to uint64) {
	c.shell.Send(to, Frame{Kind: frameEcho, Message: &nodepb.Echo{Number: c.stall.stalledAt.Index, Padding: make([]byte, echoBytes)}})
}

func (c *Core) echo(from uint64, m *nodepb.Echo) {
	if len(m.GetPadding()) > 0 {
		c.Arriving(from)
		c.shell.Send(from, Frame{Kind: frameEcho, Urgent: true, Message: &nodepb.Echo{Number: m.GetNumber()}})
	} else if m.GetNumber() == c.stall.stalledAt.Index {
		c.stall.echoed[from] = true
	}
}
