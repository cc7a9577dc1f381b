package queue

import (
	"fmt"
	"slices"

	"printq/queue/queuepb"
)

// This file is the second half of rule R13. Before a device is adopted, it says what it has printed for the old cluster.
// That releases nothing: it tells a person which jobs are safe to release, and where they go on.

// A Recall asks a device what it has printed for a cluster: the jobs up to Job, in attempts from Attempt on.
type Recall struct {
	Cluster      string
	Attempt, Job uint64
}

// A Finding is what the devices know about a restored job. A higher one overrides a lower one. The values are stored.
type Finding uint32

// The findings.
const (
	// NotPrinted means that the devices of the job's printer have printed nothing after the job's recorded progress.
	NotPrinted Finding = iota
	// Unanswered means that a device has not answered yet. It is not stored.
	Unanswered
	// Unknown means that a device cannot tell.
	Unknown
	// PartlyPrinted means that a device has begun the job, and that a person has to say where it goes on.
	PartlyPrinted
	// Printed means that a device has printed the job to its end.
	Printed
)

// String returns the name that lines and the API use.
func (f Finding) String() string {
	return [...]string{"not-printed", "unanswered", "unknown", "partly-printed", "printed"}[min(f, Printed)]
}

// FindingOf returns what is known about a restored job.
func FindingOf(r *queuepb.RestoredJob) Finding {
	if len(r.Unanswered) > 0 {
		return max(Finding(r.Finding), Unanswered)
	}
	return Finding(r.Finding)
}

// recall takes a device's first answer after a restore. The device is then stopped or, if its printer was adopted
// meanwhile, claimed again to be adopted.
func (t *transition) recall(d *device, m *queuepb.Resume) {
	traces, all := m.Traces, m.AllTraces
	if len(traces) > MaxTraces {
		traces, all = traces[:MaxTraces], false
	}
	// Only the device that the log knows, with the memory that it had, can vouch for what it has not printed.
	same := Class(m.Class) == Fenced && d.Known && m.Identity == d.Identity && m.Epoch == d.Epoch && m.Cluster == d.Recall.Cluster
	for _, trace := range traces {
		if j := t.jobs[trace.Job]; j != nil && j.Restored != nil {
			t.takeTrace(d, j, trace, false)
		}
	}
	for _, j := range t.order {
		i := slices.Index(j.Restored.GetUnanswered(), d.Id)
		if i < 0 {
			continue
		}
		j.Restored.Unanswered = slices.Delete(j.Restored.Unanswered, i, i+1)
		if mark := m.Mark; same && !all && mark.GetAttempt() == d.Recall.Attempt && j.attempt().GetNumber() == mark.Attempt {
			t.takeMark(d, j, mark)
		}
		if !same || !all && m.Mark.GetAttempt() > d.LastAttempt {
			j.find(Unknown, d)
		}
		t.jobChanged(j)
	}
	d.Recall = nil
	if d.printer.Restored {
		t.stopDevice(d, Restored, nil)
	}
	t.revokeClaim(d, Token{})
}

// takeMark takes the mark of a device that is still at the job's last attempt.
func (t *transition) takeMark(d *device, j *job, mark *queuepb.Mark) {
	if mark.Copy != 0 || mark.Unclear {
		t.takeTrace(d, j, &queuepb.Trace{Job: j.Id, Attempt: mark.Attempt, Copy: mark.Copy, Page: mark.Page}, mark.Unclear)
	}
}

// takeTrace records what a device has of a restored job. The job goes on after it if the device's units are certainly
// the log's. They need not be: before the first unit is recorded, the old cluster may have made a plan.
func (t *transition) takeTrace(d *device, j *job, trace *queuepb.Trace, unclear bool) {
	units, fits := j.total(), trace.Whole || j.Pages > 0 && uint64(trace.Sides) >= uint64(j.Pages)*uint64(j.Copies)
	if !fits && !unclear && j.Printed > 0 && trace.Attempt == j.attempt().GetNumber() && trace.Copy != 0 {
		units, fits = j.unit(&queuepb.Mark{Copy: trace.Copy, Page: trace.Page})
	}
	if fits {
		j.Start = max(j.Start, units)
		j.Printed = j.Start
	}
	switch {
	case !fits && j.find(PartlyPrinted, d):
		j.Restored.Copy, j.Restored.Page = trace.Copy, trace.Page
	case fits && units == j.total():
		j.find(Printed, d)
	}
	t.jobChanged(j)
	t.begin("recall", j.Printer, j.Id)
	t.num("device", d.Id)
	t.str("finding", Finding(j.Restored.Finding).String())
	t.num("printed", uint64(j.Printed))
	t.end()
}

// find raises the finding of a restored job, and reports whether that changed it.
func (j *job) find(f Finding, d *device) bool {
	if uint32(f) <= j.Restored.Finding {
		return false
	}
	j.Restored.Finding, j.Restored.Device = uint32(f), d.Uri
	return true
}

// restoredSentence says what is known about a restored job, and what a person can do.
func (j *job) restoredSentence() string {
	r, pages, from := j.Restored, "it", ""
	if j.Start > 0 {
		pages = fmt.Sprintf("the rest (%d of %d are out)", j.Start, j.total())
	}
	if r.WasHeld {
		from = ", and was held before"
	}
	release := fmt.Sprintf("printq job release %d", j.Id)
	switch FindingOf(r) {
	case NotPrinted:
		return fmt.Sprintf("restored%s: its printer has not printed %s; run %s", from, pages, release)
	case Unanswered:
		return fmt.Sprintf("restored%s: waiting for its printer to say whether it has printed %s", from, pages)
	case Unknown:
		return fmt.Sprintf("restored%s: its printer cannot say whether it has printed %s; look at the paper, then run %s or cancel it", from, pages, release)
	case PartlyPrinted:
		return fmt.Sprintf("restored%s: device %s has printed %s; look at the paper, then run printq job resolve %d", from, r.Device, partOf(r), j.Id)
	}
	return fmt.Sprintf("restored%s: device %s has printed all of it; %s completes it without printing", from, r.Device, release)
}

func partOf(r *queuepb.RestoredJob) string {
	if r.Page == 0 {
		return "some or all of it"
	}
	return fmt.Sprintf("it up to sheet %d of copy %d", r.Page, r.Copy)
}
