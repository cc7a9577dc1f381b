package queue

import (
	"slices"
	"strings"
)

// At a printer that confirms nothing, a unit counts as out when it has arrived. The printer may still drop that unit if its
// connection is reset. This file decides when a doubt has to include such units.

// noteStalledUnit records whether a network printer without status has stopped reading. An agent keeps its own record.
func (t *transition) noteStalledUnit(d *device) {
	switch {
	case t.version < OwnerVersion, !d.isSilentSocket(), tokenOf(d.Announced) != d.token(): // a later claim has another connection
	case d.Reason == "timed-out":
		d.StalledUnit = d.Intended
	case d.Reason == "":
		d.StalledUnit = 0
	}
}

// warnOfReset warns a job in doubt if its connection may be reset without anybody to report that, as after a failover.
func (t *transition) warnOfReset(d *device, j *job) {
	oneReceipt := isReceiptFormat(j.Format, t.version) && j.pieces().runs != nil && j.pieces().in(1) == 1
	severalPages := j.Units == 1 && j.Pages != 1 && !j.Planned && !oneReceipt
	switch {
	case !t.leavesUnconfirmed(d, j) || hasWarning(&j.Job, WarningDropped):
	case d.StalledUnit > j.Printed && severalPages: // the old leader's system resets a stalled connection after a few minutes
		t.addWarning(d, j, WarningDropped, "the connection ended in the middle of a copy, and the printer may have dropped "+
			"what it had received: check that the earlier copies are complete")
	case d.Intended == j.total() && d.waitsForClose():
		t.addWarning(d, j, WarningDropped, "printq did not see the printer close the connection, so the printer may not have read "+
			"the job: check that all of it has printed")
	}
}

// waitsForClose reports whether the leader completes a job only when a network printer without status has closed the connection.
func (d *device) waitsForClose() bool {
	_, query, _ := strings.Cut(d.Uri, "?")
	waitEOF := strings.ToLower(lastOption(query, "waiteof"))
	return d.isSilentSocket() && (waitEOF == "true" || waitEOF == "on")
}

// isSilentSocket reports whether the leader itself sends to a network printer without status.
func (d *device) isSilentSocket() bool {
	return d.class() == Blind && FeedbackOf(&d.Device) == NoFeedback && d.hasScheme("socket")
}

// doubtsSent reports whether a new doubt includes the sent units, because it follows a forced stop or a warning of missing paper.
func (t *transition) doubtsSent(j *job, why string) bool {
	endangered := strings.HasSuffix(why, "-by-force") || slices.ContainsFunc(j.Warnings, warnsOfLoss)
	return endangered && j.device != nil && t.leavesUnconfirmed(j.device, j)
}
