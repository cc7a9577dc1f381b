package queue

import "printq/queue/queuepb"

// This file implements rule R29, which decides where a job's next attempt begins. After a release or move, a job continues after what
// has printed. It starts over only if a person asks for that.

// rewind sets the job's progress to where its next attempt begins.
func (j *job) rewind() {
	j.Printed, j.PrintedPiece = j.Start, j.StartPiece
	j.Uncertain = min(j.Uncertain, j.piecesOut())
}

// keepProgress makes the next attempt begin after the recorded progress.
func (j *job) keepProgress() { j.Start, j.StartPiece = j.Printed, j.PrintedPiece }

// beginning returns the number of pieces before the job's first one. Only a reprint may begin in the middle of the document.
func (j *job) beginning() uint32 {
	begin := j.pieces().position(j.Start, j.StartPiece)
	for _, a := range j.Attempts {
		from, _ := j.span(a)
		begin = min(begin, from)
	}
	if j.Of == 0 || len(j.Attempts) == maxAttempts || begin == j.pieces().in(j.total()) {
		return 0
	}
	return begin
}

// startOver resets a job that is not bound to a device to its beginning.
func (j *job) startOver() {
	begin := j.beginning()
	j.seek(begin)
	j.keepProgress()
	j.LeftOut = begin
	j.Uncertain = 0
	j.Skipped = false
	j.Restored = nil
	j.forgetUnconfirmed()
}

// needsCount reports whether a restored job is partly printed, and the log cannot tell where it should continue. A person must then
// count what has printed, or start the job over.
func (s *State) needsCount(j *job) bool {
	return s.version >= paperVersion && Finding(j.Restored.GetFinding()) == PartlyPrinted
}

// refusePartlyPrinted returns the error for an attempt to release a job for which needsCount is true.
func refusePartlyPrinted(j *job) error {
	return refuse("partly-printed", j.Id, ProgressOf(&j.Job).Units())
}

// releaseHeld carries out the release of a held job.
func (t *transition) releaseHeld(j *job, m *queuepb.Release) {
	t.acceptMisprints(j)
	if !m.StartOver {
		t.endHold(j)
		t.writeAction("release", j, m.Cause)
		return
	}
	j.startOver()
	t.endHold(j)
	t.begin("release", j.Printer, j.Id)
	t.str("state", j.state().String())
	t.flag("start_over", true)
	t.cause(m.Cause)
	t.end()
}

// endHold releases a held job. It completes the job instead if nothing is left to print: either the job was held by force after its
// last unit, or it is a restored job that a device has printed to its end (R13).
func (t *transition) endHold(j *job) {
	if t.version >= paperVersion {
		j.keepProgress()
	}
	j.rewind()
	j.RefusedBy = nil // somebody may have removed the cause
	if Finding(j.Restored.GetFinding()) == Printed || t.version >= paperVersion && j.Printed == j.total() {
		t.to(j, Completed, reasonCompleted)
	} else {
		t.to(j, Pending, "")
	}
}

// holdInsideUnit puts the device's job in doubt and holds it, if the attempt ends after only some pages of a unit have printed. It
// reports whether it did so. The next attempt cannot skip those pages, so a plain release would print them again.
func (t *transition) holdInsideUnit(d *device) bool {
	if t.version < paperVersion || d.Pages == 0 {
		return false
	}
	if d.job.Stopping != stopMove {
		d.job.Stopping = stopHold
	}
	t.inDoubt(d, d.job.Printed+1, "device-cannot-skip")
	return true
}
