package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// warningsTooLate has the codes of the warnings on a job that completed although somebody had canceled, held or moved it.
var warningsTooLate = [...]string{stopCancel: "cancel-too-late", stopHold: "hold-too-late", stopMove: "move-too-late"}

func warnsOfLateStop(w *queuepb.Warning) bool {
	return slices.Contains(warningsTooLate[stopCancel:], w.Code)
}

// noteLateStop is called just before the device's job completes. If the job was asked to stop, it warns that the request came too
// late.
func (t *transition) noteLateStop(d *device) {
	if j := d.job; t.version >= ownerVersion && j.Stopping != notStopping {
		t.addWarning(d, j, warningsTooLate[j.Stopping], "the "+j.stopping()+" came too late: the whole job has gone to the printer")
	}
}

// stopMayBeLate reports whether a job is being stopped although the device has received all of it.
func (d *device) stopMayBeLate(j *job) bool {
	return j.Stopping != notStopping && (j != d.job || d.Sent >= j.total())
}

// lateStopSentence returns the explanation and advice for a job for which stopMayBeLate is true. A paused printer needs special
// advice, because resuming it as usual would print the job.
func (d *device) lateStopSentence(j *job) (sentence, next string) {
	cause := "stopping: the printer already has the whole job, so the " + j.stopping() + " may be too late"
	if reason, _ := d.newestTrouble(); reason != "paused" || d.away() {
		return d.advise(cause)
	}
	next = "the job may print when the printer resumes, unless you cancel it at the printer first"
	if d.dropsAll(j) {
		next = "leave the printer paused for ten more seconds, so that printq can try to remove the job from it"
	}
	return advise(cause+d.reported()+"; ", next, "")
}
