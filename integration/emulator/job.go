package emulator

import (
	"bytes"
	"fmt"
	"math"
	"slices"
)

// A job prints pages and counts them. It lasts from the JOB command to EOJ, or else as long as the connection (chapter
// 5).
type job struct {
	s     *session
	depth int // JOB commands without an EOJ
	name  string
	id    int // Page.Job; 0: nothing is printed yet
	// from and to are the first and the last page to print.
	from, to int
	// count is the number of pages since the last JOB or EOJ command, including those that were skipped. printed is the
	// number of those that came out or are under way.
	count, printed int
	// front is the front of a duplex sheet whose back has not come yet.
	front *Page
	// died means that the power failed, so that nothing more is printed.
	died bool
	// canceled means that pages are dropped until EOJ.
	canceled bool
	// kept are the pages of the job, and copies is how often it asks for them.
	kept   [][]byte
	copies int
}

// begin carries out the JOB command, which names the job and resets the counts. Within a job, it only has to be matched
// by another EOJ.
func (j *job) begin(c command) {
	j.eject()
	if j.depth++; j.depth > 1 {
		return
	}
	j.name, j.id, j.count, j.printed = c.text("NAME"), 0, 0, 0
	j.from, j.to = c.number("START", 1), c.number("END", math.MaxInt32)
	if j.s.p.options.Duplex {
		// If one side of a sheet is printed, so is the other (note at START).
		j.from, j.to = j.from-(j.from+1)%2, j.to+j.to%2
	}
	j.s.report("JOB", named("START", c)...)
}

// end carries out the EOJ command. When it reports the end of the job, all pages have come out, except with
// EndsAfterFirstCopy. Without a JOB command it does nothing.
func (j *job) end(c command) {
	j.eject()
	if j.depth == 0 || j.died {
		return
	}
	if j.depth--; j.depth > 0 {
		return
	}
	if j.s.p.options.Copying == EndsAfterLastCopy {
		if j.printCopies(); j.died {
			return
		}
	}
	j.s.reportAfterPaper("JOB", slices.Concat(named("END", c), []string{fmt.Sprintf("PAGES=%d", j.printed)}, j.result())...)
	if j.s.p.options.Copying == EndsAfterFirstCopy {
		j.count = 0
		j.printCopies()
	}
	j.canceled = false
	j.name, j.id, j.count, j.printed, j.from, j.to = "", 0, 0, 0, 0, 0
}

// result returns the lines that SET JOBID=ON adds to the status at the end of a job.
func (j *job) result() []string {
	switch id := fmt.Sprintf("ID=%d", j.id); {
	case j.s.pjl.set["JOBID"] != "ON" || j.s.p.options.NoResult:
		return nil
	case j.canceled:
		return []string{id, "RESULT=USER_CANCELED"}
	default:
		return []string{id, "RESULT=OK"}
	}
}

// drops reports whether the job is canceled, and tells the host when it first is.
func (j *job) drops() bool {
	j.s.p.mu.Lock()
	pressed := j.s.p.cancel
	j.s.p.cancel = false
	j.s.p.mu.Unlock()
	j.canceled = j.canceled || pressed
	if pressed && !j.s.p.options.NoCanceled {
		j.s.report("JOB", append([]string{"CANCELED", fmt.Sprintf("NAME=%q", j.name)}, j.result()...)...)
	}
	return j.canceled
}

// named returns the lines of a job status: what happened, and the name that the command gave.
func named(what string, c command) []string {
	if name, ok := c.options["NAME"]; ok {
		return []string{what, fmt.Sprintf("NAME=%q", name.text)}
	}
	return []string{what}
}

// page prints a page, in duplex mode together with the next one.
func (j *job) page(data []byte) {
	if j.died || j.s.p.options.SkipsBlank && len(bytes.TrimSpace(data)) == 0 {
		return
	}
	j.keep(data)
	p := j.s.p.page(data)
	p.Name = j.name
	switch {
	case !j.s.p.options.Duplex:
		j.sheet(p)
	case j.front == nil:
		j.front = &p
	default:
		front := *j.front
		j.front = nil
		j.sheet(front, p)
	}
}

// eject prints a sheet that has no back.
func (j *job) eject() {
	if j.front != nil && !j.died {
		front := *j.front
		j.front = nil
		j.sheet(front)
	}
}

// sheet prints a sheet, or skips it in the non-printing mode.
func (j *job) sheet(pages ...Page) {
	if j.drops() {
		return
	}
	first := j.count + 1
	for i := range pages {
		pages[i].Number = first + i
	}
	counts := 1
	if j.s.p.options.Duplex {
		counts = 2
	}
	j.count += counts
	if j.depth > 0 && (first < j.from || first > j.to) {
		if j.s.p.options.SaysSkipped {
			j.s.reportAfterPaper("PAGE", fmt.Sprint(j.count))
		}
		return
	}
	if j.id == 0 {
		j.id = j.s.p.newJob()
	}
	for i := range pages {
		pages[i].Job = j.id
	}
	j.s.release()
	j.s.drain()
	if !j.s.p.print(j.s.boot, nil, func() { j.s.countPages(counts) }, pages...) || !j.s.powered() {
		j.died = true
		return
	}
	j.printed += counts
	j.s.reportAfterPaper("PAGE", fmt.Sprint(j.count))
}

// newJob returns the number of a new job.
func (e *Engine) newJob() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.jobs++
	return e.jobs
}

// countPages adds to the page counter. mu must be held.
func (s *session) countPages(pages int) {
	if s.p.options.CountsSheets {
		pages = 1
	}
	s.p.addCount(pages)
	if s.boot != s.p.boot { // the power failed right after the page
		s.p.loseCounts()
	}
}
