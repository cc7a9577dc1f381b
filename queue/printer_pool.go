package queue

import (
	"fmt"
	"slices"
)

// This file implements rule R30: a pool gives a job only to a device that can print it. The state machine knows only which formats each
// device accepts, and the size of the labels in its URI. Any other mismatch is discovered only when a driver refuses the job, before anything has printed.

// deviceFailures are the failures that depend on the kind of device, so that another device of the pool may succeed.
var deviceFailures = []string{
	"document-format-error", "language-unknown", "options-unsupported", "sides-unsupported", "number-up-unsupported",
	"booklet-unsupported", "sheets-need-rendering",
}

// neededFormat returns the format that a device must list to get the job, or "" if any device may get it. Any device may get a job
// from before PiecesEdition. Such a job reaches a suitable device only after the unsuitable devices have refused it.
func (j *job) neededFormat() string {
	if j.Edition < PiecesEdition {
		return ""
	}
	return j.Format
}

// neededMedia returns the size of the labels that the job asks for, or zero if any device may get it.
func (j *job) neededMedia() mediaSize {
	if j.Edition < TextEdition {
		return mediaSize{}
	}
	return sizeOf(OptionValue(j.Options, "media"))
}

// suits reports whether the device can print the job, judging by the formats that it lists, its labels and earlier refusals.
func (j *job) suits(d *device) bool {
	format := j.neededFormat()
	return !slices.Contains(j.RefusedBy, d.Id) && (format == "" || len(d.Formats) == 0 || d.lists(format)) && !j.fitsOnlyOthers(d)
}

// fitsOnlyOthers reports whether the job asks for labels that another device of the pool has, and d does not.
func (j *job) fitsOnlyOthers(d *device) bool {
	size := j.neededMedia()
	has := func(d *device) bool { return size.matches(sizeOf(d.option("media"))) }
	return size != (mediaSize{}) && !has(d) && slices.ContainsFunc(d.printer.devices, has)
}

// mayGet reports whether the device may be given the job. A job that suits no device of the pool may go to any device, so that it
// fails there and is held with a reason.
func (d *device) mayGet(j *job) bool {
	return len(d.printer.devices) == 1 || j.suits(d) || !slices.ContainsFunc(d.printer.devices, j.suits)
}

// devicesFor returns the devices of p that may be given the job. The caller must not modify the result.
func (p *printer) devicesFor(j *job) []*device {
	unfit := func(d *device) bool { return !d.mayGet(j) }
	if !slices.ContainsFunc(p.devices, unfit) {
		return p.devices
	}
	return slices.DeleteFunc(slices.Clone(p.devices), unfit)
}

// canPrint reports whether p has a working device that may be given the job.
func (p *printer) canPrint(j *job) bool {
	return slices.ContainsFunc(p.devicesFor(j), (*device).canPrint)
}

// fail ends an attempt that has failed. The job is held, unless nothing has printed and another device of the pool may succeed.
func (t *transition) fail(d *device, failure string, values []string) {
	if t.holdInsideUnit(d) {
		return
	}
	j := d.job
	t.unbind(d, failure)
	if t.version >= paperVersion && slices.Contains(deviceFailures, failure) && !leftPaper(j.attempt()) && j.Reserved == 0 && j.printer.host() == d.printer {
		gone := func(id uint64) bool { return id == d.Id || !slices.Contains(d.printer.Devices, id) }
		j.RefusedBy = append(slices.DeleteFunc(j.RefusedBy, gone), d.Id)
		if slices.ContainsFunc(d.printer.devices, j.suits) {
			j.keepProgress()
			t.to(j, Pending, "")
			return
		}
	}
	t.to(j, Held, failure, values...)
}

// A lane holds the waiting jobs of a printer that suit the same devices. An idle device can skip an unsuitable lane in one step,
// however long the lane is.
type lane struct {
	jobHeap
	demand demand
}

// A demand is the key of a lane. It has everything about a job that job.suits depends on.
type demand struct {
	format, refusedBy string
	media             mediaSize
}

func laneSlot(j *job) *int32 { return &j.laneSlot }

// enterQueue adds a job to its printer's queue.
func (j *job) enterQueue() {
	p, key := j.printer, demand{format: j.neededFormat(), media: j.neededMedia()}
	if len(j.RefusedBy) > 0 {
		key.refusedBy = fmt.Sprint(j.RefusedBy)
	}
	if j.lane = p.lanes[key]; j.lane == nil {
		j.lane = &lane{jobHeap{key: byPlace, slot: laneSlot}, key}
		p.lanes[key] = j.lane
	}
	j.lane.push(j)
	p.waiting.push(j)
}

// leaveQueue takes a job out of its printer's queue, if it is there.
func (j *job) leaveQueue() {
	if j.lane == nil {
		return
	}
	j.printer.waiting.remove(j)
	j.lane.remove(j)
	if len(j.lane.list) == 0 {
		delete(j.printer.lanes, j.lane.demand)
	}
	j.lane = nil
}

// eachLane visits the waiting jobs of p in groups that may go to the same devices, in no particular order. No group is empty.
func (p *printer) eachLane(visit func(*jobHeap)) {
	if len(p.lanes) > 1 && len(p.host().devices) > 1 {
		for _, l := range p.lanes {
			visit(&l.jobHeap)
		}
	} else if len(p.lanes) > 0 {
		visit(&p.waiting)
	}
}
