package queue

import (
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// Feedback says what a printer reports while it prints. The numeric values are stored, and must not change.
type Feedback uint32

// The kinds of feedback.
const (
	// FeedbackUnknown means that a print agent is too old to report its feedback, or last answered before confirmVersion.
	FeedbackUnknown Feedback = iota
	// NoFeedback means that the printer accepts data and reports nothing.
	NoFeedback
	// ReportsState means that the printer reports when it cannot print, but not when a unit has printed.
	ReportsState
	// Confirms means that the printer reports when a unit has printed.
	Confirms
)

// FeedbackOf returns the feedback of a device that has answered a claim. Only blind devices, print agents and sites have to report
// their feedback. All other devices confirm their units.
func FeedbackOf(d *Device) Feedback {
	scheme, _, _ := strings.Cut(d.Uri, ":")
	switch class := Class(d.Class); {
	case class == Counted, class == WholeJob:
		return Confirms
	case d.Feedback != 0:
		return Feedback(d.Feedback)
	case class == Blind:
		return NoFeedback
	case strings.EqualFold(scheme, "head"), SiteOf(d.Uri) != "":
		return FeedbackUnknown
	}
	return Confirms
}

// onlySends reports whether the device is known not to confirm its units.
func (d *device) onlySends() bool {
	f := FeedbackOf(&d.Device)
	return f == NoFeedback || f == ReportsState
}

// The values of Job.Output, from the most to the least certain. A job keeps the highest value that any of its units has had, even if
// it starts over.
const (
	outputConfirmed = iota + 1
	outputUnknown
	outputSent
)

// OutputOf returns "confirmed" if devices have confirmed all units that a job has printed, and "sent" if any unit counts as printed
// without a confirmation. It returns "" if nothing has printed, if a running attempt may still change the result, or if the result is
// unknown.
func OutputOf(j *Job) string {
	switch {
	case j.Printed == 0 && j.PrintedPiece == 0 && j.Units > 0: // a job rebuilt from a usage line has no Units and no progress
	case j.Output == outputSent:
		return countSent
	case j.Output == outputConfirmed && j.Device == 0:
		return countConfirmed
	}
	return ""
}

// SetOutput sets Job.Output from a result of [OutputOf]. It is for a job that is rebuilt from its last usage line.
func SetOutput(j *Job, output string) {
	switch output {
	case countConfirmed:
		j.Output = outputConfirmed
	case countSent:
		j.Output = outputSent
	}
}

// rateOutput sets Job.Output to the given value if that value is higher, which means less certain.
func (t *transition) rateOutput(j *job, output uint32) {
	if t.version >= confirmVersion && output > j.Output {
		j.Output = output
		t.touch(j)
	}
}

// unfinished reports whether w warns that the document's last page may not print. No printer would report that page as missing.
func unfinished(w *queuepb.Warning) bool { return w.GetCode() == "document-unfinished" }

// rateAttempt updates Job.Output when an attempt ends, according to whether the attempt's units were confirmed or only sent.
func (t *transition) rateAttempt(j *job, a *queuepb.Attempt) {
	hasUnits := func(x *queuepb.Attempt) bool { return x != a && x.Printed > x.From }
	switch {
	case a.Printed <= a.From && a.PrintedPiece <= a.FromPiece:
	case a.OnlySent, slices.ContainsFunc(j.Warnings, unfinished):
		t.rateOutput(j, outputSent)
	case j.Output == 0 && (a.From > j.Attempts[0].From || slices.ContainsFunc(j.Attempts, hasUnits)): // begun before confirmVersion
		t.rateOutput(j, outputUnknown)
	default:
		t.rateOutput(j, outputConfirmed)
	}
}
