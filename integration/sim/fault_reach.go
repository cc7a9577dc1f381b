package sim

import (
	"fmt"
	"slices"
	"time"
)

// This file has the devices that tempt a fit leader to hand over: those that come and go, and those of one member.

// attach gives the device to one member, if the plan asks for that.
func (t *tray) attach() {
	if p := t.w.plan; p.Defect != nil && p.Defect.Owner != 0 && t.number == p.Printers-1 && t.site == nil {
		t.owner = p.Defect.Owner
		t.addOption(fmt.Sprint("member=", t.owner))
	}
}

// owns reports whether a printer has a device that only this member drives.
func (m *member) owns() bool {
	return slices.ContainsFunc(m.w.trays, func(t *tray) bool { return t.owner == m.id && t.deviceID() != 0 })
}

// rations reports whether the member is short of space, but accepts small jobs.
func (m *member) rations() bool { return m.has(ShortDisk) && m.w.defect.Reserve }

// startFlapping leaves out the devices that a member misses anyway, since no survey could then tell who reaches more.
func (w *World) startFlapping() {
	for _, t := range w.trays {
		missed := slices.ContainsFunc(w.members, func(m *member) bool { return m.misses(t) })
		if t.flaps = w.defect.Flaps>>(t.number%4)&1 == 1 && t.site == nil && !missed; t.flaps {
			t.flap()
		}
	}
}

func (t *tray) flap() {
	w := t.w
	if !t.flaps {
		return
	}
	t.faded = !t.faded
	w.trace.logf(w.now, "device %d is out of reach: %v", t.number, t.faded)
	if t.faded {
		w.counts.add("device flaps")
		w.after(w.between(2*time.Second, 8*time.Second), t.flap)
	} else {
		w.after(w.between(500*time.Millisecond, 3*time.Second), t.flap)
	}
}

// steadyDevices ends the flapping. A device of one member dies and gets replaced, since that member may never lead again.
func (w *World) steadyDevices() {
	for _, t := range w.trays {
		t.flaps, t.faded = false, false
		if t.owner != 0 {
			t.off, t.dead = true, true
			t.crash()
		}
	}
}
