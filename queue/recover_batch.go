package queue

import (
	"cmp"
	"math"

	"printq/queue/doubt/evidence"
	"printq/queue/queuepb"
)

// A label printer keeps printing its batch when the leader dies or the connection breaks. The driver of the next claim watches the
// printer's buffer drain, and reports its observations in a queuepb.Drain. This file turns those observations into progress (R25).

const (
	// onePacket is the size in bytes up to which a document arrives either whole or not at all.
	onePacket = 1400
	// maxRepeatedLabels is how many labels in_doubt=reprint may repeat although they have probably printed. Such labels do not count as
	// progress, because the printer may have reported spoiled labels, or the labels of another batch.
	maxRepeatedLabels = 5
	// unreported is how many labels may have printed in addition to those that the printer has reported.
	unreported = 2
	// unknownLabels is the position of a batch that has printed for a while, if the printer does not report how far it got.
	unknownLabels = math.MaxUint32
)

// doubtUnits ends the attempt and puts the units up to e.Doubt in doubt, except for the labels that were seen to print. If all the
// labels were seen to print, doubtUnits leaves the attempt open and returns false.
func (t *transition) doubtUnits(d *device, seen *queuepb.Drain, e evidence.Verdict) bool {
	j := d.job
	if seen == nil || !isLabelFormat(j.Format, j.Edition) {
		t.inDoubt(d, e.Doubt, e.Why, e.Values...)
		return true
	}
	d.notePart(j.Printed, seen.Part)
	reprints := j.Stopping == notStopping && j.printer.Settings.GetInDoubt() == "reprint"
	from, end := j.piecesOut(), j.pieces().in(e.Doubt)
	left, likely := end-from, j.likelyOut(seen, e.Doubt)
	switch {
	case t.reprintsUnattended(j) && d.sawBatchFinish(seen, e.Doubt):
		return false
	case likely == unknownLabels, seen.First == 0, seen.First > left, e.Doubt != j.Printed+1, !d.batchIsWhole():
	case seen.Last == 0 && reprints:
		return false
	// insideUnit proves that this job's batch has begun. Without that proof, the observed batch could be another host's.
	case seen.Last == 0 && j.insideUnit() && t.version >= ownerVersion:
		return false
	case seen.Last < left-1 && (reprints || j.insideUnit()):
		j.PrintedPiece = end - seen.Last - 1 // Last may leave out the label that was printing
	}
	t.inDoubtNear(d, likely, e.Doubt, e.Why, e.Values...)
	return true
}

// endDrained ends an attempt that was asked to stop, if the new claim has learned exactly at which label the batch stopped. It reports
// whether it ended the attempt.
func (t *transition) endDrained(d *device, seen *queuepb.Drain) bool {
	j := d.job
	at := j.beyond(j.Printed, seen.GetStoppedAt())
	return seen.GetStoppedAt() > 0 && j.stopsAmongLabels() && at >= j.piecesOut() && at < j.pieces().in(j.Printed+1) && t.stopAt(d, at)
}

// passUnclear continues a job after a batch that the print agent's mark shows as unclear, but that was seen to print to its end. An
// attempt cannot continue from an unclear mark, so any further units need a new attempt.
func (t *transition) passUnclear(d *device) (outcome string) {
	j := d.job
	if t.version < ownerVersion || t.reprintsUnattended(j) {
		d.notePart(j.Printed, math.MaxInt32) // all but the last label
		t.recordDoubt(j, j.Printed+1, "cut-off")
		t.continueAfter(d, j.Printed+1)
		return reasonInDoubt
	}
	switch j.Printed++; {
	case j.Printed == j.total():
		t.complete(d)
		return "completed"
	case j.Stopping != notStopping:
		t.endStopped(d)
		return "stopped"
	}
	t.unbind(d, reasonClosed)
	t.bind(d, j)
	return "continue"
}

// repeatsBatch reports whether continuing the job could print many labels a second time. For example, the labels have probably printed,
// their batch can only be printed as a whole, or the printer cannot report its progress. likely is the result of likelyOut, or 0 if
// nothing was observed. Only cluster version paperVersion holds a job for this reason.
func (j *job) repeatsBatch(likely uint32) bool {
	at := j.pieces().after(j.piecesOut())
	many := j.pieces().in(cmp.Or(j.InDoubt.Last, j.total())) > j.piecesOut()+maxRepeatedLabels
	switch {
	case likely > j.piecesOut()+maxRepeatedLabels, at.stuck() && at.part+unreported > maxRepeatedLabels, j.RecallsBatch:
		return true
	case j.InDoubt.Why == "reported" && (many && j.countsLabels() || at.obstacle == obstacleStored):
		return true // the printer stayed connected: it may have printed without reporting, or somebody canceled the batch
	case j.Edition < PiecesEdition, j.Planned, !isLabelFormat(j.Format, j.Edition): // the label quantities are unknown
		return false
	}
	return !j.countsLabels() || many && j.Format != formatZPL
}

// likelyOut estimates how many pieces of the job have printed, given the last unit that was in flight. The estimate can exceed
// the pieces of those units, because a format that is stored in the printer may have its own quantity.
func (j *job) likelyOut(seen *queuepb.Drain, last uint32) uint32 {
	from, end := j.piecesOut(), j.pieces().in(last)
	likely := max(from+min(seen.Gone, math.MaxInt32), j.beyond(j.Printed, max(seen.Counted, seen.Part)))
	switch {
	case onlyReportsBusy(j.Format) && seen.First > 0 && (end-from > 1 || !j.countsLabels()):
		return unknownLabels
	// The batch may have finished unobserved, and it may consist of any number of labels.
	case seen.Orphaned && (!j.countsLabels() || end-from == 1 && j.pieces().after(from).obstacle == obstacleStored):
		return unknownLabels
	case seen.Orphaned && seen.First == 0: // nothing has kept the printer from finishing
		return max(likely, end)
	}
	return likely
}

// batchIsWhole reports whether the unit in flight is sure to include all its labels, provided that it prints at all. A long unit may
// have arrived only in part, but a single ZPL format prints only once it has arrived completely.
func (d *device) batchIsWhole() bool {
	j := d.job
	if !j.countsLabels() || d.Batch != nil && (d.Batch.Labels == 0 || d.has(NoReprint)) {
		return false
	}
	return j.Bytes <= onePacket || j.Format == formatZPL && j.pieces().after(j.piecesOut()).obstacle != "one-document"
}
