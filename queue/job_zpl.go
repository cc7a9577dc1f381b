package queue

import (
	"math"
	"strings"

	"printq/queue/queuepb"
)

// warnsOfBackground matches a warning that only jobs from cluster version 16 have.
func warnsOfBackground(w *queuepb.Warning) bool { return w.Code == "background-inherited" }

// unknownJob is the value of Device.BackgroundOf if the printer may have a background that no record explains.
const unknownJob = math.MaxUint64

// suspectBackground records that a job may have left a background in the printer without a record of it.
func (t *transition) suspectBackground(d *device) {
	if t.version >= adoptionVersion && d.BackgroundOf == 0 {
		d.BackgroundOf = unknownJob
		t.deviceChanged(d)
	}
}

// noteBackground records whether the attempt that is ending may leave a background image (^MCN) in the printer. That image would
// appear on the labels of the next job.
// The driver clears the background of an interrupted job (Device.Background) before the next ZPL attempt. Any other background
// (Device.BackgroundOf) may be a template for later jobs, so the driver does not clear it before ZPL that relies on it.
func (t *transition) noteBackground(d *device, a *queuepb.Attempt) {
	j := d.job
	switch {
	case a.Outcome == "yielded", d.sentNothing():
		return
	case j.Layered && j.Printed < j.total():
		d.Background = true
	case a.Printed > a.From && (j.Format == formatZPL || j.Planned):
		if d.Background || j.Planned || t.version >= defaultsVersion && d.avoids(j, d.BackgroundOf) {
			d.BackgroundOf = 0
		}
		d.Background = false
	case a.Printed > a.From && strings.HasPrefix(j.Format, "image/"): // a single image is rendered without a plan
		d.BackgroundOf = 0
	}
	d.BackgroundOf = j.backgroundAfter(d.BackgroundOf, j.Printed == j.total())
	if j.Edition < BackgroundEdition { // it has no BackgroundUse, and may have begun before backgrounds were cleared
		t.suspectBackground(d)
	}
}

// backgroundAfter returns the id of the job whose background is in the printer after j has printed, or 0. before is the id of the job
// whose background was there when j began.
func (j *job) backgroundAfter(before uint64, finished bool) uint64 {
	whole := finished && !j.Selects && j.LeftOut == 0 // a job that prints only in part may not have sent its ^MCY
	switch {
	case j.BackgroundUse.GetKeeps():
		return j.Id
	case j.BackgroundUse.GetClears() && whole:
		return 0
	}
	return before
}

// avoids reports whether j's own ZPL must not print on the background that the job from has left. The documents of one job share their
// background. A mere suspicion does not change a raw job, a job of an older edition, or a document that a tray stores.
func (d *device) avoids(j *job, from uint64) bool {
	switch {
	case j.Format != formatZPL, j.Edition < BackgroundEdition, j.BackgroundUse.GetTolerates():
		return false
	case from == unknownJob:
		return j.Edition >= TextEdition && OptionValue(j.Options, optionRaw) != "true" && !d.isTray()
	}
	return from != 0 && from != j.Id && (j.PartOf == 0 || from < j.PartOf)
}

// clearsBackground returns Work.ClearsBackground for the current job.
func (d *device) clearsBackground() bool {
	from, interrupted := d.BackgroundOf, d.Background
	clears := func(j *job) bool { return interrupted || from != 0 && j.Format != formatZPL || d.avoids(j, from) }
	for _, j := range d.ahead {
		if sentAsZPL := j.Format == formatZPL || j.Planned || strings.HasPrefix(j.Format, "image/"); sentAsZPL && clears(j) {
			from, interrupted = 0, false
		}
		from = j.backgroundAfter(from, true)
	}
	return clears(d.job)
}

// mayCutGroups reports whether the job may cut after groups of labels. ZPL jobs from before edition 5 have no Job.CutsGroups, so they
// are all assumed to cut that way.
func (j *job) mayCutGroups() bool {
	return j.CutsGroups || j.Format == formatZPL && j.Edition < LayersEdition
}

// edgeOfCopy returns the piece after which a layered job continues if the answer sets Resolve.Partial. Such an answer treats each copy
// as one batch, as release 0.13 required. With "reprint", the person has thrown away the copy's first labels, so the job goes back to
// the start of the copy. With "skip", the job continues with the next copy.
func (j *job) edgeOfCopy(out uint32, partial string) uint32 {
	perCopy := j.pieces().in(j.Units)
	begin := out - out%perCopy
	if first := max(begin, j.LeftOut); partial == partialReprint || out <= first {
		return min(first, out)
	}
	return begin + perCopy
}
