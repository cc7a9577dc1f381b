package consensus

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// How much room there is in memory (R33). All members hold the same jobs, so each reports only its budget for them. The smallest
// budget decides, whichever member leads. A shortage of memory is therefore no reason to hand leadership over.

// jobMemory is about what a job takes in memory beside its texts. It is used until the job is applied, and the queue knows better.
const jobMemory = 2 << 10

// labelMemory is enough for an ordinary job with its texts.
const labelMemory = 2 * jobMemory

// budgets say how many bytes of memory jobs may take. 0 means that no limit is known.
type budgets struct {
	own      int64
	smallest int64
	member   uint64 // that has the smallest
	majority int64  // what a majority of the voters has
}

// SetMemory tells how many bytes of this member's memory jobs may take; 0: there is no limit.
func (c *Core) SetMemory(budget int64) {
	c.space.budgets.own = budget
	c.compareBudgets()
}

// compareBudgets includes members that are down, because they have to load all jobs when they return.
func (c *Core) compareBudgets() {
	b := budgets{own: c.space.budgets.own}
	var ofVoters []int64
	for _, id := range slices.Concat(c.conf.GetVoters(), c.conf.GetLearners()) {
		budget := b.own
		if id != c.id {
			budget = c.peer(id).lastBudget
		}
		if budget == 0 {
			continue
		}
		if b.smallest == 0 || budget < b.smallest {
			b.smallest, b.member = budget, id
		}
		if c.IsVoter(id) {
			ofVoters = append(ofVoters, budget)
		}
	}
	b.majority = ofMajority(ofVoters, len(c.conf.GetVoters()))
	c.space.budgets = b
}

// roomIn returns the room in a budget. The reserve begins at three quarters, and the last threshold is the budget itself.
func (c *Core) roomIn(budget int64) room {
	low := budget / 2
	return roomAbove(budget+low/2-c.queue.Memory()-c.space.granted.bytes[memory], low, unlimited)
}

// memoryRoom returns the room by which the leader accepts jobs. A minority with too little memory must not stop all printers, so
// the smallest share remains while a majority has room.
func (c *Core) memoryRoom() room {
	b := c.space.budgets
	if b.smallest == 0 {
		return boundless
	}
	r := c.roomIn(b.smallest)
	r.shared = max(r.shared, min(c.roomIn(b.majority).shared, sharesOfReserve*minShare))
	return r
}

// endedJobsCount reports whether ended jobs count toward a printer's share of memory. They do only in the last quarter of the
// reserve: a busy printer that works has many of them, and canceling does not free them. Once a minority has no reserve left, that of
// the majority decides.
func (c *Core) endedJobsCount() bool {
	r := c.roomIn(c.space.budgets.smallest)
	if r.shared < 0 {
		r = c.roomIn(c.space.budgets.majority)
	}
	return r.shared < (r.shared-r.any)/4
}

// memoryFor estimates the memory for the job that a command makes. An upload asks with its first chunk, so that it is not refused
// after it has been stored.
func memoryFor(cmd *queuepb.Command) int64 {
	if cmd.GetChunk().GetN() > 0 {
		return 0
	}
	return jobMemory + 2*int64(proto.Size(cmd))
}

// checkMemoryForOldLeader rations memory for this member's clients if the leader's program is too old to do so.
func (c *Core) checkMemoryForOldLeader(cmd *queuepb.Command) error {
	if c.leader == 0 || c.leader == c.id || c.peer(c.leader).version >= queue.OwnerVersion {
		return nil
	}
	if why := c.ration(memory, cmd, c.demandOf(cmd, 0), c.roomAfterRequests(memory)); why != "" {
		c.counts.Refused++
		return c.lowOn(memory, why)
	}
	return nil
}
