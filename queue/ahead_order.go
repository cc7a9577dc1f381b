package queue

import "slices"

// Canceling, holding or moving one job can make a label printer drop the other jobs in its buffer, the job's neighbors. If that
// leaves neighbors in doubt, they reserve the device, so that no later label overtakes them (rule R36). The neighbors are recorded
// with the request, because a new leader cannot know whether the printer was told to drop them.
// After a cancel at the printer's panel, all jobs in the printer are neighbors. They are recorded as soon as the driver sees the cancel.

// noteNeighbors is called when a job that may already be in the printer is asked to stop. If stopping that job discards all labels in
// the printer, noteNeighbors records the device's other jobs as neighbors.
func (t *transition) noteNeighbors(d *device, stopping *job) {
	if t.version < ownerVersion || !d.dropsAll(stopping) {
		return
	}
	d.Neighbors = slices.DeleteFunc(d.Neighbors, func(id uint64) bool { return id == stopping.Id })
	d.addNeighbors()
}

// reportCleared records that labels have vanished from the printer, in case the driver fails before it can end their attempts.
//
// The next claim then drops any remaining labels, and ignores the count. The driver waits at most a second for this record, because the
// labels after the gap may be printing. A leader that has lost its majority cannot write it. Its successor then reports the loss itself if
// the log or the printer shows a stop. Otherwise the short count leads to ordinary doubts.
func (t *transition) reportCleared(d *device) {
	if d.hasUnitsInFlight() {
		d.Cleared = true
		d.addNeighbors()
		t.deviceChanged(d)
	}
}

// hasUnitsInFlight reports whether the device has jobs ahead, or announced units that are not yet recorded as printed.
func (d *device) hasUnitsInFlight() bool {
	return len(d.ahead) > 0 || d.job != nil && d.Intended > d.job.Printed
}

// dropsAll reports whether the device stops a job by dropping all labels in its buffer.
func (d *device) dropsAll(j *job) bool {
	return d.class() != WholeJob && (isLabelFormat(j.Format, j.Edition) || d.printsLabels(j.Edition))
}

// addNeighbors adds the device's jobs to d.Neighbors, except for jobs that are stopping or whose order need not be kept.
func (d *device) addNeighbors() {
	jobs := d.boundJobs()
	if d.suspended != nil && d.suspended.job != nil {
		jobs = append(jobs, d.suspended.job)
	}
	for _, j := range jobs {
		pooled := len(d.printer.devicesFor(j)) > 1 // a pool has no order to keep
		if d.keepsPlaceOf(j) && !pooled && !slices.Contains(d.Neighbors, j.Id) {
			d.Neighbors = append(d.Neighbors, j.Id)
		}
	}
}

// keepsPlaceOf reports whether later jobs may still have to wait for the neighbor j, which may be nil. A neighbor that is pending again
// needs no such protection, because the queue keeps it in order.
func (d *device) keepsPlaceOf(j *job) bool {
	if j == nil || j.device != d && !j.inDoubt() || j.Stopping != notStopping || j.attempt().GetDevice() != d.Id {
		return false
	}
	return j.sharesPrinter() && j.printer.Settings.GetInDoubt() == policyWait && j.printer.host() == d.printer
}

// keepOrder reserves a device while any job in its Neighbors list is in doubt. It runs after every entry, before devices get new jobs.
func (t *transition) keepOrder() {
	for i := 0; i < len(t.consider); i++ { // the loop body may append to t.consider
		for _, d := range t.consider[i].devices {
			t.forgetSettledNeighbors(d)
			t.awaitNeighbors(d)
		}
	}
}

func (t *transition) forgetSettledNeighbors(d *device) {
	if j := d.reserved(); j != nil && slices.Contains(d.Neighbors, j.Id) && !d.keepsPlaceOf(j) && !slices.ContainsFunc(d.kept, (*job).severalSheets) {
		t.unreserve(j)
	}
	if settled := func(id uint64) bool { return !d.keepsPlaceOf(t.jobs[id]) }; slices.ContainsFunc(d.Neighbors, settled) {
		d.Neighbors = slices.DeleteFunc(d.Neighbors, settled)
		t.deviceChanged(d)
	}
}

// awaitNeighbors reserves the device for the first neighbor in doubt, once the device's other attempts have ended.
func (t *transition) awaitNeighbors(d *device) {
	switch i := slices.IndexFunc(d.Neighbors, func(id uint64) bool { return t.jobs[id].inDoubt() }); {
	case i < 0, d.reserved() != nil:
	case d.oldest() == nil:
		j := t.jobs[d.Neighbors[i]]
		d.keepFor(j)
		t.lookAt(j.printer)
		t.deviceChanged(d)
		t.jobChanged(j)
	case d.job != nil && !d.Withdrawn: // the current job may be unsent, and would overtake the neighbor
		d.Withdrawn = true
		t.deviceChanged(d)
	}
}
