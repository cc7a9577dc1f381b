package queue

import "printq/queue/queuepb"

// This file implements rule R16. A forced cancel, hold or move ends an attempt without waiting for the device, which may never answer.

// endByForce ends the attempt of a bound job without asking its device, and drops any earlier request to stop. If anything may be on paper
// beyond the recorded progress, endByForce records a doubt and returns true. Before the device prints anything else, a fenced device has
// to close the attempt, and a whole-job device has to cancel its own job.
func (t *transition) endByForce(j *job, what uint32) (doubt bool) {
	d, outcome := j.device, stoppedAs[what]
	defer d.focus(j.attempt().Number)()
	why := [...]string{stopCancel: "canceled-by-force", stopHold: "held-by-force", stopMove: "moved-by-force"}[what]
	// If j is a job ahead (R36), its attempt replaces the attempt in d.Closing, because closing a later attempt would not stop j.
	if d.class() == Fenced && d.Resumed && (d.Closing == 0 || d.suspended != nil) {
		d.Closing = d.Attempt
	}
	if d.Remote != "" && t.version >= paperVersion {
		d.Abandoned = append(d.Abandoned, &queuepb.AbandonedJob{Job: j.Id, Attempt: d.Attempt, Remote: d.Remote})
	}
	switch announced := d.class().announced(); {
	case d.parked():
	case what == stopMove && t.asksAfterMove(d):
		last := d.lastAtDevice()
		if announced {
			last = max(d.Intended, j.Printed)
		}
		d.lowerProgress(0)
		t.recordDoubt(j, last, "moved-unconfirmed")
		doubt = true
	case announced && d.Intended > j.Printed:
		t.recordDoubt(j, d.Intended, why)
		doubt = true
	case announced && d.Pages > 0 && t.version >= outageVersion: // some pages of the next unit have printed
		t.recordDoubt(j, j.Printed+1, why)
		doubt = true
	case t.version >= paperVersion && what != stopCancel && d.mayHoldPrintedPages():
		t.recordDoubt(j, min(j.Printed+1, j.total()), why)
		doubt = true
	case !announced && (d.class() == Fenced || d.Remote != ""):
		t.recordDoubt(j, d.lastAtDevice(), why)
		doubt = true
	}
	if doubt {
		outcome, d.CalledOff = reasonInDoubt, t.version >= paperVersion && (d.class() == Fenced || isLabelFormat(j.Format, j.Edition) && d.class() != WholeJob)
	}
	j.Stopping = notStopping
	j.MoveTo = ""
	d.Neighbors = nil
	t.unbind(d, outcome)
	return doubt
}

// checkNotCanceled refuses a forced hold or move of a job that is already being canceled.
func (t *transition) checkNotCanceled(j *job) error {
	switch {
	case j.Stopping != stopCancel:
		return nil
	case t.version < outageVersion:
		return refuse("job-stopping", j.Id, j.stopping())
	}
	return refuse("job-canceling", j.Id)
}

// forceHold holds a bound job at once. The job does not reserve its device, so the remaining pages can print at another device.
func (t *transition) forceHold(j *job) {
	t.warnUnconfirmed(j.device, j)
	if t.endByForce(j, stopHold) {
		t.awaitRelease(j)
		t.to(j, Held, reasonInDoubt)
		t.unreserve(j)
	} else {
		t.to(j, Held, reasonHold)
	}
}

// writeForce adds the force flag and the job's doubt to the current audit log line, if the action was forced.
func (t *transition) writeForce(j *job, force bool) {
	if force {
		t.flag("force", true)
		t.writeDoubt(j)
	}
}
