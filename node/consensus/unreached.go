package consensus

import (
	"fmt"
	"maps"
	"slices"

	"printq/internal/text/clip"
	"printq/node/nodepb"
	"printq/queue"
)

// recheckTicks is the time between two tries of what has made a member unfit.
const recheckTicks = 5 * statusTicks

// unreached is the shortage of a member that has missed devices which others reach. It outlasts the member's leadership.
type unreached struct {
	devices map[uint64]bool // at most maxSuspects
	example uint64          // the one that the alarm names
	detail  string
	probing bool
}

// noteUnreached takes this member's finding about a device that another one reaches.
func (c *Core) noteUnreached(f *nodepb.Finding) {
	u, d := &c.unreached, c.queue.Drive(f.GetDevice())
	if _, only, _ := queue.DeviceEndpoint(d.URI); only != "" || d.Removed { // nobody is to blame for another member's port
		return
	}
	if len(u.devices) < maxSuspects {
		u.devices[d.Device] = true
	}
	if !u.devices[u.example] {
		u.example, u.detail = d.Device, fmt.Sprintf("%s (%s)", d.Printer, clip.Line(f.GetError(), 200))
		c.logger.Error("this member cannot reach a printer that others reach", "printer", d.Printer, "error", f.GetError())
	}
	c.setShortage(&c.alarms.printers, true)
}

// recheckUnreached forgets the devices that this member reaches again, and those that another leader finds switched off.
func (c *Core) recheckUnreached() {
	u := &c.unreached
	if len(u.devices) == 0 || c.ticks%recheckTicks != 0 {
		return
	}
	asked := slices.Sorted(maps.Keys(u.devices))
	follows := c.leader != c.id
	c.probe(&u.probing, asked, func(found []*nodepb.Finding) {
		found = slices.DeleteFunc(found, func(f *nodepb.Finding) bool { return f.GetResult() == nodepb.Finding_OPEN || c.isOff(f.GetDevice()) })
		for _, d := range asked {
			if !slices.ContainsFunc(found, func(f *nodepb.Finding) bool { return f.GetDevice() == d }) {
				delete(u.devices, d)
			}
		}
		for _, f := range found {
			c.noteUnreached(f)
		}
		if follows && len(found) > 0 { // the fault has stayed with this member, so the handover was right
			c.returnDelay = returnDelay{}
		}
		c.setShortage(&c.alarms.printers, len(u.devices) > 0)
	})
}

// isOff reports whether a device has answered another leader, and no longer does.
func (c *Core) isOff(device uint64) bool {
	d := c.queue.Drive(device)
	return c.leader != c.id && d.Resumed && d.Token.Term == c.term &&
		(d.Reason == queue.Offline || slices.Contains(d.Condition.GetReasons(), queue.Offline))
}
