package sim

import (
	"time"

	"printq/queue"
)

// A plainPrinter is the part of a device that has no fence. It serves one connection at a time and prints from a
// buffer, in order. It may have a page counter or, as a spooler, a list of jobs. It ignores tokens.
type plainPrinter struct {
	tray  *tray
	w     *World
	class queue.Class
	// The number of units that it is sent at once; 0 means all.
	window         int
	singles        int    // as device.Readiness.SingleLabels
	settings       string // of the latest label that had any
	counter        uint64
	countDue       uint64        // a label printer's variable: the count once all that has arrived is out
	resets         uint64        // how often the counter was reset
	buffer         []printedUnit // received, not printed yet
	printing       bool          // a page is under way
	serving        *link
	waiting        []*link
	idleWaiters    []func() // called once the buffer is empty
	outOfPaper     bool
	distrusted     bool       // it was a counted label printer
	cancels        int        // how often it has dropped labels on request
	clearedUpTo    uint64     // the last attempt that was in the buffer when somebody pressed Cancel
	inUse          bool       // another host is being served
	nextDeliveries []delivery // what happens to the next units
	jobs           jobList
	restarts       restarts
	flaw           counterFlaw
	mechanics
}

// A printedUnit is one unit on paper, or in a printer's buffer.
type printedUnit struct {
	job, attempt uint64
	unit         int // counted over all copies
	torn         bool
	dropped      bool          // the printer skips it
	countDue     uint64        // what it sets that variable to; 0: nothing
	dueBefore    uint64        // that variable before it arrived
	due          time.Duration // it is not out before
	link         *link
	spooled      *spoolerJob
	batch        *batch
	execution    *execution // that has sent it over the link
}

// A delivery says what happens to a unit on its way to the printer.
type delivery uint8

const (
	delivered      delivery = iota
	lost                    // the connection broke, and the printer discards the partial unit
	unacknowledged          // the unit arrived, and the answer is lost
	torn                    // the connection broke, and the printer prints the partial unit
)

var deliveryNames = [...]string{"", "connection cut in a unit, nothing comes out", "connection cut, the answer is lost", "connection cut in a unit, a torn page"}

// initialCounter is the page counter's first value.
const initialCounter = 1 << 20

func newPlainPrinter(t *tray, m DeviceKind) *plainPrinter {
	p := &plainPrinter{tray: t, w: t.w, class: m.class(), mechanics: newMechanics(t.w)}
	switch number := int(t.w.plan.Seed) + t.number; m {
	case Counted:
		p.window, p.counter = []int{3, 0, 1, 2}[number%4], initialCounter
		p.restarts = newRestarts(number)
	case Blind:
		p.window = []int{1, 1, 2}[number%3]
	case Spooler:
		p.jobs = jobList{impressions: number%2 == 0, copies: number % 3}
	}
	if p.countsLabels() {
		p.window = 1
	}
	if t.w.plan.Ahead {
		p.widen()
	}
	if p.countsReceipts() {
		p.window, p.counter = 1, initialCounter
	}
	if p.staples() && m == Blind { // an IPP printer without Create-Job
		p.window, p.jobs.copies = 0, 1
	}
	return p
}

// blocked reports whether the printer cannot print for now.
func (p *plainPrinter) blocked() bool { return p.tray.down || p.tray.hung || p.outOfPaper }

// busy reports whether the printer has units to print, or is about to get one.
func (p *plainPrinter) busy() bool {
	return len(p.buffer) > 0 || p.serving != nil && p.serving.inFlight > 0
}

// printNext prints the buffer, one page after the other.
func (p *plainPrinter) printNext() {
	if p.printing || len(p.buffer) == 0 || p.blocked() {
		return
	}
	p.printing = true
	life := p.tray.incarnation
	p.w.after(max(p.w.between(5*time.Millisecond, 60*time.Millisecond), p.buffer[0].due-p.w.now), func() {
		if p.tray.incarnation != life {
			return
		}
		p.printing = false
		if len(p.buffer) == 0 || p.blocked() {
			return
		}
		if next := p.buffer[0]; !p.advance(next) {
			p.buffer = p.buffer[1:]
			p.printed(next)
			p.notifyIdle()
		}
		p.printNext()
	})
}

