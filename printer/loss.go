package printer

import (
	"errors"
	"slices"

	"printq/internal/ticket"
	"printq/printer/internal/motion"
	"printq/queue"
)

// At a printer that confirms nothing, a unit counts as out when it has arrived. A fault after that may destroy it, so the job gets a warning.

var (
	connectionLost = ticket.Warning{Code: queue.WarningConnectionLost, Message: "the connection broke in the middle of the job, and the printer " +
		"may have dropped what it had received: check that no page is missing"}
	paperJammed = ticket.Warning{Code: queue.WarningJammed, Message: "paper was stuck in the middle of the job, and the printer " +
		"may not have repeated those sheets: check that no page is missing"}
	pagesDropped = ticket.Warning{Code: queue.WarningDropped, Message: "the printer broke off the job before it had reported " +
		"all pages that it had received: check that no page is missing"}
	unwatched = ticket.Warning{Code: queue.WarningUnwatched, Message: "printq let go of the printer while pages were still inside: " +
		"if it jammed or lost power just then, check that no page is missing"}
)

// A loss is the first such fault of an attempt, or one that has probably cost pages.
type loss struct {
	attempt uint64
	warning ticket.Warning
}

func (c *Core) noteLoss(attempt uint64, warning ticket.Warning) {
	if c.loss.attempt != attempt || warning == pagesDropped {
		c.loss = loss{attempt, warning}
	}
}

// noteFault takes the error of an operation that has left the session intact.
func (c *Core) noteFault(op *Operation, err error) {
	if !c.unconfirmed(op) || c.unitsOut() == op.Work.Start && !unfinished(err) {
		return
	}
	if reasonOf(err) == queue.Jammed {
		c.noteLoss(op.Work.Attempt, paperJammed)
	} else if offBehindAgent(err) {
		c.noteLoss(op.Work.Attempt, connectionLost)
	}
}

// noteCutOff takes the error of an operation that has ended the session or the attempt. The log then doubts only the unit under way.
func (c *Core) noteCutOff(op *Operation, err error) {
	switch cause, is := errors.AsType[motion.Unfinished](err); {
	case !is || !c.unconfirmed(op) || c.unitsOut() <= op.Work.Start:
	case cause.Dropped:
		c.noteLoss(op.Work.Attempt, pagesDropped)
	default:
		c.noteLoss(op.Work.Attempt, connectionLost)
	}
}

func unfinished(err error) bool { return errors.As(err, new(motion.Unfinished)) }

// toldLoss reports whether the log has the warning of such a loss, and proposes it if not. A new claim may end the attempt.
func (p *planner) toldLoss() bool {
	w := p.drive.Work
	return w == nil || p.loss.attempt != w.Attempt || !p.drive.Resumed || p.session.token != p.drive.Token || p.warned(w)
}

func (c *Core) confirmsNothing() bool {
	s := &c.session.state
	return (s.Class == queue.Blind || s.Relays) && !s.Confirms
}

func (c *Core) uncountedLaser() bool { return c.confirmsNothing() && c.session.state.Options.PJL }

// leaveLastUnit stops waiting for such a laser's last page before a handover. The job gets a warning, since the next leader could
// only ask a person.
func (p *planner) leaveLastUnit(w *queue.Work) {
	sends := p.op != nil && p.op.Kind == SendWindow
	if p.drain && sends && w != nil && p.uncountedLaser() && p.session.accepted == (progress{w.Attempt, lastUnit(w)}) &&
		!p.allOut() && !queue.Blocking(p.trouble.reason) {
		p.noteLoss(w.Attempt, unwatched)
		p.session.printed.raise(w.Attempt, lastUnit(w))
	}
}

// toldUnwatched is toldLoss for a job that stops after so many units at such a printer, and will continue from there.
func (p *planner) toldUnwatched(w *queue.Work, units int) bool {
	if (w.Holding || w.Moving) && p.uncountedLaser() && units > w.Start && units < lastUnit(w) {
		p.noteLoss(w.Attempt, unwatched)
	}
	return p.toldLoss()
}

// unconfirmed reports whether an operation is about the current attempt, at a printer that confirms nothing.
func (c *Core) unconfirmed(op *Operation) bool {
	w := c.drive.Work
	return w != nil && op.Work != nil && op.Work.Attempt == w.Attempt && c.confirmsNothing()
}

// lossWarnings warns if a device may have dropped units that count as out, since the job last began at its first page.
func (c *Core) lossWarnings(w *queue.Work) (warnings []ticket.Warning) {
	if w.Printed > 0 {
		for _, code := range []string{connectionLost.Code, paperJammed.Code, unwatched.Code, pagesDropped.Code} {
			warnings = append(warnings, withCode(w, code)...)
		}
	}
	known := func(x ticket.Warning) bool { return x.Code == c.loss.warning.Code }
	if c.loss.attempt == w.Attempt && !slices.ContainsFunc(warnings, known) {
		warnings = append(warnings, c.loss.warning)
	}
	return warnings
}
