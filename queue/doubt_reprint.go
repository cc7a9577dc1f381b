package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file decides where a job continues under in_doubt=reprint. It applies from ownerVersion on, where that policy asks a person only
// after its last try (R27).

// reprintsUnattended reports whether the job continues after a doubt without a person.
func (s *State) reprintsUnattended(j *job) bool {
	return s.version >= ownerVersion && j.Stopping == notStopping && j.printer.Settings.GetInDoubt() == "reprint"
}

// mayHaveDropped reports whether the printer may have lost units of the current attempt that are recorded as printed.
func (d *device) mayHaveDropped() bool {
	unconfirmed := d.job.attempt().OnlySent || FeedbackOf(&d.Device) != Confirms // if this is false, the warning is from another device
	return unconfirmed && d.Remote == "" && hasWarning(&d.job.Job, WarningDropped)
}

// unitsSafe returns how many of the job's units are known to have printed before the printer dropped pages. why is the doubt's code.
func (t *transition) unitsSafe(d *device, why string) uint32 {
	otherLoss := func(w *queuepb.Warning) bool { return warnsOfLoss(w) && w.Code != WarningDropped }
	sameLeader := d.job.attempt().Token.GetTerm() == t.term
	switch {
	case slices.ContainsFunc(d.job.Warnings, otherLoss):
		return 0
	case why == "reported", why == "cut-off" && sameLeader:
		return d.Rested // the printer may have finished with too few pages, and its reports do not say which are missing
	}
	return max(d.Rested, d.Reported)
}

// lowerProgress lowers the recorded progress of the device's job to the given number of units, but not below the start of the current
// attempt.
func (d *device) lowerProgress(units uint32) {
	d.noteReached()
	j, a := d.job, d.job.attempt()
	j.Printed, j.PrintedPiece = max(a.From, min(units, j.Printed)), a.FromPiece
}

// sawBatchFinish reports whether a new claim has watched the only unit in flight print to its end. Unlike doubtUnits, it does not need
// the number of labels, which is unknown for a stored format, and which a TSPL printer does not report.
func (d *device) sawBatchFinish(seen *queuepb.Drain, last uint32) bool {
	j := d.job
	if seen.First == 0 || seen.Last != 0 || last != j.Printed+1 {
		return false
	}
	obstacle, left := j.pieces().after(j.piecesOut()).obstacle, j.piecesLeftInUnit()
	if j.countsLabels() && obstacle != obstacleStored && seen.First > left {
		return false // it was another host's batch
	}
	// A ZPL format prints only after it has arrived completely. A unit in another language may contain many print commands, so it can
	// print although its end was lost.
	oneFormat := j.countsLabels() && obstacle != "one-document" && (j.Format == formatZPL || left == 1)
	return oneFormat || j.Bytes <= onePacket
}
