package consensus

import (
	"fmt"
	"slices"

	"printq/log"
)

// This file frees disk space (R33). A dropped document stays in the log while its entry is kept for slow members, or is in the last
// segment. So while any member is short of space, every member seals its last segment and compacts its log early.

type reclaiming struct {
	wantedUntil uint64 // tick
	released    int64  // bytes of documents released since reclaimSpace last sealed a segment
	sealed      uint64 // the log's last index when that segment was sealed
}

// WantsSpace reports whether any member has been short of disk space lately.
func (c *Core) WantsSpace() bool { return c.ticks < c.space.wantedUntil }

func (c *Core) reclaimSpace() error {
	s := &c.space
	if c.ticks%(statusTicks/4) != 0 {
		return nil
	}
	if c.tight(diskSpace) || slices.ContainsFunc(c.Others(), func(id uint64) bool { return c.healthOf(id).GetTight() || c.roomToStore(id).any < 0 }) {
		s.wantedUntil = c.ticks + recoveryTicks
	}
	if c.WantsSpace() && s.released > min(s.disk.Low, ampleBytes)/64 {
		if err := c.log.Seal(); log.NoDescriptors(err) {
			return nil
		} else if err != nil {
			return fmt.Errorf("write to the log: %w", err)
		}
		s.released = 0
		s.sealed, _ = c.log.LastIndex()
	}
	if s.sealed > c.batch.durable.Base.Index && c.batch.pins == 0 {
		index := s.sealed
		for _, id := range filter(c.Others(), c.storesEntries) { // keep their entries, because a snapshot would need extra disk space
			index = min(index, c.peer(id).applied)
		}
		c.Compact(index)
	}
	return nil
}
