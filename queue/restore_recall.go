package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// This file implements the second half of rule R13. After a restore, each device is asked what it has printed for the old cluster,
// without waiting for "printq printer adopt".
// The report releases no job. It only tells an operator which jobs are safe to release, and where they will resume.

// A Recall asks a device what it has printed for a cluster. It covers the job ids up to the field Job, and the attempt numbers from the
// field Attempt on.
type Recall struct {
	Cluster      string
	Attempt, Job uint64
	// Epoch is the last epoch that the log has recorded for a fenced device. If it is empty, every epoch of the cluster counts.
	Epoch string
}

// A Finding is what the devices know about a restored job. A higher value overrides a lower value. The values are stored on disk.
type Finding uint32

// The findings.
const (
	// NotPrinted means that the devices of the job's printer have printed nothing after the job's recorded progress.
	NotPrinted Finding = iota
	// Unanswered means that a device of the job's printer, or a tray device of any printer, has not answered yet. It is not stored.
	Unanswered
	// Unknown means that a device cannot tell.
	Unknown
	// PartlyPrinted means that a device has begun the job, and that an operator has to say where to resume it.
	PartlyPrinted
	// Printed means that a device has printed the job to its end.
	Printed
)

// String returns the name used in the audit log and the API.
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

// otherTrays is a placeholder in RestoredJob.Unanswered for the tray devices of all other printers. The old cluster may have moved the
// job to any of them. Other kinds of devices are not awaited, because they cannot prove that they have not printed a job.
const otherTrays = 0

// unansweredTrays returns the trays that have not answered their Recall.
func (s *State) unansweredTrays() (trays []*device) {
	for _, d := range s.devices {
		if d.Recall != nil && d.isTray() {
			trays = append(trays, d)
		}
	}
	slices.SortFunc(trays, func(a, b *device) int { return cmp.Compare(a.Id, b.Id) })
	return trays
}

func (d *device) isTray() bool {
	return d.class() == Fenced && strings.HasPrefix(d.address.location, "tray:")
}

// recall handles a device's first answer after a restore, and revokes its claim. If the printer still waits for "printq printer
// adopt", the device is stopped. If not, the device is claimed again, and its next answer is trusted.
func (t *transition) recall(d *device, m *queuepb.Resume) {
	traces, all := m.Traces, m.AllTraces
	if len(traces) > MaxTraces {
		traces, all = traces[:MaxTraces], false
	}
	// If the device has printed for a log that was lost (R10), its job ids may refer to different jobs.
	renumbered := d.Renew != ""
	// A device can vouch for what it has not printed only if it is fenced, and has the identity and epoch that the log knows.
	same := Class(m.Class) == Fenced && d.Known && m.Identity == d.Identity && m.Epoch == d.Epoch && m.Cluster == d.Recall.Cluster && !renumbered
	for _, trace := range traces {
		if renumbered {
			trace = &queuepb.Trace{Job: trace.Job}
		}
		if j := t.jobs[trace.Job]; j != nil && j.Restored != nil {
			t.takeTrace(d, j, trace, false)
		}
	}
	if same && !all && m.Mark.GetAttempt() == d.Recall.Attempt {
		t.takeMark(d, m.Mark)
	}
	if t.version >= outageVersion && !renumbered {
		t.reserveForTraces(d, traces)
	}
	t.endRecall(d, same && (all || m.Mark.GetAttempt() <= d.LastAttempt))
	if d.printer.Restored {
		t.stopDevice(d, Restored, nil)
	}
	t.revokeClaim(d, Token{})
}

// reserveForTraces handles the jobs that the device has partly printed since the state was copied. It treats them like a job that was
// printing at the time of the copy (R11). The device is reserved for the last of them, unless it is already reserved for another job
// that has not printed completely.
func (t *transition) reserveForTraces(d *device, traces []*queuepb.Trace) {
	var last *job
	for _, trace := range traces {
		j := t.jobs[trace.Job]
		if j == nil || j.Restored == nil || Finding(j.Restored.Finding) != PartlyPrinted {
			continue
		}
		if !slices.Contains(d.Output, j.Id) {
			d.noteOutput(j)
		}
		if j.Reserved == 0 && j.printer.host() == d.printer && j.printer.Settings.GetInDoubt() == policyWait {
			last = j
		}
	}
	if last == nil || d.reserved() != nil && Finding(d.reserved().Restored.GetFinding()) != Printed {
		return
	}
	if d.reserved() != nil {
		t.unreserve(d.reserved())
	}
	d.keepFor(last)
	last.PrintsAt = last.elsewhere(d.printer)
}

// endRecall stops waiting for a device that has answered or was removed. vouches means that the device guarantees to have printed
// nothing beyond what it reported. Without that guarantee, the device may have printed any job of its printer. A tray that was removed
// before it answered may have printed any job of any printer.
func (t *transition) endRecall(d *device, vouches bool) {
	d.Recall = nil
	last := len(t.unansweredTrays()) == 0
	answered := func(id uint64) bool { return id == d.Id || id == otherTrays && last }
	unheard := t.devices[d.Id] == nil && d.isTray() && t.version >= outageVersion
	for _, j := range t.order {
		if unheard && j.Restored != nil && j.find(Unknown, d) {
			t.jobChanged(j)
		}
		if !slices.ContainsFunc(j.Restored.GetUnanswered(), answered) {
			continue
		}
		if !vouches && slices.Contains(j.Restored.Unanswered, d.Id) {
			j.find(Unknown, d)
		}
		j.Restored.Unanswered = slices.DeleteFunc(j.Restored.Unanswered, answered)
		t.jobChanged(j)
	}
}

