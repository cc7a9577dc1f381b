package model

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// An emit receives the state that a move leads to. A fault is a move that need not happen for the jobs to end.
type emit func(label string, fault bool, s *state)

// next makes every possible move.
func (m *model) next(s *state, emit emit) {
	if int(s.node.term-s.successor.skippedTerms()) < m.terms {
		t := *s
		m.apply(&t, s.node.term+1, nil)
		m.begin(&t)
		emit(m.say("a leader of term %d; the old one goes on", t.node.term), true, &t)
	}
	for i, l := range s.drivers {
		if !m.over(s, l) {
			m.drives(s, i, l, emit)
		}
	}
	for k, r := range s.late {
		if m.spent(s, r.device, r.Token) {
			continue
		}
		t := *s
		t.late = slices.Delete(slices.Clone(s.late), k, k+1)
		if m.class(s, r.device) != queue.Fenced {
			m.arrivesLate(&t, r)
			emit(m.say("late: %v", r), false, &t)
			continue
		}
		if m.atSite(r.device) {
			m.discards(&t, r, emit)
			m.askAgent(&t, r)
			emit(m.say("late: %v", r), false, &t)
			continue
		}
		answered := m.do(&t, r)
		emit(m.say("late: %v", exchange{r, 0, answered}), false, &t)
	}
	for k, c := range m.facts {
		if s.asked&(1<<k) != 0 && c.Key == "" { // a request with a key may be repeated
			continue
		}
		if m.orderly && s.successor != nil {
			break
		}
		t := *s
		t.asked |= 1 << k
		if m.commit(&t, s.asDecision(c)) {
			if t.asked == s.asked {
				t.wrong("inv 17: %s has an effect again", said{c})
			}
			emit(m.say("a client asks: %s", said{c}), false, &t)
		}
	}
	m.losesMark(s, emit)
	m.restores(s, emit)
	m.makesCluster(s, emit)
	m.recovers(s, emit)
	if m.site {
		m.siteMoves(s, emit)
	}
	if m.streams {
		m.deviceMoves(s, emit)
	}
}

// drives makes the moves of one driver.
func (m *model) drives(s *state, i int, l *driver, emit emit) {
	for k := range l.pending {
		m.commits(s, i, k, emit)
	}
	if l.op != nil {
		m.delivers(s, i, emit)
	}
	m.cutsBuffer(s, i, emit)
	if len(l.unseen) > 0 {
		t := *s
		l := t.driver(i)
		m.tell(l, l.unseen[0])
		l.unseen = l.unseen[1:]
		m.step(l)
		emit(m.say("leader %d applies the next entry", l.term), false, &t)
	}
	if s.reclaims > 0 && !s.old(l) {
		m.claimsAgain(s, i, emit)
	}
}

// losesMark makes a device lose its mark.
func (m *model) losesMark(s *state, emit emit) {
	if s.wipes == 0 {
		return
	}
	done := uint(0)
	for d, i := range m.trays {
		if class := s.trays[i].class; done&(1<<i) != 0 || class == queue.Blind || class == queue.WholeJob {
			continue
		}
		done |= 1 << i
		t := *s
		t.wipes--
		f := m.tray(&t, d+1)
		f.ledger = f.ledger[:0:0]
		m.wipe(f)
		emit(m.say("device %d forgets its mark", d+1), true, &t)
	}
}

// apply applies an entry, and reports whether it had an effect.
func (m *model) apply(s *state, term uint64, c *queuepb.Command) bool {
	before := s.node
	s.node = m.library.apply(before, term, c)
	if s.node == before {
		return false
	}
	if s.successor != nil {
		m.decides(s, before, c)
	} else {
		m.entitle(s, before, c)
	}
	for d, last := range s.node.last {
		if last.Less(before.last[d]) {
			s.wrong("inv 4: the device's token %v comes after %v", last, before.last[d])
		}
	}
	return true
}

// commit applies an entry of the newest term, and tells its leader.
func (m *model) commit(s *state, c *queuepb.Command) bool {
	if !m.apply(s, s.node.term, c) {
		return false
	}
	for d, drive := range s.node.drives {
		l := s.driver(len(s.drivers) - len(m.trays) + d)
		if m.lag {
			l.unseen, l.ident = append(slices.Clip(l.unseen), drive), nil
			continue
		}
		m.tell(l, drive)
		m.step(l)
	}
	return true
}

