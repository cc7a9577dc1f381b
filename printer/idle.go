package printer

import (
	"slices"

	"printq/queue"
)

// idle reports whether the device has answered the live claim, and nothing is to be done there.
func (c *Core) idle() bool {
	d := &c.drive
	return c.leads && !c.drain && c.op == nil && d.Oldest() == nil && d.Closing == 0 && d.Resumed && !d.Stopped &&
		c.session.token == d.Token && !c.session.broken
}

func (c *Core) lane() lane {
	switch logged := c.drive.Condition; {
	case c.trouble.reason == queue.Offline || isOff(logged):
		return offLane
	case queue.Blocking(c.trouble.reason) || queue.Blocked(logged):
		return stoppedLane
	}
	return readyLane
}

func isOff(c *queue.Condition) bool { return slices.Contains(c.GetReasons(), queue.Offline) }

// recovered clears the blocking reason that a job has left behind, unless the poll's result shows that the device is still blocked. It
// reports whether it cleared the reason. A poll that could only connect counts if the device was offline, or if its recorded condition
// did not come from a status query. If such polls never counted, the reason would stay forever at a device that only accepts
// connections.
func (c *Core) recovered(found *queue.Condition) bool {
	tells := c.trouble.reason == reasonConnecting || !knowsLess(c.drive.Condition, found)
	if !c.idle() || !queue.Blocking(c.trouble.reason) || queue.Blocked(found) || !tells {
		return false
	}
	c.trouble, c.retry = trouble{}, backoff{}
	return true
}
