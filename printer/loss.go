package printer

import (
	"errors"
	"slices"
	"time"

	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/ticket"
	"printq/queue"
)

// At a printer that confirms nothing, a unit counts as printed once it has arrived. A later fault may still destroy the unit, so the
// job then gets a warning. If a loss is likely (risk.Dropped), the attempt also ends in doubt. The device reports the faults that
// happen during a connection (device.Sent.Risk). This file handles the faults between two connections.

var riskWarnings = [...]ticket.Warning{
	risk.Unwatched: {Code: queue.WarningUnwatched, Message: "printq could not see every page come out, because the printer had stopped or was not watched: " +
		"if it jammed or lost power meanwhile, or somebody pressed Cancel, check that no page is missing"},
	risk.Disconnected: {Code: queue.WarningConnectionLost, Message: "the connection broke in the middle of the job, and the printer " +
		"may have dropped what it had received: check that no page is missing"},
	risk.Jammed: {Code: queue.WarningJammed, Message: "paper was stuck in the middle of the job, and the printer " +
		"may not have repeated those sheets: check that no page is missing"},
	risk.Dropped: {Code: queue.WarningDropped, Message: "the printer stopped, or printq lost touch with it, before it had reported " +
		"all pages that it had received: check that no page is missing"},
	risk.Reset: {Code: queue.WarningDropped, Message: "the printer does not report what it has printed, so the pages that were sent earlier are also in doubt"},
}

func (c *Core) uncountedLaser() bool { return c.session.state.RiskKind().UncountedLaser() }
func (c *Core) watchedLaser() bool   { return c.session.state.RiskKind() == risk.ReportingLaser }

// noteRisk records the risk that an event poses to the units of an attempt, and returns that risk.
func (c *Core) noteRisk(w *queue.Work, f risk.Facts) risk.Level {
	f.Printer = c.session.state.RiskKind()
	level := risk.After(f)
	c.risk.Raise(w.Attempt, level)
	return level
}

// dropped reports whether the current attempt has to end in doubt.
func (c *Core) dropped() bool {
	w := c.drive.Work
	return w != nil && c.risk.Of(w.Attempt) == risk.Dropped
}

// seemsOff reports whether an error is that of a printer which cannot be reached, and may have lost power.
func (c *Core) seemsOff(err error) bool {
	if c.drive.Class == queue.Fenced {
		return offBehindAgent(err)
	}
	return errors.Is(err, device.ErrUnreachable) && !needsAttention(err)
}

// lastRest returns how many units had printed when the printer was last known to be at rest, that is, to have no pages inside.
func lastRest(w *queue.Work) int { return max(w.Start, w.Rested) }

// noteFault assesses whether the error of an operation that sent nothing puts the units already in the printer at risk.
func (c *Core) noteFault(now time.Time, op *Operation, err error) {
	w := c.drive.Work
	if w != nil && c.watchedLaser() && c.unitsOut() > lastRest(w) { // retry so often that the printer cannot restart unnoticed
		c.retry.count = min(c.retry.count, watchRetries-1)
	}
	switch {
	case w != nil && op.Kind == OpenDevice && (c.seemsOff(err) || w.Moving && needsAttention(err)):
		c.foundOff = w.Attempt // assessed in inheritRisk, because a new leader learns the kind of printer only from Open
	case w == nil || op.Work == nil || op.Work.Attempt != w.Attempt || c.unitsOut() == lastRest(w):
	case reasonOf(err) == queue.Jammed:
		c.noteRisk(w, risk.Facts{Event: risk.Jam})
	case c.seemsOff(err):
		if c.noteRisk(w, risk.Facts{Event: risk.Off, ByAgent: offBehindAgent(err)}) == risk.Dropped {
			c.breakSession(now, op) // the next Resume tells the log
		}
	}
}

