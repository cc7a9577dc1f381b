package queue

import (
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// Feedback is what a printer tells while it prints. The values are stored.
type Feedback uint32

// The kinds of feedback.
const (
	// FeedbackUnknown is that of a print head that is too old to say, or has last answered before ConfirmVersion.
	FeedbackUnknown Feedback = iota
	// NoFeedback means that the printer takes data and says nothing.
	NoFeedback
	// ReportsState means that it says when it cannot print, but not that a unit is out.
	ReportsState
	// Confirms means that it says when a unit is out.
	Confirms
)

// FeedbackOf returns the feedback of a device that has answered. Only blind devices, print heads and agents have to state it.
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

// The values of Job.Output. A job keeps the highest that any of its units had, also when it starts over.
const (
	outputConfirmed = iota + 1
	outputUnknown
	outputSent
)

// OutputOf returns "confirmed" if devices have confirmed all units that a job has printed, and "sent" if any counts as printed
// without that. It returns "" if nothing is printed, if an attempt is under way that may change the answer, or if it is not known.
func OutputOf(j *Job) string {
	switch {
	case j.Printed == 0 && j.PrintedPiece == 0 && j.Units > 0: // a job that only the log knows has neither
	case j.Output == outputSent:
		return countSent
	case j.Output == outputConfirmed && j.Device == 0:
		return countConfirmed
	}
	return ""
}

// SetOutput sets the output of a job that is made up from its last usage line.
func SetOutput(j *Job, output string) {
	switch output {
	case countConfirmed:
		j.Output = outputConfirmed
	case countSent:
		j.Output = outputSent
	}
}

// rateOutput records how some of a job's units are known to be out.
func (t *transition) rateOutput(j *job, output uint32) {
	if t.version >= ConfirmVersion && output > j.Output {
		j.Output = output
		t.touch(j)
	}
}

// unfinished reports whether a warning says that the document's last page may not print. No printer reports that.
func unfinished(w *queuepb.Warning) bool { return w.GetCode() == "document-unfinished" }

// rateAttempt records how the units of the attempt that ends now are known to be out.
func (t *transition) rateAttempt(j *job, a *queuepb.Attempt) {
	hasUnits := func(x *queuepb.Attempt) bool { return x != a && x.Printed > x.From }
	switch {
	case a.Printed <= a.From && a.PrintedPiece <= a.FromPiece:
	case a.OnlySent, slices.ContainsFunc(j.Warnings, unfinished):
		t.rateOutput(j, outputSent)
	case j.Output == 0 && (a.From > j.Attempts[0].From || slices.ContainsFunc(j.Attempts, hasUnits)): // begun before ConfirmVersion
		t.rateOutput(j, outputUnknown)
	default:
		t.rateOutput(j, outputConfirmed)
	}
}
