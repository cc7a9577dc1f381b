package sim

import (
	"fmt"

	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
)

// withReceipts turns a plan's first device and its blind devices into receipt printers with a trusted counter (rule R39).
func (p Plan) withReceipts() Plan {
	p = p.withLasers()
	p.Lasers, p.Receipts = false, true
	return p
}

// countsReceipts reports whether this is such a receipt printer. It confirms each unit, and counts the units that are whole.
func (p *plainPrinter) countsReceipts() bool {
	return p != nil && p.w.plan.Receipts && p.class == queue.Blind && !p.distrusted && p.singles == 0 && !p.w.plan.Quantities && !p.staples()
}

// offerReceiptCount adds the counter to the answer to a Ready.
func (p *plainPrinter) offerReceiptCount(r *printer.Result) {
	r.Ready.Receipts, r.Quantity = document.ESCPOS, func(int) int { return 1 }
}

// A counterFlaw belongs to a receipt printer in a plan with UnsoundCounters. The flaw first shows in a reading before a job. Once the
// log has recorded the distrust, all readings look right, and the flaw makes up for lost receipts. So the checks of the paper fail if
// anybody uses that counter again. Before that, such a replacement would be outside the fault model.
type counterFlaw struct {
	shown   bool   // a driver has got a wrong reading since the last adoption
	knownAt uint64 // the device whose distrust the log has recorded since then; 0: none
}

// A tillWatch is what a driver keeps about a receipt printer from its last Open on.
type tillWatch struct {
	traits  queue.Traits
	attempt uint64 // of the last reading; 0: there was none
}

// countsLate reports which flaw the printer has. If not, it is shared with another host.
func (p *plainPrinter) countsLate() bool { return (int(p.w.plan.Seed)+p.tray.number)%2 == 0 }

// hidesLosses reports whether the flaw may make up for a lost receipt now.
func (p *plainPrinter) hidesLosses() bool {
	id := p.tray.deviceID()
	if d := p.w.committed.drive(id); d != nil && p.flaw.shown && d.Traits&queue.CountDistrusted != 0 {
		p.flaw.knownAt = id
	}
	return id != 0 && p.flaw.knownAt == id
}

// openTill adds a receipt printer's traits and counter to the answer to an Open, as package receipt does.
func (p *plainPrinter) openTill(h *deviceHandler, o device.Opening, r *printer.Result) {
	if !p.countsReceipts() {
		return
	}
	h.till = tillWatch{traits: o.Traits}
	if o.Adopt {
		p.flaw = counterFlaw{}
	}
	if p.hidesLosses() && o.InFlight {
		p.w.counts.add("receipt: failover at a distrusted counter")
		if !p.countsLate() && o.Batch != nil && p.counter == o.Batch.Counter {
			p.counter++ // the other host was waiting for the connection
		}
	}
	if o.Batch != nil && o.Traits&queue.CountDistrusted == 0 {
		p.recount(o, &r.State)
	}
}

// testTill corrects the answer to a Ready at a printer with an unsound counter, as package receipt does.
func (p *plainPrinter) testTill(h *deviceHandler, op *printer.Operation, r *printer.Result) {
	if !p.w.plan.UnsoundCounters || !p.countsReceipts() {
		return
	}
	compares := h.till.attempt != 0 && h.till.attempt != op.Work.Attempt
	h.till.attempt = op.Work.Attempt
	switch {
	case h.till.traits&queue.CountDistrusted != 0:
		r.Ready.Receipts, r.Ready.Counter, r.Quantity = "", 0, nil
	case p.hidesLosses() && p.countsLate():
		r.Ready.Counter-- // the last receipt is counted a moment after this reading
	case !p.hidesLosses() && compares && p.w.oneIn(3):
		p.w.counts.add(map[bool]string{true: "receipt: counter is late", false: "receipt: counter is too high"}[p.countsLate()])
		p.flaw.shown = true
		h.till.traits |= queue.CountDistrusted
		*r = printer.Result{ID: op.ID, Err: fmt.Errorf("%w: the counter is no longer trusted", device.ErrRefused)}
	}
	r.Traits = new(h.till.traits)
}

func (p *plainPrinter) recount(o device.Opening, s *device.State) {
	s.Counts, s.Counter = true, p.counter
	s.MayHaveRestarted = epoch.Add(p.w.now).Sub(o.Since) >= device.BootTime
	switch {
	case s.MayHaveRestarted:
	case p.counter == o.Batch.Counter+1:
		p.w.counts.add("receipt: counted after a failover")
	default:
		p.w.counts.add("receipt: not counted after a failover")
	}
}
