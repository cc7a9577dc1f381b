package sim

import (
	"fmt"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// mostTogether is how many jobs rule R36 allows in any printer.
const mostTogether = 8

// widen gives a printer the window that it has in a plan with Ahead.
func (p *plainPrinter) widen() {
	switch r := p.w.random; {
	case p.class == queue.WholeJob:
	case p.w.plan.Labels:
		p.window, p.singles = 1, []int{5, 5, 5, 3, 2, 1}[r.IntN(6)]
	case p.class == queue.Counted:
		p.window = []int{8, 8, 4, 3, 2, 1}[r.IntN(6)]
	}
	p.path, p.room = 3*p.path, 3*p.room-3
}

// limitJobs adds the option jobs to the URI, if the plan asks for that.
func (t *tray) limitJobs() {
	p := t.w.plan
	if !p.LimitsJobs {
		return
	}
	t.jobs = 1 + int((p.Seed+uint64(t.number))%3)
	t.addOption(fmt.Sprint("jobs=", t.jobs))
}

// capacity returns how many units a stream may have that are not out, or how many jobs a spooler may.
func (p *plainPrinter) capacity() int {
	if p.class == queue.WholeJob {
		return p.jobWindow()
	}
	if p.sharesLaser() {
		return max(p.window, 2+p.tray.number*3%7)
	}
	return max(p.window, p.singles)
}

func (p *plainPrinter) model() string {
	if p.sharesLaser() {
		return "uncounted laser"
	}
	if p.singles > 0 {
		return p.class.String() + " labels"
	}
	return p.class.String()
}

// drops decides whether the printer takes a unit, never prints it, and goes on with the next. Only a counter or the end of a job can show that.
func (p *plainPrinter) drops(op *printer.Operation, unit int) bool {
	w := p.w
	if !w.plan.Ahead || w.healed || p.class != queue.Counted && !p.sharesLaser() {
		return false
	}
	// Plans with quantities drop no label inside a job, because their checks assume that it has no gaps.
	endsJob := unit == unitsOf(op.Work) && (unit == 1 || p.class == queue.Counted && !p.countsLabels() && op.MaySlide)
	return (op.MayPass && endsJob || op.MaySlide && p.countsLabels() && !w.plan.Quantities) && w.oneIn(25)
}

// noteDue follows the commands around a label: one voids the count that is due, and the other sets it. The connection may end between them.
func (p *plainPrinter) noteDue(i printedUnit, f delivery) {
	switch {
	case p.singles == 0 || i.countDue == 0:
	case f != delivered && p.w.oneIn(2):
		p.countDue = 0
	case f != lost:
		p.countDue = i.countDue
	}
}

// checkDue withholds a label count that differs from the labels that have arrived.
func (p *plainPrinter) checkDue(b *queue.Batch, s *device.State) {
	if b == nil || b.Due == 0 {
		return
	}
	if s.Drain.Counted = 0; p.counter != b.Counter && p.counter != p.countDue {
		s.Counts = false
		p.w.counts.add("ahead: count is not the one that is due")
	}
}
