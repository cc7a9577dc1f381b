package sim

import (
	"time"

	"printq/printer/device"
)

// An outage is the state of a device that is off, empty or gone. Unlike the other faults, it outlasts heal.
type outage struct {
	off, dead bool
	empty     bool
	inUnit    func() // begins the outage in the middle of the next unit
}

// broken reports whether the device prints nothing until somebody attends to it.
func (t *tray) broken() bool { return t.off || t.empty || t.site.away() }

// injectOutage breaks a device, at once or in its next unit.
func (t *tray) injectOutage(s Step) bool {
	if t.broken() || s.Kind == RunEmpty && t.plain == nil {
		return false
	}
	if s.B%3 == 0 {
		t.inUnit = func() { t.beginOutage(s) }
	} else {
		t.beginOutage(s)
	}
	return true
}

// triggerOutage lets a waiting outage begin while the device gets a unit.
func (t *tray) triggerOutage() {
	if begin := t.inUnit; begin != nil {
		t.inUnit = nil
		t.w.after(t.w.between(0, 60*time.Millisecond), begin)
	}
}

func (t *tray) beginOutage(s Step) {
	w := t.w
	if w.healed || t.broken() {
		return
	}
	w.trace.logf(w.now, "device %d: %v", t.number, s.Kind)
	if s.Kind == RunEmpty {
		t.empty, t.plain.outOfPaper = true, true
	} else {
		t.off, t.dead = true, s.Kind == Die
		t.crash()
	}
	w.after(s.For, func() {
		if !w.healed {
			t.endOutage()
		}
	})
}

// endOutage switches the device on and refills it, unless it is dead.
func (t *tray) endOutage() {
	if t.dead || !t.off && !t.empty {
		return
	}
	t.w.trace.logf(t.w.now, "device %d is repaired", t.number)
	if t.empty {
		t.empty, t.plain.outOfPaper = false, false
		t.plain.resume()
	}
	if t.off {
		t.off = false
		t.crash() // it starts as after any loss of power
	}
}

// errEmpty is the answer of a printer without paper that is asked whether it would print.
var errEmpty = &device.Trouble{Reason: "media-empty", Detail: "it has no paper"}

// reportEmpty tells the core every second if an operation that has sent everything waits at an empty printer.
func (s *simDriver) reportEmpty(h *deviceHandler, x *execution) {
	s.m.after(time.Second, func() {
		if x.done {
			return
		}
		if h.tray.empty {
			h.core.Waits(x.op.ID, errEmpty.Reason, errEmpty.Detail)
			s.step(h)
		}
		s.reportEmpty(h, x)
	})
}

// carryOver gives a device of another run the same place, and the same outage if that is for good.
func (t *tray) carryOver(old *tray) {
	t.uri, t.site, t.address = old.uri, old.site, old.address
	t.off, t.dead, t.down = old.dead, old.dead, old.dead
}
