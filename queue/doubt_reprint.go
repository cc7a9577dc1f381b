package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file decides where in_doubt=reprint continues from OwnerVersion on, when it no longer asks before its last try (R27).

// reprintsUnattended reports whether the job continues after a doubt without a person.
func (s *State) reprintsUnattended(j *job) bool {
	return s.version >= OwnerVersion && j.Stopping == notStopping && j.printer.Settings.GetInDoubt() == "reprint"
}

// mayHaveDropped reports whether the printer may have lost units of the current attempt that count as out.
func (d *device) mayHaveDropped() bool {
	unconfirmed := d.job.attempt().OnlySent || FeedbackOf(&d.Device) != Confirms // otherwise the warning is from another device
	return unconfirmed && d.Remote == "" && hasWarning(&d.job.Job, WarningDropped)
}

// unitsSafe returns how many units had left a printer that has dropped pages. why is the code of the doubt.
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

// takeBack lowers the progress of the device's job to so many units, but not below the beginning of its attempt.
func (d *device) takeBack(units uint32) {
	d.noteReached()
	j, a := d.job, d.job.attempt()
	j.Printed, j.PrintedPiece = max(a.From, min(units, j.Printed)), a.FromPiece
}

// sawBatchFinish reports whether a claim has watched the only unit in flight print to its end. Unlike doubtUnits,
// it does not need the number of labels, which is unknown for a stored format and invisible in TSPL.
func (d *device) sawBatchFinish(seen *queuepb.Drain, last uint32) bool {
	j := d.job
	if seen.First == 0 || seen.Last != 0 || last != j.Printed+1 {
		return false
	}
	obstacle, left := j.pieces().after(j.piecesOut()).obstacle, j.piecesLeftInUnit()
	if j.countsLabels() && obstacle != obstacleStored && seen.First > left {
		return false // it was another host's batch
	}
	// A ZPL format prints only once it has arrived whole. A unit in another language may have many print commands.
	oneFormat := j.countsLabels() && obstacle != "one-document" && (j.Format == formatZPL || left == 1)
	return oneFormat || j.Bytes <= onePacket
}
