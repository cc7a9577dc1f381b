package sim

import (
	"context"
	"slices"
	"time"

	"printq/node/consensus"
	"printq/printer"
	"printq/queue"
	"printq/queue/queuepb"
)

// A simDriver replaces printer.Driver around the production cores. Every step that crosses goroutines in production is
// an event here, and takes time.
type simDriver struct {
	w        *World
	m        *member
	ctx      context.Context // ends with the leadership; nil if there is none
	term     uint64
	told     uint64 // the last entry whose effect has reached the loop
	draining bool
	handlers map[uint64]*deviceHandler
	revoking bool          // the end of ctx is on its way to the driver's loop
	lastPost time.Duration // when the last event for the loop arrives
	hub      hub
}

type deviceHandler struct {
	core     *printer.Core
	drive    queue.Drive
	tray     *tray // nil if the device was removed before the driver heard of it
	wakeup   int
	current  *execution
	previous *execution // from an earlier term
	link     *link      // the connection to a printer without a fence
	socket   socket
	laser    laserWatch
	till     tillWatch
	// The core's last step has asked for nothing; it has proposed something; the last operation has found no tunnel.
	asleep, proposes, waitsForSite bool
}

var _ consensus.Driver = (*simDriver)(nil)

func newDriver(m *member) *simDriver {
	s := &simDriver{w: m.w, m: m, handlers: map[uint64]*deviceHandler{}}
	s.hub = hub{sites: &queue.Sites{}, tunnels: map[string]*tunnel{}, missing: map[string]time.Duration{}}
	if m.w.plan.Sites > 0 {
		m.after(0, s.watchTunnels)
	}
	return s
}

// schedulingDelay is the time until another goroutine of this process runs.
func (s *simDriver) schedulingDelay() time.Duration {
	if s.m.slowScheduling {
		return s.w.between(time.Millisecond, 1500*time.Millisecond)
	}
	return s.w.between(0, time.Millisecond)
}

// post schedules do in the driver's loop, in order.
func (s *simDriver) post(do func()) {
	s.lastPost = max(s.lastPost, s.w.now+s.schedulingDelay())
	s.m.after(s.lastPost-s.w.now, do)
}

// Lead implements consensus.Driver.
func (s *simDriver) Lead(ctx context.Context, term uint64, drives []queue.Drive) {
	s.w.trace.mix(11, s.m.id, term)
	s.w.trace.logf(s.w.now, "m%d leads in term %d", s.m.id, term)
	if index := s.m.core.State().Index(); !s.w.rolledBack() {
		s.post(func() { s.told = index; s.lead(ctx, term, drives) })
	}
}

func (s *simDriver) lead(ctx context.Context, term uint64, drives []queue.Drive) {
	s.revoke()
	s.ctx, s.term, s.draining, s.revoking = ctx, term, false, false
	for _, h := range s.handlers {
		h.drive.Removed = true // unless it is among the drives
	}
	for _, d := range sortDrives(drives) {
		s.w.countStaleClaims(s.m, d)
		s.handler(d).core.Lead(term, d)
	}
	for _, id := range s.deviceIDs() {
		s.step(s.handlers[id])
	}
	s.checkContext()
}

// Changed implements consensus.Driver.
func (s *simDriver) Changed(drives []queue.Drive) {
	if index := s.m.core.State().Index(); !s.w.rolledBack() {
		s.post(func() { s.told = index; s.changed(drives) })
	}
}

func (s *simDriver) changed(drives []queue.Drive) {
	if s.term == 0 {
		return
	}
	for _, d := range sortDrives(drives) {
		s.w.countStaleClaims(s.m, d)
		h, known := s.handlers[d.Device]
		if known {
			h.core.Change(d)
			h.drive = d
		} else {
			h = s.handler(d)
			h.core.Lead(s.term, d)
			if s.draining {
				h.core.Drain()
			}
		}
		s.step(h)
	}
}

// sortDrives sorts drives by device, because the core passes them in random order.
func sortDrives(drives []queue.Drive) []queue.Drive {
	slices.SortFunc(drives, func(a, b queue.Drive) int { return int(a.Device) - int(b.Device) })
	return drives
}

