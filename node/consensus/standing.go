package consensus

import (
	"cmp"
	"slices"

	"printq/queue"
)

// A device is due for a survey when it has stood still for standTicks. It is due again after waitingTicks, or after idleTicks
// if no job waits for it.
const (
	standTicks   = 4 * statusTicks
	waitingTicks = 8 * statusTicks
	idleTicks    = 60 * statusTicks
)

// siteTicks is for how long others must reach a site that the leader misses. When its line fails or returns, its tunnels follow one by one.
const siteTicks = 11 * statusTicks

// standing holds the devices that should be printing or do not answer, by id.
type standing map[uint64]standingDevice

type standingDevice struct {
	queue.DueDevice
	due    uint64 // tick
	gained uint64 // the tick since which surveys have found that only others reach its site; 0: the last has not
}

func (s *standing) update(devices []queue.DueDevice, now uint64) {
	before := *s
	*s = standing{}
	for _, d := range devices {
		due, gained := now+standTicks, uint64(0)
		if old, known := before[d.Device]; known && old.Paper == d.Paper && (old.Idle == d.Idle || old.due < due) {
			due, gained = old.due, old.gained
		}
		(*s)[d.Device] = standingDevice{d, due, gained}
	}
}

// takeDue returns at most maxSuspects devices that are due: first those with jobs, and of these the longest due.
func (s standing) takeDue(now uint64) []queue.DueDevice {
	var waiting, idle []queue.DueDevice
	for _, d := range s {
		if d.due <= now && d.Idle {
			idle = append(idle, d.DueDevice)
		} else if d.due <= now {
			waiting = append(waiting, d.DueDevice)
		}
	}
	take := func(list []queue.DueDevice, limit int, pause uint64) []queue.DueDevice {
		slices.SortFunc(list, func(a, b queue.DueDevice) int {
			return cmp.Or(cmp.Compare(s[a.Device].due, s[b.Device].due), cmp.Compare(a.Device, b.Device))
		})
		list = list[:min(len(list), limit)]
		for _, d := range list {
			s[d.Device] = standingDevice{d, now + pause, s[d.Device].gained}
		}
		return list
	}
	waiting = take(waiting, maxSuspects, waitingTicks)
	return append(waiting, take(idle, maxSuspects-len(waiting), idleTicks)...)
}

// lasts takes whether only others reach a device at a site, and reports whether that has been so for siteTicks.
func (s standing) lasts(device uint64, gained bool, now uint64) bool {
	d, stands := s[device]
	if !stands {
		return false
	}
	switch {
	case !gained:
		d.gained = 0
	case d.gained == 0:
		d.gained, d.due = now, now+siteTicks
	}
	s[device] = d
	return gained && now >= d.gained+siteTicks
}
