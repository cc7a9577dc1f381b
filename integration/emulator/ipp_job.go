package emulator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"
)

// A state is a job-state (RFC 8011 §5.3.7).
type state int

const (
	pending    state = 3
	held       state = 4
	processing state = 5
	stopped    state = 6
	canceled   state = 7
	aborted    state = 8
	completed  state = 9
)

func (s state) ended() bool { return s >= canceled }

// An ippJob is a job that the printer remembers. The engine's mu guards it.
type ippJob struct {
	id                         int
	uuid, name, user, format   string
	copies                     int
	ticket                     goipp.Attributes
	duplex                     bool
	state                      state
	reasons                    []string
	documents, octets          int
	pages                      []Page // of one copy
	canceled, unreadable       bool
	impressions, sheets        int // that came out
	created, processed, finish time.Time
}

// accept makes a job of a request, or returns the status that refuses it. unsupported has the attributes that the
// printer does not support.
func (p *IPP) accept(q *ippRequest) (j *ippJob, unsupported goipp.Attributes, status goipp.Status) {
	j = &ippJob{
		uuid: newUUID(), name: q.text("job-name"), user: q.text("requesting-user-name"),
		copies: q.number(q.Job, "copies", 1), state: held, reasons: []string{"job-incoming", "job-data-insufficient"},
		created: time.Now(), ticket: q.Job,
	}
	if p.lists("printer-is-accepting-jobs", goipp.Boolean(false)) || p.options.MaxJobs > 0 && p.active() >= p.options.MaxJobs {
		return nil, nil, goipp.StatusErrorBusy
	}
	if state(p.options.EmptyState) == processing {
		j.processed = j.created
	}
	if j.name == "" {
		j.name = "untitled"
	}
	if j.user == "" {
		j.user = "anonymous"
	}
	if status := p.format(q, j); status != goipp.StatusOk {
		return nil, nil, status
	}
	if j.copies < 1 || j.copies > maxCopies {
		unsupported.Add(integer("copies", j.copies))
		j.copies = 1
	}
	j.duplex = p.lists("sides-default", goipp.String("two-sided-long-edge"))
	if v := q.find(q.Job, "sides"); len(v) > 0 {
		sides := v[0].V.String()
		if p.lists("sides-supported", goipp.String(sides)) {
			j.duplex = strings.HasPrefix(sides, "two-sided-")
		} else {
			unsupported.Add(keywords("sides", sides))
		}
	}
	switch {
	case len(unsupported) == 0:
		return j, nil, goipp.StatusOk
	case q.isTrue("ipp-attribute-fidelity"):
		return nil, unsupported, goipp.StatusErrorAttributesOrValues
	}
	return j, unsupported, goipp.StatusOkIgnoredOrSubstituted
}

// format sets the format of a job, if the printer supports it.
func (p *IPP) format(q *ippRequest, j *ippJob) goipp.Status {
	format := p.formatOf(q)
	if q.text("document-format") != "" && !p.lists("document-format-supported", goipp.String(format)) {
		return goipp.StatusErrorDocumentFormatNotSupported
	}
	if c := q.text("compression"); c != "" && c != "none" {
		return goipp.StatusErrorCompressionNotSupported
	}
	j.format = format
	return goipp.StatusOk
}

func (p *IPP) formatOf(q *ippRequest) string {
	if format := q.text("document-format"); format != "" {
		return format
	}
	return p.options.Formats[0]
}

// add gives the job an id and adds it to the list.
func (p *IPP) add(j *ippJob) {
	p.lastID++
	j.id = p.lastID
	p.jobList = append(p.jobList, j)
}

// languages are the splitters' languages by format. For other formats, the first bytes tell the language.
var languages = map[string]string{
	"text/plain": "PCL", "image/pwg-raster": "PWG", "application/vnd.zebra-zpl": "ZPL", "application/vnd.zebra": "ZPL",
	"application/pdf": "PDF", "application/postscript": "POSTSCRIPT",
}

