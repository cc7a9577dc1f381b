package harness

import (
	"fmt"
	"slices"
)

// A Sheet is one page that came out.
type Sheet struct {
	Job        uint64
	Copy, Page int
	Data       Body
}

// A Report is the result of Check. Every list describes violations.
type Report struct {
	acknowledged int
	// The number of documents that came out completely, unchanged and in order.
	printed int
	// lost pages did not come out, doubled ones came out again, mixed ones lie among another job's, altered ones are
	// not what was sent, reordered ones came out after a later page.
	lost, doubled, mixed, altered, reordered []string
	// Pages of jobs that no client was told of, and documents that became the same job.
	strange []string
	// Jobs that began before an earlier one of the same printer and priority.
	overtaken []string
}

// Violations describes everything that is wrong with the paper.
func (r *Report) Violations() []string {
	return slices.Concat(r.lost, r.doubled, r.mixed, r.altered, r.reordered, r.strange, r.overtaken)
}

func (r *Report) String() string {
	return fmt.Sprintf("%d acknowledged, %d printed, %d lost, %d doubled, %d mixed, %d altered, %d reordered, %d strange, %d overtaken",
		r.acknowledged, r.printed, len(r.lost), len(r.doubled), len(r.mixed), len(r.altered), len(r.reordered), len(r.strange), len(r.overtaken))
}

// Check compares the paper of each printer with the documents that were acknowledged. All documents of a printer must
// have the same priority, and none may have been held, moved or reprinted.
func Check(papers map[string][]Sheet, documents []*Document) *Report {
	r := &Report{acknowledged: len(documents)}
	jobs := map[uint64]*tally{}
	for _, d := range documents {
		if other := jobs[d.Job]; other != nil {
			r.strange = append(r.strange, fmt.Sprintf("%q and %q both became job %d", other.Name, d.Name, d.Job))
		}
		jobs[d.Job] = &tally{Document: d, report: r, count: make([]int, len(d.Pages)*d.Copies), last: -1}
	}
	for printer, paper := range papers {
		r.follow(printer, paper, jobs)
	}
	for _, d := range documents {
		if jobs[d.Job].Document == d && jobs[d.Job].finish() {
			r.printed++
		}
	}
	return r
}

// follow checks the paper of one printer.
func (r *Report) follow(printer string, paper []Sheet, jobs map[uint64]*tally) {
	lastOf := map[uint64]int{}
	for i, s := range paper {
		lastOf[s.Job] = i
	}
	// The job that has pages left to come out, and the highest one so far.
	var open, highest uint64
	for i, s := range paper {
		where := fmt.Sprintf("sheet %d of %s", i+1, printer)
		t := jobs[s.Job]
		switch {
		case t == nil:
			r.strange = append(r.strange, fmt.Sprintf("%s is page %d of job %d, which no client was told of", where, s.Page, s.Job))
		case t.Printer != printer:
			r.strange = append(r.strange, fmt.Sprintf("%s is of %s, which was sent to %s", where, t.title(s.Copy, s.Page), t.Printer))
		default:
			t.take(where, s)
		}
		if open != 0 && s.Job != open {
			r.mixed = append(r.mixed, fmt.Sprintf("%s, of job %d, came out among the pages of job %d", where, s.Job, open))
		} else if open == 0 && s.Job < highest {
			r.overtaken = append(r.overtaken, fmt.Sprintf("%s, of job %d, came out after job %d had begun", where, s.Job, highest))
		}
		highest = max(highest, s.Job)
		if open == 0 {
			open = s.Job
		}
		if i == lastOf[open] {
			open = 0
		}
	}
}

// A tally follows one document through the paper. Its units are numbered from 0 over all copies.
type tally struct {
	*Document
	report  *Report
	count   []int // how often each unit came out
	last    int   // the highest unit so far
	spoiled bool
}

func (t *tally) title(copy, page int) string {
	return fmt.Sprintf("job %d (%s) copy %d page %d", t.Job, t.Name, copy, page)
}

func (t *tally) take(where string, s Sheet) {
	title := t.title(s.Copy, s.Page)
	if s.Copy < 1 || s.Copy > t.Copies || s.Page < 1 || s.Page > len(t.Pages) {
		t.spoil(&t.report.altered, "%s is %s, which does not exist", where, title)
		return
	}
	unit := (s.Copy-1)*len(t.Pages) + s.Page - 1
	t.count[unit]++
	switch {
	case t.count[unit] > 1:
		t.spoil(&t.report.doubled, "%s came out again, as %s", title, where)
	case unit < t.last:
		t.spoil(&t.report.reordered, "%s came out late, as %s", title, where)
	}
	t.last = max(t.last, unit)
	if err := CompareBodies(t.Pages[s.Page-1], s.Data); err != nil {
		t.spoil(&t.report.altered, "%s, %s, is not what was sent: %v", where, title, err)
	}
}

func (t *tally) spoil(list *[]string, format string, args ...any) {
	*list = append(*list, fmt.Sprintf(format, args...))
	t.spoiled = true
}

// finish reports whether the whole document came out as it was sent.
func (t *tally) finish() bool {
	for unit, n := range t.count {
		if n == 0 {
			t.spoil(&t.report.lost, "%s did not come out", t.title(unit/len(t.Pages)+1, unit%len(t.Pages)+1))
		}
	}
	return !t.spoiled
}
