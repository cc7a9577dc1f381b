package sim

import (
	"slices"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// A link is a connection from a process to a printer without a fence. It delivers in order. Each end notices by itself
// that the connection is closed.
type link struct {
	p           *plainPrinter
	member      *member
	incarnation uint64
	driver      *simDriver
	handler     *deviceHandler
	accepted    func()
	// Each end closes for itself; what was sent before still arrives.
	closedByPrinter, closedByMember bool
	lastArrival                     time.Duration // when the last thing that was sent arrives
	lastHeard                       time.Duration // when the printer last received something
	inFlight                        int           // units under way
	delayed                         []func()      // arrivals that wait for a hanging printer
	closeDelivery                   delivery      // what happens to a unit under way when the member closes
	bootID                          string        // as of the last Ready
	overlap
	transmission
}

// linkIdleTimeout is how long a printer keeps a silent connection.
const linkIdleTimeout = 7 * time.Second

// connect asks for a connection. served is called at the printer once it is this connection's turn.
func (s *simDriver) connect(h *deviceHandler, p *plainPrinter, served func(l *link), refused func(error)) *link {
	l := &link{p: p, member: s.m, incarnation: s.m.incarnation, driver: s, handler: h}
	l.cameOut, l.lost = map[uint64]int{}, map[uint64]bool{}
	l.accepted = func() { served(l) }
	l.send(func() {
		switch {
		case l.closedByPrinter:
		case p.tray.down:
			refused(errRefused)
		case p.inUse && p.w.oneIn(2):
			p.w.counts.add("printer in use")
			refused(errUsed)
		case p.serving != nil || p.inUse || len(p.waiting) > 0:
			if p.serving != nil && p.serving.member != l.member {
				p.w.counts.add("race: new leader's connection waits for the old one's")
			}
			if p.serving != nil && p.serving.abandoned {
				p.w.counts.add("dead host: successor waits")
			}
			p.waiting = append(p.waiting, l)
		default:
			p.serve(l)
		}
	})
	return l
}

// send delivers something to the printer, after everything that was sent before it. If the link is cut, the member
// learns that only after a while.
func (l *link) send(do func()) { l.sendOr(do, func() {}) }

// sendOr is send, but calls withheld instead if the member's host fails before it has transmitted the data.
func (l *link) sendOr(do, withheld func()) {
	w := l.p.w
	delay := w.between(200*time.Microsecond, 10*time.Millisecond)
	if w.random.IntN(1000) < w.network.delayed {
		delay = w.between(50*time.Millisecond, 5*time.Second)
		w.counts.add("unit to a device delayed")
	}
	l.lastArrival = max(l.lastArrival, w.now+delay)
	l.sent++
	w.after(l.lastArrival-w.now, func() {
		if l.leftHost() {
			l.arrive(do)
		} else {
			withheld()
		}
	})
}

func (l *link) arrive(do func()) {
	switch t := l.p.tray; {
	case l.isCut():
		l.p.w.counts.add("request to a device lost in a partition")
		l.p.w.trace.logf(l.p.w.now, "lost between m%d and device %d: the link is cut", l.member.id, l.p.tray.number)
		l.failAfter(l.p.w.between(time.Second, 6*time.Second))
	case t.hung && !t.down:
		l.delayed = append(l.delayed, do)
		t.waiting = append(t.waiting, l.arriveNext)
	case len(l.delayed) > 0:
		l.delayed = append(l.delayed, do)
		l.p.w.after(5*time.Millisecond, l.arriveNext)
	default:
		l.lastHeard = l.p.w.now
		do()
	}
}

// arriveNext delivers what arrived while the printer was hanging, in order.
func (l *link) arriveNext() {
	if len(l.delayed) == 0 {
		return // the printer lost its power meanwhile
	}
	do := l.delayed[0]
	rest := l.delayed[1:]
	l.delayed = nil
	l.arrive(do)
	l.delayed = append(l.delayed, rest...)
}

func (l *link) isCut() bool { return l.member.cutFrom(l.p.tray) }

// sendBack delivers something from the printer to the process that made the connection.
func (l *link) sendBack(do func()) {
	w := l.p.w
	if l.abandoned {
		return
	}
	if l.isCut() {
		w.counts.add("device's reply lost in a partition")
		l.failAfter(w.between(time.Second, 5*time.Second))
		return
	}
	w.after(w.between(200*time.Microsecond, 5*time.Millisecond), func() { l.member.run(l.incarnation, do) })
}

// failAfter lets the member notice after a while that the connection is broken.
func (l *link) failAfter(after time.Duration) {
	l.p.w.after(after, func() {
		l.member.run(l.incarnation, func() {
			if !l.closedByMember {
				l.closedByMember = true
				l.driver.connectionLost(l)
			}
		})
	})
}

// close closes the member's end, perhaps in the middle of a unit. The printer notices after everything sent before has
// arrived.
func (l *link) close() {
	if l == nil || l.closedByMember {
		return
	}
	l.closedByMember = true
	l.reset()
}

func (l *link) reset() {
	if l.inFlight > 0 {
		l.closeDelivery = delivery(l.p.w.random.IntN(4))
	}
	l.send(func() { l.endAtPrinter() })
}

// endAtPrinter closes the printer's end.
func (l *link) endAtPrinter() {
	if l.closedByPrinter {
		return
	}
	l.closedByPrinter = true
	p := l.p
	if p.serving == l {
		p.serving = nil
		p.serveNext()
		return
	}
	p.waiting = slices.DeleteFunc(p.waiting, func(x *link) bool { return x == l })
}

// watchIdle closes a connection that has been silent for too long: the member may be gone.
func (l *link) watchIdle() {
	timeout := l.p.w.plan.idleTimeout()
	l.p.w.after(timeout, func() {
		switch p := l.p; {
		case l.closedByPrinter:
		case p.w.now-l.lastHeard >= timeout && len(p.buffer) == 0 && !p.blocked():
			p.w.counts.add("printer ends a silent connection")
			l.endAbandoned("timed out")
			l.endAtPrinter()
			if !l.isCut() {
				l.failAfter(p.w.between(time.Millisecond, 20*time.Millisecond))
			}
		default:
			l.watchIdle()
		}
	})
}

// takeUnit handles the arrival of a unit.
func (l *link) takeUnit(r request, i printedUnit) {
	l.inFlight--
	r.execution.inFlight--
	p, w := l.p, l.p.w
	if l.closedByPrinter {
		l.failAfter(w.between(time.Millisecond, 20*time.Millisecond))
		return
	}
	w.countLateUnits(p.tray, r, i)
	w.committed.checkToken(p.tray, r)
	if p.tray.crashBeforePrint {
		p.tray.crashBeforePrint = false
		w.counts.add("device crashed before it printed")
		p.tray.crash()
		return
	}
	p.tray.checkRestarted(i.job)
	f := p.nextDelivery(l)
	if f == lost || f == torn {
		p.tray.tear(i.attempt)
	}
	i.torn, i.link, i.due = f == torn, l, p.earliestOut()
	i.dueBefore = p.countDue
	p.noteDue(i, f)
	if f != lost {
		w.paper.checkUnit(p.tray, i, r.body)
		i.batch, i.execution = p.tray.batchOf(r.op.Work, i.unit, r.body), r.execution
		if i.dropped = !i.torn && p.drops(r.op, i.unit); i.dropped && w.oneIn(2) { // the next leader has to find the gap
			p.tray.midUnitFault = faultKill
		}
		p.buffer = append(p.buffer, i)
		p.printNext()
	}
	w.trace.mix(10, uint64(p.tray.number), i.job, i.attempt, uint64(i.unit), uint64(f))
	w.trace.logf(w.now, "device %d receives job %d attempt %d unit %d from m%d (%s)", p.tray.number, i.job, i.attempt, i.unit, l.member.id, deliveryNames[f])
	switch {
	case f != delivered:
		l.endAtPrinter()
		l.failAfter(w.between(time.Millisecond, 20*time.Millisecond))
	case p.tray.crashAfterPrint:
		p.tray.crashAfterPrint = false
		w.counts.add("device crashed between printing and answering")
		p.tray.crash()
	default:
		l.sendBack(func() { l.driver.unitAcknowledged(l, r.execution, i.unit) })
	}
}

// reportUnit tells the member that a unit is out.
func (l *link) reportUnit(i printedUnit) {
	report := func() {
		if !l.closedByPrinter {
			l.sendBack(func() { l.driver.unitReported(l, i) })
		}
	}
	if l.p.lag > 0 {
		l.p.w.after(l.p.lag, report)
	} else {
		report()
	}
}

// state is the printer's answer to an Open.
func (p *plainPrinter) state() device.State {
	s := device.State{Class: p.class, Window: p.window, Identity: p.tray.identity, Copies: p.jobs.copies}
	if p.staples() {
		s.Options.Finishes = func(finishings string) bool { return finishings == staple }
	}
	if p.class == queue.Counted {
		s.Counts, s.Counter = true, p.counter
	}
	if p.class == queue.Blind && !p.distrusted {
		s.Identity = ""
	}
	if p.uncountedLaser() {
		s.Reports, s.Options.PJL = true, true
	}
	if p.countsReceipts() {
		s.Reports, s.Confirms = true, true
	}
	s.Mark.Closed = true
	return s
}

// ready is the printer's answer to a Ready.
func (p *plainPrinter) ready(op *printer.Operation) printer.Result {
	r := printer.Result{ID: op.ID, Ready: device.Readiness{Counts: p.class == queue.Counted, Counter: p.counter, SingleLabels: p.singles}}
	r.Ready.SharesPrinter = p.sharesLaser()
	if p.countsReceipts() {
		p.offerReceiptCount(&r)
	}
	if p.countsLabels() {
		r.Ready.Labels, r.Ready.BootID = true, p.bootID()
	}
	if p.countsLabels() || p.singles > 0 {
		r.Quantity, r.Settings = p.quantities(op.Work), p.w.labelSettings(op.Work.Job)
	}
	return r
}

// memberStopped closes the connections of a process that has ended. A power loss leaves them open and silent.
func (p *plainPrinter) memberStopped(m *member, reset bool) {
	if p.serving != nil && p.serving.member == m {
		p.w.counts.add("fault: member ended with an open connection, " + p.class.String())
	}
	for _, l := range append([]*link{p.serving}, p.waiting...) {
		if l == nil || l.member != m || l.closedByMember || l.incarnation != m.incarnation {
			continue
		}
		l.closedByMember = true
		if reset {
			l.reset()
		}
	}
}
