package sim

import "time"

// A midUnitFault waits until a device is sent its next unit, and strikes in the middle of it.
type midUnitFault uint8

const (
	noFault midUnitFault = iota
	faultKill
	faultPower
	faultPause
	faultIsolate
	faultLink
	faultPrinter
	midUnitFaults
)

func (s midUnitFault) String() string {
	return [...]string{"", "leader killed", "leader's power off", "leader paused", "leader isolated", "link cut", "printer's power off"}[s]
}

// triggerFault lets the waiting fault strike while m sends a unit.
func (t *tray) triggerFault(m *member) {
	t.triggerOutage()
	t.site.triggerFault()
	what := t.midUnitFault
	if what == noFault || t.w.healed {
		return
	}
	t.midUnitFault = noFault
	t.w.after(t.w.between(0, 15*time.Millisecond), func() { t.w.injectMidUnit(what, t, m) })
}

func (w *World) injectMidUnit(what midUnitFault, t *tray, m *member) {
	if !m.up || m.paused || w.healed {
		return
	}
	w.counts.add("fault: " + what.String() + ", " + t.kind.String() + " at work")
	lasts := w.between(500*time.Millisecond, 6*time.Second)
	switch what {
	case faultKill, faultPower:
		m.stop(what == faultPower)
		m.startAfter(lasts / 2)
	case faultPause:
		m.pause(lasts)
	case faultIsolate:
		w.network.isolate(m, lasts)
	case faultLink:
		w.network.addFor(&w.network.deviceCut[m.id][t.number], 1, lasts)
	case faultPrinter:
		t.crash()
	}
}
