package model

import (
	"cmp"
	"fmt"
	"slices"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// This file has a stream that keeps sheets in a buffer, also of several jobs (R36). It serves one connection at a time.
// buffer_send_test.go has the driver's end of that connection.

// A mechanism says how a driver learns what has left a device's buffer.
type mechanism int

const (
	unbuffered mechanism = iota // a unit comes out as it arrives
	laser                       // it names the job of each page
	zebra                       // it tells how many labels it has and, if it is counted, how many it has made
)

// A buffered is a unit that has arrived and is not out.
type buffered struct {
	request
	torn bool
}

func (s *state) bootID() string { return fmt.Sprint(s.restarts) }

// openBuffer completes the answer to OpenDevice.
func (m *model) openBuffer(s *state, f *tray, o device.Opening, answer *device.State) {
	if m.mechanism != zebra {
		return
	}
	answer.Window = 1
	if b := o.Batch; b != nil && answer.Counts {
		answer.Counts = b.Due == 0 || f.counter == b.Counter || f.counter == f.due || m.bug == ignoresDue
		answer.MayHaveRestarted = b.BootID != s.bootID() && m.bug != neverRestarts
	} else {
		answer.Counts, answer.Counter = false, 0
	}
}

// readyBuffer fills in the answer to ReadyDevice.
func (m *model) readyBuffer(s *state, l *driver, r *printer.Result) {
	r.Ready = device.Readiness{Follows: l.op.Follows}
	if m.class(s, l.device) == queue.Counted {
		r.Ready.Counts, r.Ready.Counter = true, l.run.due
	}
	if m.mechanism != zebra {
		return
	}
	r.Ready.SingleLabels, r.Quantity = m.window, func(int) int { return 1 }
	if r.Ready.Counts {
		r.Ready.Labels, r.Ready.BootID = true, s.bootID()
	}
}

// emptiesBuffer makes the moves of the first sheet in a device's buffer.
func (m *model) emptiesBuffer(s *state, device int, emit emit) {
	buffer := s.trays[m.trays[device-1]].buffer
	if len(buffer) == 0 {
		return
	}
	next, rest := buffer[0], buffer[1:]
	t := *s
	m.tray(&t, device).buffer = rest
	m.prints(&t, next.request, next.unit, next.torn)
	emit(m.say("unit %d of job %d comes out", next.unit, next.Work.Job), false, &t)
	if s.repeats > 0 {
		t := *s
		t.repeats--
		m.tray(&t, device).counter++
		emit(m.say("unit %d of job %d is spoiled and counted, and will be repeated", next.unit, next.Work.Job), true, &t)
	}
	// A laser drops only the end of a job.
	if s.drops > 0 && (m.mechanism == zebra || next.unit == next.Work.Units*next.Work.Copies) {
		t := *s
		t.drops--
		m.tray(&t, device).buffer = rest
		emit(m.say("unit %d of job %d is dropped silently", next.unit, next.Work.Job), true, &t)
	}
}

// cutsBuffer lets a device end a driver's connection, and lose the end of what it has acknowledged.
func (m *model) cutsBuffer(s *state, i int, emit emit) {
	l := s.drivers[i]
	if s.lost == 0 || !l.connected() || len(l.run.units) == 0 {
		return
	}
	buffer := s.trays[m.trays[l.device-1]].buffer
	cut := func(kept []buffered, how string) {
		t := *s
		t.lost--
		t.driver(i).disconnect()
		m.tray(&t, l.device).buffer = kept
		emit(m.say("the connection of leader %d breaks, and the device keeps %d of %d sheets%s", l.term, len(kept), len(buffer), how), true, &t)
	}
	cut(buffer, "")
	for n := 0; m.tears && n < len(buffer); n++ {
		cut(buffer[:n], "")
		cut(append(slices.Clone(buffer[:n]), buffered{buffer[n].request, true}), ", the last one torn")
	}
}

// forcedInBuffer reports whether a job was ended by force while it may have been in a buffer.
func (m *model) forcedInBuffer(s *state, job uint64) bool {
	for k, c := range m.facts {
		if s.asked&(1<<k) != 0 && isForced(c) && cmp.Or(c.GetCancel().GetJob(), c.GetHold().GetJob(), c.GetMove().GetJob()) == job {
			return m.mechanism != unbuffered
		}
	}
	return false
}

// checkAhead checks the jobs that are bound to a device together.
func (m *model) checkAhead(s *state, d queue.Drive) {
	inFlight := 0
	for _, w := range d.Ahead() {
		if j := s.node.job(w.Job); j.Device != d.Device {
			s.wrong("R36: job %d is ahead at device %d, and is bound to device %d", j.Id, d.Device, j.Device)
		}
		inFlight += w.Intended - w.Printed
	}
	if w := d.Work; w != nil && inFlight > 0 && inFlight+w.Intended-w.Printed > m.window {
		s.wrong("R36: device %d has more units in flight than its window of %d", d.Device, m.window)
	}
	if n := len(s.trays[m.trays[d.Device-1]].buffer); n > m.window {
		s.wrong("R36: device %d has %d sheets, and the window is %d", d.Device, n, m.window)
	}
}
