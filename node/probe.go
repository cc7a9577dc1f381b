package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"syscall"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/node/nodepb"
	"printq/queue"
)

const (
	probeTimeout = 2500 * time.Millisecond // enough for TCP to repeat a lost SYN
	maxProbes    = 512                     // at a time
	maxTestReads = 16                      // documents in a self-test
)

func (s shell) Probe(targets []consensus.Target, done func([]*nodepb.Finding)) {
	n := s.n
	n.work.Go(func() {
		found := make([]*nodepb.Finding, len(targets))
		slots := make(chan struct{}, maxProbes)
		var probes sync.WaitGroup
		for i, t := range targets {
			slots <- struct{}{}
			probes.Go(func() {
				found[i] = n.probeDevice(t)
				<-slots
			})
		}
		probes.Wait()
		n.post(func(*consensus.Core) error { done(found); return nil })
	})
}

func (n *Node) probeDevice(t consensus.Target) *nodepb.Finding {
	ctx, cancel := context.WithTimeout(n.background, probeTimeout)
	defer cancel()
	err := n.driver.Probe(ctx, t.URI, t.Busy)
	if err == nil {
		return &nodepb.Finding{Device: t.Device, Result: nodepb.Finding_OPEN}
	}
	f := &nodepb.Finding{Device: t.Device, Error: err.Error()}
	if errors.Is(err, errors.ErrUnsupported) {
		f.Result = nodepb.Finding_UNTRIED
	} else if errors.Is(err, syscall.ECONNREFUSED) {
		f.Result = nodepb.Finding_REFUSED
	}
	return f
}

func (s shell) SelfTest(done func(passed bool)) {
	n := s.n
	n.work.Go(func() {
		passed := n.readsDocuments() && n.driver.SelfTest(n.background)
		n.post(func(*consensus.Core) error { done(passed); return nil })
	})
}

// readsDocuments reads documents that are being printed, and reports whether no read hangs. A damaged copy passes, since a
// leader would fetch another.
func (n *Node) readsDocuments() bool {
	drives, err := read(n, func(c *consensus.Core) ([]queue.Drive, error) { return c.State().Drives(), nil })
	drives = slices.DeleteFunc(drives, func(d queue.Drive) bool { return d.Oldest() == nil })
	for _, d := range drives[:min(len(drives), maxTestReads)] {
		own := newDocumentReader(n.currentLog(), d.Oldest().Document)
		if errors.Is(n.ownReads.verify(n.background, own, d.Oldest().SHA256), errReadHangs) {
			return false
		}
	}
	return err == nil
}

// watchSyncs tells the core how long the log's syncs take.
func (n *Node) watchSyncs(ctx context.Context) {
	last := n.currentLog().Stats()
	wait.Every(ctx, time.Second, func() {
		now := n.currentLog().Stats()
		if now.Syncs > last.Syncs && now.SyncTotal >= last.SyncTotal { // a snapshot replaces the log
			mean := (now.SyncTotal - last.SyncTotal) / time.Duration(now.Syncs-last.Syncs)
			n.post(func(c *consensus.Core) error { c.NoteSyncs(mean); return nil })
		}
		last = now
	})
}
