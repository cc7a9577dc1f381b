package device

import (
	"slices"
	"strings"

	"printq/printer/uri"
	"printq/queue"
)

// This file says what printq can promise at a device, as a keyword and in plain sentences.

// A Promise is what printq can promise at a kind of device.
type Promise string

// The promises, from the strongest to the weakest.
const (
	PromiseExact     Promise = "exact"     // a tray, or a print head whose printer confirms
	PromiseCounted   Promise = "counted"   // a counter settles what was printed
	PromiseWholeJob  Promise = "whole-job" // the printer's list of jobs settles it
	PromiseConfirmed Promise = "confirmed" // the printer confirms each unit on the connection that has carried it
	PromiseRelayed   Promise = "relayed"   // a print head whose printer is not known to confirm
	PromiseForwarded Promise = "forwarded" // a print server that lists its jobs, but does not wait for the paper
	PromiseWatched   Promise = "watched"   // the printer reports its state, and confirms nothing
	PromiseSent      Promise = "sent"      // the printer says nothing
)

// PromiseOf returns the promise at a device of a class. confirms means that the printer itself says when a unit is out, and reports
// that it says when it cannot print. A tray confirms.
func PromiseOf(class queue.Class, confirms, reports bool) Promise {
	switch {
	case class == queue.Fenced && confirms:
		return PromiseExact
	case class == queue.Fenced:
		return PromiseRelayed
	case class == queue.Counted:
		return PromiseCounted
	case class == queue.WholeJob:
		return PromiseWholeJob
	case confirms:
		return PromiseConfirmed
	case reports:
		return PromiseWatched
	}
	return PromiseSent
}

// ServerOnlySends ends the description (About) of a device whose promise is PromiseForwarded. Descriptions are stored, so it must not change.
const ServerOnlySends = "but completes a job when it has sent it to its printer"

// UncountedLabels is the description of a printer with status=zpl whose label count is not in use.
const UncountedLabels = "a label printer that answers ~HS: a label is out when the printer has nothing left to print"

// CountDistrusted ends the description of a printer with count=on whose count is not used. It must not change either.
const CountDistrusted = queue.DistrustWords + "label count, which is missing or did not match the labels, so it works as with window=auto: " +
	"printq printer check tests the count, and printq printer adopt tries it again"

// ReceiptCountDistrusted ends the description of a receipt printer whose counter was once too high or late.
const ReceiptCountDistrusted = queue.DistrustWords + "counter, which was too high or late, so a failover leaves the current receipt in doubt: " +
	"if no other computer prints there, printq printer adopt tries the counter again"

// NeverAnswered ends the description of a Star printer that is driven as with confirm=off. It must not change either.
const NeverAnswered = "it has never answered ESC GS ETX, so its jobs are only sent; printq confirms them as soon as it does"

// Given returns the promise at a device with this description, whose class and feedback alone would give p.
func (p Promise) Given(about string) Promise {
	if p == PromiseWholeJob && strings.Contains(about, ServerOnlySends) {
		return PromiseForwarded
	}
	return p
}

// Keyword returns the promise's name in the API. PromiseForwarded differs from PromiseWholeJob only in its sentences, because programs and
// older members know print servers by that keyword.
func (p Promise) Keyword() string {
	if p == PromiseForwarded {
		return string(PromiseWholeJob)
	}
	return string(p)
}

// BehindHead returns the promise at a print head, such as the agent of a site, whose printer would have p by itself.
func (p Promise) BehindHead() Promise {
	return PromiseOf(queue.Fenced, p == PromiseCounted || p == PromiseConfirmed, false)
}

// PromiseAt returns the promise at a device of the log, or "" if the device has never answered.
func PromiseAt(d *queue.Device) Promise {
	if !d.Known {
		return ""
	}
	f := queue.FeedbackOf(d)
	return PromiseOf(queue.Class(d.Class), f == queue.Confirms, f == queue.ReportsState).Given(d.About)
}