func (s *simDriver) deviceIDs() []uint64 {
	ids := make([]uint64, 0, len(s.handlers))
	for id := range s.handlers {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

func (s *simDriver) handler(d queue.Drive) *deviceHandler {
	h := s.handlers[d.Device]
	if h == nil {
		h = &deviceHandler{core: printer.NewCore(s.m.id, d.Device)}
		s.handlers[d.Device] = h
	}
	if h.drive = d; !d.Removed {
		h.tray = s.w.trayAt(d.URI)
	}
	return h
}

// checkContext revokes the leadership once its context has ended.
func (s *simDriver) checkContext() {
	if s.ctx == nil || s.ctx.Err() == nil || s.revoking || s.w.mutant.ignoresRevocation() {
		return
	}
	s.revoking = true
	ctx := s.ctx
	s.post(func() {
		if s.ctx == ctx {
			s.revoke()
		}
	})
}

func (s *simDriver) revoke() {
	if s.ctx == nil {
		return
	}
	s.ctx, s.term = nil, 0
	for _, id := range s.deviceIDs() {
		h := s.handlers[id]
		if h.current != nil && h.current.op.Kind == printer.PrintUnit {
			s.w.counts.add("race: leader change in the middle of a page")
		}
		h.core.Revoke()
		s.cancelOperation(h)
		s.closeIdle(h)
	}
}

func (s *simDriver) cores(yield func(*printer.Core) bool) {
	for _, id := range s.deviceIDs() {
		if !yield(s.handlers[id].core) {
			return
		}
	}
}

// step asks a device's core what to do next, and does it.
func (s *simDriver) step(h *deviceHandler) {
	h.core.CompareRefusals(s.cores)
	todo := h.core.Step(epoch.Add(s.w.now))
	term := s.term
	s.w.vigil.noteDecisions(h.tray, len(todo.Decisions))
	h.proposes = len(todo.Decisions) > 0
	h.asleep = todo.Wake.IsZero() && h.current == nil
	for _, c := range todo.Decisions {
		s.decide(term, c)
	}
	h.wakeup++
	if alarm := h.wakeup; !todo.Wake.IsZero() {
		s.m.after(todo.Wake.Sub(epoch)-s.w.now, func() {
			if h.wakeup == alarm {
				s.step(h)
			}
		})
	}
	if todo.Operation != nil {
		s.beginOperation(h, todo.Operation)
	}
	if todo.Extend > 0 {
		h.current.extended = todo.Extend
	}
	if x := h.current; x != nil && x.op.ID == todo.Pass {
		x.passes = true
		s.m.after(s.schedulingDelay(), func() { s.settle(h, x) })
	}
	if h.current != nil && h.current.op.ID == todo.Stop {
		s.stopOperation(h)
	}
	if x := h.current; (s.w.plan.Quantities || s.w.plan.Discards || h.tray != nil && h.tray.headWindow() > 0) && x != nil && (x.op.ID == toDiscard(todo) || x.op == todo.Operation && opensToDiscard(x.op)) {
		s.discard(h, x)
	}
	if h.current != nil && h.current.op.ID == todo.Abort {
		s.w.counts.add("operation aborted")
		h.current.aborted = true
		s.cancelOperation(h)
	}
	s.closeIdle(h)
}

// decide proposes a decision of the driver, as node.Node.Decide does.
func (s *simDriver) decide(term uint64, c *queuepb.Command) {
	m := s.m
	s.w.trace.logf(s.w.now, "m%d decides in term %d: %v", m.id, term, c)
	if m.leadingTerm != term || term == 0 {
		return
	}
	c.Term = term
	for _, c := range s.w.mutant.decide(s, c) {
		s.propose(term, c)
	}
}

func (s *simDriver) propose(term uint64, c *queuepb.Command) {
	m := s.m
	s.w.rememberDecision(c)
	m.inLoop(s.schedulingDelay(), func() error {
		if now, leads := m.core.Leads(); leads && now > term {
			s.w.counts.add("race: decision proposed in a later term")
		}
		m.core.Decide(c)
		return nil
	})
}

// transfer finishes the units under way, and then transfers leadership.
func (s *simDriver) transfer(to uint64) {
	s.m.w.counts.add("transfer requested")
	s.draining = true
	for _, id := range s.deviceIDs() {
		h := s.handlers[id]
		h.core.Drain()
		if h.tray != nil && h.tray.plain != nil {
			s.step(h)
		}
	}
	s.awaitIdle(to, 0, s.m.leadingTerm)
}

func (s *simDriver) awaitIdle(to uint64, waited time.Duration, term uint64) {
	m := s.m
	if m.leadingTerm != term || term == 0 {
		return
	}
	for _, id := range s.deviceIDs() {
		if !s.handlers[id].core.Quiet() && waited < 5*time.Second {
			m.after(tick, func() { s.awaitIdle(to, waited+tick, term) })
			return
		}
	}
	m.inLoop(0, func() error { m.core.Transfer(to); return nil })
	m.after(4*time.Second, func() { // node waits for twice raft's timeout
		if m.leadingTerm == term {
			s.w.counts.add("race: leadership transfer timed out")
			s.leadAgain(term)
		}
	})
}

// leadAgain resumes driving after a transfer that no member accepted.
func (s *simDriver) leadAgain(term uint64) {
	if s.term != term || s.ctx == nil || s.ctx.Err() != nil {
		return
	}
	ctx := s.ctx
	drives := make([]queue.Drive, 0, len(s.handlers))
	for _, id := range s.deviceIDs() {
		drives = append(drives, s.handlers[id].drive)
	}
	s.revoke()
	s.lead(ctx, term, drives)
}
