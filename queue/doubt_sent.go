package queue

import (
	"slices"
	"strings"
)

// At a printer that confirms nothing, a unit counts as printed once the printer has received it. The printer may still drop that unit
// if the connection is reset. This file decides when a doubt must include such units.

// noteStalledUnit records the unit at which a network printer without status has stopped reading, and clears it when the device no
// longer reports a problem.
func (t *transition) noteStalledUnit(d *device) {
	switch {
	case t.version < ownerVersion, !d.isSilentSocket(), tokenOf(d.Announced) != d.token(): // a later claim has another connection
	case d.Reason == "timed-out":
		d.StalledUnit = d.Intended
	case d.Reason == "":
		d.StalledUnit = 0
	}
}

// warnOfReset adds a warning to a job that is about to be in doubt, if the printer may drop data that it has already received. That can
// happen when the connection is reset and no driver is left to report the reset, for example after a failover.
func (t *transition) warnOfReset(d *device, j *job) {
	oneReceipt := isReceiptFormat(j.Format, t.version) && j.pieces().runs != nil && j.pieces().in(1) == 1
	severalPages := j.Units == 1 && j.Pages != 1 && !j.Planned && !oneReceipt
	switch {
	case !t.leavesUnconfirmed(d, j) || hasWarning(&j.Job, WarningDropped):
	case d.StalledUnit > j.Printed && severalPages: // the old leader's kernel resets a stalled connection after a few minutes
		t.addWarning(d, j, WarningDropped, "the connection ended in the middle of a copy, and the printer may have dropped "+
			"what it had received: check that the earlier copies are complete")
	case d.Intended == j.total() && d.waitsForClose():
		t.addWarning(d, j, WarningDropped, "printq did not see the printer close the connection, so the printer may not have read "+
			"the job: check that all of it has printed")
	}
}

// waitsForClose reports whether the device is a network printer without status whose URI enables waiteof. The leader then completes a
// job only after the printer has closed the connection.
func (d *device) waitsForClose() bool {
	waitEOF := strings.ToLower(d.option("waiteof"))
	return d.isSilentSocket() && (waitEOF == "true" || waitEOF == "on")
}

// isSilentSocket reports whether the device is a network printer without status that the leader drives directly, not through an agent.
func (d *device) isSilentSocket() bool {
	return d.class() == Blind && FeedbackOf(&d.Device) == NoFeedback && d.hasScheme("socket")
}

// doubtsSent returns Doubt.IncludesSent: whether a person must also check the unconfirmed units that are recorded as printed. That is
// necessary after a forced stop, or after a warning that pages may be missing.
func (t *transition) doubtsSent(j *job, why string) bool {
	endangered := strings.HasSuffix(why, "-by-force") || slices.ContainsFunc(j.Warnings, warnsOfLoss)
	return endangered && j.device != nil && t.leavesUnconfirmed(j.device, j)
}