// read reads the document of a request and splits it into pages.
func (p *IPP) read(q *ippRequest, body io.Reader) {
	split := newSplitter(languages[p.formatOf(q)], p.options.Pages)
	add := func(data []byte) { q.pages = append(q.pages, p.page(data)) }
	buffer, n := make([]byte, 64<<10), 0
	var err error
	for err == nil {
		n, err = body.Read(buffer)
		for _, b := range buffer[:n] {
			split.write(b, add)
		}
		q.octets += n
	}
	split.rest(add)
	if !errors.Is(err, io.EOF) {
		q.broken = err
	}
}

// load adds the document of a request to a job, which can then be printed. It returns false if the printer cannot
// read the document.
func (p *IPP) load(j *ippJob, q *ippRequest) bool {
	j.documents++
	j.octets += q.octets
	if q.broken != nil {
		p.end(j, aborted, "submission-interrupted")
		return true
	}
	if j.unreadable = slices.Contains(p.options.Unreadable, j.format); j.unreadable && !p.options.ReadsLate {
		p.end(j, aborted, "document-format-error")
		return false
	}
	if j.format == "image/pwg-raster" || j.format == "image/urf" || strings.HasPrefix(j.format, "application/vnd.") {
		j.copies = 1 // whatever copies-supported says: real printers stream raster and their own language, and keep none of it
	}
	j.pages = q.pages
	j.state, j.reasons = pending, []string{"none"}
	p.cond.Broadcast()
	return true
}

// end ends a job. It forgets the oldest jobs that ended, if there are more than IPPOptions.History.
func (p *IPP) end(j *ippJob, s state, reason string) {
	j.state, j.reasons, j.finish, j.pages = s, []string{reason}, time.Now(), nil
	ended := 0
	for i := len(p.jobList) - 1; i >= 0; i-- {
		if !p.jobList[i].state.ended() {
			continue
		}
		if ended++; ended > max(p.options.History, 0) {
			p.jobList = slices.Delete(p.jobList, i, i+1)
		}
	}
	p.cond.Broadcast()
}

// expire aborts jobs whose document has not arrived in time (RFC 8011 §5.4.31).
func (p *IPP) expire() {
	for _, j := range slices.Clone(p.jobList) {
		if j.state == held && time.Since(j.created) > p.options.OpenTime {
			p.end(j, aborted, "submission-interrupted")
		}
	}
}

// A JobView is a job as the panel of the printer shows it.
type JobView struct {
	ID, Impressions int
	Name, User      string
	State           string
}

// Jobs returns the jobs that the printer remembers, ordered by id.
func (p *IPP) Jobs() []JobView {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.views()
}

// Ticket returns the Job Template attributes with which a page was requested.
func (p *IPP) Ticket(page Page) goipp.Attributes {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.tickets[page.Job]
}

// WaitJobs waits until enough returns true for the jobs, and returns them. It also ends with ctx. enough must not use
// the printer.
func (p *IPP) WaitJobs(ctx context.Context, enough func([]JobView) bool) ([]JobView, error) {
	defer context.AfterFunc(ctx, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.cond.Broadcast()
	})()
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		jobs := p.views()
		if enough(jobs) {
			return jobs, nil
		}
		if err := ctx.Err(); err != nil {
			return jobs, err
		}
		p.cond.Wait()
	}
}

func (p *IPP) views() (views []JobView) {
	for _, j := range p.jobList {
		views = append(views, JobView{j.id, j.impressions, j.name, j.user, j.stateName()})
	}
	return views
}

func (j *ippJob) stateName() string {
	names := []string{"pending", "pending-held", "processing", "processing-stopped", "canceled", "aborted", "completed"}
	return names[j.state-pending]
}

func (p *IPP) jobURI(j *ippJob) string { return fmt.Sprintf("%s/%d", p.uri(), j.id) }
