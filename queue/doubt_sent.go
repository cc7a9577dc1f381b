package queue

import (
	"slices"
	"strings"
)

// At a printer that confirms nothing, a unit counts as out when it has arrived. The printer may still drop that unit if its
// connection is reset. This file decides when a doubt has to include such units.

// noteStalledUnit records whether a network printer without status has stopped reading. An agent keeps its own record.
func (t *transition) noteStalledUnit(d *device) {
	silentSocket := d.class() == Blind && FeedbackOf(&d.Device) == NoFeedback && d.hasScheme("socket")
	switch {
	case t.version < OwnerVersion, !silentSocket, tokenOf(d.Announced) != d.token(): // a later claim has another connection
	case d.Reason == "timed-out":
		d.StalledUnit = d.Intended
	case d.Reason == "":
		d.StalledUnit = 0
	}
}

// warnOfReset warns a job whose printer has stopped reading a later copy of a long document. If the leader has failed since,
// its system resets the stalled connection after a few minutes, and nobody can report that.
func (t *transition) warnOfReset(d *device, j *job) {
	oneReceipt := isReceiptFormat(j.Format, t.version) && j.pieces().runs != nil && j.pieces().in(1) == 1
	severalPages := j.Units == 1 && j.Pages != 1 && !j.Planned && !oneReceipt
	if d.StalledUnit > j.Printed && severalPages && t.leavesUnconfirmed(d, j) && !hasWarning(&j.Job, WarningDropped) {
		t.addWarning(d, j, WarningDropped, "the connection ended in the middle of a copy, and the printer may have dropped "+
			"what it had received: check that the earlier copies are complete")
	}
}

// doubtsSent reports whether a new doubt includes the sent units, because it follows a forced stop or a warning of missing paper.
func (t *transition) doubtsSent(j *job, why string) bool {
	endangered := strings.HasSuffix(why, "-by-force") || slices.ContainsFunc(j.Warnings, warnsOfLoss)
	return endangered && j.device != nil && t.leavesUnconfirmed(j.device, j)
}
