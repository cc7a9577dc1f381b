package queue

// This file implements rule R17. A job of which nothing was sent can leave its device at any time. It stays bound only while there is
// no reason to take it back, so that it prints as soon as the device works again.

// These are the causes for which a device gives back a job that it has not begun. For causePool, the audit log shows the device's own
// reason instead.
const (
	causeExpired    = "expired"
	causeRedirected = "redirected"
	causePaused     = "paused"
	causeRemoved    = "device-removed"
	causeChanged    = "changed"
	causePool       = "pool"
	causeWithdrawn  = "withdrawn" // the cause for withdrawing the attempt no longer applies
)

// outcomeContinued means that the job's next attempt continues on the same device. Either this attempt was withdrawn too late, or it
// has printed one copy and the next copy must be a separate job in the device's own queue.
const outcomeContinued = "continued"

// sentNothing reports whether the log proves that nothing of the current attempt has reached the device. Fenced devices and printer
// checks send data without first logging an intent, so for them the log proves this only if the attempt is parked.
func (d *device) sentNothing() bool {
	if d.parked() {
		return true
	}
	from := d.job.attempt().GetFrom()
	return !d.job.isCheck() && d.job.Printed == from && (d.class().announced() && d.Intended <= from || d.class() == WholeJob && d.Remote == "")
}

// unsent reports whether the device has a job that can be taken from it immediately, without putting any page in doubt.
func (s *State) unsent(d *device) bool {
	return s.version >= outageVersion && d.job != nil && d.sentNothing() && d.Pages == 0
}

// canTakeBackForChange reports whether a stopped job can be taken back from its device, so that its settings can be changed.
func (t *transition) canTakeBackForChange(j *job) bool {
	d := j.device
	return t.version >= clientVersion && j.state() == Stopped && d != nil && d.job == j && t.unsent(d) && j.Stopping == notStopping && j.Reserved == 0 &&
		d.Attempt != t.entry.Index
}

// causeToLeave returns why the device should give back its job instead of beginning it, or "" if the job should stay.
func (d *device) causeToLeave() string {
	switch j := d.job; {
	case j.Stopping != notStopping, j.Reserved != 0, j.isCheck():
		return ""
	case d.Overdue:
		return causeExpired
	case j.printer.host() != d.printer:
		return causeRedirected
	case j.Edition >= TextEdition && d.reserved() != nil && !j.begunAtDevice(): // a job ahead was interrupted
		return Reserved
	case d.canPrint():
		return ""
	case j.printer.pausedBy() != nil:
		return causePaused
	case d.printer.canPrint(j):
		return causePool
	case d.AwaitsRestart != 0 && d.waitsBehind(j): // the interrupted job may have returned to the queue
		return RestartNeeded
	}
	return ""
}

// waitsBehind reports whether the device would begin another job before j.
func (d *device) waitsBehind(j *job) bool {
	next := d.nextWaiting()
	return next != nil && d.printer.waiting.before(next, j)
}

// takeBackUnsent takes back from their devices the unsent jobs for which causeToLeave returns a cause. It runs after every entry,
// before choose.
func (t *transition) takeBackUnsent() {
	for i := 0; i < len(t.consider); i++ { // t.consider can grow during the loop
		for _, d := range t.consider[i].devices {
			t.followRoute(d)
			t.leaveWrongRoll(d)
			// Keep an attempt that began in this entry, because the job's next attempt would get the same number.
			if !t.unsent(d) || d.Attempt == t.entry.Index {
				continue
			}
			if cause := d.causeToLeave(); cause != "" {
				t.giveBack(d, cause)
			}
		}
	}
}

// withdrawStuck is the counterpart of takeBackUnsent for fenced devices that cannot print. Only the device knows whether anything has
// printed. So the driver is asked to close the attempt, and transition.done handles the answer. withdrawStuck runs after choose.
func (t *transition) withdrawStuck() {
	if t.version < outageVersion {
		return
	}
	for _, p := range t.consider {
		for _, d := range p.devices {
			if d.job == nil || d.class() != Fenced || d.Withdrawn || d.parked() || d.canPrint() || d.job.begunAtDevice() {
				continue
			}
			if cause := d.causeToLeave(); cause != "" {
				t.withdrawAttempt(d, cause)
			}
		}
	}
}

// returnable reports whether a fenced device may give its job back if the printer cannot be reached. Once the job is back in the
// queue, a change of leader, agent or address cannot put it in doubt.
func (s *State) returnable(d *device) bool {
	j := d.job
	return s.version >= paperVersion && d.class() == Fenced && len(d.Ahead) == 0 &&
		j.Stopping == notStopping && j.Reserved == 0 && !j.isCheck() && !j.begunAtDevice()
}

