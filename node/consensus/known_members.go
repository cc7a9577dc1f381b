package consensus

import (
	"google.golang.org/protobuf/proto"

	"printq/node/nodepb"
	"printq/queue"
)

// knownMembers tracks the member records by which this member authenticates the others: its own records, or newer ones from another
// member's status. Without the newer records, a member that was down would reject a leader that has joined meanwhile, and so would
// never receive the entry that adds that leader.
type knownMembers struct {
	changedAt uint64         // the index at which this member's own records last changed
	told      *nodepb.Status // the newest records from another member, with its applied index; nil if none
}

// publishMembers passes the changed member records to the shell, unless the shell already has newer records from another member.
func (c *Core) publishMembers() {
	c.known.changedAt = c.applied.Index
	if c.applied.Index >= c.known.told.GetApplied() {
		c.shell.Members(c.queue.Members())
	}
}

// introduceMembers adds the members to a status frame if its receiver may not know all of them.
func (c *Core) introduceMembers(to uint64, s *nodepb.Status) {
	if c.peer(to).applied >= c.known.changedAt || c.apart(to) {
		return
	}
	for _, m := range c.queue.Members() {
		b, err := proto.Marshal(m)
		if err != nil {
			panic(err) // it was decoded from protobuf
		}
		s.Members = append(s.Members, b)
	}
}

// Introduction returns the member records that were received from another member, if they are newer than the store. Otherwise it
// returns nil. The shell saves them and passes them to LearnMembers after a restart, because their sender may be gone by then.
func (c *Core) Introduction() *nodepb.Status {
	if c.known.told.GetApplied() <= c.Stored().Index {
		return nil
	}
	return c.known.told
}

// LearnMembers adopts the member records in a status, if they are newer than those that this member knows.
func (c *Core) LearnMembers(s *nodepb.Status) {
	if len(s.GetMembers()) == 0 || s.GetApplied() <= max(c.applied.Index, c.known.told.GetApplied()) {
		return
	}
	var told []*queue.Member
	for _, b := range s.GetMembers() {
		m := new(queue.Member)
		if proto.Unmarshal(b, m) != nil {
			return
		}
		told = append(told, m)
	}
	c.known.told = &nodepb.Status{Applied: s.GetApplied(), Members: s.GetMembers()}
	c.shell.Members(told)
}
