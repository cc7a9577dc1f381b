package consensus

import (
	"fmt"
	"maps"
	"slices"

	"printq/internal/texts"
	"printq/node/nodepb"
	"printq/queue"
)

// recheckTicks is how long a member waits before it repeats a failed probe or self-test.
const recheckTicks = 5 * statusTicks

// unreached lists the devices that this member could not reach as the leader, although other members reached them. This shortage
// continues after the member has handed over.
type unreached struct {
	devices map[uint64]bool // at most maxSuspects
	example uint64          // the device that the alarm names
	detail  string
	probing bool
}

// noteUnreached records this member's failed probe of a device that another member reaches, and raises the alarm.
func (c *Core) noteUnreached(f *nodepb.Finding) {
	u, d := &c.unreached, c.queue.Drive(f.GetDevice())
	if _, only, _ := queue.DeviceEndpoint(d.URI); only != "" || d.Removed { // a device that is removed, or tied to one member, raises no alarm
		return
	}
	if len(u.devices) < maxSuspects {
		u.devices[d.Device] = true
	}
	if !u.devices[u.example] {
		u.example, u.detail = d.Device, fmt.Sprintf("%s (%s)", d.Printer, texts.ClipLine(f.GetError(), 200))
		c.logger.Error("this member cannot reach a printer that others reach", "printer", d.Printer, "error", f.GetError())
	}
	c.setShortage(&c.alarms.printers, true)
}

// recheckUnreached probes the unreached devices again. It forgets those that this member now reaches, and those that another leader
// has found to be switched off.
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
		if follows && len(found) > 0 { // the fault shows in a follower, too, so the shortage itself keeps leadership away
			c.returnDelay = returnDelay{}
		}
		c.setShortage(&c.alarms.printers, len(u.devices) > 0)
	})
}

// isOff reports whether a device seems to be switched off: it has answered the current leader, which is another member, and has gone
// offline since.
func (c *Core) isOff(device uint64) bool {
	d := c.queue.Drive(device)
	return c.leader != c.id && d.Resumed && d.Token.Term == c.term &&
		(d.Reason == queue.Offline || slices.Contains(d.Condition.GetReasons(), queue.Offline))
}
