package queue

import (
	"cmp"

	"printq/queue/queuepb"
)

// What becomes of a job once its attempt has stopped (Job.stopping, R9).
const (
	notStopping = iota
	stopCancel
	stopHold
	stopMove
)

// stoppedAs is the outcome of an attempt that was stopped.
var stoppedAs = [...]string{stopCancel: "canceled", stopHold: "held", stopMove: "moved"}

// stopping returns the name of what was asked of a stopping job; empty if nothing was.
func (j *job) stopping() string { return [...]string{"", "cancel", "hold", "move"}[j.Stopping] }

func (t *transition) cancel(m *queuepb.Cancel) error {
	j, err := t.liveJob(m.Job)
	switch {
	case err != nil:
		return err
	case j.isCheck():
		t.endCheck(j, Canceled, reasonCanceled)
	case j.device == nil:
		if j.Restored != nil && FindingOf(j.Restored) != NotPrinted {
			t.doubtRestored(j)
		}
		t.to(j, Canceled, reasonCanceled)
	case m.Force:
		t.cutOff(j, stopCancel)
		t.to(j, Canceled, reasonCanceled)
	case j.Stopping == stopCancel:
		return nil
	default:
		err = t.stop(j, stopCancel, "")
	}
	t.writeStop("cancel", j, m.Force, m.Cause)
	return err
}

func (t *transition) hold(m *queuepb.Hold) error {
	j, err := t.changeableJob(m.Job)
	switch {
	case err != nil:
		return err
	case j.incoming():
		t.setHoldLater("hold", j, true, m.Cause)
		return nil
	case j.device != nil && m.Force:
		if err := t.checkNotCanceled(j); err != nil {
			return err
		}
		t.forceHold(j)
	case j.inDoubt() && j.HoldForRelease != 0 && j.ReleaseBy == 0 && t.version >= OutageVersion:
		t.awaitRelease(j) // once the doubt is answered
		t.jobChanged(j)
	case j.HoldUntil != 0: // now only a person releases it
		t.setHoldUntil(j, 0)
		t.jobChanged(j)
	case t.keepDuplicateHeld(j):
	case j.state() == Held || j.Stopping == stopHold:
		return nil
	case j.device == nil:
		t.to(j, Held, reasonHold)
	default:
		if err := t.stop(j, stopHold, ""); err != nil {
			return err
		}
	}
	t.writeStop("hold", j, m.Force, m.Cause)
	return nil
}

func (t *transition) release(m *queuepb.Release) error {
	j, err := t.changeableJob(m.Job)
	switch {
	case err != nil:
		return err
	case m.At != "":
		return t.releaseAt(j, m)
	case j.Reason == HeldForRelease:
		return refuse("held-for-release", j.Id)
	case j.incoming() && j.Hold:
		t.setHoldLater("release", j, false, m.Cause)
		return nil
	case j.incoming():
		return refuse("job-incoming", j.Id)
	case j.inDoubt():
		return unresolved(j)
	case j.Stopping != notStopping:
		return refuse("job-stopping", j.Id, j.stopping())
	case j.state() != Held:
		return nil
	}
	t.releaseHeld(j, m)
	return nil
}

func (t *transition) move(m *queuepb.Move) error {
	j, err := t.changeableJob(m.Job)
	if err != nil {
		return err
	}
	p, from := t.printers[m.Printer], j.printer.Name
	switch {
	case p == nil:
		return refuse("no-printer", m.Printer)
	case p == j.printer:
		return refuse("job-at-printer", j.Id, p.Name)
	case p.checkOwner(j.Owner) != nil:
		return p.checkOwner(j.Owner)
	case j.incoming():
		return refuse("job-incoming", j.Id)
	case j.inDoubt():
		return unresolved(j)
	case p.checkArrivals(j) != nil:
		return p.checkArrivals(j)
	case j.device != nil && m.Force:
		if err := t.checkNotCanceled(j); err != nil {
			return err
		}
		t.cutOff(j, stopMove)
		t.rewindMoved(j, false)
		t.transfer(j, p, Pending, "")
	case j.device != nil:
		if j.Stopping == notStopping {
			j.MovesRest = m.Rest
		}
		if err := t.stop(j, stopMove, p.Name); err != nil {
			return err
		}
	case j.state() == Held && (j.Reason == reasonHold || j.Reason == reasonDuplicate || j.Reason == Restored):
		t.transfer(j, p, Held, j.Reason)
	default:
		if t.version >= PaperVersion && j.ReleaseBy == 0 && j.state() == Held { // the move ends its hold
			t.rewindMoved(j, m.Rest)
		}
		t.transfer(j, p, Pending, "")
	}
	t.writeMove(m, j, from)
	return nil
}

func (t *transition) writeMove(m *queuepb.Move, j *job, from string) {
	t.begin("move", from, j.Id)
	t.str("to", m.Printer)
	t.str("state", j.state().String())
	t.str("stopping", j.stopping())
	t.writeForce(j, m.Force)
	t.cause(m.Cause)
	t.end()
}

// stop asks a job that is bound to a device to stop. Only a cancel overrides an earlier request (R9). If nothing was sent,
// the device need not be asked (R17).
func (t *transition) stop(j *job, what uint32, moveTo string) error {
	if j.Stopping != notStopping && what != stopCancel {
		return refuse("job-stopping", j.Id, j.stopping())
	}
	j.Stopping, j.MoveTo = what, moveTo
	if d := j.device; t.unsent(d) {
		t.endStopped(d)
	} else {
		t.updateJobState(d)
	}
	return nil
}

func (t *transition) writeAction(kind string, j *job, c *queuepb.Cause) {
	t.writeStop(kind, j, false, c)
}

func (t *transition) writeStop(kind string, j *job, force bool, c *queuepb.Cause) {
	t.begin(kind, j.printer.Name, j.Id)
	t.str("state", j.state().String())
	t.str("stopping", j.stopping())
	t.writeForce(j, force)
	t.cause(c)
	t.end()
}

// endStopped ends the attempt of a stopping job when it is known what came out (R9).
func (t *transition) endStopped(d *device) {
	j := d.job
	if (j.Stopping == stopHold || j.Stopping == stopMove && j.MovesRest) && t.holdInsideUnit(d) {
		return
	}
	t.unbind(d, stoppedAs[j.Stopping])
	t.finishStopping(j)
}

// finishStopping does with a stopped job what was asked.
func (t *transition) finishStopping(j *job) {
	what := j.Stopping
	j.Stopping = notStopping
	switch what {
	case stopCancel:
		t.to(j, Canceled, reasonCanceled)
	case stopMove:
		to := t.printers[j.MoveTo]
		j.MoveTo = ""
		if j.MovesRest && j.attempt().Outcome == reasonInDoubt { // a person has to say where the rest begins
			t.transfer(j, cmp.Or(to, j.printer), Held, reasonInDoubt)
			return
		}
		if to == nil {
			t.to(j, Held, reasonNoPrinter)
			return
		}
		t.rewindMoved(j, j.MovesRest)
		t.transfer(j, to, Pending, "")
	default:
		t.to(j, Held, reasonHold)
	}
}
