package node

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
)

// After so many seconds without a byte, a read is given up, and makes the member unfit to lead. They are counted one by one, so
// that a process that was paused blames no disk.
const (
	hangSeconds  = 5
	unfitSeconds = 20
)

var errReadHangs = errors.New("a read from the disk hangs")

// ownReads are the checks of documents on this member's disk that are under way.
type ownReads struct {
	mu      sync.Mutex // guards the fields below
	running map[*ownRead]bool
	longest int64 // seconds for which one of them had got nothing at the last tick
}

type ownRead struct {
	VerifiedDocument
	idle  atomic.Int64 // seconds
	ended chan error   // the first result counts
}

func (r *ownRead) ReadAt(p []byte, off int64) (int, error) {
	defer r.idle.Store(0)
	return r.VerifiedDocument.ReadAt(p, off)
}

func (r *ownRead) end(err error) {
	select {
	case r.ended <- err:
	default:
	}
}

// verify checks a document, or returns errReadHangs. Nothing can interrupt a read, so nobody waits for its goroutine. Their
// number is bounded, since none begins while one hangs.
func (o *ownReads) verify(ctx context.Context, d VerifiedDocument, want [32]byte) error {
	r := &ownRead{VerifiedDocument: d, ended: make(chan error, 1)}
	if !o.add(r) {
		return errReadHangs
	}
	go func() {
		r.end(verify(r, want))
		o.mu.Lock()
		defer o.mu.Unlock()
		delete(o.running, r)
	}()
	select {
	case err := <-r.ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (o *ownReads) add(r *ownRead) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.longest >= hangSeconds {
		return false
	}
	if o.running == nil {
		o.running = map[*ownRead]bool{}
	}
	o.running[r] = true
	return true
}

// tick lets a second pass, and returns for how many a read has got nothing.
func (o *ownReads) tick() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.longest = 0
	for r := range o.running {
		idle := r.idle.Add(1)
		if idle >= hangSeconds {
			r.end(errReadHangs)
		}
		o.longest = max(o.longest, idle)
	}
	return o.longest
}

// watchReads gives up reads that hang, and tells the core if that lasts.
func (n *Node) watchReads(ctx context.Context) {
	wait.Every(ctx, time.Second, func() {
		unfit := n.ownReads.tick() >= unfitSeconds
		n.post(func(c *consensus.Core) error { c.SetReadHangs(unfit); return nil })
	})
}