// inheritRisk is called after the device was opened. If a job is partly printed, it assesses the risk to the units that were sent
// before.
func (c *Core) inheritRisk(o device.Opening) {
	w := c.drive.Work
	s := &c.session.state
	off := c.foundOff
	c.foundOff = 0
	if w == nil {
		return
	}
	c.risk.Merge(s.Risk.For(w.Attempt))
	out, marked := w.Printed, s.Mark.Attempt == w.Attempt
	if marked {
		out = s.Mark.Units(w.Units)
	} else if i := c.interruption; i != nil && i.attempt == w.Attempt {
		out = max(out, i.units)
	}
	switch {
	case !c.watchedLaser() || out <= lastRest(w) || marked && out >= lastUnit(w):
	case off == w.Attempt:
		c.noteRisk(w, risk.Facts{Event: risk.Returned})
	case s.Reports && o.AwaitsPages() && !c.dropped():
		c.session.rested = true
	case s.Reports, marked && (s.Mark.Unclear || w.Holding || w.Moving):
		c.noteRisk(w, risk.Facts{Event: risk.Left})
	}
}

// holdsReports reports whether the device is a laser without a counter that sends its page reports only to this member. The next
// leader could not learn what became of the pages inside the printer.
func (c *Core) holdsReports() bool { return c.leads && c.uncountedLaser() && c.session.state.Reports }

// owesRest reports whether a handover must wait until the log shows that the laser has no pages inside (see holdsReports).
func (c *Core) owesRest() bool {
	w := c.drive.Work
	return c.drain && w != nil && !c.drive.Stopped && c.holdsReports() && c.unitsOut() > lastRest(w) &&
		c.session.unclear != w.Attempt
}

// awaitRest ends the session after the given number of units. The next claim's Open then waits until those units have printed.
func (p *planner) awaitRest(w *queue.Work, units int) {
	p.interruption = &interruption{token: p.drive.Token, attempt: w.Attempt, units: units, sent: units, clear: true, stopped: true}
	p.session.broken = true
	p.wake(p.now)
}

// noteAbandoned records a risk if a job ends early at a stopped laser without a counter. Some units that count as printed may still be
// inside the printer, so a cancel leaves them in doubt.
func (p *planner) noteAbandoned(w *queue.Work, units int) {
	if lastRest(w) < units && units < lastUnit(w) && queue.Blocking(p.drive.Reason) {
		canceled := w.Stopping && !w.Withdrawn && !w.Holding && !w.Moving
		p.noteRisk(w, risk.Facts{Event: risk.Abandoned, Unwanted: canceled})
	}
}

// awaitsPages is called before a job stops after the given number of units, and reports whether the stop must wait. A held or moved
// job later continues from there, so a laser without a counter must first print the pages inside it. Open waits for those pages, so
// awaitsPages ends the session, and the next claim ends the attempt.
func (p *planner) awaitsPages(w *queue.Work, units int) bool {
	if !w.Holding && !w.Moving || !p.uncountedLaser() || units <= lastRest(w) || units >= lastUnit(w) {
		return false
	}
	switch {
	case !p.watchedLaser(), p.dropped(), p.session.unclear == w.Attempt:
	case w.Moving && queue.Blocking(p.drive.Reason): // the printer may never resume, so a person has to check the pages
		p.session.unclear = w.Attempt
	default:
		p.awaitRest(w, units)
		return true
	}
	p.noteRisk(w, risk.Facts{Event: risk.Left})
	return false
}

// askPages sets the fields of o that make Open wait for the pages inside a laser without a counter. A cancel does not wait for them,
// nor does a move once the printer has stopped.
func (c *Core) askPages(o *device.Opening) {
	w, i := c.drive.Work, c.interruption
	if w == nil {
		return
	}
	out, interrupted := w.Printed, i != nil && i.attempt == w.Attempt
	if interrupted {
		out = max(out, i.units)
	}
	continues := (w.Holding || w.Moving) && c.foundOff != w.Attempt
	switch {
	case c.drive.Class == queue.Fenced:
		o.InFlight = continues && (interrupted && i.stopped || w.Printed > w.Start)
	case c.drive.Class == queue.Blind && out > lastRest(w):
		o.Delivered, o.Ending = w.Attempt, w.Stopping && !w.Holding && !continues
		o.InFlight = o.InFlight && !(interrupted && i.stopped) // after awaitRest, the announced units are known not to have been sent
	}
}

