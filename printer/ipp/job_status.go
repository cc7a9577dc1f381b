package ipp

import (
	"context"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// A jobState is a value of job-state (RFC 8011 §5.3.7).
type jobState int

const (
	pending    jobState = 3
	held       jobState = 4
	processing jobState = 5
	stopped    jobState = 6
	canceled   jobState = 7
	aborted    jobState = 8
	completed  jobState = 9
)

func (s jobState) ended() bool { return s >= canceled && s <= completed }

// jobAttributes are the attributes that a jobStatus is made of.
var jobAttributes = []string{
	"job-id", "job-name", "job-state", "job-state-reasons", "job-state-message", "job-impressions-completed",
	"job-media-sheets-completed", "job-k-octets", "number-of-documents", "time-at-processing",
}

// A jobStatus is what the printer reports about a job. A number that it does not report is -1.
type jobStatus struct {
	id          int
	name        string
	state       jobState
	reasons     []string
	message     string
	impressions int
	sheets      int
	kOctets     int // size of the documents in KiB, rounded up
	documents   int
	processed   bool // time-at-processing says when processing began
	unprocessed bool // time-at-processing says that it has not begun
	gone        bool // the printer has no such job, or gave its id to another
}

func newJobStatus(g group) *jobStatus {
	count := func(name string) int {
		if n, ok := g.integer(name); ok && n >= 0 {
			return n
		}
		return -1
	}
	at, found := g.integer("time-at-processing")
	return &jobStatus{
		id: count("job-id"), name: g.text("job-name"), state: jobState(count("job-state")),
		reasons: g.reasons("job-state-reasons"), message: texts.Clip(g.text("job-state-message"), 255),
		impressions: count("job-impressions-completed"), sheets: count("job-media-sheets-completed"),
		kOctets: count("job-k-octets"), documents: count("number-of-documents"),
		processed: found && at != 0, unprocessed: g.isNoValue("time-at-processing"),
	}
}

func (c *client) getJob(ctx context.Context, id int) (*jobStatus, error) {
	m, err := c.query(ctx, request{op: goipp.OpGetJobAttributes, operation: goipp.Attributes{
		integer("job-id", id), requestingUser(), keywords("requested-attributes", jobAttributes...),
	}})
	if err != nil {
		return nil, err
	}
	return newJobStatus(group(m.Job)), nil
}

// getJobs lists jobs; which is "completed" or "not-completed".
func (c *client) getJobs(ctx context.Context, which string, limit int) ([]*jobStatus, error) {
	m, err := c.query(ctx, request{op: goipp.OpGetJobs, operation: goipp.Attributes{
		requestingUser(), integer("limit", limit), keywords("which-jobs", which), keywords("requested-attributes", jobAttributes...),
	}})
	if err != nil {
		return nil, err
	}
	var jobs []*jobStatus
	for _, g := range m.AttrGroups() {
		if g.Tag == goipp.TagJobGroup {
			jobs = append(jobs, newJobStatus(group(g.Attrs)))
		}
	}
	return jobs, nil
}

// mayHavePrinted reports whether some of the job could have come out.
func (s *jobStatus) mayHavePrinted() bool {
	return s.hasOutput() || s.processed || s.state == processing || s.state == stopped
}

// awaitsData reports whether the printer waits for a document, or for the rest of one.
func (s *jobStatus) awaitsData() bool {
	return slices.Contains(s.reasons, "job-incoming") || slices.Contains(s.reasons, "job-data-insufficient")
}

// hasOutput reports whether the printer has counted a page of the job.
func (s *jobStatus) hasOutput() bool { return s.impressions > 0 || s.sheets > 0 }

// hasDocument reports whether the printer says that it has received something for the job.
func (s *jobStatus) hasDocument() bool { return s.documents > 0 || s.kOctets > 0 || s.hasOutput() }

// hasReason reports whether the job has one of the reasons. Some printers leave out the prefix job-.
func (s *jobStatus) hasReason(reasons ...string) bool {
	return slices.ContainsFunc(s.reasons, func(r string) bool { return slices.Contains(reasons, r) || slices.Contains(reasons, "job-"+r) })
}

// unreadable reports whether the printer could not interpret the document.
func (s *jobStatus) unreadable() bool {
	return s.hasReason("document-format-error", "document-unprintable-error", "unsupported-document-format")
}

// isEmpty reports whether the printer says that the job has no document.
func (s *jobStatus) isEmpty() bool {
	switch {
	case s.state.ended(), s.hasDocument():
		return false
	case s.documents == 0:
		return true
	}
	return s.awaitsData() && (s.state == held || s.state == pending)
}

// equal reports whether nothing has changed since other, which may be nil.
func (s *jobStatus) equal(other *jobStatus) bool {
	return other != nil && s.state == other.state && s.impressions == other.impressions && s.sheets == other.sheets &&
		s.kOctets == other.kOctets && s.documents == other.documents && slices.Equal(s.reasons, other.reasons)
}

// detail returns the printer's explanation of the state.
func (s *jobStatus) detail() string {
	detail := strings.Join(s.reasons, ", ")
	if s.message != "" && detail != "" {
		detail += ": "
	}
	return texts.Clip(detail+s.message, 500)
}
