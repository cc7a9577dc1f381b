package queue

import (
	"math"

	"printq/internal/device/evidence"
	"printq/queue/queuepb"
)

// continueJob decides from a device's answer how its job goes on (R4). An attempt that is open at the device, but is
// not continued, has to be closed before anything else is printed.
func (t *transition) continueJob(d *device, m *queuepb.Resume, amnesia bool, before Class) {
	j, mark := d.job, m.Mark
	outcome, printer := "", d.printer.Name
	if j != nil {
		printer = j.Printer // before a move
		t.noteOnlySent(j, m.OnlySent)
		t.noteUnwatched(j, m.OnlySent && m.Unwatched)
	}
	rolledBack := !amnesia && before == Fenced && d.class() == Fenced && t.noticeRollback(d, mark)
	switch {
	case j == nil:
	case rolledBack:
		t.inDoubt(d, 0, "mark-rolled-back")
		outcome = reasonInDoubt
	case before != d.class() && (before == Fenced || d.class() == Fenced):
		t.inDoubt(d, 0, "class-changed", before, d.class())
		outcome = reasonInDoubt
	case d.class() != Fenced:
		outcome = t.recoverUnfenced(d, m, amnesia, before)
	default:
		outcome = t.recoverFenced(d, m, amnesia)
	}
	if amnesia || d.isBehind(mark) { // the device goes on from what it has now
		d.Reached = nil
	}
	if a := mark.GetAttempt(); a != 0 && !mark.GetClosed() && !(d.job != nil && a == d.Attempt) {
		d.Closing = a
	}
	t.writeResume(d, j, m, outcome, printer)
}

// recoverFenced goes on with the job of a fenced device: after the mark if it is of this attempt, or from the beginning
// if it is of an earlier one. Where the mark contradicts the log, the rest of the job is in doubt.
func (t *transition) recoverFenced(d *device, m *queuepb.Resume, amnesia bool) (outcome string) {
	j, a, mark := d.job, d.job.attempt(), m.Mark
	same := mark.GetAttempt() == d.Attempt
	units, mapped := j.unit(mark)
	if t.version >= WaitVersion && j.Units == 1 && units == j.total() && !mark.GetClosed() {
		mapped = false // the last unit closes its attempt, so the mark counts the sheets of a plan that the log has lost
	}
	lacksLabels := units == j.Printed && j.insideUnit() && !mark.GetUnclear() && !mark.GetClosed() // it denies a unit that has begun
	switch {
	case amnesia && d.address.site != "":
		t.inDoubt(d, 0, "agent-new")
		return reasonInDoubt
	case amnesia:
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
		if t.version >= OwnerVersion && d.lists(formatQL) { // any error ends its label, and the mark does not say which
			e.Why = "stopped-unclear"
		}
		if mark.GetFurther() == 0 { // otherwise the reason has to warn of a gap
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
	case d.Withdrawn: // the driver reports the closed attempt
		t.updateJobState(d)
		return "continue"
	default: // a failure ended the attempt, and its Done was lost; what came out is known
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

// cutOff returns a doubt about the next unit and that many further ones (R37).
func (j *job) cutOff(further uint32) evidence.Verdict {
	e := evidence.Verdict{Doubt: j.Printed + 1 + min(further, j.total()-j.Printed-1), Why: "cut-off"}
	if further > 0 && isLabelFormat(j.Format, j.Edition) {
		e.Why = "labels-gap"
	}
	return e
}

// unit returns the number of units, over all copies, that a mark of the current attempt stands for. An attempt that was
// closed before its first page has an empty mark. ok is false if the mark does not fit the job.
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
		if outcome == "stopped" && t.version >= OutageVersion { // a move has started the job over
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
