package queue

import (
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// A job that is held or moved continues after the pages that were sent (R29). A printer that confirms nothing may still have those
// pages in its buffer, and loses them if somebody switches it off to clear a jam. So the job gets a warning, or is held in doubt if
// the move has asked for that.

// WarningUnconfirmed is the code of the warning that pages sent before a hold or move may be missing. The warning is removed when a
// person resolves the job with a count that covers those pages.
const WarningUnconfirmed = "pages-unconfirmed"

// leavesUnconfirmed reports whether units of the job's latest attempt count as printed, but may still be in the printer's buffer.
func (t *transition) leavesUnconfirmed(d *device, j *job) bool {
	if t.version < ownerVersion || j.Printed <= j.attempt().From {
		return false
	}
	switch FeedbackOf(&d.Device) {
	case ReportsState: // the driver waits until pages and labels have printed, but a receipt printer never reports that it is busy
		return d.stock(t.version) == unitReceipt || isReceiptFormat(j.Format, t.version)
	case NoFeedback: // an agent reports NoFeedback even if its printer reports its state, so look at the URI
		return !isLabelDialect(strings.ToLower(d.option("status")))
	}
	return false
}

// asksAfterMove reports whether the device's job must be held in doubt after it has stopped for a move (Move.Ask).
func (t *transition) asksAfterMove(d *device) bool {
	return d.job.Asks && t.leavesUnconfirmed(d, d.job)
}

// warnUnconfirmed adds a warning that lists the pieces of the job's latest attempt that may still be in the printer, if there are any.
func (t *transition) warnUnconfirmed(d *device, j *job) {
	if !t.leavesUnconfirmed(d, j) {
		return
	}
	from, _ := j.span(j.attempt())
	if hasWarning(&j.Job, WarningUnconfirmed) { // the pieces in the earlier warning are still unchecked, too
		from = 0
	}
	g := ProgressOf(&j.Job)
	g.AtLeast, g.AtMost = j.counted(from), g.Out
	j.forgetUnconfirmed()
	t.addWarning(d, j, WarningUnconfirmed, g.InDoubt()+" may be missing: the job was held or moved at a printer that does not confirm "+
		"what it prints, so check the paper if that printer jammed or was switched off")
}

// forgetUnconfirmed removes the job's WarningUnconfirmed.
func (j *job) forgetUnconfirmed() {
	j.Warnings = slices.DeleteFunc(slices.Clone(j.Warnings), func(w *queuepb.Warning) bool { return w.Code == WarningUnconfirmed })
}
