package sim

import (
	"time"

	"printq/queue"
)

// inject injects a fault into a device.
func (t *tray) inject(s Step) bool {
	switch s.Kind {
	case FaultMidUnit:
		t.midUnitFault = midUnitFault(1 + s.B%int(midUnitFaults-1))
	case CutMidUnit, OutOfPaper, PrinterInUse:
		return t.plain != nil && t.plain.inject(s)
	case Die, SwitchOff, RunEmpty:
		return t.injectOutage(s)
	case Hang:
		if t.hung {
			return false
		}
		t.hung = true
		t.w.after(s.For, t.resume)
	case CrashAfterPrint:
		t.crashAfterPrint = true
	case CrashBeforePrint:
		t.crashBeforePrint = true
	case Forget:
		if t.plain != nil {
			return t.plain.forget(s)
		}
		t.forget()
		t.ledger = nil
		switch s.B % 5 {
		case 0:
			t.fence.Cluster = "another"
			t.w.counts.add("device of another cluster")
		case 1:
			if t.site == nil { // there it follows from the address
				t.identity += "'"
				t.w.counts.add("device of another identity")
			}
		}
	}
	return true
}

func (t *tray) resume() {
	waiting := t.waiting
	t.hung, t.waiting = false, nil
	for _, do := range waiting {
		t.w.after(t.w.between(0, 5*time.Millisecond), do)
	}
	if t.plain != nil {
		t.plain.resume()
	}
}

// inject injects a fault into a printer without a fence.
func (p *plainPrinter) inject(s Step) bool {
	switch s.Kind {
	case CutMidUnit:
		p.nextDeliveries = append(p.nextDeliveries, delivery(1+s.B%3))
	case OutOfPaper:
		p.outOfPaper = true
		p.w.after(s.For, func() { p.outOfPaper = p.tray.empty; p.resume() })
	case PrinterInUse:
		p.inUse = true
		p.w.after(s.For, func() { p.inUse = false; p.resume() })
	}
	return true
}

// forget clears what the printer remembers, or replaces it with another printer.
func (p *plainPrinter) forget(s Step) bool {
	switch {
	case p.class == queue.WholeJob:
		p.purgeJobs()
		p.w.counts.add("spooler forgot its jobs")
	case p.class == queue.Counted && s.B%5 > 0:
		p.resets++ // to a value that it never had: otherwise nobody could tell the reset from a printer at rest
		p.counter = initialCounter - 1000*p.resets
		p.w.counts.add("counter went back")
	}
	if s.B%5 == 0 && p.class != queue.Blind {
		p.tray.identity += "'"
		p.tray.crash()
		p.counter += uint64(s.C % 4)
		p.w.counts.add("device of another identity")
	}
	return true
}
