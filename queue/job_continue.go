package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file is rule R29: it says where a job's next attempt begins. A release continues after what is out. A job goes back only
// if a person asks for that or moves it.

// rewind sets the job's progress to where its next attempt begins.
func (j *job) rewind() {
	j.Printed, j.PrintedPiece = j.Start, j.StartPiece
	j.Uncertain = min(j.Uncertain, j.piecesOut())
}

// keepProgress lets the next attempt begin after what is out.
func (j *job) keepProgress() { j.Start, j.StartPiece = j.Printed, j.PrintedPiece }

// startOver sets a held job back to its beginning. That of a reprint may lie inside the document.
func (j *job) startOver() {
	for _, a := range j.Attempts {
		j.Start = min(j.Start, a.From)
	}
	if j.Of == 0 || len(j.Attempts) == MaxAttempts || j.Start == j.total() {
		j.Start = 0
	}
	j.StartPiece, j.LeftOut, j.Skipped, j.Restored = 0, j.pieces().in(j.Start), false, nil
	j.rewind()
}

// releaseHeld carries out the release of a held job.
func (t *transition) releaseHeld(j *job, m *queuepb.Release) {
	if !m.StartOver {
		if t.version >= PaperVersion && Finding(j.Restored.GetFinding()) == PartlyPrinted { // the log cannot tell where it continues
			j.warnOfRepeat("the job was partly printed before a restore and released without a count, so some of it may come out twice")
		}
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

// endHold lets a held job go on. Nothing is left of one that was held by force after its last unit, or of a restored job that a
// device has printed to its end (R13).
func (t *transition) endHold(j *job) {
	if t.version >= PaperVersion {
		j.keepProgress()
	}
	j.rewind()
	j.RefusedBy = nil // somebody may have removed the cause
	if Finding(j.Restored.GetFinding()) == Printed || t.version >= PaperVersion && j.Printed == j.total() {
		t.to(j, Completed, reasonCompleted)
	} else {
		t.to(j, Pending, "")
	}
}

// holdInsideUnit holds the device's job in doubt if its attempt ends with some pages of a unit out, and reports whether it did.
// The next attempt cannot leave these pages out, so a release would print them again.
func (t *transition) holdInsideUnit(d *device) bool {
	if t.version < PaperVersion || d.Pages == 0 {
		return false
	}
	if d.job.Stopping != stopMove {
		d.job.Stopping = stopHold
	}
	t.inDoubt(d, d.job.Printed+1, "device-cannot-skip")
	return true
}

// warnRepeat is the code of the only warning that is about a job's history. It comes last, and drivers do not see it.
const warnRepeat = "printed-again"

// rewindMoved lets a moved job print again what it has printed since it was last continued, and says so. The old printer may have
// spoiled those pages, or may never put them out. If only the rest was moved, the job continues.
func (t *transition) rewindMoved(j *job, rest bool) {
	if rest {
		j.keepProgress()
		return
	}
	if a := j.attempt(); t.version >= PaperVersion && (j.Printed > j.Start || a != nil && leftPaper(a)) {
		j.warnOfRepeat("the job was moved after it had begun to print, so some of it may have come out at both printers")
	}
	j.rewind()
}

func (j *job) warnOfRepeat(message string) {
	j.Warnings = append(slices.Clone(j.documentWarnings()), &queuepb.Warning{Code: warnRepeat, Message: message})
}

// documentWarnings returns the job's warnings about its document and options.
func (j *job) documentWarnings() []*queuepb.Warning {
	if n := len(j.Warnings); n > 0 && j.Warnings[n-1].GetCode() == warnRepeat {
		return j.Warnings[:n-1]
	}
	return j.Warnings
}
