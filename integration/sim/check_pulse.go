package sim

import (
	"cmp"
	"slices"
	"time"

	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

const pulseInvariant = 44

// A sale is what decides whether a job may open a cash drawer.
type sale struct {
	till   string // the printer that it was submitted to, or the base of that alias
	barred string // why its attempts from now on must not open the drawer; a pulse of an earlier attempt may already be on its way
	free   uint64 // the last attempt that began before that
	term   uint64 // in which its first attempt began
	opened uint64 // the term in which it has opened the drawer, or 0
}

// withDrawer returns what makes a job ask for the cash drawer.
func withDrawer() *queuepb.Intake {
	return &queuepb.Intake{Edition: queue.Edition(queue.Version), Options: []*queuepb.Option{{Name: ticket.CashDrawer, Value: "1"}}}
}

func (h *committedLog) observeSale(l line, j *jobHistory) {
	s := &j.sale
	switch {
	case !h.w.plan.tills:
	case l.Type == "reprint", l.Type == "move", l.Type == "hold", l.Type == "submit" && l.State == "held":
		s.barred = "after a " + l.Type + " that left it " + l.State
	case l.Type == "submit":
		s.till = cmp.Or(h.routes[l.Printer].GetSettings().GetAliasOf(), l.Printer)
	case l.Type == "start":
		d := h.drive(l.Device)
		s.term = cmp.Or(s.term, d.Token.Term)
		if d.Printer != s.till || slices.ContainsFunc(h.drives, func(x queue.Drive) bool { return x.Printer == s.till && x.Device != d.Device }) {
			s.barred = cmp.Or(s.barred, "at another till")
		}
		if s.barred == "" {
			s.free = l.Attempt
		}
	}
}

// pulse does what a receipt printer's driver does before a unit, which counts from 1 over all copies, and checks the pulse. The
// model does not remember earlier pulses as the real driver does, so the log and the core alone must prevent a second pulse.
func (w *World) pulse(r request, unit int) {
	drawer, by := r.op.Work.Pulse()
	if drawer == 0 || unit != 1 {
		return
	}
	id, j := r.op.Work.Job, w.committed.jobs[r.op.Work.Job]
	if !r.from.instant().Wall.Before(by) {
		w.counts.add("pulse: too late at the device")
		return
	}
	switch s, age := &j.sale, w.now-j.submittedAt; {
	case r.op.Work.Attempt > s.free:
		w.violated(pulseInvariant, "job %d opens the drawer %s", id, s.barred)
	case s.opened != 0 && s.opened != r.op.Token.Term:
		w.violated(pulseInvariant, "job %d opens the drawer twice, under two leaders", id)
	case s.opened != 0:
		w.violated(pulseInvariant, "job %d opens the drawer twice", id)
	case age > 30*time.Second+w.expiryTolerance() && !w.clockWasOff(j.submittedAt):
		w.violated(pulseInvariant, "job %d opens the drawer late, after %v", id, age)
	}
	j.sale.opened = r.op.Token.Term
	if j.sale.term != j.sale.opened {
		w.counts.add("pulse: kept for the next leader")
	}
	w.counts.add("pulse: drawer opened")
}
