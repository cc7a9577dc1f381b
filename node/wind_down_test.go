package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// A busyLaser never gets its pages out.
type busyLaser struct{ quietDriver }

func (busyLaser) WindDown(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// A planned handover waits for such a laser, once, and then takes place.
func TestHandoverWindsDown(t *testing.T) {
	for name, handOver := range map[string]func(c *cluster, leader *Node) error{
		"at the leader": func(c *cluster, leader *Node) error { return leader.Transfer(c.t.Context(), 0) },
		"at a follower": func(c *cluster, leader *Node) error { return c.h.nodes[leader.cfg.ID%3+1].Transfer(c.t.Context(), 0) },
		"the client hangs up": func(c *cluster, leader *Node) error {
			ctx, cancel := context.WithTimeout(c.t.Context(), 3*time.Second)
			defer cancel()
			term := leader.leading.Load()
			_ = leader.Transfer(ctx, 0)
			for leader.Leads(term) {
				time.Sleep(10 * time.Millisecond)
			}
			return nil
		},
		"stop": func(c *cluster, leader *Node) error { return c.stop[leader.cfg.ID]() },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.driver = busyLaser{}
			c.all()
			defer c.end()
			leader, began := c.leader(), time.Now()
			err := handOver(c, leader)
			if took := time.Since(began); err != nil || took < windDownTimeout || took > windDownTimeout+finishTimeout {
				t.Errorf("%s: it took %v: %v", name, took, err)
			}
		})
	}
}

// A stuckPrinter never finishes a page.
type stuckPrinter struct{ busyLaser }

func (p stuckPrinter) RunEmpty(ctx context.Context) error { return p.WindDown(ctx) }
func (p stuckPrinter) Finish(ctx context.Context) error   { return p.WindDown(ctx) }

// A single member waits for its printers, but only for the 20 seconds that the manual and the systemd unit allow.
func TestSingleMemberStopsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.driver, c.list = stuckPrinter{}, map[uint64]string{1: addr(1)}
		c.all()
		defer c.end()
		began := time.Now()
		err := c.stop[1]()
		if took := time.Since(began); err != nil || took.Round(time.Second) != 20*time.Second {
			t.Errorf("it took %v: %v", took, err)
		}
	})
}