func (p *plainPrinter) printed(i printedUnit) {
	switch {
	case i.dropped:
		p.w.counts.add("ahead: unit dropped")
		p.w.trace.logf(p.w.now, "device %d drops job %d unit %d", p.tray.number, i.job, i.unit)
		if i.link != nil {
			i.link.reportUnit(i)
		}
		return
	case i.torn && p.countsReceipts():
	case i.batch == nil:
		p.counter += uint64(p.quantity(i.unit))
	case i.torn:
		p.counter++
	default:
		p.counter += uint64(i.batch.left())
		i.batch.finish()
	}
	if p.w.plan.Mechanics {
		p.w.lastSlowUnit = p.w.now
	}
	p.w.paper.checkPlainPage(p, i)
	if i.spooled != nil {
		i.spooled.unitPrinted(i)
	}
	if i.link != nil && (p.confirms() || p.uncountedLaser()) && !i.torn {
		i.link.reportUnit(i)
	}
}

// notifyIdle calls those who wait for an empty buffer.
func (p *plainPrinter) notifyIdle() {
	if len(p.buffer) > 0 {
		return
	}
	waiting := p.idleWaiters
	p.idleWaiters = nil
	for _, do := range waiting {
		do()
	}
}

// whenIdle calls do once everything that was received is out.
func (p *plainPrinter) whenIdle(do func()) {
	if len(p.buffer) == 0 && !p.blocked() {
		do()
		return
	}
	p.idleWaiters = append(p.idleWaiters, do)
}

// resume continues after whatever kept the printer from printing has ended.
func (p *plainPrinter) resume() {
	p.printNext()
	p.notifyIdle()
	p.serveNext()
}

// losePower discards the buffer and all connections. The page being printed either comes out whole or not at all;
// docs/printing/devices.md describes real printers.
func (p *plainPrinter) losePower() {
	p.spoilLabel()
	p.restart()
	for _, i := range p.buffer {
		p.w.paper.unitLost(p, i)
	}
	if len(p.buffer) > 0 {
		p.w.counts.add("fault: printer lost its power with units in its buffer, " + p.class.String())
	}
	p.buffer, p.printing, p.idleWaiters, p.countDue = nil, false, nil, 0
	if p.class == queue.WholeJob {
		p.jobs.forget()
	}
	lines := append([]*link{p.serving}, p.waiting...)
	p.serving, p.waiting = nil, nil
	for _, l := range lines {
		if l != nil {
			l.closedByPrinter = true
			l.failAfter(p.w.between(time.Millisecond, 3*time.Second))
		}
	}
}

// serveNext accepts the next waiting connection.
func (p *plainPrinter) serveNext() {
	for p.serving == nil && len(p.waiting) > 0 && !p.inUse && !p.tray.down {
		l := p.waiting[0]
		p.waiting = p.waiting[1:]
		p.serve(l)
	}
}

func (p *plainPrinter) serve(l *link) {
	p.serving = l
	l.lastHeard = p.w.now
	l.watchIdle()
	l.accepted()
}

// nextDelivery decides what happens to the next unit.
func (p *plainPrinter) nextDelivery(l *link) (f delivery) {
	switch {
	case len(p.nextDeliveries) > 0:
		f, p.nextDeliveries = p.nextDeliveries[0], p.nextDeliveries[1:]
	case l != nil && l.closeDelivery != delivered:
		f = l.closeDelivery
	case p.w.random.IntN(1000) < p.w.network.loss*3:
		f = delivery(1 + p.w.random.IntN(3))
	}
	if f == torn && (p.countsLabels() || p.singles > 0 || p.w.plan.Quantities) { // a format prints only when it is complete
		f = lost
	}
	if f != delivered {
		p.w.counts.add("fault: " + deliveryNames[f] + ", " + p.class.String())
	}
	return f
}
