package evidence

import "printq/internal/decision"

// table decides what a counter proves. The first row that matches wins, so each group of rows can rely on those above it.
// docs/internals/what-came-out.md is generated from it, and explains how to add a row.
var table = decision.Table[*count, outcome]{
	// Was anything in flight?
	when("contradictory report", since(2), hasCounter, short).Unless(inFlight, vouched).Then(doubt(all, "counter-short"),
		"The driver has reported both that a unit arrived and that it was never sent."),
	when("nothing in flight").Unless(inFlight).Then(believe,
		"What was not announced cannot have printed, so the recorded progress stands."),

	// Is it a receipt? Its counter can confirm it, but never shows that nothing has printed (rule R39).
	when("receipt counted", receipts, oneUnit, bothKnown, dueRise).Unless(replaced, restarted, calledOff, disturbed, broken).Then(confirm,
		"The printer counts the receipt's last cut, or the confirmation that follows the receipt."),
	when("receipt not counted", receipts).Unless(replaced).Then(doubt(all, "device-cannot-tell"),
		"A part of the receipt may have printed, or the counter may have moved for another reason."),

	// Can the two readings be compared?
	when("label printer restarted", labels, hasCounter, restarted).Then(doubt(all, "labels-restarted"),
		"A power cut can spoil a label that was counted, or lose the count of one that printed."),
	when("device replaced", replaced).Then(doubt(all, "device-replaced"),
		"Its counter says nothing about the device that had the job."),
	when("labels without a count", singles).Unless(bothKnown).Then(doubt(all, "labels-gap"),
		"Any of the labels may be missing, not only the last ones."),
	when("no counter").Unless(readable).Then(doubt(all, "device-cannot-tell"),
		"Only a person can see what came out."),
	when("no first reading").Unless(bothKnown).Then(doubt(all, "counter-unknown"),
		"The counter was not read before, or a jam has made that reading useless."),
	when("counter went back", fell).Then(doubt(all, "counter-back"),
		"The counter was reset, or has lost counts."),

	// Did several jobs share the printer? A counter does not say whose sheet is missing (rule R36).
	when("follower at an agent", follows).Then(doubt(all, "jobs-together"),
		"An agent uses the next rows only if no sheet can have been spoiled or torn."),
	when("several jobs, restart", ahead, restarted).Then(doubt(all, "jobs-together"),
		"Counted sheets may have stayed inside the printer."),
	when("several jobs, no reprint", ahead, noReprint).Then(doubt(all, "jobs-together"),
		"The label of any job may have been spoiled, counted and not repeated."),
	when("several jobs, count too high", ahead, aboveTotal).Then(doubt(all, "jobs-together"),
		"The extra paper could hide a missing sheet."),
	when("several jobs, page missing", ahead, pages, belowTotal).Then(doubt(all, "jobs-together"),
		"The page may be that of any job. For labels, the driver has already ruled out a gap."),
	when("several jobs, labels dropped", since(14), ahead, labels, calledOff).Then(doubt(all, "jobs-together"),
		"The count may include a spoiled label that printq dropped before the printer could repeat it."),
	when("job not counted", ahead).Unless(allCounted).Then(doubt(all, "jobs-together"),
		"The printer had the whole job, but the count ends before its last sheet."),
	when("job may be torn", ahead).Unless(arrived).Then(doubt(all, "page-torn"),
		"The printer may have lost the end of its data, and counted half a page."),
	when("job counted", ahead).Then(confirm,
		"The count includes the job, and nothing before it is missing."),

	// Does an agent drive the printer? It settles a whole window or none of it, and is stricter than a member (rule R37).
	when("agent, lagging counter", agent, lagging).Then(doubt(all, "counter-lags"),
		"More may have come out than the counter shows."),
	when("agent, no reprint", agent, singles, noReprint).Then(doubt(all, "labels-spoiled"),
		"A label may have been spoiled and not repeated."),
	when("agent, printer disturbed", disturbed).Unless(batch, untouched).Then(doubt(all, "counter-unknown"),
		"In the count, a spoiled sheet or label can take the place of a missing one."),
	when("agent, connection broken", broken, pages).Unless(untouched).Then(doubt(all, "page-torn"),
		"A printer that ends its connection may lose data that it has acknowledged."),
	when("agent, inexact count", agent, pages).Unless(exact, untouched).Then(doubt(all, "counter-short"),
		"With fewer pages, any of them may be missing. A further page may be torn."),

	// Does the count fit what was sent?
	when("too many pages", extraPages).Then(doubt(all, "counter-beyond"),
		"Somebody else prints there, too."),
	when("too many labels", singles, extraLabels).Then(doubt(all, "labels-beyond"),
		"The printer has repeated a label, or somebody else prints there."),
	when("less than recorded", behind).Then(doubt(all, Behind),
		"The counter contradicts what the printer reported earlier."),
	when("document of unknown length", pages).Unless(sizeKnown, unchanged).Then(doubt(all, "pages-unknown"),
		"No count shows that the document is complete."),
	when("batch without its own reading", batch).Unless(oneUnit).Then(doubt(all, "counter-unknown"),
		"The count may include the labels of another batch."),
	when("batch of unknown size", rose).Unless(sizeKnown).Then(doubt(all, "labels-unknown"),
		"No count shows that the batch is complete."),
	when("no reprint", labels, rose, noReprint).Then(doubt(all, "labels-spoiled"),
		"The printer counts a spoiled label, and does not repeat it."),
	when("part of a batch", batch, rose, fewerLabels).Then(doubt(all, "labels-short"),
		"The batch was cut short, and the count may include a spoiled label."),
	when("more than the batch", batch, extraLabels).Then(doubt(all, "labels-beyond"),
		"The printer has repeated a label, or somebody else prints there."),

	// Could less have come out than was counted?
	when("labels dropped", since(14), labels, rose, calledOff).Then(doubt(all, "stopped-unclear"),
		"The count may include a spoiled label that printq dropped. Whoever sent that command may have died before recording it. A member rules that out if it finds single labels still printing."),
	when("data dropped after one unit", since(13), short, oneMore).Unless(vouched, lagging).Then(doubt(all, "counter-short"),
		"The loss may begin inside the only counted unit, whether or not the printer has restarted."),
	when("sheets left inside", since(13), restarted, progress).Unless(vouched).Then(doubt(all, "sheets-under-way"),
		"Some printers count a sheet as it leaves the input tray, and it stays inside when the power fails."),
	when("data dropped", since(13), short, progress).Unless(vouched, lagging).Then(doubt(lastAndRest, "counter-short"),
		"The printer may have dropped data, beginning inside the last unit that it counted."),

	// Could more have come out than was counted?
	when("arrived but not counted", since(2), short).Unless(vouched).Then(doubt(uncounted, "counter-short"),
		"The printer may have dropped these units, or printed them without counting them yet."),
	when("counts lost in a restart", restarted, unfinished).Unless(vouchedRise).Then(doubt(uncounted, "counter-restarted"),
		"Some printers save their counter only every few pages."),
	when("lagging counter", lagging, unfinished).Then(doubt(uncounted, "counter-lags"),
		"Such a counter shows only what is out at least."),
	when("sheets or sides", since(13), pages, fitsSheets, unfinished).Unless(vouched).Then(doubt(uncounted, "counter-lags"),
		"A count of two may be both sides of one sheet, or two whole sheets."),

	// The count is right. Can printing continue from there?
	when("torn page", torn).Then(doubt(lastCounted, "page-torn"),
		"A printer ejects and counts a page of which it got only a part. A label prints only once it has arrived whole."),
	when("middle of a document", stuck).Then(doubt(lastCounted, "device-cannot-skip"),
		"Sending the unit again would repeat its first pages."),
	when("count adds up").Then(believe,
		"Nothing speaks against the counter."),
}
