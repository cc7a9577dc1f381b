package agent

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"printq/printer/device"
)

// These headers of a unit's request have the cash drawer to open, and the deadline for that. The unit prints after that deadline, too.
const drawerHeader, pulseHeader = "Printq-Drawer", "Printq-Pulse-Deadline"

// A pulse is what the latest request for a job's first unit has asked for.
type pulse struct {
	unit     Unit
	drawer   int
	deadline reading
}

func (d *Device) putPulse(r *http.Request, p device.Pulse) error {
	if !p.Due() {
		return nil
	}
	r.Header.Set(drawerHeader, fmt.Sprint(p.Drawer))
	return d.putDeadline(r.Context(), r.Header, pulseHeader, p.By)
}

func (s *Server) notePulse(u Unit, h http.Header) {
	if drawer, _ := strconv.Atoi(h.Get(drawerHeader)); u.number() == 1 {
		s.pulse.Store(&pulse{u, drawer, readingIn(h, pulseHeader)})
	}
}

// pulseFor returns the pulse before a unit, by this host's clock.
func (s *Server) pulseFor(u Unit) device.Pulse {
	p := s.pulse.Load()
	if p == nil || p.unit != u || p.deadline.Run == "" {
		return device.Pulse{}
	}
	return device.Pulse{Drawer: p.drawer, By: time.Now().Add(s.stopwatch.until(p.deadline))}
}
