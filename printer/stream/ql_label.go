package stream

import (
	"cmp"
	"errors"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/ql"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
)

// This file follows a label through a Brother QL. Each unit is one label.

// qlBlindTime replaces ql.StartTime with confirm=off, where every label may take that long.
const qlBlindTime = 10 * time.Second

// qlBacklog is how much printing a QL without status may have left when it gets another label. It is less than the wait before a reset.
const qlBacklog = ql.StartTime / 2

const errNotSeen = device.Lost("the printer was not seen to print the label (if labels always come out, add confirm=off to the device URI)")

// seesLabels reports whether a label counts as sent only after the QL was seen to print it.
func (o *Options) seesLabels() bool { return o.asksQL() && !o.noConfirm }

// resetQL returns the reset before an attempt's first label, or nil. A reset drops a torn label, but also whole ones. So a printer
// that may still hold sent labels is reset only after a doubt.
func (s *sending) resetQL(number int) []byte {
	if o, j := &s.d.o, s.w.Job; o.speaksQL() && number == j.Start+1 && (o.seesLabels() || j.Torn) {
		return []byte(ql.Reset)
	}
	return nil
}

// awaitSentLabels gives such a printer time to print those labels before the reset.
func (s *sending) awaitSentLabels() error {
	if s.d.o.seesLabels() || s.resetQL(s.w.From+1) == nil {
		return nil
	}
	return s.pauseUntil(time.Now().Add(max(ql.StartTime, time.Until(s.d.roll.idleAt))))
}

// pacesQL reports whether only an estimate can limit the labels that wait in a QL.
func (o *Options) pacesQL() bool { return o.speaksQL() && !o.asksQL() && !o.spooled }

// limitBacklog waits after a label until such a printer should have no more than qlBacklog left.
func (s *sending) limitBacklog() error {
	if !s.d.o.pacesQL() {
		return nil
	}
	r := &s.d.roll
	r.idleAt, s.paced = time.Now().Add(max(0, time.Until(r.idleAt))+s.paced.PrintTime), ql.Scanner{}
	if err := s.pauseUntil(r.idleAt.Add(-qlBacklog)); !errors.Is(err, errStopped) { // the label is whole, so a stop must not put it in doubt
		return err
	}
	return nil
}

func (s *sending) pauseUntil(end time.Time) error {
	for time.Now().Before(end) {
		s.progress.advance() // the printer is not stalled
		if err := cmp.Or(s.check(), wait.Sleep(s.ctx, writeSlice)); err != nil {
			return err
		}
		if s.stopping() {
			return errStopped
		}
	}
	return nil
}

func (p *stateWatcher) shortfall() error { return p.loss }

// restedAt reports whether, at time t, the label has begun or is overdue.
func (p *stateWatcher) restedAt(s *sending, t time.Time) bool {
	rest := t.Sub(s.progress.advanced)
	return s.ql == nil || !p.started.IsZero() || rest >= ql.StartTime || p.d.o.noConfirm && rest >= qlBlindTime
}

// missesLabel reports whether a QL has yet to show that it prints the label.
func (p *stateWatcher) missesLabel() bool { return p.d.o.seesLabels() && p.started.IsZero() }

// lossAtQL returns why an answer puts the unit in doubt, or nil. A QL discards its buffer at any error.
func (p *stateWatcher) lossAtQL(now dialect.State) error {
	unreported := p.fetch == nil && p.status.Busy && !now.Busy && !p.answered() // it had to be asked for the end of the label
	switch {
	case now.Stopped():
		return device.Lost("the printer has stopped during a label, and may have dropped it: " + now.String())
	case now.QL != p.status.QL, p.away() && !now.Busy, unreported:
		return device.Lost("the printer was not seen to finish the label: it may have restarted")
	}
	return nil
}

// pollQL reports whether the printer may be asked now. On USB, it must get nothing while it prints.
func (p *stateWatcher) pollQL(s *sending) bool {
	if p.status.Busy && time.Since(p.started) < 2*labelTime {
		motion.Note(s.ctx)
	}
	switch {
	case p.fetch != nil:
		return true
	case p.status.Busy:
		return min(time.Since(p.heard), time.Since(s.lastWrite)) >= idleLimit
	}
	return p.restedAt(s, time.Now())
}
