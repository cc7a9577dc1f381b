package risk

import "printq/internal/decision"

// A Printer is a kind of printer, by what it tells about its paper.
type Printer uint8

// The kinds. Both lasers understand PJL and have no page counter.
const (
	ReportingLaser Printer = iota // it answers questions
	SilentLaser
	Blind      // any other printer that confirms nothing
	Confirming // it counts or confirms its units
)

// UncountedLaser reports whether the printer is either kind of laser.
func (p Printer) UncountedLaser() bool { return p == ReportingLaser || p == SilentLaser }

// An Event is something that happened while units may have been inside the printer. Its value is its description in the manual.
type Event string

// The events.
const (
	Reported   Event = "the printer's reports were added up"
	Broke      Event = "sending failed"
	WasReset   Event = "a connection was reset, or a port failed, after units that the printer does not report"
	HungUp     Event = "the printer closed an idle connection"
	Jam        Event = "paper was stuck"
	Off        Event = "the printer cannot be reached"
	Returned   Event = "the printer is back after it was unreachable, or had stopped during a move"
	FellSilent Event = "the printer fell silent on an open connection"
	Absent     Event = "the connection that could report the pages is gone"
	Released   Event = "an agent closed the connection in the middle of a job"
	Abandoned  Event = "the attempt ended while the printer was stopped"
	Left       Event = "printq continued without waiting for the pages"
	Together   Event = "several jobs of one page were in the printer"
)

// Facts are an event and its circumstances. The conditions below describe the flags.
type Facts struct {
	Event                                              Event
	Printer                                            Printer // the zero value is ReportingLaser
	Missing, Unreported, Endangered, Unwanted, ByAgent bool
}

// After returns the risk to the units inside the printer.
func After(f Facts) Level { return table.Decide(f) }

func on(e Event) decision.Condition[Facts] {
	return is(string(e), func(f Facts) bool { return f.Event == e })
}

var (
	is, when = decision.Is[Facts], decision.When[Facts, Level]

	confirming = is("the printer counts or confirms its units", func(f Facts) bool { return f.Printer == Confirming })
	laser      = is("the printer is a laser", func(f Facts) bool { return f.Printer.UncountedLaser() })
	reporting  = is("the printer is a laser that answers", func(f Facts) bool { return f.Printer == ReportingLaser })
	missing    = is("the printer has canceled the job, or its reports lack pages", func(f Facts) bool { return f.Missing })
	unreported = is("some pages were not reported yet", func(f Facts) bool { return f.Unreported })
	endangered = is("the printer has stopped or has already lost pages", func(f Facts) bool { return f.Endangered })
	unwanted   = is("the rest of the job is not wanted", func(f Facts) bool { return f.Unwanted })
	byAgent    = is("an agent has told the driver so", func(f Facts) bool { return f.ByAgent })
)

// The first row that matches wins. docs/internals/what-came-out.md is generated from this table, and explains how to add a row.
var table = decision.Table[Facts, Level]{
	when("reset", on(WasReset)).Then(Reset, "The printer may have lost power, or discarded the data that it had not read."),
	when("reported loss", missing).Then(Dropped, "The printer itself shows that pages are missing."),
	when("cut off", on(Broke), reporting, unreported).Then(Dropped, "A reset or a power cut can destroy the pages inside."),
	when("broken connection", on(Broke)).Then(Disconnected, "Nothing points to a loss, but the printer may have dropped data."),
	when("confirmed units", confirming).Then(None, "Such units count as out only when the printer says so."),
	when("jam", on(Jam)).Then(Jammed, "Most printers repeat the stuck sheets, but not all."),
	when("laser off", on(Off), reporting).Then(Dropped, "It may have lost power with pages inside."),
	when("off behind an agent", on(Off), byAgent).Then(Disconnected, "The agent's connection to the printer has ended."),
	when("not awaited", on(Left), laser).Then(Unwatched, "A later jam or power cut would go unnoticed."),
	when("no reports").Unless(reporting).Then(None, "The remaining cases are about reports, which this printer never sends."),
	when("hang-up", on(HungUp), unreported).Then(Dropped, "An idle timeout looks the same as a restart."),
	when("laser was off", on(Returned)).Then(Dropped, "It may have been switched off before printq could ask it."),
	when("silence", on(FellSilent)).Then(Dropped, "A printer without power does not even reset its connection."),
	when("absence", on(Absent)).Then(Dropped, "No later connection can tell what became of the pages."),
	when("released in danger", on(Released), endangered).Then(Dropped, "Somebody may switch a stopped printer off."),
	when("released early", on(Released), unreported).Unless(unwanted).Then(Dropped, "The job could continue after a gap."),
	when("canceled at a stop", on(Abandoned), unwanted).Then(Dropped, "Some pages that count as out are not on paper."),
	when("ended at a stop", on(Abandoned)).Then(Unwatched, "The pages inside print only if somebody fixes the printer."),
	when("several jobs, jam, no reports", on(Together), endangered, unreported).Then(Dropped, "The stuck sheet may be that of any job."),
	when("several jobs, jam", on(Together), endangered).Then(Jammed, "The printer has reported each page, but may not have repeated a stuck sheet."),
	when("no sign of a loss").Then(None, "Nothing suggests that a page is missing."),
}
