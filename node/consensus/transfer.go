package consensus

import (
	"cmp"
	"slices"

	"printq/node/nodepb"
)

// handOverTicks is for how long a leader tries to hand leadership over.
const handOverTicks = 2 * electionTicks

// TransferTicks is how long to wait for a transfer, in ticks.
const TransferTicks = 2 * handOverTicks

// Transfer hands leadership to a member, or with 0 to the one that is most up to date. It continues over the following
// ticks. If another member leads, it is asked to do so. A member that is cut off from the leader gets leadership by way of a third.
func (c *Core) Transfer(to uint64) {
	if c.leader != c.id {
		if c.leader != 0 {
			c.shell.Send(c.leader, Frame{Kind: frameTransfer, Urgent: true, Message: &nodepb.Transfer{To: to}})
		}
		return
	}
	if to == 0 {
		to = c.Successor()
	}
	if to == 0 || to == c.id {
		return
	}
	c.relay = relay{}
	if via := c.bridgeTo(to); via != 0 {
		c.relay = relay{via: via, to: to, at: c.ticks + handOverTicks}
		to = via
	}
	c.lead.transferTo, c.lead.transferUntil = to, c.ticks+handOverTicks
	c.raft.TransferLeader(to)
}

// tickTransfer repeats a transfer that raft has given up. Raft does so after an election timeout, or if the target is
// behind.
func (c *Core) tickTransfer() {
	switch l := &c.lead; {
	case l.transferTo == 0:
	case c.ticks >= l.transferUntil:
		l.transferTo = 0
	case c.raft.BasicStatus().LeadTransferee == 0:
		c.raft.TransferLeader(l.transferTo)
	}
}

// A relay is the second half of a transfer to a member that was cut off from the leader. It waits until the tick at, so that the
// member can catch up.
type relay struct{ via, to, at uint64 }

func (c *Core) tickRelay() {
	if r := c.relay; c.ticks == r.at && c.leader == r.via {
		c.Transfer(r.to)
	}
}

// bridgeTo returns a voter through which leadership can pass to a member that is cut off from this leader. It returns 0 if
// there is none, or none is needed.
func (c *Core) bridgeTo(id uint64) uint64 {
	if !c.cutOff(id) || c.spareVotes(id) < 0 {
		return 0
	}
	return c.successor(filter(c.conf.GetVoters(), func(via uint64) bool { return via != c.id && c.electable(via) && c.linked(via, id) }))
}

// Successor returns the connected voter, other than this member, whose log is most complete; 0: there is none, or
// another member leads. Voters that are fit to lead come first.
func (c *Core) Successor() uint64 { return c.successor(c.conf.GetVoters()) }

func (c *Core) successor(among []uint64) uint64 {
	return cmp.Or(c.mostComplete(filter(among, c.fitToLead)), c.mostComplete(among))
}

func (c *Core) mostComplete(among []uint64) (best uint64) {
	var match uint64
	for id, p := range c.raft.Status().Progress {
		if id != c.id && slices.Contains(among, id) && c.reaches(id) && (best == 0 || p.Match > match || p.Match == match && id < best) {
			best, match = id, p.Match
		}
	}
	return best
}

// LeadAgain gives the driver a new context after a transfer in the term that nobody took up.
func (c *Core) LeadAgain(term uint64) {
	if c.lead.active && c.term == term {
		told := c.lead.time // what the log was told about the time holds for the term
		c.endLeadership()
		c.beginLeadership()
		told.offset = c.lead.time.offset
		c.lead.time = told
	}
}
