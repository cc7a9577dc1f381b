package model

import (
	"crypto/sha256"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has the line to a site, and the faults of its agent (R23, R24). The site has the first device.

const (
	siteName   = "shop"
	siteDevice = 1
)

var errNoTunnel = &device.Trouble{Reason: queue.WaitsForSite}

// printerOff is the answer of an agent that cannot reach its printer.
type printerOff struct{}

func (printerOff) Error() string { return "the printer is off" }
func (printerOff) Unwrap() error { return device.ErrUnreachable }
func (printerOff) PrinterOff()   {}

func (m *model) atSite(device int) bool { return m.site && device == siteDevice }

// enroll returns the commands by which the site's nth agent joins, from 0.
func enroll(n int) commands {
	code := sha256.Sum256([]byte{byte(n)})
	return commands{
		{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: siteName, Sha256: code[:], Expires: 3 * clock, Renew: n > 0}}},
		{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: code[:], Key: code[:]}}},
	}
}

func (n *node) site(value []byte) {
	r := &queue.Site{}
	must(proto.Unmarshal(value, r))
	n.absent = r.AbsentSince != 0
	n.ident.flag(n.absent)
	n.ident.text(string(r.Invitation[:1]))
	n.ident.flag(r.Expires != 0)
}

// crossesLine makes the moves of a leader's request to the agent.
func (m *model) crossesLine(s *state, i int, emit emit) {
	l, t := s.drivers[i], *s
	r := request{device: l.device, Operation: l.op}
	if s.trays[0].cutOff {
		m.answered(&t, i, printer.Result{ID: r.ID, Err: errNoTunnel, Unsent: r.Kind == printer.PrintUnit})
		emit(m.say("leader %d has no tunnel for %v", l.term, r), false, &t)
		return
	}
	if answer, ok := m.askAgent(&t, r); ok {
		m.answered(&t, i, answer)
		emit(m.say("%v", exchange{r, l.term, answer}), false, &t)
	} else {
		l := t.driver(i)
		l.arrived, l.ident = true, nil
		emit(m.say("%v waits at the agent", r), false, &t)
	}
	m.discards(s, r, emit)
	if l.arrived && r.Kind == printer.PrintUnit && !s.old(l) && s.asked != 0 { // otherwise the leader only repeats it
		t := *s
		m.answered(&t, i, printer.Result{ID: r.ID, Err: errBusy})
		emit(m.say("the agent tells leader %d to ask again about %v", l.term, r), false, &t)
	}
	if s.lost > 0 && r.Kind == printer.PrintUnit && len(s.trays[0].taken) == 0 {
		t := *s
		t.lost--
		m.answered(&t, i, printer.Result{ID: r.ID, Err: printerOff{}})
		emit(m.say("the printer is off for %v", r), true, &t)
	}
	if f := s.trays[0]; s.lost > 0 && r.shares() && f.sent > 0 && !f.has(r.Unit.Attempt) {
		t := *s
		t.lost--
		m.answered(&t, i, printer.Result{ID: r.ID, Err: errBusy})
		emit(m.say("%v cannot follow", r), true, &t)
	}
	if s.damaged > 0 && !l.arrived && r.Kind == printer.PrintUnit {
		t := *s
		t.damaged--
		m.answered(&t, i, printer.Result{ID: r.ID, Err: printer.ErrDocumentDamaged})
		emit(m.say("leader %d cannot read the document of %s", l.term, r), true, &t)
	}
	if s.cuts > 0 {
		t := *s
		t.send(r)
		t.driver(i).arrived = true
		m.cutLine(&t)
		emit(m.say("the line is cut, and holds %v", r), true, &t)
	}
}

func (m *model) cutLine(s *state) {
	s.cuts--
	m.tray(s, siteDevice).cutOff = true
	m.endTunnels(s)
}

// endTunnels fails the requests that wait at the agent.
func (m *model) endTunnels(s *state) {
	for i, l := range s.drivers {
		if l.arrived {
			m.answered(s, i, printer.Result{ID: l.op.ID, Err: errNoTunnel, Unsent: m.bug == cutIsUnsent})
		}
	}
}

