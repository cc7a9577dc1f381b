package queue

import (
	"math"

	"printq/queue/doubt/evidence"
	"printq/queue/queuepb"
)

// continueJob uses a device's answer to a claim to decide how the device's job continues (R4). lostRecord means that the device was
// replaced or has a new epoch. The argument before is the class that the device had until this answer. If an attempt is open at the
// device but is not continued, the driver must close that attempt before it prints anything else.
func (t *transition) continueJob(d *device, m *queuepb.Resume, lostRecord bool, before Class) {
	j, mark := d.job, m.Mark
	outcome, printer := "", d.printer.Name
	if j != nil {
		printer = j.Printer // saved because a move changes the printer
		t.noteOnlySent(j, m.OnlySent)
		t.noteUnwatched(j, m.OnlySent && m.Unwatched)
	}
	begun := j != nil && t.mayHavePulsed(d, m)
	rolledBack := !lostRecord && before == Fenced && d.class() == Fenced && t.noticeRollback(d, mark)
	switch {
	case j == nil:
	case rolledBack:
		t.inDoubt(d, 0, "mark-rolled-back")
		outcome = reasonInDoubt
	case before != d.class() && (before == Fenced || d.class() == Fenced):
		t.inDoubt(d, 0, "class-changed", before, d.class())
		outcome = reasonInDoubt
	case d.class() != Fenced:
		outcome = t.recoverUnfenced(d, m, lostRecord, before)
	default:
		outcome = t.recoverFenced(d, m, lostRecord)
	}
	if begun && d.job == j { // the interrupted attempt may have opened the cash drawer already
		t.settlePulse(d, "")
	}
	if lostRecord || d.isBehind(mark) { // accept the device's current mark as the new baseline (R24)
		d.Reached = nil
	}
	if a := mark.GetAttempt(); a != 0 && !mark.GetClosed() && !(d.job != nil && a == d.Attempt) {
		d.Closing = a
	}
	t.noteBlocked(d) // first, so that the device does not seem ready in between
	t.writeResume(d, j, m, outcome, printer)
}

// recoverFenced continues the job of a fenced device. If the device's mark belongs to the current attempt, printing resumes
// after the mark. If the mark belongs to an earlier attempt, the current attempt starts from its beginning. If the mark
// contradicts the log, the rest of the job is in doubt.
func (t *transition) recoverFenced(d *device, m *queuepb.Resume, lostRecord bool) (outcome string) {
	j := d.job
	a := d.job.attempt()
	mark := m.Mark
	same := mark.GetAttempt() == d.Attempt
	units, mapped := j.unit(mark)
	if t.version >= waitVersion && j.Units == 1 && units == j.total() && !mark.GetClosed() {
		// The last unit would have closed the attempt. So the mark must count the sheets of a plan that the log has lost.
		mapped = false
	}
	// lacksLabels means that the log has recorded labels of a unit which the mark shows as not begun (R24).
	lacksLabels := units == j.Printed && j.insideUnit() && !mark.GetUnclear() && !mark.GetClosed()
	switch {
	case lostRecord && d.address.site != "":
		t.inDoubt(d, 0, "agent-new")
		return reasonInDoubt
	case lostRecord:
		t.inDoubt(d, 0, "mark-new")
		return reasonInDoubt
	case mark.GetAttempt() > d.Attempt:
		t.inDoubt(d, 0, "mark-later")
		return reasonInDoubt
	case !same && (j.Printed > a.From || j.insideUnit()), same && (!mapped || units < j.Printed || lacksLabels):
		t.inDoubt(d, 0, "mark-behind")
		return reasonInDoubt
	case markedDiscarded(mark, d.Attempt):
		t.endDiscarded(d)
		return "stopped"
	case !same:
		t.updateJobState(d)
		return "begin"
	}
	j.Printed = units
	switch {
	case mark.GetUnclear() && units < j.total(), mark.GetClosed() && j.insideUnit():
		if t.endDrained(d, m.Drain) {
			return "stopped"
		}
		e := j.cutOff(mark.GetFurther())
		// On a Brother QL, any error ends the current label, and the mark does not say which error occurred.
		if t.version >= ownerVersion && d.lists(formatQL) {
			e.Why = "stopped-unclear"
		}
		if mark.GetFurther() == 0 { // with further units, keep the reason that warns of a gap
			e.Why = causeOfDoubt(m, e.Why)
		}
		if !t.doubtUnits(d, m.Drain, e) {
			return t.passUnclear(d)
		}
		return reasonInDoubt
	case units >= j.total():
		t.complete(d)
		return "completed"
	case m.Dropped && t.doubtDropped(d):
		return reasonInDoubt
	case !mark.GetClosed():
		t.updateJobState(d)
		return "continue"
	case j.Stopping != notStopping:
		t.endStopped(d)
		return "stopped"
	case d.Withdrawn: // the driver will close the attempt and report the result
		t.updateJobState(d)
		return "continue"
	default: // the attempt failed and its Done was lost, but the mark shows what printed
		t.unbind(d, reasonClosed)
		t.to(j, Held, reasonClosed)
		return reasonClosed
	}
}

// causeOfDoubt returns the reason for a doubt, or the fallback if the answer to the claim gives none.
func causeOfDoubt(m *queuepb.Resume, fallback string) string {
	if m.Drain.GetCleared() {
		return "labels-cleared"
	}
	return fallback
}

// cutOff returns a verdict that puts the next unit in doubt (R37). The argument further is how many of the following units are in doubt
// too, up to the end of the job.
func (j *job) cutOff(further uint32) evidence.Verdict {
	e := evidence.Verdict{Doubt: j.Printed + 1 + min(further, j.total()-j.Printed-1), Why: "cut-off"}
	if further > 0 && isLabelFormat(j.Format, j.Edition) {
		e.Why = "labels-gap"
	}
	return e
}

// unit converts a mark of the current attempt to a number of units over all copies. An attempt that was closed before its
// first page has an empty mark, which stands for the start of the attempt. ok is false if the mark does not fit the job.
func (j *job) unit(m *queuepb.Mark) (units uint32, ok bool) {
	c, p := uint64(m.GetCopy()), uint64(m.GetPage())
	if c == 0 && p == 0 {
		return j.attempt().From, true
	}
	n := (c-1)*uint64(j.Units) + p
	ok = c >= 1 && c <= uint64(j.Copies) && p >= 1 && p <= uint64(j.Units) && n <= math.MaxUint32
	return uint32(n), ok
}

func (t *transition) writeResume(d *device, j *job, m *queuepb.Resume, outcome, printer string) {
	job := uint64(0)
	if j != nil {
		job = j.Id
	}
	t.begin("resume", printer, job)
	t.num("device", d.Id)
	t.token(d.token())
	t.str("identity", m.Identity)
	t.str("epoch", m.Epoch)
	if j != nil {
		t.num("attempt", j.attempt().Number)
		t.str("outcome", outcome)
		printed, piece := j.Printed, j.PrintedPiece
		if outcome == "stopped" && t.version >= outageVersion { // a move has started the job over
			printed, piece = j.attempt().Printed, j.attempt().PrintedPiece
		}
		t.num("printed", uint64(printed))
		t.writeOut(j, printed, piece)
		t.str("state", j.state().String())
		t.writeDoubt(j)
	}
	t.opt("closing", d.Closing)
	if d.class() != Fenced {
		t.str("class", d.class().String())
	}
	if m.Counts {
		t.num("counter", m.Counter)
	}
	t.end()
}
