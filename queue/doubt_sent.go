package queue

import (
	"slices"
	"strings"
)

// At a printer that confirms nothing, a unit counts as out when it has arrived. The printer may still drop that unit if its
// connection is reset. This file decides when a doubt has to include such units.

// warnOfReset warns a job whose sender may have died in a later copy of a long document. If the printer had stopped reading that
// copy, the system has reset the connection, and the sender could not report it.
func (t *transition) warnOfReset(d *device, j *job) {
	silentSocket := FeedbackOf(&d.Device) == NoFeedback && (d.hasScheme("socket") || d.hasScheme("head"))
	oneReceipt := isReceiptFormat(j.Format, t.version) && j.pieces().runs != nil && j.pieces().in(1) == 1
	severalPages := j.Units == 1 && j.Pages != 1 && !j.Planned && !oneReceipt
	if silentSocket && severalPages && t.leavesUnconfirmed(d, j) && !slices.ContainsFunc(j.Warnings, warnsOfLoss) {
		t.addWarning(d, j, WarningConnectionLost, "the connection ended in the middle of a copy, and the printer may have dropped "+
			"what it had received: check that the earlier copies are complete")
	}
}

// doubtsSent reports whether a new doubt includes the sent units, because it follows a forced stop or a warning of missing paper.
func (t *transition) doubtsSent(j *job, why string) bool {
	endangered := strings.HasSuffix(why, "-by-force") || slices.ContainsFunc(j.Warnings, warnsOfLoss)
	return endangered && j.device != nil && t.leavesUnconfirmed(j.device, j)
}
