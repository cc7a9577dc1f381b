package model

import (
	"fmt"
	"slices"

	"printq/printer"
	"printq/printer/device"
)

// This file has the agent of a site, which is a fence in front of a printer. site_test.go has what may happen to it.

// An agent is what a tray at a site has beside its fence, whose mark is the last unit that the printer has confirmed.
type agent struct {
	taken    []request        // not confirmed yet
	sent     int              // how many of them the printer may have; this is on disk
	unopened bool             // no token was opened since it started
	cutOff   bool             // its line is down
	confused bool             // it has lost track of a unit or of its disk, so a doubt is in order
	shared   bool             // a job has followed another since the printer was idle
	recent   []device.JobMark // on disk

	oldDisk   *device.Fence
	oldRecent []device.JobMark
}

func (a *agent) name(d *ident) {
	d.num(uint64(len(a.taken)))
	for _, r := range a.taken {
		d.index(r.Unit.Attempt)
		d.num(uint64(unitOf(r.Unit)))
	}
	d.num(uint64(a.sent))
	d.flag(a.unopened)
	d.flag(a.cutOff)
	d.flag(a.confused)
	d.flag(a.shared && a.sent > 0)
	nameRecent(d, a.recent)
	if d.flag(a.oldDisk != nil); a.oldDisk != nil {
		nameFence(d, a.oldDisk)
		nameRecent(d, a.oldRecent)
	}
}

// flight returns the units that the printer may have. The last one may not have arrived whole.
func (a *agent) flight() device.Flight {
	from := unitOf(a.taken[0].Unit) - 1
	return device.Flight{From: from, Whole: from + a.sent - 1, Sent: from + a.sent}
}

// confirm saves that a unit is out.
func (t *tray) confirm(r request) {
	u := r.Unit
	t.Mark = device.Mark{Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, Closed: u.Last}
	t.remember(r, true)
}

// onDisk returns the fence that the agent would find after a restart.
func (m *model) onDisk(f *tray) device.Fence {
	disk := f.Fence
	if f.sent == 0 || m.bug == savesLate {
		return disk
	}
	last := f.sent - 1
	if m.bug == savesFirstOnly {
		last = 0
	}
	if a := f.taken[last].Unit.Attempt; a != disk.Mark.Attempt {
		disk.Mark = device.Mark{Attempt: a}
	}
	if disk.Mark.Unclear = true; last > 0 && !f.shared {
		flight := f.flight()
		disk.Mark.Further = flight.Further(flight.From)
	} else if f.shared {
		disk.Mark.Further = last - slices.IndexFunc(f.taken, func(r request) bool { return r.Unit.Attempt == disk.Mark.Attempt })
	}
	return disk
}

// askAgent lets a request arrive. If it has to wait for the printer, it is not answered, and can arrive again.
func (m *model) askAgent(s *state, r request) (result printer.Result, answered bool) {
	result, answered = m.serveAgent(s, r)
	if f := s.trays[0]; r.Kind == printer.OpenDevice {
		result.State.Recent = f.recent
	} else if !f.unopened && r.Token == f.High {
		result.Recent = f.recent
	}
	return result, answered
}

func (m *model) serveAgent(s *state, r request) (_ printer.Result, answered bool) {
	f := m.tray(s, r.device)
	switch {
	case r.Kind != printer.OpenDevice && f.unopened && m.bug != staysOpen:
		return printer.Result{ID: r.ID, Err: fmt.Errorf("%w: the agent has restarted", device.ErrRefused)}, true
	case r.Kind == printer.PrintUnit:
		return m.take(f, r)
	case r.Kind == printer.AwaitJob:
		return f.await(r), true
	case r.Token.Less(f.High):
		return m.do(s, r), true
	}
	if r.Kind == printer.OpenDevice || len(f.taken) > 0 && r.Closing.Attempt >= f.taken[0].Unit.Attempt {
		f.taken = f.taken[:f.sent]
	}
	if len(f.taken) > 0 && m.bug != answersEarly {
		return printer.Result{}, false
	}
	f.unopened = f.unopened && r.Kind != printer.OpenDevice
	return m.do(s, r), true
}

// take is askAgent for a unit.
func (m *model) take(f *tray, r request) (result printer.Result, answered bool) {
	u, next := r.Unit, f.Fence
	if err := next.Check(u.Token, u.Epoch); err != nil {
		return printer.Result{ID: r.ID, Err: err}, true
	}
	if f.sent > 0 && f.taken[0].shares() && r.shares() {
		return m.follow(f, r), true
	}
	inRun := u.Run.Copies > 0
	if inRun && len(f.taken) > 0 && f.taken[0].Unit.Attempt == u.Attempt {
		return printer.Result{ID: r.ID, Intake: m.join(f, r)}, f.sent > 0
	}
	verdict, err := next.Print(pageOf(u))
	if verdict == device.Prints && len(f.taken) == 0 {
		f.taken, f.shared = []request{r}, false
	}
	result = printer.Result{ID: r.ID, Err: err}
	if inRun && f.Mark.Attempt == u.Attempt {
		out := f.Mark.Units(u.PerCopy)
		if result.Intake = (device.Intake{Out: out, Taken: out}); !f.Mark.Closed && !f.Mark.Unclear {
			result.Err = nil // it leaves a gap after units that were dropped
		}
	}
	return result, verdict != device.Prints
}

