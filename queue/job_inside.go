package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file finds out whose pages lie inside a job that goes on behind others. Each device keeps the order of the last
// jobs in its output for that.

// leftPaper reports whether anything of an ended attempt may have come out.
func leftPaper(a *queuepb.Attempt) bool {
	return a.Printed > a.From || a.PrintedPiece > a.FromPiece || a.Outcome == reasonInDoubt
}

// noteOutput records that the device's latest paper is the job's.
func (d *device) noteOutput(j *job) {
	d.Output = append(slices.DeleteFunc(d.Output, func(id uint64) bool { return id == j.Id }), j.Id)
	if len(d.Output) > MaxInside+1 {
		d.Output = slices.Delete(d.Output, 0, 1)
	}
}

// outputAfter returns the jobs that the device has printed since the last paper of j. If it has forgotten the first of
// them, the list is longer than MaxInside.
func (d *device) outputAfter(j *Job) []uint64 {
	i := slices.Index(d.Output, j.Id)
	if i < 0 && !slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Device == d.Id && leftPaper(a) }) {
		return nil
	}
	return d.Output[i+1:]
}

// noteInside records and returns the jobs that end up inside j when its next attempt begins on the device. A job that
// begins at its first page again comes out in one piece.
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
		case len(j.Inside) < MaxInside:
			j.Inside = append(j.Inside, id)
		default:
			j.MoreInside = true
		}
	}
}
