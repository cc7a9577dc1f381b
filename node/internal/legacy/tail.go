package legacy

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/log"
	"printq/queue"
)

// applyTail applies the entries that the old state file does not have. Cluster version 1 has the rules of da0f913 for them.
func (c *conversion) applyTail() error {
	if err := c.addMissingMembers(); err != nil {
		return err
	}
	state, err := c.load()
	if err != nil {
		return err
	}
	for index := c.old.applied.Index + 1; index <= c.old.end.Index; index++ {
		if err := errors.Join(c.ctx.Err(), c.apply(state, index)); err != nil {
			return err
		}
	}
	for _, change := range state.Drain() {
		if change.Bucket != queue.Meta {
			c.batch.Changes = append(c.batch.Changes, change)
			continue
		}
		chain := c.meta.Chain // of the lines in their old wording
		if err := proto.Unmarshal(change.Value, c.meta); err != nil {
			return err
		}
		c.meta.Chain = chain
	}
	return c.flush()
}

func (c *conversion) apply(state *queue.State, index uint64) error {
	e, err := c.old.entry(index)
	if err != nil {
		return err
	}
	result, err := state.Apply(queue.Entry{Index: index, Term: e.GetTerm(), Data: e.GetData()}, c.to.Store)
	if err != nil {
		return err
	}
	for _, l := range result.Lines {
		j, err := state.PeekJob(l.Job, c.to.Store)
		if err != nil {
			return err
		}
		if err := c.putReworded(l, j.GetUser()); err != nil {
			return err
		}
	}
	return nil
}

// putReworded adds a line in its old wording to the hash chain.
func (c *conversion) putReworded(l queue.Line, user string) error {
	text, exact, err := reword(l.JSON, user)
	if err != nil {
		return fmt.Errorf("line %d: %w", l.Seq, err)
	}
	if !exact && c.report.Reworded == 0 {
		c.report.Reworded = l.Seq
	}
	c.meta.Chain = hash(append(hex.AppendEncode(nil, c.meta.Chain), text...))
	l.JSON = fmt.Appendf(text[:len(text)-1], `,"hash":"%x"}`, c.meta.Chain)
	return c.putLine(l)
}

// entry returns an entry as the new state refers to it. Those of the tail are converted, which may move their documents.
func (d *Data) entry(index uint64) (*raftpb.Entry, error) {
	e, err := d.log.ReadEntry(index)
	if err == nil && index > d.applied.Index && len(e.GetData()) > 0 {
		e = &raftpb.Entry{Index: e.Index, Term: e.Term, Type: e.Type, Data: e.Data}
		e.Data, err = convertEntry(e.Data)
	}
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", index, err)
	}
	return e, nil
}

func convertEntry(data []byte) ([]byte, error) {
	batch, offset, err := queue.Unpack(data)
	if err != nil {
		return nil, err
	}
	var commands []queue.Packed
	for _, c := range batch.Commands {
		switch {
		case c.GetChunk() != nil:
			err = chunkFields.adopt(c.GetChunk())
		case c.GetExpire() != nil:
			err = expireFields.adopt(c.GetExpire())
		}
		if err != nil {
			return nil, err
		}
		commands = append(commands, queue.Packed{Head: queue.Encode(c), Payload: data[offset:][:c.Payload]})
		offset += int(c.Payload)
	}
	return queue.Pack(batch.Time, commands), nil
}

// copyDocuments begins a log that has no entries but those with documents, like that of a snapshot.
func (c *conversion) copyDocuments() (err error) {
	state, err := c.load()
	if err != nil {
		return err
	}
	var indexes []uint64
	for x := range state.Documents() {
		indexes = append(indexes, x.Index)
	}
	slices.Sort(indexes)
	lg, err := log.Open(c.to.Log, c.batch.Base, log.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lg.Close()) }()
	if err := c.carry(lg, slices.Compact(indexes)); err != nil {
		return err
	}
	hs, _, err := c.old.log.InitialState()
	if err != nil {
		return err
	}
	// The next term must be above those of all tokens that devices have seen.
	end := c.old.end
	return errors.Join(lg.Save(&raftpb.HardState{Term: new(max(hs.GetTerm(), end.Term)), Commit: &end.Index}, nil), lg.Sync())
}

func (c *conversion) carry(lg *log.Log, indexes []uint64) error {
	w, err := lg.NewCarry()
	if err != nil {
		return err
	}
	for _, index := range indexes {
		c.old.log.Retain(index, 0)
		e, err := c.old.entry(index)
		var damage *log.DamageError
		switch {
		case errors.As(err, &damage) && len(c.to.Members) == 1: // nobody has a better copy
			c.report.Damaged++
			continue
		case err == nil:
			err = errors.Join(c.ctx.Err(), w.Add(e))
		}
		if err != nil {
			return errors.Join(err, w.Abort())
		}
	}
	return w.Commit()
}