// ComparePromises is negative if p is stronger than q, and positive if it is weaker. Unknown keywords are the weakest.
func ComparePromises(p, q Promise) int {
	weakestFirst := []Promise{PromiseSent, PromiseWatched, PromiseForwarded, PromiseRelayed, PromiseConfirmed, PromiseWholeJob, PromiseCounted, PromiseExact}
	return slices.Index(weakestFirst, q) - slices.Index(weakestFirst, p)
}

// Summary says in one sentence how certain a print is. It is empty for an unknown keyword.
func (p Promise) Summary() string { return summaries[p] }

// ExactAtAgent is the summary of PromiseExact for a printer behind an agent.
const ExactAtAgent = "Confirms each page, whichever member fails. A failure of the agent, the printer or the connection between them can leave pages in doubt."

// SummaryAt is like Summary for the device with this URI. An agent's record cannot tell what an interrupted printer has put out.
func (p Promise) SummaryAt(device string) string {
	if p == PromiseExact && (uri.Has(device, "site") || uri.Scheme(device) == "head") {
		return ExactAtAgent
	}
	return p.Summary()
}

var summaries = map[Promise]string{
	PromiseExact:     "Keeps a record of its pages, so none is lost or printed twice.",
	PromiseCounted:   "Counts its pages, so jobs are normally confirmed, and in doubt only if the counter cannot tell.",
	PromiseWholeJob:  "Remembers its jobs, so they are normally confirmed, and in doubt only if it cannot tell what came out.",
	PromiseConfirmed: "Confirms each page, but a failure can leave what it was printing in doubt.",
	PromiseRelayed:   "Its agent sends each page exactly once, but the printer confirms nothing, so jobs are only sent.",
	PromiseForwarded: "The print server remembers its jobs, but does not wait for the paper, so jobs are only sent.",
	PromiseWatched:   "Says when it cannot print, but jobs are only sent, and a failure leaves what it was printing in doubt.",
	PromiseSent:      "Cannot say what came out, so jobs are only sent, and a failure leaves what it was printing in doubt.",
}

const blindDoubt = "After a failure, the page that was being printed is reported as in doubt, " +
	"or the whole document if its format does not allow single pages to be printed. With window or unit=job in the device's URI, " +
	"it can be several pages, with window=auto also of different jobs. "

// AutoWindow names the cost of window=auto at a Zebra that does not count.
const AutoWindow = "With window=auto it prints at full speed, but after a failover or power cut up to five labels are in doubt, not one."

const onlySent = "Nothing else is printed twice, but pages that the printer has received can be lost unnoticed, as when its power fails."

// Sentence explains the promise to people. It is empty for an unknown keyword.
func (p Promise) Sentence() string {
	switch p {
	case PromiseExact:
		return "Every page is printed exactly once, whichever member fails. The device keeps a durable record of what it has printed, and rejects outdated requests."
	case PromiseCounted:
		return "Every page is printed exactly once as long as only printq uses the device. After a failure, the device's page counter " +
			"shows what was printed. If it cannot, the pages that were being printed are reported as in doubt. They can be of several jobs."
	case PromiseWholeJob:
		return "Every job is printed exactly once as long as the device remembers its jobs. After a failure, printq asks the device " +
			"about the job. If the device has forgotten it, the job is reported as in doubt."
	case PromiseConfirmed:
		return "The printer confirms each page, so a completed job is on paper. " + blindDoubt + "Nothing else is lost or printed twice."
	case PromiseRelayed:
		return "Every page is sent exactly once, whichever member fails. The agent does not say that its printer confirms pages, " +
			"so a completed job may not be on paper."
	case PromiseForwarded:
		return "Every job is sent exactly once as long as the print server remembers its jobs. If it has forgotten one, that job is reported as in doubt. " +
			"The server does not wait for the paper, so a completed job was only sent."
	case PromiseWatched:
		return "The printer says when it cannot print, and jobs wait. It does not confirm pages, so a completed job was only sent. " + blindDoubt + onlySent
	case PromiseSent:
		return "The device cannot say what it has printed. " + blindDoubt + onlySent
	}
	return ""
}