// commits commits a proposal in the current term. An old leader's proposal without an effect may as well stay under
// way.
func (m *model) commits(s *state, i, k int, emit emit) {
	l := s.drivers[i]
	c, old := l.pending[k], s.old(l)
	tagged := c
	if m.bug == noTag && old {
		tagged = proto.CloneOf(c)
		tagged.Term = s.node.term
	}
	t := *s
	if old && m.library.apply(s.node, s.node.term, tagged) == s.node {
		return
	}
	if old {
		t.wrong("inv 3: a decision of term %d took effect in term %d", l.term, s.node.term)
	}
	n := t.driver(i)
	n.pending = slices.Delete(slices.Clone(n.pending), k, k+1)
	n.ident = nil
	m.commit(&t, tagged)
	emit(m.say("leader %d: %s commits in term %d", l.term, said{c}, s.node.term), old, &t)
	if s.duplicated > 0 {
		t := *s
		t.duplicated--
		if m.commit(&t, tagged) {
			emit(m.say("leader %d: %s commits in term %d; another copy is on its way", l.term, said{c}, s.node.term), true, &t)
		}
	}
}

// delivers makes the moves of a leader's request: the device answers it, the answer is lost, it arrives twice, or the
// leader gives up and it arrives later.
func (m *model) delivers(s *state, i int, emit emit) {
	l := s.drivers[i]
	if l.aborted {
		m.abortsOperation(s, i, emit)
		return
	}
	if l.op.Kind == printer.CountPages {
		m.counts(s, i, emit)
		return
	}
	if m.atSite(l.device) {
		m.crossesLine(s, i, emit)
		return
	}
	if m.class(s, l.device) != queue.Fenced {
		m.unfenced(s, i, emit)
		return
	}
	r := request{device: l.device, Operation: l.op}
	t := *s
	answer := m.do(&t, r)
	m.answered(&t, i, answer)
	emit(m.say("%v", exchange{r, l.term, answer}), false, &t)
	gone := printer.Result{ID: r.ID, Err: device.ErrUnreachable}
	if m.bug == trusting && r.Kind == printer.PrintUnit {
		gone.Err = nil
	}
	if s.damaged > 0 && r.Kind == printer.PrintUnit {
		t := *s
		t.damaged--
		m.answered(&t, i, printer.Result{ID: r.ID, Err: printer.ErrDocumentDamaged})
		emit(m.say("leader %d cannot read the document of %s", l.term, r), true, &t)
	}
	late := len(s.late) < 2
	if s.lost > 0 {
		t := *s
		t.lost--
		answer := m.do(&t, r)
		m.answered(&t, i, gone)
		emit(m.say("%v, and the answer is lost", exchange{r, l.term, answer}), true, &t)
	}
	if s.lost > 0 && late {
		t := *s
		t.lost--
		t.send(r)
		m.answered(&t, i, gone)
		emit(m.say("leader %d gives up waiting: %s is on its way", l.term, r), true, &t)
	}
	if s.duplicated > 0 && late {
		t := *s
		t.duplicated--
		answer := m.do(&t, r)
		t.send(r)
		m.answered(&t, i, answer)
		emit(m.say("%v; another copy is on its way", exchange{r, l.term, answer}), true, &t)
	}
}

// counts lets a leader count the pages of a document. Sometimes it cannot, and the document stays one unit.
func (m *model) counts(s *state, i int, emit emit) {
	l := s.drivers[i]
	t := *s
	m.answered(&t, i, printer.Result{ID: l.op.ID, Pages: cmp.Or(l.op.Work.Pages, 2)})
	emit(m.say("leader %d counts the pages of job %d", l.term, l.op.Work.Job), false, &t)
	if s.damaged > 0 {
		t := *s
		t.damaged--
		m.answered(&t, i, printer.Result{ID: l.op.ID})
		emit(m.say("leader %d cannot count the pages of job %d", l.term, l.op.Work.Job), true, &t)
	}
}

func (s *state) send(r request) { s.late = append(slices.Clip(s.late), r) }

func (m *model) answered(s *state, i int, r printer.Result) {
	l := s.driver(i)
	op := l.op
	l.op, l.void, l.aborted, l.arrived = nil, false, false, false
	if m.bug == oldMark && op.Kind == printer.OpenDevice {
		r.State.Mark = l.oldMark
	}
	if m.bug == documentEarly && op.Kind == printer.CreateJob && r.Err == nil {
		l.remoteID = r.Remote
	}
	if r.Outcome.End == device.Gone && m.bug == resubmits {
		r.Outcome.End = device.Untouched
	}
	l.sent, l.heard, l.stopping, l.passes = 0, 0, false, false
	l.core.Result(early, r)
	m.step(l)
	if d := s.node.drives[l.device-1]; m.bug == hasty && !s.old(l) && opened(op, r, d) {
		d.Resumed, d.Epoch = true, r.State.Epoch
		l.core.Change(d)
		m.step(l)
	}
}

// claimsAgain makes a leader start again in its term. It has forgotten everything, and claims again.
func (m *model) claimsAgain(s *state, i int, emit emit) {
	t := *s
	t.reclaims--
	l := t.driver(i)
	l.shown = t.node.drives[l.device-1]
	l.core.Lead(l.term, m.shown(l, l.shown))
	l.void = l.op != nil
	m.step(l)
	emit(m.say("leader %d forgets all about device %d, and leads", l.term, l.device), true, &t)
}
