package campaign

import (
	"fmt"
	"slices"

	"printq/integration/internal/harness"
)

// A promise is a document that was acknowledged, and what its client asked for after that.
type promise struct {
	*harness.Document
	// The states in which it may end.
	states []string
	// The printers at which its pages may come out.
	printers []string
	// The number of requests that may have restarted the job from its first page: moves, with their repetitions.
	restarts int
}

func promised(d *harness.Document) *promise {
	return &promise{Document: d, states: []string{"completed"}, printers: []string{d.Printer}}
}

// A verdict is the result of checkPromises. The lists of strings describe violations.
type verdict struct {
	jobs, pages, attempts int
	// The number of jobs that ended in each state.
	ended map[string]int
	// lost jobs or pages did not come out, doubled ones came out twice, mixed pages lie among those of another
	// attempt, altered ones are not what was sent, broken jobs ended in a state that was not promised, strange pages
	// belong to no known job.
	lost, doubled, mixed, altered, broken, strange []string
}

func (v *verdict) violations() []string {
	return slices.Concat(v.lost, v.doubled, v.mixed, v.altered, v.broken, v.strange)
}

func (v *verdict) String() string {
	return fmt.Sprintf("%d jobs, %v, %d pages in %d attempts; %d lost, %d doubled, %d mixed, %d altered, %d broken, %d strange",
		v.jobs, v.ended, v.pages, v.attempts, len(v.lost), len(v.doubled), len(v.mixed), len(v.altered), len(v.broken), len(v.strange))
}

// A run is one attempt on the paper: pages of one printer with no other attempt's page among them.
type run struct {
	printer string
	attempt uint64
	from    int // the units before its first
	units   int // up to its last
}

// checkPromises compares the paper with what clients were told, for jobs that were held, moved and canceled while they
// printed. Each attempt must print the job's pages in order, after those of the attempt before it or, after a move, from
// the first one. Only the last attempt of a completed job may reach the end.
func checkPromises(papers map[string][]harness.AttemptSheet, promises []*promise, states map[uint64]string) *verdict {
	v := &verdict{jobs: len(promises), ended: map[string]int{}}
	jobs, runs := map[uint64]*promise{}, map[uint64][]run{}
	for _, p := range promises {
		if other := jobs[p.Job]; other != nil {
			v.strange = append(v.strange, fmt.Sprintf("%q and %q both became job %d", other.Name, p.Name, p.Job))
		}
		jobs[p.Job] = p
	}
	for printer, paper := range papers {
		v.pages += len(paper)
		v.cut(printer, paper, jobs, runs)
	}
	for id, p := range jobs {
		v.ended[states[id]]++
		v.judge(p, runs[id], states[id])
	}
	return v
}

// cut divides the paper of one printer into runs.
func (v *verdict) cut(printer string, paper []harness.AttemptSheet, jobs map[uint64]*promise, runs map[uint64][]run) {
	var open *run
	var last harness.AttemptSheet // the last one that counted
	for i, s := range paper {
		p := jobs[s.Job]
		where := fmt.Sprintf("sheet %d of %s, job %d copy %d page %d of attempt %d,", i+1, printer, s.Job, s.Copy, s.Page, s.Attempt)
		if p == nil {
			v.strange = append(v.strange, where+" is of a job that no client was told of")
			continue
		}
		if s.Copy < 1 || s.Copy > p.Copies || s.Page < 1 || s.Page > len(p.Pages) {
			v.altered = append(v.altered, where+" does not exist")
			continue
		}
		unit := (s.Copy-1)*len(p.Pages) + s.Page - 1
		if open == nil || last.Job != s.Job || last.Attempt != s.Attempt {
			at := slices.IndexFunc(runs[s.Job], func(r run) bool { return r.printer == printer && r.attempt == s.Attempt })
			if at < 0 {
				v.attempts++
				at = len(runs[s.Job])
				runs[s.Job] = append(runs[s.Job], run{printer: printer, attempt: s.Attempt, from: unit, units: unit})
			} else {
				v.mixed = append(v.mixed, where+" comes after a page of another attempt, and its own had begun")
			}
			open = &runs[s.Job][at]
		}
		last = s
		switch {
		case unit < open.units:
			v.doubled = append(v.doubled, where+" came out again")
		case unit > open.units:
			v.lost = append(v.lost, fmt.Sprintf("%s came out after %d pages only", where, open.units))
		}
		open.units = unit + 1
		if err := harness.CompareBodies(p.Pages[s.Page-1], s.Data); err != nil {
			v.altered = append(v.altered, fmt.Sprintf("%s is not what was sent: %v", where, err))
		}
	}
}

// judge compares how a job ended with its runs.
func (v *verdict) judge(p *promise, runs []run, state string) {
	title := fmt.Sprintf("job %d (%s)", p.Job, p.Name)
	total, full, starts, out := len(p.Pages)*p.Copies, 0, 0, 0
	slices.SortFunc(runs, func(a, b run) int { return int(a.attempt) - int(b.attempt) })
	for _, r := range runs {
		switch {
		case r.from == 0:
			starts++
		case r.from < out:
			v.doubled = append(v.doubled, fmt.Sprintf("%s went back to page %d: %v", title, r.from+1, runs))
		case r.from > out:
			v.lost = append(v.lost, fmt.Sprintf("%s went on with page %d after %d pages only: %v", title, r.from+1, out, runs))
		}
		if out = r.units; out == total {
			full++
		}
		if !slices.Contains(p.printers, r.printer) {
			v.strange = append(v.strange, fmt.Sprintf("%s came out of %s", title, r.printer))
		}
	}
	switch {
	case !slices.Contains(p.states, state):
		v.broken = append(v.broken, fmt.Sprintf("%s is %q, but should be one of %v", title, state, p.states))
	case state == "completed" && full == 0:
		v.lost = append(v.lost, fmt.Sprintf("%s is completed, but not all of its %d pages came out: %v", title, total, runs))
	case state == "completed" && runs[len(runs)-1].units != total:
		v.doubled = append(v.doubled, fmt.Sprintf("%s came out again after it was all out: %v", title, runs))
	case state != "completed" && full > 0:
		v.broken = append(v.broken, fmt.Sprintf("%s is %s, but all pages came out: %v", title, state, runs))
	}
	if full > 1 || starts > 1+p.restarts {
		v.doubled = append(v.doubled, fmt.Sprintf("%s was started %d times, but at most %d restarts were requested: %v", title, starts, p.restarts, runs))
	}
}