// riskRecorded reports whether the log has the warning about the current attempt's risk, and proposes the warning if not. The warning must
// precede any command that may end the attempt, even Resume.
func (p *planner) riskRecorded() bool {
	if !p.riskAheadRecorded() {
		return false
	}
	w := p.drive.Work
	if w == nil || !p.risk.For(w.Attempt).Warns() {
		return true
	}
	if w.Edition == 0 || p.session.token != p.drive.Token {
		return true
	}
	return p.recorded(w, p.withRisk(w, slices.Clone(w.Warnings)))
}

// riskAheadRecorded is like riskRecorded, for the jobs ahead.
func (p *planner) riskAheadRecorded() bool {
	if p.session.token != p.drive.Token {
		return true
	}
	for _, w := range p.streamedAhead() {
		o, _ := p.outcome(w)
		level := max(o.Risk, findMark(p.session.state.Recent, w).Risk)
		if level != risk.Jammed { // the other warnings describe a job that was cut off
			level = min(level, risk.Unwatched)
		}
		needed := level != risk.None && !slices.ContainsFunc(w.Warnings, isRisk)
		if needed && !p.recorded(w, append(slices.Clone(w.Warnings), riskWarnings[level])) {
			return false
		}
	}
	return true
}

// withRisk adds the warning about the attempt's risk, unless the list already has it. It does not add printer-unwatched if the list
// has a more specific warning.
func (c *Core) withRisk(w *queue.Work, warnings []ticket.Warning) []ticket.Warning {
	warnings = withShortage(c.risk.For(w.Attempt).Shortage, warnings)
	level := c.risk.Of(w.Attempt)
	covers := func(x ticket.Warning) bool {
		return x.Code == riskWarnings[level].Code || level == risk.Unwatched && isRisk(x)
	}
	if level == risk.None || slices.ContainsFunc(warnings, covers) {
		return warnings
	}
	if level == risk.Dropped { // this warning replaces a vaguer one about the same event
		warnings = slices.DeleteFunc(warnings, func(x ticket.Warning) bool { return x.Code == queue.WarningConnectionLost })
	}
	if c.risk.For(w.Attempt).Level == risk.Reset {
		return append(warnings, riskWarnings[risk.Disconnected], riskWarnings[risk.Reset])
	}
	return append(warnings, riskWarnings[level])
}

func isRisk(x ticket.Warning) bool {
	return slices.ContainsFunc(riskWarnings[risk.Unwatched:], func(r ticket.Warning) bool { return r.Code == x.Code })
}

// lossWarnings returns the warnings that the device may have lost units that count as printed. Warnings from before the job last began
// at its first page are dropped.
func (c *Core) lossWarnings(w *queue.Work) []ticket.Warning {
	outdated := func(x ticket.Warning) bool {
		return w.Printed == 0 || !isRisk(x) && x.Code != queue.WarningUnconfirmed && x.Code != warningShortage
	}
	return c.withRisk(w, slices.DeleteFunc(slices.Clone(w.Warnings), outdated))
}

const warningShortage = "copies-unconfirmed"

// withShortage adds the warning of a shortage, unless the list has one.
func withShortage(s risk.Shortage, warnings []ticket.Warning) []ticket.Warning {
	if s.Due == 0 || slices.ContainsFunc(warnings, func(x ticket.Warning) bool { return x.Code == warningShortage }) {
		return warnings
	}
	return append(warnings, ticket.Warning{
		Code: warningShortage, Message: s.String() + ": it may count them differently, so check that no copy is missing",
	})
}
