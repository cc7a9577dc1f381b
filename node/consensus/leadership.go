package consensus

import (
	"context"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// leadership is what a member does while it leads. It begins when an entry of the member's own term is applied: before
// that, an earlier leader's entries may be missing from the state, so nothing is read or decided.
type leadership struct {
	active bool
	since  uint64             // tick
	cancel context.CancelFunc // ends the driver's context
	// The index of the last checkpoint that was proposed.
	checkpoint uint64
	// No expiry is proposed before this index is applied, so that none is proposed twice.
	expiring uint64
	// More had expired than one command may name.
	expireAgain bool
	time        timekeeping
	// The member that leadership is to go to, 0: none; and the tick at which this member gives up and leads on.
	transferTo, transferUntil uint64

	// What was committed a second ago, and since which tick each learner has kept up with that.
	committed uint64
	keepsUp   map[uint64]uint64
	// What was committed a second before that. A voter that has it is not behind.
	committedBefore uint64
	// Leadership is not offered to another member again before this tick.
	asideUntil uint64
	survey     survey
}

func (c *Core) beginLeadership() {
	ctx, cancel := context.WithCancel(context.Background())
	c.lead = leadership{
		active: true, since: c.ticks, cancel: cancel, checkpoint: c.applied.Index, committed: c.applied.Index,
		keepsUp: map[uint64]uint64{},
	}
	c.lead.time.offset = c.ClockOffset()
	c.driver.Lead(ctx, c.term, c.byOwnClock(c.drivesToLead()))
}

func (c *Core) endLeadership() {
	if c.lead.active {
		c.lead.cancel()
	}
	c.lead, c.alarms.members = leadership{}, ""
}

// Decide proposes a decision, which is effective only in the term that it names (R1). It is dropped if this member no
// longer leads in that term, and may be lost later: whoever decides looks at what was applied.
func (c *Core) Decide(cmd *queuepb.Command) {
	if c.leader != c.id || c.term != cmd.GetTerm() {
		return
	}
	_, claim := cmd.GetBody().(*queuepb.Command_Claim)
	c.proposals.push(proposal{command: queue.Encode(cmd), term: cmd.GetTerm(), alone: claim})
}

// decides reports whether this member may decide what a leader decides by itself.
func (c *Core) decides() bool { return c.lead.active && c.lead.transferTo == 0 }

// checkpoint marks an index now and then at which the members compare their states.
func (c *Core) checkpoint() {
	if c.decides() && c.applied.Index-c.lead.checkpoint >= c.cfg.CheckpointEvery {
		c.lead.checkpoint = c.applied.Index
		c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}})
	}
}

// raiseVersion raises the cluster version once the programs of all members know a newer one.
func (c *Core) raiseVersion() {
	if !c.decides() || c.queue.VersionHeld() {
		return
	}
	known := uint32(queue.Version)
	for _, id := range c.Others() {
		if !c.hears(id) {
			return
		}
		known = min(known, c.peer(id).version)
	}
	if known > c.queue.Version() {
		c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: known}}})
	}
}

// expireLimit bounds the ids of each kind that one command names, since applying it holds up everything else.
const expireLimit = 500

// expire proposes to let go of what has expired.
func (c *Core) expire() {
	if !c.decides() || !c.clock.current || c.lead.time.settingBack || c.lead.expiring > c.applied.Index {
		return
	}
	due := c.queue.DueAfterJump(time.Unix(0, c.timestamp()), c.settledTime(), c.now.Steady-c.clock.jumpedAt, expireLimit)
	c.lead.expireAgain = max(len(due.GetTtl()), len(due.GetFinished()), len(due.GetDocuments()), len(due.GetKeys())) >= expireLimit
	if c.WantsSpace() {
		if early := c.queue.Dispensable(c.settledTime(), expireLimit); early != nil {
			c.lead.expiring, c.lead.expireAgain = c.applied.Index+1, c.lead.expireAgain || len(early.Documents) >= expireLimit
			c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_Expire{Expire: early}})
		}
	}
	if due != nil {
		c.lead.expiring = c.applied.Index + 1
		c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_Expire{Expire: due}})
	}
}

// announce records this member's addresses and zone in the log if they differ from what stands there.
func (c *Core) announce() {
	if c.cfg.HTTP == "" && c.cfg.Peer == "" || c.requests.announcing || len(c.requests.pending) > c.cfg.MaxPending/2 {
		return
	}
	for _, m := range c.queue.Members() {
		if m.GetId() == c.id && m.GetHttp() == c.cfg.HTTP && m.GetPeer() == c.cfg.Peer && m.GetZone() == c.cfg.Zone {
			return
		}
	}
	c.requests.announcing = true
	set := &queuepb.SetMember{Id: c.id, Http: c.cfg.HTTP, Peer: c.cfg.Peer, Zone: c.cfg.Zone}
	c.Propose(&queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: set}}, nil, func(Answer, error) {
		c.requests.announcing = false
	})
}
