package queue

import "printq/queue/queuepb"

// warningCancelTooLate is the code of the warning on a job that completed although somebody had canceled it.
const warningCancelTooLate = "cancel-too-late"

func warnsOfLateCancel(w *queuepb.Warning) bool { return w.Code == warningCancelTooLate }

// noteLateCancel gives that warning to the device's job, which is about to complete, if a cancel is waiting.
func (t *transition) noteLateCancel(d *device) {
	if t.version >= OwnerVersion && d.job.Stopping == stopCancel {
		t.addWarning(d, d.job, warningCancelTooLate, "the cancel came too late: the printer already had the whole job")
	}
}

// cancelMayBeLate reports whether a job is being canceled although the device has received all of it.
func (d *device) cancelMayBeLate(j *job) bool {
	return j.Stopping == stopCancel && (j != d.job || d.Sent >= j.total())
}
