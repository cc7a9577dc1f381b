package model

import (
	"errors"
	"slices"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// A run is what a driver knows of its connection to a device with a buffer.
type run struct {
	units []request // sent, and not reported yet
	due   uint64    // the counter once they are out
	lost  uint64    // the last attempt ahead that was reported to be in doubt
}

const errDropped = device.Lost("dropped")

func (l *driver) connected() bool { return l.connection != queue.Token{} }

func (l *driver) disconnect() { l.connection, l.run, l.ident = queue.Token{}, run{}, nil }

// taken returns the last unit of the window that the device has acknowledged.
func (l *driver) taken() int { return l.op.From + l.sent }

func (l *driver) hasSentAll() bool { return l.taken() == l.op.Work.Units*l.op.Work.Copies }

// mayEnd reports whether the window needs no further unit. It may leave those that joined it to the next one.
func (l *driver) mayEnd() bool { return l.stopping || l.taken() >= l.op.To }

// owns reports whether a unit is of the window under way, and not a job ahead.
func (l *driver) owns(r request) bool { return l.sent > 0 && r.Work.Attempt == l.op.Work.Attempt }

func (m *model) progress(l *driver) device.Sent {
	sent := device.Sent{Whole: l.taken(), Out: l.heard, Slides: l.op.MaySlide}
	if l.op.MayPass && l.hasSentAll() && !l.stopping {
		sent.Room = m.window
	}
	return sent
}

// readyToFollow makes the moves of a ReadyDevice with Follows.
func (m *model) readyToFollow(s *state, i int, emit emit) {
	l := s.drivers[i]
	t, r := *s, printer.Result{ID: l.op.ID}
	if len(l.run.units) > 0 {
		m.readyBuffer(s, l, &r)
	}
	m.answered(&t, i, r)
	emit(m.say("leader %d asks whether job %d can follow: %v", l.term, l.op.Work.Job, r.Ready.Follows), false, &t)
	if s.lost == 0 || !r.Ready.Follows {
		return
	}
	for _, err := range []error{nil, errors.New("its document is not here yet")} {
		t := *s
		t.lost--
		m.answered(&t, i, printer.Result{ID: l.op.ID, Err: err})
		emit(m.say("leader %d cannot let job %d follow: %v", l.term, l.op.Work.Job, err), true, &t)
	}
}

// fillsBuffer makes the moves of a SendWindow or AwaitAhead.
func (m *model) fillsBuffer(s *state, i int, emit emit) {
	l := s.drivers[i]
	move := func(label string, change func(*state, *driver)) {
		t := *s
		change(&t, t.driver(i))
		emit(m.say("leader %d, job %d after %d units: %s", l.term, l.op.Work.Job, l.taken(), label), t.remainingFaults != s.remainingFaults, &t)
	}
	if !l.connected() {
		move("the connection is gone", func(t *state, _ *driver) { m.endWindow(t, i, device.ErrUnclear) })
		if l.sent == 0 {
			move("the connection is gone, and it shows", func(t *state, _ *driver) { m.endWindow(t, i, device.ErrUnreachable) })
		}
		return
	}
	if l.taken() < l.to && !l.stopping {
		m.sendsUnit(s, i, move)
	}
	if l.passes && m.progress(l).Room > 1 {
		move("it makes way", func(t *state, l *driver) { m.answered(t, i, printer.Result{ID: l.op.ID, Sent: m.progress(l)}) })
	}
	if len(l.run.units) > 0 {
		m.hears(s, i, move)
	} else if l.mayEnd() {
		move("the window ends", func(t *state, _ *driver) { m.endWindow(t, i, nil) })
	}
}

// A windowMove makes one move. change gets copies of the state and of the driver.
type windowMove func(label string, change func(*state, *driver))

// sendsUnit makes the moves of the next unit.
func (m *model) sendsUnit(s *state, i int, move windowMove) {
	move("the next arrives", func(t *state, l *driver) {
		m.arrives(t, l, false)
		l.sent++
		l.core.Progress(l.op.ID, m.progress(l))
		m.step(l)
	})
	if s.damaged > 0 && len(s.drivers[i].run.units) == 0 {
		move("the next cannot be read", func(t *state, _ *driver) {
			t.damaged--
			m.endWindow(t, i, printer.ErrDocumentDamaged)
		})
	}
	if s.lost == 0 {
		return
	}
	cut := func(label string, change func(*state, *driver)) {
		move(label, func(t *state, l *driver) {
			t.lost--
			change(t, l)
			m.endWindow(t, i, device.ErrUnclear)
		})
	}
	cut("cut before the next", func(*state, *driver) {})
	cut("cut after the next", func(t *state, l *driver) { m.arrives(t, l, false) })
	if m.mechanism == laser {
		cut("cut inside the next", func(t *state, l *driver) { m.arrives(t, l, true) })
		return
	}
	// Each further label of a run begins by voiding the due count, and ends by setting it.
	due := s.trays[m.trays[s.drivers[i].device-1]].due
	if len(s.drivers[i].run.units) > 0 && m.bug != keepsDue {
		due = 0
	}
	cut("cut inside the next", func(t *state, l *driver) { m.tray(t, l.device).due = due })
	cut("cut between the next and its due count", func(t *state, l *driver) {
		m.arrives(t, l, false)
		m.tray(t, l.device).due = due
	})
}

// arrives puts the next unit into the buffer.
func (m *model) arrives(s *state, l *driver, torn bool) {
	w, r := l.op.Work, request{l.device, l.op, l.taken() + 1}
	if shown := workOf(l.shown, w.Job); !l.void && (shown == nil || shown.Attempt != w.Attempt) {
		s.wrong("R15: unit %d of attempt %d is sent, and the leader knows that it has ended", r.unit, w.Attempt)
	}
	if s.successor == nil && s.entitlements[w.Job-1].announcedOf(w.Attempt) < r.unit {
		s.wrong("inv 8: unit %d of job %d is sent, and was not announced", r.unit, w.Job)
	}
	f := m.tray(s, l.device)
	f.buffer = append(slices.Clip(f.buffer), buffered{r, torn})
	l.run = run{append(slices.Clip(l.run.units), r), l.run.due + 1, l.run.lost}
	if m.mechanism == zebra && f.class == queue.Counted {
		f.due = l.run.due
	}
}

// hears lets a driver learn about units that have left the buffer.
func (m *model) hears(s *state, i int, move windowMove) {
	l := s.drivers[i]
	f, first := s.trays[m.trays[l.device-1]], l.run.units[0]
	switch {
	case len(f.buffer) >= len(l.run.units):
	case m.mechanism == laser && s.whole(first.Work.Job, first.Work.Attempt, first.unit) == 0:
		move("the oldest job has ended without its page", func(t *state, _ *driver) { m.reports(t, i, 1, false) })
	case m.mechanism == laser, f.class == queue.Blind, f.counter+uint64(len(f.buffer)) == l.run.due:
		move("the oldest sheet is reported", func(t *state, _ *driver) { m.reports(t, i, 1, true) })
	case len(f.buffer) == 0 && l.mayEnd():
		move("the printer is idle, and its count decides", func(t *state, l *driver) {
			repeated := f.counter > l.run.due
			l.run.due, l.to = f.counter, l.taken()
			if m.reports(t, i, len(l.run.units), repeated); t.drivers[i].op == s.drivers[i].op {
				m.endWindow(t, i, nil)
			}
		})
	}
}

// reports tells the core that the oldest n units are out, or else that they are in doubt.
func (m *model) reports(s *state, i, n int, out bool) {
	l := s.driver(i)
	for _, r := range l.run.units[:n] {
		switch {
		case r.Work.Attempt == l.run.lost:
		case l.owns(r) && out:
			l.heard = r.unit
		case l.owns(r):
			m.endWindow(s, i, errors.Join(device.ErrUnclear, errDropped))
			return
		case out && r.unit < r.Work.Units*r.Work.Copies:
			l.core.AheadReported(l.op.ID, r.Work.Attempt, device.Outcome{Out: r.unit})
		case out:
			l.core.AheadReported(l.op.ID, r.Work.Attempt, device.Outcome{End: device.Completed, Out: r.unit})
		default:
			l.run.lost = r.Work.Attempt
			l.core.AheadReported(l.op.ID, r.Work.Attempt, device.Outcome{End: device.Aborted, Out: r.unit - 1, Detail: string(errDropped)})
		}
	}
	if l.run.units = l.run.units[n:]; len(l.run.units) == 0 && l.mayEnd() && (l.hasSentAll() || l.stopping || !l.op.MaySlide) {
		m.endWindow(s, i, nil)
		return
	}
	l.core.Progress(l.op.ID, m.progress(l))
	m.step(l)
}

// endWindow ends the operation. Only a further window of the same job keeps the connection.
func (m *model) endWindow(s *state, i int, err error) {
	l := s.driver(i)
	sent := m.progress(l)
	sent.Counter, sent.Unclear = l.run.due, errors.Is(err, device.ErrUnclear)
	sent.Broken = sent.Unclear && m.mechanism == laser
	if err != nil || l.op.Follows && l.sent == 0 || l.hasSentAll() || l.stopping {
		l.disconnect()
	}
	m.answered(s, i, printer.Result{ID: l.op.ID, Sent: sent, Err: err})
}
