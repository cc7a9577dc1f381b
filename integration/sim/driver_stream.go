package sim

import (
	"cmp"
	"fmt"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

var (
	errRefused = fmt.Errorf("%w: connection refused", device.ErrUnreachable)
	errUsed    = fmt.Errorf("%w by somebody else", device.ErrUsed)
	errBroken  = fmt.Errorf("%w: connection reset", device.ErrUnclear)
	errSilent  = fmt.Errorf("%w: no answer", device.ErrUnreachable)
)

// beginPlain runs an operation on a printer without a fence.
func (s *simDriver) beginPlain(h *deviceHandler, x *execution, p *plainPrinter, r request) {
	s.w.trace.logf(s.w.now, "m%d asks device %d to %s", s.m.id, p.tray.number, describeOperation(x.op))
	switch op := x.op; op.Kind {
	case printer.OpenDevice, printer.ReadyDevice:
		if p.class == queue.WholeJob {
			s.roundTrip(h, x, p, func() { s.w.committed.checkToken(p.tray, r) }, func() { s.finish(h, x, printer.Result{ID: op.ID, State: p.stateFor(op.Opening)}) })
			return
		}
		if op.Follows {
			s.readyToFollow(h, x)
		} else if p.uncountedLaser() {
			s.dialLaser(h, x, p, r)
		} else {
			s.dial(h, x, p, r)
		}
	case printer.AwaitAhead:
		s.w.counts.add("ahead: awaited")
		s.join(h, x)
	case printer.SendWindow:
		p.checkSet(op, op.From, op.To)
		x.sent, x.acknowledged, x.out = op.From, op.From, op.From
		x.to, x.slides = op.To, op.MaySlide && p.slides()
		if err := p.tray.checkRoll(op); err != nil {
			s.finish(h, x, printer.Result{ID: op.ID, Sent: x.progress(), Err: err})
			return
		}
		if s.w.plan.Ahead {
			if x.capacity = p.capacity(); !s.join(h, x) {
				return
			}
		}
		s.sendUnit(h, x, r)
	case printer.CreateJob:
		s.createJob(h, x, p, r)
	case printer.FollowJob:
		s.followJob(h, x, p, r)
	case printer.CancelJob:
		var o device.Outcome
		s.roundTrip(h, x, p, func() {
			s.w.committed.checkToken(p.tray, r)
			j := p.jobs.find(op.Remote, op.Work)
			if j != nil {
				p.cancelJob(j, device.Canceled)
			}
			o = j.outcome(op.Delivered)
		}, func() { s.finish(h, x, printer.Result{ID: op.ID, Outcome: o}) })
	default:
		s.w.violated(0, "a printer without a fence cannot %s", describeOperation(op))
	}
}

// dial connects for an Open or a Ready.
func (s *simDriver) dial(h *deviceHandler, x *execution, p *plainPrinter, r request) {
	op, w := x.op, s.w
	h.link.close()
	if p.booting() {
		h.link = nil
		s.m.after(w.between(time.Millisecond, 20*time.Millisecond), func() { s.finish(h, x, printer.Result{ID: op.ID, Err: errRefused}) })
		return
	}
	s.reclaim(h, p, op)
	p.dialed(h, s.m)
	h.link = s.connect(h, p, func(l *link) {
		drained, intact := p.watchDrain(op.Opening), p.watchSingles()
		answer := func() {
			if l.closedByPrinter || p.booting() {
				return
			}
			w.committed.checkToken(p.tray, r)
			result := printer.Result{ID: op.ID}
			if p.maybeDistrust(); op.Kind == printer.OpenDevice {
				result.State = p.state()
				p.tray.openRoll(&result.State)
				result.State.Drain = drained()
				result.State.Drain.Intact = intact()
				p.tellRestart(h, op.Opening, &result.State)
				p.openTill(h, op.Opening, &result)
				p.checkDue(op.Opening.Batch, &result.State)
			} else if p.distrusted && h.drive.Class == queue.Counted {
				result.Err = fmt.Errorf("%w: the label count is no longer trusted", device.ErrRefused)
			} else if result.Err = cmp.Or(p.tray.checkRoll(op), p.tray.checkPort(op.Work.Torn, op.Work.TornFormat)); result.Err == nil {
				result = p.ready(op)
				l.countDue, l.bootID = p.counter, result.Ready.BootID
				p.testTill(h, op, &result)
			}
			l.sendBack(func() { s.finish(h, x, result) })
		}
		awaits := p.uncountedLaser() && awaitsPages(op)
		if p.outOfPaper && (op.Kind == printer.ReadyDevice || op.Opening.Printable || awaits) {
			l.sendBack(func() { s.finish(h, x, printer.Result{ID: op.ID, Err: errEmpty}) })
		} else if p.confirms() || awaits {
			p.whenIdle(answer)
		} else {
			answer()
		}
	}, func(err error) {
		s.m.run(r.incarnation, func() { s.finish(h, x, printer.Result{ID: op.ID, Err: err}) })
	})
	timeout := errSilent
	if !p.tray.down && !h.link.isCut() {
		timeout = errUsed // it has accepted the connection
	}
	s.m.after(w.between(2*time.Second, 8*time.Second), func() { s.finish(h, x, printer.Result{ID: op.ID, Err: timeout}) })
}

// sendUnit sends the next unit of a window.
func (s *simDriver) sendUnit(h *deviceHandler, x *execution, r request) {
	op, l := x.op, h.link
	switch {
	case x.done || h.current != x:
		return
	case l == nil || l.closedByMember:
		s.finish(h, x, printer.Result{ID: op.ID, Sent: x.progress(), Err: errSilent})
		return
	case x.sentAll():
		s.finishWindow(h, x)
		return
	case x.acknowledged >= x.to:
		s.awaitExtension(h, x, r)
		return
	case l.p.outOfPaper && !l.isCut() && !op.Follows:
		s.awaitPaper(h, x, r)
		return
	case l.p.full():
		s.w.counts.add("window waits for room")
		s.m.after(50*time.Millisecond, func() { s.sendUnit(h, x, r) })
		return
	case l.p.window > 0 && x.acknowledged-x.out >= l.p.capacity():
		s.w.violated(8, "job %d: unit %d is more than a window ahead of the paper", op.Work.Job, x.acknowledged+1)
	}
	if x.noPaper {
		x.noPaper = false
		h.core.Waits(op.ID, "", "")
	}
	body, err := s.m.readUnit(op.Work, x.acknowledged%op.Work.Units+1)
	if err == nil {
		err = s.maySend(x, true)
	}
	if err != nil {
		x.err, x.stopping = err, true
		s.finishWindow(h, x)
		return
	}
	r.body = body
	i := printedUnit{job: op.Work.Job, attempt: op.Work.Attempt, unit: x.acknowledged + 1}
	x.sent = i.unit
	l.unreported++
	if l.countDue++; op.MaySlide { // the unit is one page or label
		i.countDue = l.countDue
	}
	s.m.after(s.schedulingDelay(), func() {
		if l.closedByMember {
			return // whoever closed it has reported that
		}
		l.inFlight++
		s.w.pulse(r, i.unit)
		x.inFlight++
		l.sendOr(func() { l.takeUnit(r, i) }, func() { l.withholdUnit(r, i) })
		s.w.threatenHost(s.m, l.p)
		if l.p.tray.triggerFault(s.m); l.p.uncountedLaser() {
			s.w.disturbLaser(l.p.tray, s.m)
		} else if l.p.countsReceipts() && s.w.oneIn(4) {
			s.w.disturbAhead(l.p.tray, s.m)
		}
	})
}

// awaitPaper polls the printer until it has paper again.
func (s *simDriver) awaitPaper(h *deviceHandler, x *execution, r request) {
	if !x.noPaper {
		x.noPaper = true
		s.w.counts.add("window waits for paper")
		h.core.Waits(x.op.ID, "media-empty", "it has no paper")
		s.step(h)
	}
	s.m.after(s.w.between(100*time.Millisecond, 400*time.Millisecond), func() {
		if h.link != nil && !h.link.closedByMember {
			h.link.send(func() {})
		}
		s.sendUnit(h, x, r)
	})
}

func (x *execution) progress() device.Sent {
	return device.Sent{Whole: x.acknowledged, Out: x.out, Slides: x.slides, Room: x.room()}
}

// sentAll reports whether no further unit joins the window.
func (x *execution) sentAll() bool {
	return x.stopping || x.acknowledged >= x.to && (!x.slides || x.endsJob(x.to))
}

// endsJob reports whether a unit is the last one of the operation's job.
func (x *execution) endsJob(unit int) bool {
	return x.op.Work != nil && unit == x.op.Work.Units*x.op.Work.Copies
}

// finishWindow ends a window once every unit that was sent is out.
func (s *simDriver) finishWindow(h *deviceHandler, x *execution) {
	if !x.done && x.out >= x.sent && x.watches() && (h.link == nil || len(h.link.ahead) == 0) {
		sent := x.progress()
		if l := h.link; l != nil && (l.p.countsLabels() || l.p.countsReceipts() || x.op.Follows) {
			sent.Counter, l.countDue = l.p.counter, l.p.counter
		}
		s.finish(h, x, printer.Result{ID: x.op.ID, Sent: sent, Err: x.err})
	}
}

// unitAcknowledged handles that the printer has received a whole unit.
func (s *simDriver) unitAcknowledged(l *link, x *execution, unit int) {
	h := l.handler
	if h.current != x || x.done || l.closedByMember {
		return
	}
	x.acknowledged = unit
	if !l.p.confirms() && !(l.p.uncountedLaser() && x.endsJob(unit)) {
		x.out = unit
	}
	h.core.Progress(x.op.ID, x.progress())
	s.step(h)
	s.sendUnit(h, x, request{from: l.member, incarnation: l.incarnation, op: x.op, execution: x})
}

// unitReported handles that the printer has reported a unit as printed.
func (s *simDriver) unitReported(l *link, i printedUnit) {
	h, x := l.handler, l.handler.current
	if h.link != l || l.closedByMember {
		return
	}
	l.noteReport(i)
	if h.laser.reported = i.unit; x == nil || l.p.uncountedLaser() && !x.op.Follows && !x.endsJob(i.unit) {
		return
	}
	if x.op.Kind != printer.SendWindow || x.op.Work.Attempt != i.attempt || i.dropped || l.gap {
		s.settle(h, x)
		return
	}
	x.out = max(x.out, i.unit)
	h.core.Progress(x.op.ID, device.Sent{Whole: max(x.acknowledged, x.out), Out: x.out, Slides: x.slides, Room: x.room()})
	s.step(h)
	if x.sentAll() {
		s.finishWindow(h, x)
	}
}

// connectionLost handles that the member has noticed a broken connection.
func (s *simDriver) connectionLost(l *link) {
	if x := l.handler.current; x != nil && l.handler.link == l && x.watches() {
		sent := x.progress()
		sent.Broken = l.p.class == queue.Counted && !l.p.countsLabels()
		s.finish(l.handler, x, printer.Result{ID: x.op.ID, Sent: sent, Err: errBroken})
	}
}

// stopOperation sends no further units.
func (s *simDriver) stopOperation(h *deviceHandler) {
	x := h.current
	x.stopping = true
	if x.op.Kind == printer.SendWindow && (h.link == nil || h.link.inFlight == 0) && x.noPaper {
		s.m.after(s.schedulingDelay(), func() { s.finishWindow(h, x) })
	}
}

// closeIdle disconnects from a printer that is not needed, so that others can print there.
func (s *simDriver) closeIdle(h *deviceHandler) {
	if h.link != nil && h.current == nil && (s.term == 0 || h.drive.Oldest() == nil) {
		h.link.close()
		h.link = nil
	}
}
