package queue

import "printq/queue/queuepb"

// The values of Job.Stopping. They say what happens to the job once its attempt has stopped (R9).
const (
	notStopping = iota
	stopCancel
	stopHold
	stopMove
)

// stoppedAs gives the Attempt.Outcome for each kind of stop.
var stoppedAs = [...]string{stopCancel: "canceled", stopHold: "held", stopMove: "moved"}

// stopping returns the name of the action for which the job is stopping, or "" if the job is not stopping.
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
		t.endByForce(j, stopCancel)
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
	case j.inDoubt() && j.HoldForRelease != 0 && j.ReleaseBy == 0 && t.version >= outageVersion:
		t.awaitRelease(j) // after the doubt is resolved, the job waits for its owner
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
	case t.needsCount(j) && !m.StartOver:
		return refusePartlyPrinted(j)
	}
	t.releaseHeld(j, m)
	return nil
}

// stop asks a job that is bound to a device to stop. Only a cancel overrides an earlier request (R9). If nothing was sent yet, the
// attempt ends at once, without waiting for the device (R17).
func (t *transition) stop(j *job, what uint32, moveTo string) error {
	if j.Stopping != notStopping && what != stopCancel {
		return refuse("job-stopping", j.Id, j.stopping())
	}
	j.Stopping, j.MoveTo = what, moveTo
	d := j.device
	if j != d.job || !t.unsent(d) {
		t.noteNeighbors(d, j)
	}
	defer d.focus(j.attempt().Number)()
	if t.unsent(d) {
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

// stopsToContinue reports whether the job is stopping for a hold or move after which it will continue where it stopped.
func (j *job) stopsToContinue() bool {
	return j.Stopping == stopHold || j.Stopping == stopMove && !j.StartsOver
}

// endStopped ends the attempt of a stopping job when it is known what came out (R9).
func (t *transition) endStopped(d *device) {
	j := d.job
	switch {
	case !j.stopsToContinue():
	case t.holdInsideUnit(d):
		return
	case j.Stopping == stopMove && t.asksAfterMove(d):
		t.inDoubt(d, j.Printed, "moved-unconfirmed")
		return
	default:
		t.warnUnconfirmed(d, j)
	}
	t.unbind(d, stoppedAs[j.Stopping])
	t.finishStopping(j)
}

// finishStopping carries out the requested cancel, hold or move after the job's attempt has ended.
func (t *transition) finishStopping(j *job) {
	what := j.Stopping
	j.Stopping = notStopping
	switch what {
	case stopCancel:
		t.to(j, Canceled, reasonCanceled)
	case stopMove:
		t.finishMove(j)
	default:
		t.to(j, Held, reasonHold)
	}
}