// takeMark records the mark of a device that is still at the attempt which the restore ended. It compares the device as well as the
// attempt number, because other devices may have had an attempt with the same number.
func (t *transition) takeMark(d *device, mark *queuepb.Mark) {
	for _, j := range t.order {
		if a := j.attempt(); j.Restored != nil && a.GetDevice() == d.Id && a.Number == mark.Attempt && (mark.Copy != 0 || mark.Unclear) {
			t.takeTrace(d, j, &queuepb.Trace{Job: j.Id, Attempt: mark.Attempt, Copy: mark.Copy, Page: mark.Page}, mark.Unclear)
		}
	}
}

// takeTrace records what a device has printed of a restored job. The job's progress advances only if the device certainly counts the
// same units as the log. The units can differ if the log has recorded none yet, because the old cluster may then have divided the job
// into sheets with a Plan.
func (t *transition) takeTrace(d *device, j *job, trace *queuepb.Trace, unclear bool) {
	units, fits := j.total(), trace.Whole || j.Pages > 0 && uint64(trace.Sides) >= uint64(j.Pages)*uint64(j.Copies)
	if !fits && !unclear && j.Printed > 0 && trace.Attempt == j.attempt().GetNumber() && trace.Copy != 0 {
		units, fits = j.unit(&queuepb.Mark{Copy: trace.Copy, Page: trace.Page})
	}
	if fits {
		t.countTrace(d, j, units)
		j.Start = max(j.Start, units)
		j.rewind()
	}
	switch {
	case !fits && j.find(PartlyPrinted, d):
		j.Restored.Copy, j.Restored.Page = trace.Copy, trace.Page
	case !fits: // the job already has a finding, so this trace does not identify the last sheet
		j.Restored.Copy, j.Restored.Page = 0, 0
	case units == j.total():
		j.find(Printed, d)
	}
	t.jobChanged(j)
	t.begin("recall", j.Printer, j.Id)
	t.num("device", d.Id)
	t.str("finding", Finding(j.Restored.Finding).String())
	t.num("printed", uint64(j.Printed))
	t.end()
}

// find raises the finding of a restored job to f, and reports whether the finding changed.
func (j *job) find(f Finding, d *device) bool {
	if uint32(f) <= j.Restored.Finding {
		return false
	}
	j.Restored.Finding, j.Restored.Device = uint32(f), d.Uri
	return true
}

// restoredAdvice says what is known about a restored job, and what a person can do.
func (s *State) restoredAdvice(j *job) (sentence, next string, remedies []string) {
	r := j.Restored
	pages := "it"
	from := ""
	if start := j.counted(j.pieces().position(j.Start, j.StartPiece)); start > 0 {
		pages = fmt.Sprintf("the rest (at least %d of %d are out)", start, ProgressOf(&j.Job).Total)
	}
	if r.WasHeld {
		from = ", and was held before"
	}
	release, remedies := fmt.Sprintf(runRelease, j.Id), []string{remedyRelease}
	switch FindingOf(r) {
	case NotPrinted:
		next = "run " + release
		return fmt.Sprintf("restored%s: its printer has not printed %s; %s", from, pages, next), next, remedies
	case Unanswered:
		if r.Unanswered[0] == otherTrays {
			d := s.unansweredTrays()[0] // endRecall removes otherTrays when the last tray has answered
			return fmt.Sprintf("restored%s: it may have been moved to printer %s; waiting for device %s to say whether it has printed %s",
				from, d.Printer, d.Uri, pages), "", nil
		}
		return fmt.Sprintf("restored%s: waiting for its printer to say whether it has printed %s", from, pages), "", nil
	case Unknown:
		if j.ReleaseBy != 0 {
			next = release + " returns it to its owner"
			return fmt.Sprintf("restored%s: it may have been released and printed since; %s", from, next), next, remedies
		}
		remedy := "look at the paper, then run " + release
		if len(j.Attempts) > 0 && j.pieces().in(j.total()) > 1 {
			remedy, remedies = j.question("its")+",", []string{remedyResolve}
		}
		next = remedy + " or cancel it"
		return fmt.Sprintf("restored%s: its printer cannot say whether it has printed %s; %s", from, pages, next), next, append(remedies, remedyCancel)
	case PartlyPrinted:
		if s.needsCount(j) {
			release, remedies = fmt.Sprintf(runStartOver, j.Id), []string{remedyStartOver}
		}
		remedy, proposed := j.question("its"), []string{remedyResolve}
		if unitOf(&j.Job) == unitCopy { // the job is counted in copies, but an operator would answer in sheets
			remedy, proposed = "look at the paper, then cancel it, or print it again with "+release, append(remedies, remedyCancel)
		}
		return fmt.Sprintf("restored%s: device %s has printed %s; %s", from, cmp.Or(r.Device, "(removed)"), partOf(r), remedy), remedy, proposed
	}
	next = release + " completes it without printing"
	return fmt.Sprintf("restored%s: device %s has printed all of it; %s", from, r.Device, next), next, remedies
}

func partOf(r *queuepb.RestoredJob) string {
	if r.Page == 0 {
		return "some or all of it"
	}
	return fmt.Sprintf("it up to sheet %d of copy %d", r.Page, r.Copy)
}
