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
	taken    []request // not confirmed yet
	sent     int       // how many of them the printer may have; this is on disk
	unopened bool      // no token was opened since it started
	cutOff   bool      // its line is down
	confused bool      // it has lost track of a unit or of its disk, so a doubt is in order
	oldDisk  *device.Fence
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
	if d.flag(a.oldDisk != nil); a.oldDisk != nil {
		nameFence(d, a.oldDisk)
	}
}

// onDisk returns the fence that the agent would find after a restart.
func (m *model) onDisk(f *tray) device.Fence {
	disk := f.Fence
	if f.sent == 0 || m.bug == savesLate {
		return disk
	}
	if a := f.taken[0].Unit.Attempt; a != disk.Mark.Attempt {
		disk.Mark = device.Mark{Attempt: a}
	}
	disk.Mark.Unclear = true
	return disk
}

// askAgent lets a request arrive. If it has to wait for the printer, it is not answered, and can arrive again.
func (m *model) askAgent(s *state, r request) (_ printer.Result, answered bool) {
	f := m.tray(s, r.device)
	switch {
	case r.Kind != printer.OpenDevice && f.unopened && m.bug != staysOpen:
		return printer.Result{ID: r.ID, Err: fmt.Errorf("%w: the agent has restarted", device.ErrRefused)}, true
	case r.Kind == printer.PrintUnit:
		return m.take(f, r)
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
func (m *model) take(f *tray, r request) (_ printer.Result, answered bool) {
	next, verdict := f.Fence, device.Refused
	err := next.Check(r.Token, r.Unit.Epoch)
	if err == nil {
		verdict, err = next.Print(pageOf(r.Unit))
	}
	if verdict == device.Prints && len(f.taken) == 0 {
		f.taken = []request{r}
	}
	return printer.Result{ID: r.ID, Err: err}, verdict != device.Prints
}

// feeds makes the moves between an agent and its printer.
func (m *model) feeds(s *state, d int, emit emit) {
	f := s.trays[m.trays[d-1]]
	if f.sent < len(f.taken) {
		t := *s
		m.tray(&t, d).sent++
		emit(m.say("the agent sends %v", f.taken[f.sent]), false, &t)
	}
	if f.sent > 0 {
		t, r := *s, f.taken[0]
		f := m.tray(&t, d)
		m.comesOut(&t, f, r)
		f.Mark = device.Mark{Attempt: r.Unit.Attempt, Copy: r.Unit.Copy, Page: r.Unit.Page, Closed: r.Unit.Last}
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
		f.Fence, f.confused = m.onDisk(f), f.confused || f.sent > 0
		f.taken, f.sent = nil, 0
		then(&t, f, out)
	}
}

// discards lets a request stop the units that the printer has, if it calls them off.
func (m *model) discards(s *state, r request, emit emit) {
	f := s.trays[m.trays[r.device-1]]
	if !r.Closing.Discard || r.Token.Less(f.High) || !slices.ContainsFunc(f.taken[:f.sent], func(x request) bool { return x.Unit.Attempt <= r.Closing.Attempt }) {
		return
	}
	m.losesPrinter(s, r.device, func(t *state, _ *tray, out int) {
		emit(m.say("%v stops the printer after %d more units", r, out), false, t)
	})
}
