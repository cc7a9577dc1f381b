package model

import (
	"fmt"
	"slices"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// This file lets jobs follow each other at an agent (R36).

var errBusy = &device.Trouble{Reason: queue.Offline}

func (r request) wholeJob() bool { return r.Unit.Run.Copies*r.Unit.PerCopy == 1 }

func (r request) shares() bool { return r.wholeJob() || r.Unit.Run.Shares }

// has reports whether the printer has a unit of the attempt.
func (a *agent) has(attempt uint64) bool {
	return slices.ContainsFunc(a.taken[:a.sent], func(r request) bool { return r.Unit.Attempt == attempt })
}

// remember saves that a unit of a job that may share the printer is begun or out.
func (a *agent) remember(r request, out bool) {
	if !r.shares() || !out && unitOf(r.Unit) > 1 {
		return
	}
	mark := device.JobMark{Attempt: r.Unit.Attempt, Out: out && r.Unit.Last}
	if out && !r.Unit.Last {
		mark.Printed = unitOf(r.Unit)
	}
	others := slices.DeleteFunc(slices.Clone(a.recent), func(m device.JobMark) bool { return m.Attempt == r.Unit.Attempt })
	a.recent = append(others, mark)
}

func nameRecent(d *ident, recent []device.JobMark) {
	d.num(uint64(len(recent)))
	for _, m := range recent {
		d.index(m.Attempt)
		d.flag(m.Out)
		d.num(uint64(m.Printed))
	}
}

// follow is take while the printer has jobs that may share it. A further job begins at once or not at all.
func (m *model) follow(f *tray, r request) printer.Result {
	switch last := f.taken[len(f.taken)-1].Unit; {
	case r.Unit.Attempt < last.Attempt:
		return printer.Result{ID: r.ID, Err: fmt.Errorf("%w: the attempt is over", device.ErrRefused)}
	case r.Unit.Attempt == last.Attempt:
	case f.sent == m.window, f.sent < len(f.taken), !last.Last, unitOf(r.Unit) > 1:
		return printer.Result{ID: r.ID, Err: errBusy}
	default:
		f.taken, f.sent, f.shared = append(slices.Clip(f.taken), r), f.sent+1, true
		f.remember(r, false)
	}
	var in device.Intake
	if !r.wholeJob() {
		in = m.join(f, r)
	}
	if in.Room = 1; f.taken[f.sent-1].Unit.Last && f.sent == len(f.taken) {
		in.Room = m.window
	}
	return printer.Result{ID: r.ID, Intake: in}
}

// await answers a request for news of a job ahead.
func (t *tray) await(r request) printer.Result {
	u := r.Unit
	err := t.Check(u.Token, u.Epoch)
	if err == nil && !t.has(u.Attempt) && !slices.Contains(t.recent, device.JobMark{Attempt: u.Attempt, Out: true}) {
		err = fmt.Errorf("%w: nobody can say whether it came out", device.ErrRefused)
	}
	return printer.Result{ID: r.ID, Err: err}
}

// skipsJob makes the move in which an agent's printer leaves out a job, and goes on with the next.
func (m *model) skipsJob(s *state, emit emit) {
	if f := s.trays[0]; s.drops == 0 || f.sent < 2 || !f.shared || !f.taken[0].Unit.Last {
		return
	}
	t := *s
	t.drops--
	f := m.tray(&t, siteDevice)
	r := f.taken[0]
	f.taken, f.sent, f.confused = f.taken[1:], f.sent-1, true
	emit(m.say("the printer skips %v", r), true, &t)
}

// forcedAtAgent reports whether a job that may share an agent's printer was ended by force, and the agent has yet to answer to that.
func (m *model) forcedAtAgent(s *state, r request) bool {
	return r.shares() && s.node.drives[r.device-1].CalledOff && ending(s.node.job(r.Unit.Job), r.Unit.Attempt) == "in-doubt"
}
