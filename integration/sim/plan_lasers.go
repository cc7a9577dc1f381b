package sim

import (
	"slices"
	"time"

	"printq/queue"
)

// withLasers turns a plan's first device, its blind devices and every second tray into lasers without a counter.
func (p Plan) withLasers() Plan {
	p.Lasers, p.Mechanics, p.Version = true, true, queue.Version
	devices := make([]DeviceKind, max(len(p.Devices), p.Printers+1))
	for i := range devices {
		if devices[i] = p.deviceKind(i); i == 0 || devices[i] == Tray && (p.Seed+uint64(i))%2 == 0 {
			devices[i] = Blind
		}
	}
	p.Devices = devices
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind == RestoreDisks })
	return p
}

// disturbLaser now and then lets something happen while such a laser has pages inside. It may also lose power soon afterwards.
func (w *World) disturbLaser(t *tray, leader *member) {
	if len(t.plain.buffer) == 0 || !w.oneIn(2) || !w.disturbAhead(t, leader) || w.oneIn(2) {
		return
	}
	w.after(w.between(0, 400*time.Millisecond), func() {
		if !w.healed && !t.down {
			t.crash()
		}
	})
}
