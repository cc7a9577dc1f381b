package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// When an interrupted job continues after other jobs have printed, their pages lie inside its output (R11). This file finds those
// jobs. For that purpose, each device remembers the order of the last jobs that it has printed.

// leftPaper reports whether anything of an ended attempt may have come out.
func leftPaper(a *queuepb.Attempt) bool {
	return a.Printed > a.From || a.PrintedPiece > a.FromPiece || a.Outcome == reasonInDoubt
}

// noteOutput records that j is the last job to have printed on the device.
func (d *device) noteOutput(j *job) {
	d.Output = append(slices.DeleteFunc(d.Output, func(id uint64) bool { return id == j.Id }), j.Id)
	if len(d.Output) > maxInside+1 {
		d.Output = slices.Delete(d.Output, 0, 1)
	}
}

// noteOutputInOrder is noteOutput for the attempt that is ending. It keeps the order of the paper if that attempt ends before a longer job
// ahead of it, as after a forced stop.
func (d *device) noteOutputInOrder(j *job) {
	for i, x := range d.ahead {
		switch a := d.Ahead[i]; {
		case x == j && a.InOutput:
			return
		case x.severalSheets() && !a.InOutput && a.Attempt < j.attempt().Number:
			d.noteOutput(x)
			a.InOutput = true
		}
	}
	d.noteOutput(j)
}

// outputAfter returns the jobs that the device has printed since the last page of j. If j has already dropped out of Device.Output,
// the result is all of that list, which is longer than maxInside.
func (d *device) outputAfter(j *Job) []uint64 {
	i := slices.Index(d.Output, j.Id)
	if i < 0 && !slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Device == d.Id && leftPaper(a) }) {
		return nil
	}
	return d.Output[i+1:]
}

// noteInside records and returns the jobs whose pages will lie between j's pages if j's next attempt begins on the device. There are
// none if j starts from its first page, because its output is then contiguous.
func (j *job) noteInside(d *device) []uint64 {
	if j.Start == 0 && j.StartPiece == 0 {
		return nil
	}
	others := d.outputAfter(&j.Job)
	addInside(&j.Job, others)
	return others
}

func addInside(j *Job, others []uint64) {
	for _, id := range others {
		switch {
		case slices.Contains(j.Inside, id):
		case len(j.Inside) < maxInside:
			j.Inside = append(j.Inside, id)
		default:
			j.MoreInside = true
		}
	}
}
