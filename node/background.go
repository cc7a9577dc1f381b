package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"printq/internal/disk"
	"printq/internal/wait"
	"printq/log"
	"printq/node/consensus"
	"printq/queue"
)

// The goroutines beside the loop. They do what may take long and tell the loop when it is done.

// writeBatches writes the core's batches to the store, one at a time.
func (n *Node) writeBatches(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case b := <-n.writes:
			err := n.currentStore().Commit(b)
			if err == nil && len(b.Lines) > 0 {
				n.tail.stored(b.Lines[len(b.Lines)-1].Seq)
			}
			n.post(func(c *consensus.Core) error {
				if err != nil {
					return fmt.Errorf("this member cannot write its state and stops: %w", err)
				}
				return c.Written()
			})
		}
	}
}

// reclaimLog frees the log's space as documents and entries are released, and erases what is left of them.
func (n *Node) reclaimLog(ctx context.Context) {
	interval, last := n.cfg.EraseWithin/rounds, n.dir.lastRound()
	tidy := func() {
		if last.due(interval) {
			last = n.erase(ctx, last)
		}
		n.reclaim(ctx)
		n.dropRecycled(ctx)
	}
	<-n.started
	wait.NowAndEvery(ctx, min(2*time.Second, interval/4), tidy)
}

func (n *Node) reclaim(ctx context.Context) {
	for more := true; more && ctx.Err() == nil; {
		var err error
		lg := n.reclaimable.Load()
		_, more, err = lg.Reclaim(ctx)
		if log.NoDescriptors(err) {
			n.logger.Warn("cannot free space in the log now", "error", err)
			return
		}
		if damage, ok := errors.AsType[*log.DamageError](err); ok {
			n.logger.Error("a document on this member's disk is damaged; the other members have it", "error", damage)
			n.alarmDamage("a document")
			more = true // Reclaim passes that file over from now on
			continue
		}
		if err != nil && ctx.Err() == nil && lg == n.currentLog() {
			n.post(func(c *consensus.Core) error {
				return unlessDataLost(c, fmt.Errorf("this member cannot free space in its log and stops: %w", err))
			})
			return
		}
	}
}

// dropRecycled gives the files that the log would write again back to a disk that needs the space.
func (n *Node) dropRecycled(ctx context.Context) {
	var wanted bool
	if n.ask(ctx, func(c *consensus.Core) { wanted = c.WantsSpace() }) != nil || !wanted {
		return
	}
	if err := n.reclaimable.Load().DropFree(); err != nil && !errors.Is(err, log.ErrClosed) {
		n.logger.Warn("cannot free space in the log now", "error", err)
	}
}

// alarmDamage raises an alarm about damage on this member's disk.
func (n *Node) alarmDamage(what string) {
	n.post(func(c *consensus.Core) error {
		c.SetDamaged(what + " is damaged on this member's disk: check the disk")
		return nil
	})
}

// watchDisk tells the core when disk space is low, or when there are too many open files to use more of it.
func (n *Node) watchDisk(ctx context.Context) {
	look := func() {
		overfull := n.currentLog().Overfull()
		n.post(func(c *consensus.Core) error { c.SetOverfull(overfull); return nil })
		var applied uint64
		if at := n.applied.Load(); at != nil {
			applied = at.Index
		}
		if free, err := disk.Free(n.cfg.Dir); err == nil {
			n.free.Store(free)
			n.post(func(c *consensus.Core) error { c.SetDisk(free, n.cfg.LowDisk, applied); return nil })
		}
	}
	wait.NowAndEvery(ctx, time.Second, look)
}

// trimLines deletes the log lines that are no longer kept. Each batch does so by their number, but a quiet cluster writes none.
func (n *Node) trimLines(ctx context.Context) {
	wait.Every(ctx, 10*time.Second, func() {
		var seq uint64
		var before time.Time
		if n.ask(ctx, func(c *consensus.Core) { seq, before = c.LineLimits() }) != nil {
			return
		}
		store := n.currentStore()
		n.tail.forget(store.oldestLine())
		young, err := n.tail.firstSince(before)
		if err != nil && !errors.Is(err, ErrTrimmed) { // a batch has deleted lines during the search
			n.logger.Warn("cannot delete old log lines", "error", err)
		}
		if err == nil && !before.IsZero() {
			cut := seq > 1 && young != 0 && young <= seq
			n.post(func(c *consensus.Core) error { c.SetLinesCut(cut); return nil })
		}
		if seq = max(seq, young); store.canTrim(seq) {
			n.post(func(c *consensus.Core) error { c.TrimLines(seq); return nil })
		}
	})
}

// forget drops from memory the lines below seq, which the store no longer has.
func (t *tail) forget(seq uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.lines) > 0 && t.lines[0].Seq < seq {
		t.bytes -= len(t.lines[0].JSON)
		t.lines[0], t.lines = queue.Line{}, t.lines[1:]
	}
}
