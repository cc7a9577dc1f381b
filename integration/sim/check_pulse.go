package sim

import (
	"cmp"
	"slices"
	"time"

	"printq/internal/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

const pulseInvariant = 44

// A sale is what decides whether a job may open a cash drawer.
type sale struct {
	till    string // the printer that it was submitted to, or the base of that alias
	barred  string // why it must not open the drawer
	attempt uint64 // its first attempt, and the claim that began it
	token   queue.Token
	opened  bool
}

// withDrawer returns what makes a job ask for the cash drawer.
func withDrawer() *queuepb.Intake {
	return &queuepb.Intake{Edition: queue.Edition(queue.Version), Options: []*queuepb.Option{{Name: ticket.CashDrawer, Value: "1"}}}
}

func (h *committedLog) observeSale(l line, j *jobHistory) {
	s := &j.sale
	switch {
	case !h.w.plan.tills, s.attempt != 0:
	case l.Type == "reprint", l.Type == "move", l.Type == "hold", l.Type == "submit" && l.State == "held":
		s.barred = "after a " + l.Type + " that left it " + l.State
	case l.Type == "submit":
		s.till = cmp.Or(h.routes[l.Printer].GetSettings().GetAliasOf(), l.Printer)
	case l.Type == "start":
		d := h.drive(l.Device)
		s.attempt, s.token = l.Attempt, d.Token
		if d.Printer != s.till || slices.ContainsFunc(h.drives, func(x queue.Drive) bool { return x.Printer == s.till && x.Device != d.Device }) {
			s.barred = cmp.Or(s.barred, "at another till")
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
	case s.opened:
		w.violated(pulseInvariant, "job %d opens the drawer twice", id)
	case s.barred != "":
		w.violated(pulseInvariant, "job %d opens the drawer %s", id, s.barred)
	case s.attempt != r.op.Work.Attempt || s.token != r.op.Token:
		w.violated(pulseInvariant, "job %d opens the drawer in a later attempt or claim", id)
	case age > 30*time.Second+w.expiryTolerance() && !w.clockWasOff(j.submittedAt):
		w.violated(pulseInvariant, "job %d opens the drawer late, after %v", id, age)
	}
	j.sale.opened = true
	w.counts.add("pulse: drawer opened")
}
