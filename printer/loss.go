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
	pagesDropped = ticket.Warning{Code: queue.WarningDropped, Message: "the printer ended the job before it had printed " +
		"all that it had received: check that no page is missing"}
)

// A loss is the first such fault of an attempt, or one that has certainly cost pages.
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

// unconfirmed reports whether an operation is about the current attempt, at a printer that confirms nothing.
func (c *Core) unconfirmed(op *Operation) bool {
	w, s := c.drive.Work, &c.session.state
	return w != nil && op.Work != nil && op.Work.Attempt == w.Attempt && (s.Class == queue.Blind || s.Relays) && !s.Confirms
}

// lossWarnings warns if a device may have dropped units that count as out, since the job last began at its first page.
func (c *Core) lossWarnings(w *queue.Work) (warnings []ticket.Warning) {
	if w.Printed > 0 {
		for _, code := range []string{connectionLost.Code, paperJammed.Code, queue.WarningUnwatched, pagesDropped.Code} {
			warnings = append(warnings, withCode(w, code)...)
		}
	}
	known := func(x ticket.Warning) bool { return x.Code == c.loss.warning.Code }
	if c.loss.attempt == w.Attempt && !slices.ContainsFunc(warnings, known) {
		warnings = append(warnings, c.loss.warning)
	}
	return warnings
}
