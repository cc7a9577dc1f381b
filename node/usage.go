package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	bolterrors "go.etcd.io/bbolt/errors"

	"printq/node/audit/usage"
	"printq/node/consensus"
	"printq/queue"
)

// Usage calls visit for the lines of type usage in a range, until it returns false, and returns the gaps of the log. It
// has all that was applied before the call. visit must copy a record to keep it.
//
// Lines beyond the limits of the log are left out even if this member has not deleted them yet, so that all members agree.
func (n *Node) Usage(ctx context.Context, g usage.Range, visit func(*usage.Record) bool) (usage.Coverage, error) {
	var version uint32
	var kept usage.Range
	err := n.ask(ctx, func(c *consensus.Core) {
		state := c.State()
		kept.From, kept.Since = c.LineLimits()
		version, kept.Since = state.Version(), later(kept.Since, state.Time().Add(-state.LogSettings().Keep))
	})
	if err != nil {
		return nil, err
	}
	kept.Since = kept.Since.Truncate(time.Minute).Add(time.Minute) // the members' clocks differ a little
	coverage, err := n.tail.usage(ctx, version, kept, g, visit)
	if errors.Is(err, bolterrors.ErrDatabaseNotOpen) {
		err = fmt.Errorf("%w, or a snapshot has replaced its state: ask again", ErrStopping)
	}
	return coverage, err
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// usage walks the records that are in both ranges, and returns the gaps of a log that has only those in kept.
func (t *tail) usage(ctx context.Context, version uint32, kept, g usage.Range, visit func(*usage.Record) bool) (usage.Coverage, error) {
	store, durable, lines := t.unstored()
	group, newMarks := usage.Pack(lines)
	v := usageView{store, durable, usage.Group(group)}
	g.From, g.Since = max(g.From, kept.From), later(g.Since, kept.Since)
	if err := v.walk(ctx, g, visit); err != nil {
		return nil, err
	}
	k := usage.Kept{Version: version}
	expired := func(r *usage.Record) bool { k.Lost = later(k.Lost, r.Time); return false }
	err := errors.Join(
		v.walk(ctx, kept, func(r *usage.Record) bool { k.First = r.Seq; return false }),
		v.walk(ctx, usage.Range{Before: max(kept.From, 1), Newest: true}, expired),
		v.walk(ctx, usage.Range{Until: later(kept.Since, time.Unix(0, 0)), Newest: true}, expired),
	)
	marks, deleted, errKept := store.usageKept(durable) // last, so that it tells of what was deleted during the walks
	k.Marks, k.Lost = append(marks, newMarks...), later(k.Lost, deleted)
	return usage.NewCoverage(k), errors.Join(err, errKept)
}

// unstored returns the store, the seq up to which it has the lines, and the lines after that.
func (t *tail) unstored() (*boltStore, uint64, []queue.Line) {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := sort.Search(len(t.lines), func(i int) bool { return t.lines[i].Seq > t.durable })
	return t.store, t.durable, slices.Clone(t.lines[i:])
}

// A usageView has the records of one moment: the store's up to a seq, and those that were not stored yet.
type usageView struct {
	store    *boltStore
	durable  uint64
	unstored usage.Group
}

func (v usageView) walk(ctx context.Context, g usage.Range, visit func(*usage.Record) bool) error {
	unstored, err := v.unstored.AppendRecords(nil)
	if err != nil || g.Newest && !g.Visit(unstored, visit) {
		return err
	}
	stored := g
	if g.Before == 0 || g.Before > v.durable {
		stored.Before = v.durable + 1
	}
	wanted := true
	if err := v.walkStored(ctx, stored, func(r *usage.Record) bool { wanted = visit(r); return wanted }); err != nil {
		return err
	}
	if wanted && !g.Newest {
		g.Visit(unstored, visit)
	}
	return nil
}

func (v usageView) walkStored(ctx context.Context, g usage.Range, visit func(*usage.Record) bool) (err error) {
	var records []usage.Record
	var last []byte
	for ctx.Err() == nil {
		records, last, err = v.store.usageSlice(g, last, records[:0])
		if err != nil || len(records) == 0 || !g.Visit(records, visit) {
			return err
		}
	}
	return ctx.Err()
}