// returnsFor reports whether a fenced device may give its job back for the given reason. The reason must mean that the printer cannot
// be reached, or that it is a Brother QL with the wrong roll.
func (s *State) returnsFor(d *device, reason string) bool {
	return s.returnable(d) && (unreached(reason) || s.wrongRoll(d, reason))
}

// wrongRoll reports whether the reason means that the device is a Brother QL with the wrong roll.
func (s *State) wrongRoll(d *device, reason string) bool {
	return s.version >= ownerVersion && reason == "media-needed" && d.lists(formatQL)
}

// causeOfReturn returns the cause with which a withdrawn attempt ends if it has printed nothing.
func (s *State) causeOfReturn(d *device) string {
	switch cause := d.causeToLeave(); {
	case cause != "":
		return cause
	case s.returnsFor(d, d.Reason):
		return causePool // this sets the device aside, so that it does not get the job again
	}
	return causeWithdrawn
}

// unreached reports whether a device with this reason does not answer.
func unreached(reason string) bool { return reason == Offline || reason == WaitsForSite }

// withdrawAttempt asks the driver to close the attempt, and to say whether anything came out.
func (t *transition) withdrawAttempt(d *device, cause string) {
	d.Withdrawn = true
	t.deviceChanged(d)
	t.beginAttemptLine("withdraw", d)
	t.num("attempt", d.Attempt)
	t.str("reason", d.lineReason(cause))
	t.end()
}

// begunAtDevice reports whether a bound job is known to have printed something on its device, either in the current attempt or in the
// previous attempt that this one directly continues.
func (j *job) begunAtDevice() bool {
	n := len(j.Attempts)
	return j.Printed > j.attempt().From || j.insideUnit() || n > 1 && j.Attempts[n-2].Outcome == outcomeContinued
}

// giveBack ends an attempt that has sent nothing. An intent for the attempt that commits later is void (R5).
func (t *transition) giveBack(d *device, cause string) {
	if cause == causePool && len(d.Ahead) == 0 { // with jobs in d.Ahead, the driver keeps its claim to wait for them
		t.setAside(d)
	}
	j := t.yieldAttempt(d, d.lineReason(cause), "")
	j.PrintsAt = ""
	switch {
	case cause == causeExpired:
		t.expireJob(j, Aborted, reasonTTL)
	// The job's owner released it at this printer, and is not at the printer where it would now print.
	case cause == causeRedirected && j.Released != 0 && t.version >= outageVersion:
		t.to(j, Held, reasonHold)
		t.writeAction("hold", j, nil)
	}
}

// passOver sets an idle device aside if it cannot print while another device of the pool can print j. The device would otherwise get j
// only to give it back at once. passOver reports whether it set the device aside.
func (t *transition) passOver(d *device, j *job) bool {
	if t.version < outageVersion || d.reserved() != nil || d.canPrint() || !d.printer.canPrint(j) {
		return false
	}
	t.setAside(d)
	t.deviceChanged(d)
	return true
}

// setAside ends the claim of a device that cannot print, so that it gets no job until it has answered again.
func (t *transition) setAside(d *device) {
	d.Token = nil
	d.Resumed = false
	d.Closing = 0
	d.OutOfOrder = true
}

// yieldAttempt makes the device's job pending again, and returns it.
func (t *transition) yieldAttempt(d *device, reason, detail string) *job {
	j, a := d.job, d.job.attempt()
	j.keepProgress() // the in_doubt setting may have begun the attempt later in the job
	t.unbind(d, "yielded")
	t.to(j, Pending, "")
	t.begin("yield", j.Printer, j.Id)
	t.num("device", d.Id)
	t.num("attempt", a.Number)
	t.str("reason", reason)
	t.naming("detail", detail)
	t.end()
	return j
}

func (d *device) lineReason(cause string) string {
	if cause == causePool {
		return d.Reason
	}
	return cause
}

// markOverdue records that the time to live of the device's job has expired. Whether the job is aborted depends on whether anything
// was sent.
func (t *transition) markOverdue(d *device) {
	t.deadlines.remove(d.job)
	d.Overdue = true
	t.deviceChanged(d)
	t.reconsider(d.printer)
}

// updateDeadline is called when an attempt has ended. A job's time to live stops applying once an attempt may have printed something.
func (t *transition) updateDeadline(j *job) {
	if !j.TtlRuns {
		return
	}
	j.TtlRuns = !leftPaper(j.attempt())
	t.setReleaseBy(j, j.ReleaseBy)
}
