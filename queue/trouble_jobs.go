package queue

import (
	"cmp"
	"fmt"
	"slices"
)

// A StuckJob needs a person for a cause that neither StoppedPrinters nor DoubtfulJobs reports.
type StuckJob struct {
	Need              Need
	Job               uint64
	Name              string
	Printer, Location string
	// StandsFor is nonzero if this entry represents a group of the printer's jobs that one remedy helps. It is the size of the group,
	// and Job is the group's first job.
	StandsFor int
	// Cause says what is wrong, and Remedy says what to do. Neither contains text from a user or a device.
	Cause, Remedy string
}

// These constants limit how many failed jobs StuckJobs lists, for each printer and in total. The same limits apply separately to
// possible duplicates. The oldest jobs are listed.
const (
	maxStuckAtPrinter = 20
	maxStuck          = 2000
)

// StuckJobs returns the stuck jobs, sorted by id.
func (s *State) StuckJobs() (list []StuckJob) {
	var failed, duplicates, others []*job
	for _, p := range s.printers {
		failed = append(failed, p.shelved[shelfFailed].firstFew(maxStuckAtPrinter)...)
		duplicates = append(duplicates, p.shelved[shelfDuplicate].firstFew(maxStuckAtPrinter)...)
		for _, j := range p.shelved[shelfBound].list {
			if s.classify(j.job).need == NeedStopping {
				others = append(others, j.job)
			}
		}
		t := s.tally(p)
		for i, j := range t.first {
			if need := needs[i]; j != nil && (need == NeedRestored || need == NeedDevice || need == NeedBlocked && !s.behindOwnHeld(j)) {
				list = append(list, s.stuck(j, t.jobs[i]))
			}
		}
	}
	for _, j := range slices.Concat(oldest(failed, maxStuck), oldest(duplicates, maxStuck), others) {
		list = append(list, s.stuck(j, 0))
	}
	slices.SortFunc(list, func(a, b StuckJob) int { return cmp.Compare(a.Job, b.Job) })
	return list
}

// behindOwnHeld reports whether a job waits for a held job of its own printer. The held job is already reported to the same
// recipients, so the waiting job needs no report.
func (s *State) behindOwnHeld(j *job) bool {
	blocker := j.waitsFor()
	return s.classify(j).cause != waitPaused && blocker.printer == j.printer && blocker.state() == Held
}

// oldest sorts jobs by id, and returns the first n.
func oldest(jobs []*job, n int) []*job {
	slices.SortFunc(jobs, func(a, b *job) int { return cmp.Compare(a.Id, b.Id) })
	return jobs[:min(len(jobs), n)]
}

func (s *State) stuck(j *job, standsFor int) StuckJob {
	w := s.classify(j)
	x := StuckJob{Need: w.need, Job: j.Id, Name: j.Name, Printer: j.Printer, Location: j.printer.Description.GetLocation(), StandsFor: standsFor}
	switch x.Need {
	case NeedFailed:
		x.Cause = Failure(j.Reason, j.ReasonValues...)
		x.Remedy = fmt.Sprintf("remove the cause and run "+runRelease+", or move the job to another printer, or cancel it", j.Id)
		switch w.cause {
		case waitMisprint:
			x.Cause = explainMisprint(&j.Job)
			x.Remedy = fmt.Sprintf("cancel it, or to print it anyway, run "+runRelease, j.Id)
		case waitUnprintable:
			x.Remedy = fmt.Sprintf("tell its sender; "+runCancel+" discards the job", j.Id)
		case waitMidway:
			x.Remedy = fmt.Sprintf(runStartOver+" prints all of it again", j.Id)
		}
	case NeedDuplicate:
		x.Cause = fmt.Sprintf("it is the same as job %d, whose sender may not have received the answer", j.DuplicateOf)
		x.Remedy = fmt.Sprintf("cancel it, or if both are wanted, run "+runRelease, j.Id)
	case NeedStopping:
		x.Cause = fmt.Sprintf("the %s waits until printer %s says what came out", j.stopping(), j.device.printer.Name)
		x.Remedy = "repair the printer; or if it will not come back, run " + j.forceCommand()
		if d := j.device; d.away() || d.Reason == WaitsForSite {
			x.Remedy = fmt.Sprintf("site %s is not connected: run printq site show %[1]s, or check its computer and its line; "+
				"if it will not come back, run %s", d.address.site, j.forceCommand())
		}
	case NeedRestored:
		x.Cause, x.Remedy = "the cluster was restored, and the old one may have printed them", j.printer.restoredRemedy()
	case NeedDevice:
		cause, step, alternative := j.printer.host().noDeviceAdvice(j)
		x.Cause, x.Remedy = cause, step+alternative
	case NeedBlocked:
		if w.cause == waitPaused {
			x.Cause = fmt.Sprintf("they print at printer %s, which is paused", w.printer.Name)
			x.Remedy = fmt.Sprintf("run "+runResume+"%s, or redirect %s elsewhere", w.printer.Name, j.Printer)
		} else {
			cause, step, alternative := j.waitsFor().blocking()
			x.Cause, x.Remedy = cause, step+alternative
		}
	}
	return x
}
