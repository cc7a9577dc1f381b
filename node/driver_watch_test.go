package node

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A stallingDriver never finishes its pages, and makes steps unless it is stalled.
type stallingDriver struct {
	busyLaser
	stalled atomic.Bool
	steps   uint64
}

func (d *stallingDriver) Finish(ctx context.Context) error { return d.WindDown(ctx) }

func (d *stallingDriver) Steps() uint64 {
	if !d.stalled.Load() {
		d.steps++
	}
	return d.steps
}

func TestStalledDriver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, drivers := newCluster(t), map[*Node]*stallingDriver{}
		defer c.end()
		for id := range c.list {
			d := new(stallingDriver)
			c.driver = d
			drivers[c.start(id)] = d
			synctest.Wait()
		}
		time.Sleep(10 * time.Second)
		n := c.leader()
		for i, step := range []struct {
			stalled      bool
			seconds      time.Duration
			unfit, leads bool
		}{
			{stalled: true, seconds: unfitSeconds - 2, leads: true},
			{seconds: 2, leads: true},
			{stalled: true, seconds: unfitSeconds - 2, leads: true},
			{stalled: true, seconds: 5, unfit: true}, // too short to wait for Finish
			{seconds: 2},
		} {
			drivers[n].stalled.Store(step.stalled)
			time.Sleep(step.seconds * time.Second)
			h, err := n.Health(t.Context())
			if err != nil || h.DriverStalled != step.unfit || (n.Ready() != nil) != step.unfit || (h.Leader == n.cfg.ID) != step.leads {
				t.Fatalf("step %d: health %+v, %v; readiness: %v", i, h, err, n.Ready())
			}
		}
	})
}
