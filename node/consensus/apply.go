package consensus

import (
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/queue"
)

// apply applies committed entries and answers the requests in them. If this member leads, apply also passes the changed drives to the
// driver.
func (c *Core) apply(entries []*raftpb.Entry) error {
	devices := map[uint64]bool{}
	for _, e := range entries {
		if e.GetIndex() <= c.applied.Index {
			continue
		}
		res, err := c.applyEntry(e)
		if err != nil {
			return fmt.Errorf("apply entry %d: %w", e.GetIndex(), err)
		}
		for _, id := range slices.Concat(res.Devices, res.Wanted) {
			devices[id] = true
		}
		if c.leader == c.id && e.GetTerm() == c.term && !c.lead.active && !c.queue.Outdated() {
			c.beginLeadership()
		}
	}
	c.answerAsked()
	if c.lead.active && len(devices) > 0 {
		drives := make([]queue.Drive, 0, len(devices))
		for _, id := range slices.Sorted(maps.Keys(devices)) {
			drives = append(drives, c.queue.Drive(id))
		}
		c.driver.Changed(c.byOwnClock(drives))
	}
	return nil
}

// Split returns the queue's part of a raft entry, and the raft configuration change if the entry holds one.
func Split(e *raftpb.Entry) (entry queue.Entry, cc *raftpb.ConfChangeV2, err error) {
	entry = queue.Entry{Index: e.GetIndex(), Term: e.GetTerm()}
	switch e.GetType() {
	case raftpb.EntryNormal:
		entry.Data = e.GetData()
	case raftpb.EntryConfChangeV2:
		cc = new(raftpb.ConfChangeV2)
		err = proto.Unmarshal(e.GetData(), cc)
		entry.Data = cc.GetContext()
	}
	return entry, cc, err
}

func (c *Core) applyEntry(e *raftpb.Entry) (queue.Result, error) {
	entry, cc, err := Split(e)
	if err != nil {
		return queue.Result{}, err
	}
	if cc != nil {
		c.conf, c.confAt = c.raft.ApplyConfChange(cc), entry.Index
	}
	res, err := c.queue.Apply(entry, c.View())
	if err != nil {
		return res, err
	}
	c.applied = Position{Index: entry.Index, Term: entry.Term}
	c.noteLogTime(&res)
	c.noteGrowth(&res, len(e.GetData()))
	c.batch.add(res, len(e.GetData()), c.ticks)
	if entry.Term == c.term {
		c.proposals.applied(len(e.GetData()))
	}
	for _, x := range res.Retain {
		c.retain(x)
	}
	if len(res.Lines) > 0 {
		c.shell.Publish(res.Lines)
	}
	c.publishAccess()
	if res.Members {
		c.publishMembers()
	}
	c.answer(res.Outcomes)
	c.wake(res.Jobs)
	if res.Checkpoint != nil {
		c.keepCheckpoint(*res.Checkpoint)
	}
	return res, nil
}
