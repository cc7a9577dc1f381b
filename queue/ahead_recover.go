package queue

import (
	"slices"

	"printq/queue/doubt/evidence"
	"printq/queue/queuepb"
)

// This file implements the second half of rule R36: it recovers the jobs ahead after a new claim. A counter does not show which job's
// sheet is missing, so it confirms the jobs ahead only if no sheet is missing.

// followerCounts updates d.Due for the Intent of a follower, and reports whether the counter value in the Intent can be used. The
// driver has not read that value from the printer. It is the value that the driver expects after the jobs ahead have printed.
func (d *device) followerCounts(m *queuepb.Intent) bool {
	rise := d.job.risePerSheet(m.Batch)
	if d.job.Edition < TextEdition {
		rise = 1
	}
	switch {
	case d.Intended > 0: // the window slides, or this Intent is a duplicate
		if d.Counts && d.Due != 0 {
			d.Due = d.Counter + uint64(max(m.Units, d.Intended))*uint64(rise)
		}
		return d.Counts
	case !m.Counts || d.Due == 0 || m.Counter != d.Due || rise == 0:
		d.Due = 0
		return false
	}
	d.Due += uint64(m.Units) * uint64(rise)
	return true
}

// noteBreak records that the printer may have lost the end of the data that it was sent. The last job ahead may then have printed
// incompletely, although the page counter includes it.
func (d *device) noteBreak() {
	if n := len(d.Ahead); n > 0 && d.Ahead[n-1].Batch == nil && d.Due == d.ahead[n-1].countAfter(d.Ahead[n-1]) {
		d.Ahead[n-1].MayBeTorn = true
	}
}

// recoverAhead completes the jobs ahead or puts them in doubt, according to the device's answer to a new claim. A whole-job device
// keeps its jobs ahead, because the driver can ask it about each job. replaced is true if the device has a new epoch or identity. The
// parameter before is the class that the device had before this answer.
func (t *transition) recoverAhead(d *device, m *queuepb.Resume, replaced bool, before Class) {
	same := !replaced && before == d.class()
	if len(d.ahead) == 0 || same && before == WholeJob {
		t.updateAhead(d)
		return
	}
	if before == Fenced {
		t.recoverAtHead(d, m.Mark, same, causeOfDoubt(m, "jobs-together"))
		return
	}
	counter, due := t.counterFacts(d, m, d.ahead[0], !same), d.Due // the first doubt resets d.Due
	counter.Labels = d.Ahead[0].Batch != nil
	for len(d.ahead) > 0 {
		a, j := d.Ahead[0], d.ahead[0]
		printer, restore := j.Printer, d.focus(a.Attempt)
		if e := evidence.Judge(j.factsAhead(counter, a, due)); e.Doubt != 0 {
			t.inDoubt(d, e.Doubt, e.Why)
		} else {
			t.noteCounted(d, j, m.Unwatched || d.Spoiled)
			j.Printed, j.PrintedPiece = j.total(), 0
			t.complete(d)
		}
		t.writeDone(d, j, a.Attempt, printer)
		t.writeUsage()
		restore()
	}
}

// recoverAtHead ends the attempts ahead according to a print agent's mark (R37). The printer had received each of these jobs, so a job
// that the mark shows as neither printed nor discarded is in doubt.
func (t *transition) recoverAtHead(d *device, mark *queuepb.Mark, same bool, why string) {
	find := func(attempt uint64) *queuepb.JobMark {
		if i := slices.IndexFunc(mark.GetRecent(), func(m *queuepb.JobMark) bool { return m.Attempt == attempt }); i >= 0 && same {
			return mark.Recent[i]
		}
		return nil
	}
	last := d.Ahead[len(d.Ahead)-1].Attempt
	rolledBack := same && d.address.site != "" && find(last) == nil && mark.GetAttempt() < last
	returned := false
	if same && !rolledBack && (mark.GetAttempt() != d.Attempt || !mark.GetUnclear()) {
		current := d.setFlight(flight{}) // hide the current job, so that the doubts of the jobs ahead do not list it
		defer func() {
			current.withdrawn = current.withdrawn || returned && current.job != nil // as in endDiscarded
			d.setFlight(current)
		}()
	}
	for len(d.ahead) > 0 {
		attempt, j := d.Ahead[0].Attempt, d.ahead[0]
		printer, restore := j.Printer, d.focus(attempt)
		m := find(attempt)
		if m != nil && j.total() > 1 {
			d.noteReached()
			j.Printed, j.PrintedPiece = min(m.Printed, j.total()-1), 0
			t.noteOnlySent(j, m.OnlySent)
		}
		switch {
		case m.GetOut():
			t.noteOnlySent(j, m.OnlySent)
			j.Printed = j.total()
			t.complete(d)
		case !m.GetDiscarded():
			t.inDoubt(d, j.total(), why)
		case t.endDiscarded(d):
			returned = true
			restore()
			continue
		}
		returned = returned || j.total() > 1 && (j.Reserved != 0 || j.state() == Pending)
		t.writeDone(d, j, attempt, printer)
		t.writeUsage()
		restore()
	}
	if rolledBack {
		d.Reached = &queuepb.Mark{Attempt: last} // so that noticeRollback sees that the device's mark has moved backwards
	}
}

// factsAhead adds the values of one job ahead to the facts about the counter. due is the expected count after all jobs in the printer
// have printed, or 0 if unknown.
func (j *job) factsAhead(f evidence.Facts, a *queuepb.JobAhead, due uint64) evidence.Facts {
	f.Ahead = true
	f.Base, f.Recorded = a.Base, j.Printed
	f.Announced, f.Arrived = j.total(), j.total()
	f.PerUnit = max(j.risePerSheet(a.Batch), 1)
	f.Before, f.Total = evidence.Reading{Known: due != 0, Count: a.Counter}, due
	if a.MayBeTorn {
		f.Arrived--
	}
	return f
}

// together returns Doubt.Together for j: the jobs of one sheet that were in the printer at the same time as j, including j. One answer
// can settle them all. It returns nil if there is no other such job. The device stores the list, so that their doubts agree.
func (d *device) together(j *job) []uint64 {
	switch {
	case d == nil, j.isCountedAlone():
		return nil
	case slices.Contains(d.Together, j.Id):
		if f := d.suspended; f != nil && d.mayHave(f) && !f.job.isCountedAlone() && !slices.Contains(d.Together, f.job.Id) {
			d.Together = append(d.Together, f.job.Id) // this job was announced after the list was made
		}
		return slices.Clone(d.Together)
	}
	var ids []uint64
	for _, x := range d.ahead {
		if !x.isCountedAlone() {
			ids = append(ids, x.Id)
		}
	}
	if f := d.suspended; f == nil {
		ids = append(ids, j.Id)
	} else if d.mayHave(f) && !f.job.isCountedAlone() {
		ids = append(ids, f.job.Id)
	}
	if len(ids) < 2 {
		return nil
	}
	d.Together = ids
	return slices.Clone(ids)
}

// isCountedAlone reports whether the job has a doubt of its own even if it has shared the printer, because a person must count its sheets.
func (j *job) isCountedAlone() bool { return j.Edition >= TextEdition && !j.isOneSheet() }

// mayHave reports whether an attempt may have reached the printer. At a fenced device any attempt may have, because the driver sends to
// it without an Intent.
func (d *device) mayHave(f *flight) bool {
	return f.intended > 0 || f.remote != "" || f.job != nil && d.class() == Fenced
}
