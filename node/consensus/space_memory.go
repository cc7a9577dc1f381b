package consensus

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// This file estimates the memory that is left for jobs (R33). All members hold the same jobs, so each member reports only its budget,
// which is the memory that jobs may use. The smallest budget applies, whichever member leads. A shortage of memory is therefore no
// reason for a handover.

// jobMemory estimates the memory for a job, without its strings. Once the job is applied, the queue's own estimate replaces it.
const jobMemory = 2 << 10

// labelMemory is enough memory for an ordinary job, including its strings.
const labelMemory = 2 * jobMemory

// budgets say how many bytes of memory jobs may take. 0 means that no limit is known.
type budgets struct {
	own      int64
	smallest int64
	member   uint64 // the member with the smallest budget
	majority int64  // the budget that a majority of the voters has at least
}

// SetMemory sets how many bytes of this member's memory jobs may use. 0 means no limit.
func (c *Core) SetMemory(budget int64) {
	c.space.budgets.own = budget
	c.compareBudgets()
}

// compareBudgets recomputes the smallest budget and the majority's budget. It includes members that are down, because they must load
// all jobs when they return.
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

// roomIn returns the room in a memory budget. The reserve begins when three quarters of the budget are used, and the last threshold is
// the whole budget.
func (c *Core) roomIn(budget int64) room {
	low := budget / 2
	return roomAbove(budget+low/2-c.queue.Memory()-c.space.granted.bytes[memory], low, unlimited)
}

// memoryRoom returns the room in memory that decides whether the leader accepts jobs. A minority with too little memory must not stop
// all printers, so each printer may still use minShare bytes as long as a majority has room.
func (c *Core) memoryRoom() room {
	b := c.space.budgets
	if b.smallest == 0 {
		return boundless
	}
	r := c.roomIn(b.smallest)
	r.shared = max(r.shared, min(c.roomIn(b.majority).shared, sharesOfReserve*minShare))
	return r
}

// endedJobsCount reports whether ended jobs count toward a printer's share of memory. A busy, healthy printer has many ended jobs, and
// canceling does not free them. They therefore count only in the last quarter of the reserve. If the smallest budget has no reserve
// left, the reserve of the majority's budget decides.
func (c *Core) endedJobsCount() bool {
	r := c.roomIn(c.space.budgets.smallest)
	if r.shared < 0 {
		r = c.roomIn(c.space.budgets.majority)
	}
	return r.shared < (r.shared-r.any)/4
}

// memoryFor estimates the memory for the job that a command creates. Of an upload's chunks only the first counts, so that an upload is
// refused before it has been stored rather than halfway.
func memoryFor(cmd *queuepb.Command) int64 {
	if cmd.GetChunk().GetN() > 0 {
		return 0
	}
	return jobMemory + 2*int64(proto.Size(cmd))
}
