package campaign

import (
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"sync"

	"golang.org/x/sync/errgroup"

	"printq/integration/internal/harness"
)

// A follower reads the log as it grows, over connections that break.
type follower struct {
	name string

	mu sync.Mutex
	// Guarded by mu: the number of lines received, and their hash.
	lines uint64
	sum   hash.Hash
}

// tails are followers that run until they are stopped.
type tails struct {
	followers []*follower
	group     *errgroup.Group
	stop      context.CancelCauseFunc
}

// follow starts one follower for each member, and one that reads from whichever member answers.
func follow(ctx context.Context, c *harness.Cluster) *tails {
	t := new(tails)
	ctx, t.stop = context.WithCancelCause(ctx)
	t.group, ctx = errgroup.WithContext(ctx)
	read := func(name string, of *harness.Client) {
		f := &follower{name: name, sum: sha256.New()}
		t.followers = append(t.followers, f)
		t.group.Go(func() error { return of.ReadLog(ctx, 1, f.take) })
	}
	for _, m := range c.Members {
		read("member "+m.Addr, c.ClientOf(m))
	}
	read("all members", c.ClientOf(c.Members...))
	return t
}

func (f *follower) take(_ harness.LogLine, line []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lines++
	f.sum.Write(line)
	return nil
}

func (f *follower) has() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.lines
}

// checkTails waits until the followers have received all lines, and compares them with the log.
func checkTails(ctx context.Context, c *harness.Cluster, t *tails, lines [][]byte) {
	c.T.Helper()
	for _, f := range t.followers {
		harness.Until(ctx, c.T, "the tail of "+f.name+" has every line", func() bool { return f.has() >= uint64(len(lines)) })
	}
	t.stop(harness.ErrEnough)
	if err := t.group.Wait(); !errors.Is(err, harness.ErrEnough) {
		c.T.Error(err)
	}
	want := sha256.New()
	for _, line := range lines {
		want.Write(line)
	}
	for _, f := range t.followers {
		if f.lines != uint64(len(lines)) || string(f.sum.Sum(nil)) != string(want.Sum(nil)) {
			c.T.Errorf("the tail of %s has %d lines, which differ from the %d lines of the log", f.name, f.lines, len(lines))
		}
	}
}
