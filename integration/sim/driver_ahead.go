package sim

import (
	"slices"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// This file does for rule R36 what package stream does in production.

const (
	// followTime is how long a printer may have gone unwatched if another job is to join those ahead.
	followTime = 2 * time.Second

	errDropped   = device.Lost("the printer is idle, and something is missing")
	errDiscarded = device.Lost("the printer was told to drop all its labels")
)

// overlap is what a member knows of the units that it has sent over one connection.
type overlap struct {
	ahead      []*queue.Work // attempts that have made way, and whose end the core has yet to hear of
	passedAt   time.Duration
	cameOut    map[uint64]int  // by attempt, the last unit that the printer has reported
	lost       map[uint64]bool // the attempts that have ended without a unit
	unreported int             // units
	countDue   uint64          // once all are out
	gap        bool            // a label is missing, so the count confirms no later one
}

// watches reports whether the operation takes the printer's reports.
func (x *execution) watches() bool {
	return x.op.Kind == printer.SendWindow || x.op.Kind == printer.AwaitAhead
}

// room returns device.Sent.Room.
func (x *execution) room() int {
	if x.op.MayPass && (x.slides || !x.op.MaySlide && x.acknowledged == 1) && x.endsJob(x.acknowledged) && !x.stopping {
		return x.capacity
	}
	return 0
}

// readyToFollow is ReadyDevice with Follows. It does not ask the printer.
func (s *simDriver) readyToFollow(h *deviceHandler, x *execution) {
	r := printer.Result{ID: x.op.ID}
	if l := h.link; l != nil && !l.closedByMember && len(l.ahead) > 0 && s.w.now-l.passedAt <= followTime && !s.w.oneIn(20) {
		r = l.p.ready(x.op)
		r.Ready.Follows, r.Ready.Counter, r.Ready.BootID = true, l.countDue, l.bootID
	} else {
		s.w.counts.add("ahead: job cannot follow")
	}
	s.finish(h, x, r)
}

// join lets an operation take over the connection, and reports whether it goes on.
func (s *simDriver) join(h *deviceHandler, x *execution) bool {
	if l := h.link; l == nil || l.closedByMember || x.op.Follows != (len(l.ahead) > 0) {
		s.finish(h, x, printer.Result{ID: x.op.ID, Sent: x.progress(), Err: errSilent})
		return false
	}
	x.joined = true
	s.settle(h, x)
	return !x.done
}

// noteReport keeps a report for the operation that has the connection next.
func (l *link) noteReport(i printedUnit) {
	l.unreported--
	if l.gap = l.gap || i.dropped && l.p.countsLabels(); l.gap {
		return
	}
	if l.lost[i.attempt] = i.dropped; !i.dropped {
		l.cameOut[i.attempt] = i.unit
	}
}

// settle reports the jobs ahead that have ended, and ends the operation if it has nothing more to wait for.
func (s *simDriver) settle(h *deviceHandler, x *execution) {
	l := h.link
	if x.done || !x.joined || l == nil || l.closedByMember {
		return
	}
	for len(l.ahead) > 0 {
		if w := l.ahead[0]; l.cameOut[w.Attempt] == unitsOf(w) {
			l.endFirstAhead(x, device.Outcome{End: device.Completed})
		} else if l.lost[w.Attempt] {
			l.endFirstAhead(x, device.Outcome{End: device.Aborted, Detail: string(errDropped)})
		} else {
			l.reportProgress(x)
			break
		}
	}
	switch {
	case l.unreported == 0 && (l.gap || x.op.MayPass && l.lost[x.op.Work.Attempt]):
		l.loseAll(x, errDropped)
	case x.passes && x.room() > 1 && !x.endsJob(x.out):
		l.ahead, l.passedAt = append(l.ahead, x.op.Work), s.w.now
		s.finish(h, x, printer.Result{ID: x.op.ID, Sent: x.progress()})
	case x.sentAll():
		s.finishWindow(h, x)
	}
}

func unitsOf(w *queue.Work) int { return w.Units * w.Copies }

// reportProgress tells the core how much of the first job ahead is out.
func (l *link) reportProgress(x *execution) {
	if attempt := l.ahead[0].Attempt; l.cameOut[attempt] > 0 {
		l.handler.core.AheadReported(x.op.ID, attempt, device.Outcome{Out: l.cameOut[attempt]})
		l.driver.step(l.handler)
	}
}

func (l *link) endFirstAhead(x *execution, o device.Outcome) {
	w := l.ahead[0]
	o.Out, o.Cleared = max(w.Printed, l.cameOut[w.Attempt]), o.End == device.Aborted && w.Attempt <= l.p.clearedUpTo
	l.handler.core.AheadReported(x.op.ID, w.Attempt, o)
	l.ahead = l.ahead[1:]
	l.driver.step(l.handler)
}

// loseAll ends an operation at a printer that will confirm nothing more. Some attempts may be known not to have printed.
func (l *link) loseAll(x *execution, why device.Lost, unprinted ...uint64) {
	for len(l.ahead) > 0 {
		o := device.Outcome{End: device.Aborted, Detail: string(why)}
		if slices.Contains(unprinted, l.ahead[0].Attempt) {
			o.End = device.Untouched
		}
		l.endFirstAhead(x, o)
	}
	r := printer.Result{ID: x.op.ID, Sent: x.progress()}
	if x.op.Kind == printer.SendWindow {
		r.Err, r.Sent.Discarded = why, slices.Contains(unprinted, x.op.Work.Attempt)
		r.Sent.Cleared = x.op.Work.Attempt <= l.p.clearedUpTo
	}
	l.close()
	l.driver.finish(l.handler, x, r)
}

// discardRun is takeDiscard for labels that slide. A printer that is running finishes them.
func (l *link) discardRun(x *execution) {
	if !l.p.outOfPaper || x.done || x.acknowledged < x.sent {
		return
	}
	unprinted, ok := l.p.discardSingles(l.p.w.plan.Sheets && !l.gap && l.unreported == len(l.p.buffer) && l.p.w.oneIn(2))
	if !ok {
		_, ok = l.p.discard()
	}
	if ok {
		l.p.w.counts.add("ahead: labels discarded")
		l.gap, x.stopping, x.joined = true, true, false
		l.sendBack(func() { l.loseAll(x, errDiscarded, unprinted...) })
	}
}
