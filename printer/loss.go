package printer

import (
	"slices"

	"printq/internal/ticket"
	"printq/printer/internal/risk"
	"printq/queue"
)

// At a printer that confirms nothing, a unit counts as out when it has arrived. A fault after that may destroy it, so the job gets a warning.
// The device reports what happens on its connection (device.Sent.Risk). This file adds what happens between two connections.

var riskWarnings = [...]ticket.Warning{
	risk.Unwatched: {Code: queue.WarningUnwatched, Message: "printq was out of touch with the printer while pages were inside: " +
		"if it jammed or lost power meanwhile, check that no page is missing"},
	risk.Disconnected: {Code: queue.WarningConnectionLost, Message: "the connection broke in the middle of the job, and the printer " +
		"may have dropped what it had received: check that no page is missing"},
	risk.Jammed: {Code: queue.WarningJammed, Message: "paper was stuck in the middle of the job, and the printer " +
		"may not have repeated those sheets: check that no page is missing"},
	risk.Dropped: {Code: queue.WarningDropped, Message: "the printer broke off the job before it had reported " +
		"all pages that it had received: check that no page is missing"},
}

func (c *Core) confirmsNothing() bool {
	s := &c.session.state
	return (s.Class == queue.Blind || s.Relays) && !s.Confirms
}

func (c *Core) uncountedLaser() bool { return c.confirmsNothing() && c.session.state.Options.PJL }

// noteFault takes the error of an operation that has left the session intact.
func (c *Core) noteFault(op *Operation, err error) {
	w := c.drive.Work
	switch {
	case w == nil || op.Work == nil || op.Work.Attempt != w.Attempt || !c.confirmsNothing() || c.unitsOut() == w.Start:
	case reasonOf(err) == queue.Jammed:
		c.risk.Raise(w.Attempt, risk.Jammed)
	case offBehindAgent(err):
		c.risk.Raise(w.Attempt, risk.Disconnected)
	}
}

// inheritRisk is called when the device was opened, perhaps in the middle of a job.
func (c *Core) inheritRisk() {
	w, s := c.drive.Work, &c.session.state
	if w == nil {
		return
	}
	c.risk.Raise(w.Attempt, s.Risk.Of(w.Attempt))
	local := s.Reports && w.Printed > w.Start
	cutOff := s.Mark.Unclear && s.Mark.Attempt == w.Attempt && s.Mark.Units(w.Units) > w.Start
	if c.uncountedLaser() && (local || cutOff) {
		c.risk.Raise(w.Attempt, risk.Unwatched)
	}
}

// leaveLastUnit stops waiting for an uncounted laser's last page before a handover. The job gets a warning, since the next
// leader could only ask a person.
func (p *planner) leaveLastUnit(w *queue.Work) {
	sends := p.op != nil && p.op.Kind == SendWindow
	if p.drain && sends && w != nil && p.uncountedLaser() && p.session.accepted == (progress{w.Attempt, lastUnit(w)}) &&
		!p.allOut() && !queue.Blocking(p.trouble.reason) {
		p.risk.Raise(w.Attempt, risk.Unwatched)
		p.session.printed.raise(w.Attempt, lastUnit(w))
	}
}

// noteStop is called before a job stops after so many units. Nobody watches them come out, but the job may continue from there.
func (c *Core) noteStop(w *queue.Work, units int) {
	if (w.Holding || w.Moving) && c.uncountedLaser() && units > w.Start && units < lastUnit(w) {
		c.risk.Raise(w.Attempt, risk.Unwatched)
	}
}

// toldRisk reports whether the log has the warning of the current attempt's risk, and proposes it if not. That must come before anything
// that may end the attempt, even the device's answer to a claim. An older cluster takes warnings only after that answer.
func (p *planner) toldRisk() bool {
	w := p.drive.Work
	if w == nil || p.risk.Of(w.Attempt) == risk.None || w.Edition == 0 || p.session.token != p.drive.Token || !p.drive.Resumed && !w.Watched {
		return true
	}
	return p.recorded(w, p.withRisk(w, slices.Clone(w.Warnings)))
}

// withRisk adds the warning of the attempt's risk, unless the list has it. It leaves out printer-unwatched beside a more specific one.
func (c *Core) withRisk(w *queue.Work, warnings []ticket.Warning) []ticket.Warning {
	level := c.risk.Of(w.Attempt)
	covers := func(x ticket.Warning) bool {
		return x.Code == riskWarnings[level].Code || level == risk.Unwatched && isRisk(x)
	}
	if level == risk.None || slices.ContainsFunc(warnings, covers) {
		return warnings
	}
	return append(warnings, riskWarnings[level])
}

func isRisk(x ticket.Warning) bool {
	return slices.ContainsFunc(riskWarnings[risk.Unwatched:], func(r ticket.Warning) bool { return r.Code == x.Code })
}

// lossWarnings warns if a device may have dropped units that count as out, since the job last began at its first page.
func (c *Core) lossWarnings(w *queue.Work) []ticket.Warning {
	outdated := func(x ticket.Warning) bool { return w.Printed == 0 || !isRisk(x) }
	return c.withRisk(w, slices.DeleteFunc(slices.Clone(w.Warnings), outdated))
}
