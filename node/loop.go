package node

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	"printq/internal/memlimit"
	"printq/internal/wait"
	"printq/node/consensus"
)

// run drives the core until ctx ends or the core fails, and returns when everything that it started has ended.
func (n *Node) run(ctx context.Context, c *consensus.Core) error {
	background, stop := context.WithCancel(context.Background())
	defer stop()
	n.background = background
	serving, quarantine := context.WithCancel(background) // for what deletes data
	defer quarantine()
	if c.Quarantine() == "" {
		n.work.Go(func() { n.reclaimLog(serving) })
		n.work.Go(func() { n.trimLines(serving) })
	}
	cluster := n.manifest.Cluster
	kept := n.dir.promises(cluster)
	c.Remember(kept.GetPromises())
	c.LearnMembers(kept.GetIntroduction())
	n.work.Go(func() { n.keepPromises(background, cluster) })
	n.work.Go(func() { n.writeBatches(background) })
	n.work.Go(func() { n.watchDisk(background) })
	n.work.Go(func() { n.watchReads(background) })
	n.work.Go(func() { n.watchSyncs(background) })
	n.work.Go(func() { n.watchDriver(background) })
	n.work.Go(func() { n.pollSilent(background) })
	n.work.Go(func() { n.keepAuthority(background) })
	n.work.Go(func() { n.scrub(background) })
	n.noteHindrance(c.Hindrance())
	close(n.started)
	n.setWaiting("")

	err := n.loop(ctx, c, sync.OnceValue(func() error {
		quarantine()
		if c.DataLost() {
			n.logger.Error("files of the data directory are missing", "alarms", c.Alarms())
			return nil
		}
		n.logger.Error(c.Quarantine())
		return n.recordQuarantine(c.Quarantine())
	}))

	n.leading.Store(0)
	n.inbox.close()
	c.Close()
	stop()
	n.work.Wait()
	n.writePromises(encodePromises(cluster, c.Promises(), c.Introduction()))
	return err
}

// loop is the one goroutine that calls the core. After each event it lets the core do what there is to do, and takes
// new events between two steps. Once the core is quarantined, it calls quarantined after each step.
func (n *Node) loop(ctx context.Context, c *consensus.Core, quarantined func() error) (err error) {
	defer recoverDamage(&err)
	tick := time.NewTicker(n.cfg.Tick)
	defer tick.Stop()
	stopping := ctx.Done()
	var stopped <-chan struct{}
	for {
		select {
		case <-stopping:
			stopping = nil
			stopped = n.stop(c)
		case <-stopped:
			return nil
		case <-tick.C:
			if err := unlessDataLost(c, c.Tick(n.now())); err != nil {
				return err
			}
			n.noteHindrance(c.Hindrance())
			n.contact.Store(&contact{time.Now(), c.LeftBehind()})
		case <-n.inbox.wake:
			runtime.Gosched() // goroutines that are ready to run may add events, which then share an entry and its sync
			if err := n.handleEvents(c); err != nil {
				return err
			}
		}
		more, err := n.step(c)
		if err == nil && c.Quarantine() != "" {
			err = quarantined()
		}
		if err != nil {
			return err
		}
		if more {
			n.inbox.poke()
		}
		n.clockOffset.Store(int64(c.ClockOffset()))
		if at := c.Applied(); *n.applied.Load() != at {
			n.applied.Store(&at)
			n.logTime.Store(c.State().Time().UnixMilli())
		}
		for c.Overfull() { // until the store has caught up, which is one of the events
			<-n.inbox.wake
			if err := n.handleEvents(c); err != nil {
				return err
			}
			n.inbox.poke()
		}
	}
}

// step calls Step. With small buffers, a Step may apply only one entry, so it is repeated while the store keeps up. Otherwise a busy
// member would receive entries faster than it applies them.
func (n *Node) step(c *consensus.Core) (more bool, err error) {
	const maxSteps = 16
	for range maxSteps {
		before := c.Applied()
		if more, err = c.Step(n.now()); err != nil || !memlimit.Get().Small() {
			break
		}
		if c.Applied() == before || c.Overfull() || c.Quarantine() != "" {
			break
		}
	}
	return more, err
}

func (n *Node) handleEvents(c *consensus.Core) error {
	for _, e := range n.inbox.take() {
		if err := e(c); err != nil {
			return err
		}
	}
	return nil
}

// now reads both clocks. The wall clock is stripped of its monotonic reading, which would hide that somebody has set
// it.
func (n *Node) now() consensus.Instant {
	t := time.Now()
	return consensus.Instant{Wall: t.Round(0), Steady: t.Sub(n.began)}
}

// post gives the loop something to do. It reports false if the loop has ended.
func (n *Node) post(e event) bool { return n.inbox.put(0, e) }

// ask runs fn in the loop and waits for it.
func (n *Node) ask(ctx context.Context, fn func(*consensus.Core)) error {
	if !wait.Closed(n.started) {
		return fmt.Errorf("%w: this member is starting", ErrNoQuorum)
	}
	done := make(chan struct{})
	if !n.post(func(c *consensus.Core) error { fn(c); close(done); return nil }) {
		return ErrStopping
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-n.background.Done(): // not n.ended, which waits for the goroutines that may ask
		return ErrStopping
	}
}

// askUntil asks at an interval, until fn returns true.
func (n *Node) askUntil(ctx context.Context, interval time.Duration, fn func(*consensus.Core) bool) error {
	poll := time.NewTicker(interval)
	defer poll.Stop()
	for {
		done := false
		if err := n.ask(ctx, func(c *consensus.Core) { done = fn(c) }); err != nil || done {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-poll.C:
		}
	}
}
