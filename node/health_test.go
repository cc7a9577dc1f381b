package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"printq/node/consensus"
)

func TestHealth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := func(when string, n *Node, want Health, answers bool) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if got, err := n.Health(ctx); got != want || (err == nil) != answers {
				t.Errorf("%s: %+v, %v", when, got, err)
			}
		}
		idle, err := New(Options{ID: 1, Dir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		check("before it has read its data", idle, Health{Starting: true}, true)

		c := newCluster(t)
		defer c.end()
		n := c.start(1)
		time.Sleep(time.Second)
		check("while it waits for the other founders", n, Health{}, true)
		c.start(2)
		c.start(3)
		time.Sleep(time.Minute)
		c.h.cutAll(true)
		time.Sleep(time.Minute)
		check("without a quorum", n, Health{}, true)

		hung := make(chan struct{})
		defer close(hung)
		n.post(func(*consensus.Core) error { <-hung; return nil })
		check("while its loop hangs", n, Health{}, false)
	})
}