// siteMoves makes the moves of the line, the agent and its printer.
func (m *model) siteMoves(s *state, emit emit) {
	f := s.trays[0]
	m.feeds(s, siteDevice, emit)
	m.skipsJob(s, emit)
	if t := *s; f.cutOff {
		m.tray(&t, siteDevice).cutOff = false
		emit(m.say("the line is back"), false, &t)
	} else if s.cuts > 0 {
		m.cutLine(&t)
		emit(m.say("the line is cut"), true, &t)
	}
	if m.absence && f.cutOff != s.node.absent {
		t, news := *s, &queuepb.ObserveSites{Back: []string{siteName}}
		if f.cutOff {
			news.Absent, news.Back = news.Back, nil
		}
		m.commit(&t, &queuepb.Command{Term: s.node.term, Body: &queuepb.Command_ObserveSites{ObserveSites: news}})
		emit(m.say("the leader observes %v", news), f.cutOff, &t)
	}
	if s.kills > 0 {
		m.killsAgent(s, func(t *state, _ *tray, out int) {
			t.kills--
			emit(m.say("the agent restarts; %d more units come out", out), true, t)
		})
	}
	if s.renewals > 0 {
		m.renews(s, emit)
	}
	if s.rollbacks > 0 {
		m.rollsBack(s, emit)
	}
}

// killsAgent is losesPrinter for the end of the agent's process.
func (m *model) killsAgent(s *state, then func(t *state, f *tray, out int)) {
	m.losesPrinter(s, siteDevice, func(t *state, f *tray, out int) {
		f.unopened = true
		t.late = slices.DeleteFunc(slices.Clone(t.late), func(r request) bool { return r.device == siteDevice })
		m.endTunnels(t)
		then(t, f, out)
	})
}

// renews replaces the agent by one with new data.
func (m *model) renews(s *state, emit emit) {
	m.killsAgent(s, func(t *state, f *tray, out int) {
		m.wipe(f)
		for _, c := range enroll(t.renewals) {
			m.commit(t, c)
		}
		t.renewals--
		emit(m.say("a new agent joins; %d more units of the old one come out", out), true, t)
	})
}

// rollsBack copies the agent's disk, and later restarts the agent from the copy.
func (m *model) rollsBack(s *state, emit emit) {
	if s.trays[0].oldDisk == nil {
		t := *s
		f := m.tray(&t, siteDevice)
		f.oldDisk, f.oldRecent = new(m.onDisk(f)), f.recent
		emit(m.say("somebody copies the agent's disk"), true, &t)
		return
	}
	m.killsAgent(s, func(t *state, f *tray, out int) {
		t.rollbacks--
		f.recent = f.oldRecent
		f.Fence, f.served, f.oldDisk, f.confused = *f.oldDisk, f.oldDisk.High, nil, true
		if m.anyRollback || !t.hidesPaper(f) {
			emit(m.say("the agent restarts from the copy; %d more units come out", out), true, t)
		}
	})
}

// hidesPaper reports whether there is paper beyond a device's mark, and the log has recorded none of it. Nobody can notice that.
func (s *state) hidesPaper(f *tray) (hides bool) {
	for _, p := range f.paper {
		j := s.node.job(p.job)
		if p.attempt < f.Mark.Attempt || p.attempt == f.Mark.Attempt && p.unit <= f.Mark.Units(int(j.Units)) {
			continue
		}
		if a := find(j, p.attempt); a != nil && (p.unit <= int(a.Printed) || a.Outcome == "" && p.unit <= int(j.Printed)) {
			return false
		}
		if slices.ContainsFunc(s.node.drives[0].Ahead(), func(w *queue.Work) bool { return w.Attempt == p.attempt && p.attempt > f.Mark.Attempt }) {
			return false
		}
		hides = true
	}
	return hides
}

// doubtedAtSite checks that no line and no leader causes a doubt (invariant 15), and that a restart costs no more than the printer had.
func (m *model) doubtedAtSite(s *state, j *queue.Job, c *queuepb.Command) {
	f, from, last := s.trays[0], doubtful(j), lastDoubtful(j)
	switch {
	case isForced(c), f.Epoch != first, s.rollbacks < m.rollbacks:
	case !f.confused:
		s.wrong("inv 15: job %d is in doubt, and the agent has not lost track of it", j.Id)
	case int(last-from) >= max(m.window, 1):
		s.wrong("inv 8: units %d to %d of job %d are in doubt, which is more than the agent's window", from, last, j.Id)
	}
	s.entitled(j.Id).doubted |= 1<<last - 1<<(from-1)
}
