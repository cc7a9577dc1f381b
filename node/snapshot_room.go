package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"printq/internal/disk"
	"printq/internal/memlimit"
	"printq/internal/wait"
)

// A snapshot or backup is streamed from the live store, so the sender needs no space for a copy. But until it is sent, the store
// reuses no pages and the log releases no entries. This file bounds what that can cost, and checks the receiver's space.

// mapRoom returns by how many bytes the store can grow before it needs a larger memory map, which ends the copies under way.
// The room takes only address space.
func mapRoom() int64 {
	if strconv.IntSize == 32 || memlimit.Get().Process != memlimit.None {
		return smallMapRoom
	}
	return 16 << 30
}

const (
	smallMapRoom = 128 << 20
	// remapPatience is how long a copy may block the store. It is well below the election timeout.
	remapPatience = 400 * time.Millisecond
)

// slack is the disk space that a copy may use up when space is low already, and that must remain after a snapshot is received.
func (n *Node) slack() int64 { return int64(min(n.cfg.LowDisk/16, 64<<20)) }

// BackupReserve returns how many bytes must stay free on this member's disk. A backup fails when fewer are left.
func (n *Node) BackupReserve() int64 {
	return int64(min(n.cfg.LowDisk, math.MaxInt64/2)) + 4*n.slack()
}

// guardCopy calls stop when the copy of a store must end so that printing can continue. It returns when ctx ends.
// The caller reads the store's size before the copy begins, because afterwards that read can block.
func (n *Node) guardCopy(ctx context.Context, store *boltStore, size int64, stop context.CancelCauseFunc) {
	atStart, _ := disk.Free(n.cfg.Dir) // without a measurement, the floor is negative
	floor := min(n.BackupReserve(), int64(atStart)-n.slack())
	wait.Every(ctx, 100*time.Millisecond, func() {
		if free, err := disk.Free(n.cfg.Dir); err == nil && int64(free) < floor {
			stop(fmt.Errorf("member %d stopped copying its state, because its disk has only %s left for new jobs: free some space",
				n.cfg.ID, disk.FormatSize(int64(free))))
		}
		// A write that waits for a larger map also blocks this read. Far from the end of the map, a slow disk is the likelier cause.
		patience := remapPatience
		if size < store.mapped-smallMapRoom {
			patience = time.Minute
		}
		blocked := time.AfterFunc(patience, func() { stop(errOutgrown) })
		size = store.size()
		blocked.Stop()
	})
}

var errOutgrown = errors.New("the copy of the state was stopped to let the database file grow: try again")

// checkRoom returns an error if this member's disk cannot take a snapshot of that size beside its present data. The amount that it
// names includes the reserve, without which the member could catch up, but would not accept jobs or become a voter.
func (n *Node) checkRoom(bytes int64) error {
	free, err := disk.Free(n.cfg.Dir)
	if err == nil && bytes+n.slack() > int64(free) {
		return fmt.Errorf("a snapshot takes %s and new jobs need %s, so the disk of member %d needs %s more free space",
			disk.FormatSize(bytes), disk.FormatSize(n.BackupReserve()), n.cfg.ID, disk.FormatSize(bytes+n.BackupReserve()-int64(free)))
	}
	return nil
}

// roomAlarm warns in advance if this member could not catch up after a long outage. Low disk space has an alarm of its own.
func (n *Node) roomAlarm(s ClusterStatus) error {
	if len(s.Members) < 2 || n.free.Load() < n.cfg.LowDisk {
		return nil
	}
	if err := n.checkRoom(n.BackupBytes()); err != nil {
		return fmt.Errorf("this member could not catch up after a long outage: %w", err)
	}
	return nil
}
