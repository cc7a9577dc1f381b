package node

import (
	"context"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
)

// watchDriver makes this member unfit to lead while the driver's loop has made no step for unfitSeconds. A loop with a long
// backlog still makes steps. The seconds are counted one by one, so a pause of the whole process counts as one.
func (n *Node) watchDriver(ctx context.Context) {
	last, seconds := n.driver.Steps(), 0
	wait.Every(ctx, time.Second, func() {
		seconds++
		if steps := n.driver.Steps(); steps != last {
			last, seconds = steps, 0
		}
		stalled := seconds >= unfitSeconds
		if n.driverStalled.Swap(stalled) == stalled {
			return
		}
		n.post(func(c *consensus.Core) error { c.SetDriverStalled(stalled); return nil })
		if stalled {
			n.logger.Error("the loop that drives the printers is stalled", "seconds", seconds)
		} else {
			n.logger.Info("the loop that drives the printers has resumed")
		}
	})
}

// driverTimeout limits a wait for the driver before a handover. A stalled driver gets no time, since it can record nothing. That is
// safe: its operations end with the leadership, without the help of its loop (R6).
func (n *Node) driverTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if n.driverStalled.Load() {
		limit = 0
	}
	return context.WithTimeout(ctx, limit)
}
