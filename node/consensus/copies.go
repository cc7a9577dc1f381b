package consensus

import (
	"maps"
	"slices"

	"printq/node/nodepb"
	"printq/queue"
)

// A job is accepted once a majority of the voters has it. With a higher durability, its client is answered only when more
// of them do. That they have applied an entry proves it: an entry is saved before it is applied.

// copies waits until enough members have an entry.
type copies struct {
	index      uint64
	durability queue.Durability
	done       func(missing []uint64)
}

// AwaitCopies waits until enough voters have applied an entry that this member has applied. Then it calls done with the
// members that are missing: those that are not connected, or after giveUp also others.
func (c *Core) AwaitCopies(index uint64, d queue.Durability, done func(missing []uint64)) (giveUp func()) {
	w := &copies{index, d, done}
	c.copies = append(c.copies, w)
	for _, id := range c.missing(w) {
		c.shell.Send(id, Frame{Kind: frameAskStatus, Urgent: true, Message: &nodepb.AskStatus{Applied: index}})
	}
	c.countCopies()
	return func() {
		if i := slices.Index(c.copies, w); i >= 0 {
			c.copies = slices.Delete(c.copies, i, i+1)
			done(c.missing(w))
		}
	}
}

// missing returns the voters that still have to apply the entry: all of them, or those in zones where none has.
func (c *Core) missing(w *copies) (ids []uint64) {
	covered, zones := map[string]bool{}, map[uint64]string{}
	for _, m := range c.queue.Members() {
		zones[m.GetId()] = m.GetZone()
	}
	for _, id := range c.conf.GetVoters() {
		if id == c.id || c.peer(id).applied >= w.index && !c.apart(id) {
			covered[zones[id]] = true
		} else {
			ids = append(ids, id)
		}
	}
	if w.durability == queue.InAllZones {
		ids = slices.DeleteFunc(ids, func(id uint64) bool { return covered[zones[id]] })
	}
	return ids
}

// countCopies answers those who need not wait any longer.
func (c *Core) countCopies() {
	c.copies = slices.DeleteFunc(c.copies, func(w *copies) bool {
		missing := c.missing(w)
		if slices.ContainsFunc(missing, func(id uint64) bool { return c.reaches(id) }) {
			return false
		}
		w.done(missing)
		return true
	})
}

// askedStatus sends this member's status to another one as soon as an entry is applied.
func (c *Core) askedStatus(from uint64, m *nodepb.AskStatus) {
	if m.GetApplied() == 0 { // not behind an earlier question, whose entry may depend on this answer
		c.sendStatusTo(from)
		return
	}
	c.asked[from] = max(c.asked[from], m.GetApplied())
	c.answerAsked()
}

func (c *Core) answerAsked() {
	for _, id := range slices.Sorted(maps.Keys(c.asked)) {
		if c.asked[id] <= c.applied.Index {
			delete(c.asked, id)
			c.sendStatusTo(id)
		}
	}
}