// join offers a unit to the run under way (R37).
func (m *model) join(f *tray, r request) device.Intake {
	first := slices.IndexFunc(f.taken, func(x request) bool { return x.Unit.Attempt == r.Unit.Attempt })
	out := unitOf(f.taken[first].Unit) - 1
	if next := out + len(f.taken) - first + 1; f.hasRoom() && (unitOf(r.Unit) == next || m.bug == takesGap && unitOf(r.Unit) > next) {
		f.taken = append(slices.Clip(f.taken), r)
	}
	in := device.Intake{Out: out, Taken: out + len(f.taken) - first}
	if !f.hasRoom() {
		in.Taken--
	}
	if m.bug == sentIsOut {
		in.Out += f.sent
	}
	return in
}

// maxHeld is how many unsent units an agent holds.
const maxHeld = 2

func (a *agent) hasRoom() bool {
	return a.sent > 0 && len(a.taken)-a.sent < maxHeld && !a.taken[len(a.taken)-1].Unit.Last
}

// feeds makes the moves between an agent and its printer.
func (m *model) feeds(s *state, d int, emit emit) {
	f := s.trays[m.trays[d-1]]
	if f.sent < len(f.taken) && s.lapses > 0 {
		t := *s
		t.lapses--
		m.tray(&t, d).taken = f.taken[:f.sent]
		emit(m.say("the agent drops the units that it has not sent"), true, &t)
	}
	if f.sent < min(len(f.taken), max(m.window, 1)) {
		t := *s
		m.tray(&t, d).sent++
		m.tray(&t, d).remember(f.taken[f.sent], false)
		emit(m.say("the agent sends %v", f.taken[f.sent]), false, &t)
	}
	if f.sent > 0 {
		t, r := *s, f.taken[0]
		f := m.tray(&t, d)
		m.comesOut(&t, f, r)
		f.confirm(r)
		f.taken, f.sent = f.taken[1:], f.sent-1
		emit(m.say("the printer confirms %v", r), false, &t)
	}
}

// losesPrinter calls then for each way in which an agent's connection to its printer can end: any number of the units that were sent come out.
func (m *model) losesPrinter(s *state, d int, then func(t *state, f *tray, out int)) {
	for out := range s.trays[m.trays[d-1]].sent + 1 {
		t := *s
		f := m.tray(&t, d)
		for _, r := range f.taken[:out] {
			m.comesOut(&t, f, r)
		}
		if !m.counterDecides(f, out) {
			f.Fence, f.confused = m.onDisk(f), f.confused || f.sent > 0
		}
		f.taken, f.sent = nil, 0
		then(&t, f, out)
	}
}

// counterDecides moves the mark if the printer's page counter, which has risen by that much, leaves no doubt.
func (m *model) counterDecides(f *tray, rise int) bool {
	if !m.slides || f.sent == 0 || f.shared {
		return false
	}
	flight := f.flight()
	units, certain := flight.Pages(flight.From, uint64(rise), 1)
	f.confused = f.confused || f.taken[0].shares() && units < flight.Sent // the log may have the job ahead already
	if f.taken[0].wholeJob() {                                            // a label count decides either way, but the log may have the job ahead already
		units, certain = flight.Labels(0, uint64(rise))
		f.confused = f.confused || rise == 0
	}
	if certain && units > flight.From {
		f.confirm(f.taken[units-flight.From-1])
	}
	return certain
}

// discards makes the moves in which a request calls off the units that are in the printer.
func (m *model) discards(s *state, r request, emit emit) {
	f := s.trays[m.trays[r.device-1]]
	c := r.Closing
	unwanted := func(x request) bool {
		earlier := x.Unit.Attempt < c.Attempt && (c.Force || !x.shares())
		return c.Discard && (x.Unit.Attempt == c.Attempt || earlier) || x.shares() && (r.Opening.Force || r.Opening.Unwanted == x.Unit.Attempt)
	}
	if r.Token.Less(f.High) || !slices.ContainsFunc(f.taken[:f.sent], unwanted) {
		return
	}
	m.losesPrinter(s, r.device, func(t *state, _ *tray, out int) {
		emit(m.say("%v stops the printer after %d more units", r, out), false, t)
	})
}
