package emulator

import (
	"slices"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"
)

// jobReply returns the answer to an operation that creates a job or adds a document (RFC 8011 §4.2.1.2).
func (p *IPP) jobReply(q *ippRequest, status goipp.Status, j *ippJob, unsupported goipp.Attributes) *goipp.Message {
	var groups []goipp.Group
	if len(unsupported) > 0 {
		groups = append(groups, goipp.Group{Tag: goipp.TagUnsupportedGroup, Attrs: unsupported})
	}
	if j != nil {
		attrs := goipp.Attributes{
			uris("job-uri", p.jobURI(j)), integer("job-id", j.id), p.jobState(j), p.jobReasons(j),
		}
		groups = append(groups, goipp.Group{Tag: goipp.TagJobGroup, Attrs: attrs})
	}
	return q.answer(status, groups...)
}

func (p *IPP) validate(q *ippRequest) *goipp.Message {
	_, unsupported, status := p.accept(q)
	return p.jobReply(q, status, nil, unsupported)
}

func (p *IPP) create(q *ippRequest) *goipp.Message {
	j, unsupported, status := p.accept(q)
	if j != nil {
		p.add(j)
	}
	return p.jobReply(q, status, j, unsupported)
}

func (p *IPP) printDocument(q *ippRequest) *goipp.Message {
	j, unsupported, status := p.accept(q)
	if j != nil {
		p.add(j)
		if !p.load(j, q) {
			status = goipp.StatusErrorDocumentFormatError
		}
	}
	return p.jobReply(q, status, j, unsupported)
}

// send carries out Send-Document (RFC 8011 §4.3.1). A job has one document. An empty last document ends a job that has
// none.
func (p *IPP) send(q *ippRequest) *goipp.Message {
	j := p.job(q)
	switch {
	case j == nil:
		return q.answer(goipp.StatusErrorNotFound)
	case len(q.find(q.Operation, "last-document")) == 0:
		return q.answer(goipp.StatusErrorBadRequest)
	case j.state != held:
		if j.documents > 0 && !j.state.ended() {
			return q.answer(goipp.StatusErrorMultipleJobsNotSupported)
		}
		return q.answer(goipp.StatusErrorNotPossible)
	}
	last := q.isTrue("last-document")
	if q.octets == 0 && q.broken == nil {
		if last {
			p.end(j, aborted, "job-data-insufficient")
		}
		return p.jobReply(q, goipp.StatusOk, j, nil)
	}
	if status := p.format(q, j); status != goipp.StatusOk {
		return q.answer(status)
	}
	if !last {
		return q.answer(goipp.StatusErrorMultipleJobsNotSupported)
	}
	if !p.load(j, q) {
		return p.jobReply(q, goipp.StatusErrorDocumentFormatError, j, nil)
	}
	return p.jobReply(q, goipp.StatusOk, j, nil)
}

// job returns the job that a request names by job-uri or job-id, or nil.
func (p *IPP) job(q *ippRequest) *ippJob {
	id := q.number(q.Operation, "job-id", 0)
	if uri := q.text("job-uri"); uri != "" {
		id, _ = strconv.Atoi(uri[strings.LastIndex(uri, "/")+1:])
	}
	for _, j := range p.jobList {
		if j.id == id {
			return j
		}
	}
	return nil
}

// cancel carries out Cancel-Job. The sheet that is being printed still comes out.
func (p *IPP) cancel(q *ippRequest) *goipp.Message {
	j := p.job(q)
	switch {
	case j == nil:
		return q.answer(goipp.StatusErrorNotFound)
	case j.state.ended() || j.canceled:
		return q.answer(goipp.StatusErrorNotPossible)
	case j.state == processing:
		j.canceled = true
		p.cond.Broadcast()
	default:
		p.end(j, canceled, "job-canceled-by-user")
	}
	return q.answer(goipp.StatusOk)
}

func (p *IPP) getJob(q *ippRequest) *goipp.Message {
	j := p.job(q)
	if j == nil {
		return q.answer(goipp.StatusErrorNotFound)
	}
	attrs := q.wanted(p.jobAttributes(j), "job-description", []string{"all"})
	return q.answer(goipp.StatusOk, goipp.Group{Tag: goipp.TagJobGroup, Attrs: attrs})
}

// getJobs carries out Get-Jobs (RFC 8011 §4.2.6). Jobs that ended are listed from the last one on, others in the order
// in which they are printed.
func (p *IPP) getJobs(q *ippRequest) *goipp.Message {
	which := q.text("which-jobs")
	var jobs []*ippJob
	for _, j := range p.jobList {
		mine := !q.isTrue("my-jobs") || j.user == q.text("requesting-user-name")
		if mine && (which == "all" || j.state.ended() == (which == "completed")) {
			jobs = append(jobs, j)
		}
	}
	switch which {
	case "", "not-completed", "all":
	case "completed":
		slices.SortStableFunc(jobs, func(a, b *ippJob) int { return b.finish.Compare(a.finish) })
	default:
		unsupported := goipp.Group{Tag: goipp.TagUnsupportedGroup}
		unsupported.Add(keywords("which-jobs", which))
		return q.answer(goipp.StatusErrorAttributesOrValues, unsupported)
	}
	var groups []goipp.Group
	limit := max(q.number(q.Operation, "limit", len(jobs)), 0)
	for _, j := range jobs[:min(len(jobs), limit)] {
		attrs := q.wanted(p.jobAttributes(j), "job-description", []string{"job-uri", "job-id"})
		groups = append(groups, goipp.Group{Tag: goipp.TagJobGroup, Attrs: attrs})
	}
	return q.answer(goipp.StatusOk, groups...)
}

func (p *IPP) getPrinter(q *ippRequest) *goipp.Message {
	attrs := q.wanted(p.printerAttributes(), "printer-description", []string{"all"})
	return q.answer(goipp.StatusOk, goipp.Group{Tag: goipp.TagPrinterGroup, Attrs: attrs})
}

// wanted returns the attributes that requested-attributes names, by themselves or by their group. Without
// requested-attributes, it returns those that otherwise names.
func (q *ippRequest) wanted(all goipp.Attributes, description string, otherwise []string) (out goipp.Attributes) {
	var names []string
	for _, v := range q.find(q.Operation, "requested-attributes") {
		names = append(names, v.V.String())
	}
	if names == nil {
		names = otherwise
	}
	for _, a := range all {
		group := description
		if isTemplate(a.Name) {
			group = "job-template"
		}
		if slices.Contains(names, "all") || slices.Contains(names, group) || slices.Contains(names, a.Name) {
			out.Add(a)
		}
	}
	return out
}

var templates = []string{
	"copies", "sides", "media", "media-col", "printer-resolution", "print-color-mode", "finishings", "orientation-requested",
	"print-quality", "output-bin",
}

// isTemplate reports whether an attribute belongs to the job template group (RFC 8011 §5.2).
func isTemplate(name string) bool {
	base, _, _ := strings.Cut(name, "-default")
	base, _, _ = strings.Cut(base, "-supported")
	base, _, _ = strings.Cut(base, "-ready")
	return slices.Contains(templates, base)
}
