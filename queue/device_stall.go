package queue

import (
	"maps"
	"slices"
	"strings"
)

// This file implements the state machine's part of rule R26. The driver measures the time, and reports when a job makes no progress.
// Unlike a reason that the device reports, a stall persists across new claims and leaders, and no rule moves or ends a job because of
// it.

// The reason and detail that users see for a stalled device that reports no fault.
const (
	reasonStalled = "no-progress"
	// StalledDetail is also what an agent reports, with the reason [Offline], when its printer is stalled.
	StalledDetail = "the job has made no progress for minutes, and the printer names no fault: look at the printer, or cancel the job"
)

// reportStall records that the device's oldest job is stalled. If job is 0, it clears the stall.
func (t *transition) reportStall(d *device, job uint64) {
	if stalled := job != 0; stalled == d.Stalled || stalled && (d.oldest() == nil || job != d.oldest().Id) {
		return
	}
	d.Stalled = job != 0
	t.deviceChanged(d)
	t.reconsider(d.printer)
	t.updateJobState(d)
	t.writeReport(d)
}

// ownTrouble returns the reason that the driver has reported, and its explanation. A blocking reason takes precedence over a stall.
func (d *device) ownTrouble() (reason, why string) {
	if d.Stalled && !Blocking(d.Reason) {
		return reasonStalled, StalledDetail
	}
	return d.Reason, d.explanation()
}

// stalledAtAgent reports whether an agent, rather than the leader, has detected a stall. An agent reports a stall with the reason
// Offline, but users should not be told that the printer does not answer.
func (d *device) stalledAtAgent() bool {
	return d.Reason == Offline && strings.HasSuffix(d.Detail, StalledDetail)
}

// beginWatching notifies the drivers of all devices with a job when the cluster version reaches paperVersion, the first version that
// accepts reports of stalls. The parameter before is the previous cluster version.
func (t *transition) beginWatching(before uint32) {
	if before >= paperVersion || t.version < paperVersion {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(t.devices)) {
		if d := t.devices[id]; d.job != nil {
			t.deviceChanged(d)
		}
	}
}
