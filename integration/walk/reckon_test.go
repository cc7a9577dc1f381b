package walk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// reckon ends a round. Dead devices stay dead, and nobody guesses any more.
func (w *walk) reckon() {
	w.note("the round ends")
	w.revive()
	for _, d := range only(w.devices, (*device).repairable) {
		w.mend(d)
	}
	var faults []fault
	for _, j := range w.settle(w.unattended) {
		alarms := w.somePrinter(func(p api.Printer) bool { return p.Name == j.Printer }).NeedsPerson
		faults = append(faults, fault{j.ID, "forgotten", fmt.Sprintf("it stays %s (%s: %s); it needs %q, and its printer has the alarms %v",
			j.State, j.Reason, j.Waits, j.NeedsPerson, alarms)})
	}
	for _, j := range w.settle(w.uncanceled) {
		faults = append(faults, fault{j.ID, "immortal", fmt.Sprintf("it is %s (%s: %s) after a forced cancel", j.State, j.Reason, j.Waits)})
	}
	w.report(append(faults, w.checkPaper()...))
}

// settle calls left until it returns no job, and returns the jobs that it still names after a generous time.
func (w *walk) settle(left func() []api.Job) []api.Job {
	ctx := harness.Within(w.T, 20*time.Second)
	w.ctx = harness.Within(w.T, time.Minute)
	for pause := pageTime; ; pause = min(pause*5/4, 2*time.Second) {
		jobs := left()
		if len(jobs) == 0 || ctx.Err() != nil {
			return jobs
		}
		harness.Sleep(ctx, pause)
	}
}

// unattended takes back what people have asked for: pauses, holds, and jobs that were given no document, and answers the doubts
// that a count can answer. It returns the jobs that have no alarm, and those for which one is not enough:
// they must expire, or are at a device that works.
func (w *walk) unattended() []api.Job {
	for _, p := range only(w.printers(), func(p api.Printer) bool { return p.Paused }) {
		w.tell(p, "resume", api.Cause{})
	}
	jobs, printers := w.jobs(), w.printers()
	w.readLog()
	return only(jobs, func(j api.Job) bool {
		switch {
		case j.SHA256 == "":
			w.end(j, "cancel", false)
		case j.Reason == "job-hold-until-specified":
			// A release reaches all documents of a job, so it is refused while one of them needs a person.
			return w.act(j, "release", api.Release{}) || !slices.ContainsFunc(jobs, func(other api.Job) bool {
				return w.history.jobs[other.ID].first == w.history.jobs[j.ID].first && alarmed(other, printers)
			})
		case j.Reason == "in-doubt" && alarmed(j, printers) && w.countable(j) && w.count(j):
		case j.TTL != "" && w.unsent(j):
		case bound(j.State) && w.device(w.history.devices[j.Attempts[len(j.Attempts)-1].Device]).state != dead:
		case j.State == "pending" && j.PartOf != 0 && !alarmed(j, printers):
			// It shares the alarm of an earlier document (R18), which may not have followed its move yet.
			return !slices.ContainsFunc(jobs, func(first api.Job) bool {
				same := w.history.jobs[first.ID].first == w.history.jobs[j.ID].first
				return same && first.ID < j.ID && first.MoveTo == j.Printer && first.NeedsPerson == j.NeedsPerson && alarmed(first, printers)
			})
		default:
			return !alarmed(j, printers)
		}
		return true
	})
}

// unsent reports whether the log proves that nothing of a job was ever sent. A print head gets units without an announcement.
func (w *walk) unsent(j api.Job) bool {
	return !slices.ContainsFunc(w.history.jobs[j.ID].attempts, func(a *attempt) bool {
		return a.announced || w.device(w.history.devices[a.device]).head != nil
	})
}

// alarmed reports whether a job needs a person, and its printer has the alarm for that.
func alarmed(j api.Job, printers []api.Printer) bool {
	return j.Waits != "" && slices.ContainsFunc(printers, func(p api.Printer) bool {
		return p.Name == j.Printer && slices.ContainsFunc(p.NeedsPerson, func(n api.Need) bool { return n.Cause == j.NeedsPerson })
	})
}

// uncanceled cancels all jobs by force, and returns those that it has found.
func (w *walk) uncanceled() []api.Job {
	jobs := w.jobs()
	for _, j := range jobs {
		w.end(j, "cancel", true)
	}
	return jobs
}

// checkPaper compares the paper with the log. What is still in a printer's buffer counts in the next round.
func (w *walk) checkPaper() []fault {
	ctx, cancel := context.WithTimeout(w.ctx, 5*time.Second)
	defer cancel()
	for _, d := range w.devices {
		for d.state == "" && !d.rests() && ctx.Err() == nil {
			harness.Sleep(ctx, pageTime)
		}
	}
	for w.readLog(); ; {
		seq := w.history.seq
		var outputs []output
		for _, d := range w.devices {
			outputs = append(outputs, w.output(d))
		}
		if w.readLog(); w.history.seq == seq { // else the paper may be older than the log
			return check(w.history, outputs)
		}
	}
}

func (w *walk) report(faults []fault) {
	const most = 3 // of each kind
	found := map[string]int{}
	for _, f := range faults {
		if found[f.kind]++; found[f.kind] > most {
			continue
		}
		var lines []string
		if j := w.history.jobs[f.job]; j != nil {
			lines = j.lines
		}
		w.T.Errorf("%s: job %d: %s\n%s", f.kind, f.job, f.what, strings.Join(lines, "\n"))
	}
	if len(faults) > 0 {
		w.T.Errorf("faults: %v", found)
	}
}
