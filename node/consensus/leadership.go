package consensus

import (
	"context"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// leadership holds what a member keeps only while it leads. It becomes active when an entry of the member's own term is applied. Until
// then, the queue may lack an earlier leader's entries, so the member serves no reads and makes no decisions. An outdated cluster has
// no active leader; see upgrade.go.
type leadership struct {
	active bool
	since  uint64             // tick
	cancel context.CancelFunc // ends the driver's context
	// The applied index at which the last checkpoint was proposed.
	checkpoint uint64
	// No Expire command is proposed before this index is applied, so that nothing is expired twice.
	expiring uint64
	// More items had expired than fit into one command, so expire runs at every tick.
	expireAgain bool
	time        timekeeping
	// transferTo is the target of the running leadership transfer, or 0. At the tick transferUntil, the transfer is abandoned.
	transferTo, transferUntil uint64

	// committed is the commit index as sampled once a second. keepsUp holds the tick since which each learner has kept up with those
	// samples.
	committed uint64
	keepsUp   map[uint64]uint64
	// committedBefore is the previous sample. A voter must have the entries up to this index to be eligible as the next leader.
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

// Decide proposes a decision, which takes effect only in the term that it names (R1). The decision is dropped if this member no longer
// leads in that term, and it may also be lost later. The caller learns the result only from the applied state.
func (c *Core) Decide(cmd *queuepb.Command) {
	if c.leader != c.id || c.term != cmd.GetTerm() {
		return
	}
	_, claim := cmd.GetBody().(*queuepb.Command_Claim)
	c.proposals.push(proposal{command: queue.Encode(cmd), term: cmd.GetTerm(), alone: claim})
}

// decides reports whether this member may make a leader's own decisions: it is the active leader, and is not transferring leadership.
func (c *Core) decides() bool { return c.lead.active && c.lead.transferTo == 0 }

// checkpoint proposes a checkpoint after every Config.CheckpointEvery entries. The members compare their states at that entry.
func (c *Core) checkpoint() {
	if c.decides() && c.applied.Index-c.lead.checkpoint >= c.cfg.CheckpointEvery {
		c.lead.checkpoint = c.applied.Index
		c.Decide(&queuepb.Command{Term: c.term, Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}})
	}
}

// expireLimit bounds the ids of each kind in one Expire command, because the main loop is blocked while it applies the command.
const expireLimit = 500

// expire proposes to remove the jobs, documents and keys that have expired. While disk space is short, it also proposes to drop
// dispensable documents early.
func (c *Core) expire() {
	if !c.decides() || !c.clock.current || c.lead.time.settingBack || c.lead.expiring > c.applied.Index {
		return
	}
	due := c.queue.Due(time.Unix(0, c.timestamp()), c.settledTime(), c.now.Steady-c.clock.jumpedAt, expireLimit)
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

// announce proposes this member's addresses and zone if they differ from its record in the queue.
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
