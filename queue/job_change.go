package queue

import (
	"cmp"
	"math"
	"slices"

	"printq/queue/queuepb"
)

// setJob changes the name, copies, priority, options or hold of a job that is not printing. It applies all the changes or none.
func (t *transition) setJob(m *queuepb.SetJob) error {
	j, err := t.changeableJob(m.Job)
	switch {
	case err != nil:
		return err
	case j.state() != Pending && j.state() != Held && !t.canTakeBackForChange(j):
		return refuse("job-printing", j.Id, j.state())
	}
	if err := t.checkChange(j, m); err != nil {
		return err
	}
	if j.device != nil {
		t.giveBack(j.device, causeChanged)
	}
	name := j.Name
	copies := j.Copies
	priority := j.Priority
	options := j.Options
	t.applyChange(j, m)
	j.Options = mergeOptions(options, m.Options)
	if !equalOptions(options, j.Options) {
		t.forgetMisprints(j, false)
	}
	if j.Numbered && copies != j.Copies {
		j.judgeSerials()
	}
	if j.lane != nil && j.lane.demand.media != j.neededMedia() {
		j.leaveQueue()
		j.enterQueue()
		t.reconsider(j.printer)
	}
	asked, held := j.dropMoot(m.Options) || !equalOptions(options, j.Options), t.setHold(j, m)
	if !held && !asked && priority == j.Priority && name == j.Name && copies == j.Copies {
		return nil
	}
	j.dropPulseIfHeld(j.state(), j.Reason) // the hold or the option may be new
	t.jobChanged(j)
	t.begin("job-set", j.Printer, j.Id)
	t.str("state", j.state().String())
	if name != j.Name {
		t.naming("name", j.Name)
	}
	if copies != j.Copies {
		t.num("copies", uint64(j.Copies))
	}
	if priority != j.Priority {
		t.num("priority", uint64(j.Priority))
	}
	if asked {
		t.options("options", j.Options)
	}
	if held {
		t.flag("hold", *m.Hold)
		t.writeHoldUntil(j.HoldUntil)
	}
	t.cause(m.Cause)
	t.end()
	return nil
}

// copiesFixed reports whether it is too late to change the number of copies.
func (t *transition) copiesFixed(j *job) bool {
	if t.version < clientVersion {
		return len(j.Attempts) > 0 || j.Start > 0
	}
	return j.Start > 0 || len(j.Attempts) > 0 && (j.Printed > 0 || j.InDoubt != nil || j.Restored != nil || slices.ContainsFunc(j.Attempts, leftPaper))
}

func (t *transition) checkChange(j *job, m *queuepb.SetJob) error {
	mostCopies := min(MaxCopies, math.MaxInt32/max(j.Units, 1))
	switch {
	case m.Priority != nil && (*m.Priority < 1 || *m.Priority > 100):
		return refuse("priority", *m.Priority)
	case m.Name != nil && (*m.Name == "" || len(*m.Name) > MaxText):
		return refuse("name", MaxText, len(*m.Name))
	case m.Copies != nil && (*m.Copies < 1 || *m.Copies > mostCopies):
		return refuse("copies", mostCopies, *m.Copies)
	case m.Copies != nil && *m.Copies != j.Copies && t.copiesFixed(j):
		return refuse("copies-fixed", j.Id)
	case j.AsOperator && !equalOptions(mergeOptions(j.Options, m.Options), j.Options):
		return refuse("operator-reprint", j.Id, j.Printer)
	case m.Hold != nil && !*m.Hold && j.inDoubt():
		return unresolved(j)
	case m.Hold != nil && !*m.Hold && t.needsCount(j):
		return refusePartlyPrinted(j)
	case m.Hold != nil && !*m.Hold && j.Reason == HeldForRelease:
		return refuse("held-for-release", j.Id)
	}
	if j.printer != nil { // a document that is still to come is checked when it arrives
		if err := j.printer.checkLimits(m.GetCopies(), m.Options); err != nil {
			return err
		}
	}
	if err := cmp.Or(t.checkTimed(j, holdUntil(m.GetHold(), m.HoldUntil)), checkOptions(m.Options, j.Edition)); err != nil || len(m.Options) == 0 {
		return err
	}
	merged := mergeOptions(j.Options, m.Options)
	if !equalOptions(merged, j.Options) && (len(j.Attempts) > 0 || j.Start > 0) {
		return refuse("options-fixed", j.Id)
	}
	return checkOptions(merged, j.Edition)
}

func (t *transition) applyChange(j *job, m *queuepb.SetJob) {
	if m.Name != nil {
		j.Name = *m.Name
	}
	if m.Copies != nil {
		j.Copies = *m.Copies
	}
	if m.Priority != nil && *m.Priority != j.Priority {
		j.leaveQueue()
		j.Priority = *m.Priority
		j.lineUp()
	}
}

// setHold holds or releases a job, and reports whether that changed anything.
func (t *transition) setHold(j *job, m *queuepb.SetJob) bool {
	if m.Hold == nil {
		return false
	}
	until := holdUntil(*m.Hold, m.HoldUntil)
	retimed := until != j.HoldUntil
	t.setHoldUntil(j, until)
	switch {
	case j.incoming():
		was := j.Hold
		j.Hold = *m.Hold
		return was != *m.Hold || retimed
	case *m.Hold == (j.state() == Held):
		return t.keepDuplicateHeld(j) || retimed
	case *m.Hold:
		t.to(j, Held, reasonHold)
	default:
		t.endHold(j)
	}
	return true
}
