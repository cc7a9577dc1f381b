package ipp

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ticket"
)

// job-impressions-completed counts printed sides of sheets, in all copies. Printers differ in how they count the blank
// backs of two-sided sheets, and some count sheets. So impressions are compared with pages only where the two can be
// relied on to agree.

// minImpressions returns the least number of impressions that the complete job has, or 0 if that is not certain.
func (m *monitor) minImpressions() int {
	j := m.remote.Job
	copies, units := remaining(j)
	pages, format := units*j.PagesPerUnit(), document.Canonical(j.Format)
	switch {
	case !m.impressionsArePages():
		return 0
	case j.Sides > 0:
		return copies * units
	case format != document.PDF && !strings.HasPrefix(format, "image/"):
		return 0
	case m.twoSided():
		return copies * ((pages + 1) / 2)
	}
	return copies * pages
}

// lacksTextPages reports whether the printer has counted fewer pages than a text has. It may have lost one, or only have left out
// a blank one.
func (m *monitor) lacksTextPages(s *jobStatus) bool {
	j := m.remote.Job
	_, units := remaining(j)
	plain := document.Canonical(j.Format) == document.Text && m.impressionsArePages() && !m.twoSided()
	return plain && s.impressions > 0 && s.impressions < units*j.PagesPerUnit()
}

// sidesOfACopy returns device.Outcome.Sides for a completed job.
func (m *monitor) sidesOfACopy(s *jobStatus) int {
	copies, _ := remaining(m.remote.Job)
	if m.remote.Job.Units != 1 || s.impressions <= 0 || s.impressions%copies != 0 || m.countsFiles(s) {
		return 0
	}
	return s.impressions / copies
}

// mayBeTorn reports whether the last counted page may be incomplete. Printers count a streamed page when it begins, and fill it
// with white if the document breaks off. A PDF cannot be streamed.
func (m *monitor) mayBeTorn() bool {
	return !m.delivery.accepted && document.Canonical(m.remote.Job.Format) != document.PDF
}

// countsAllSides reports whether the impressions prove the job complete.
func (m *monitor) countsAllSides(s *jobStatus) bool {
	copies, units := remaining(m.remote.Job)
	sides := units * m.remote.Job.PagesPerUnit()
	if m.remote.Job.Sides == 2 {
		sides-- // the last back may be blank
	}
	return m.minImpressions() > 0 && !m.mayBeTorn() && !m.countsFiles(s) && s.impressions >= copies*sides
}

// impressionsArePages reports whether no option puts several pages on a side, omits pages or adds some.
func (m *monitor) impressionsArePages() bool {
	o := ticket.Options(m.remote.Job.Options)
	return !o.Asks(ticket.NumberUp) && !o.Asks(ticket.PageRanges) && !o.Asks(ticket.JobSheets)
}

func (m *monitor) twoSided() bool {
	return strings.HasPrefix(cmp.Or(m.remote.Job.Options[ticket.Sides], m.capabilities.text("sides-default")), "two-sided")
}

// unitsAreImpressions reports whether each impression is one unit of the job. That is never so for text, because
// printers break long lines and pages.
func (m *monitor) unitsAreImpressions() bool {
	j := m.remote.Job
	copies, _ := remaining(j)
	return copies == 1 && j.Units == j.Pages && m.minImpressions() > 0 && !m.twoSided() && !m.otherKind() &&
		!m.capabilities.forwardsBlindly()
}

// countsImpressions reports whether the printer counts impressions at all, as its other jobs show.
func (m *monitor) countsImpressions(ctx context.Context) bool {
	if m.printer.hasCounted {
		return true
	}
	jobs, err := m.client.getJobs(ctx, "completed", 50)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(jobs, func(s *jobStatus) bool {
		return s.id != m.id && s.state == completed && (s.impressions > 0 || s.sheets > 0)
	})
}

// reportProgress tells the caller how many units are out, if there are more than before.
func (m *monitor) reportProgress(s *jobStatus) {
	if s.impressions <= 0 || !m.unitsAreImpressions() {
		return
	}
	out := min(m.remote.Job.Start+s.impressions, m.remote.Job.Total())
	if m.mayBeTorn() {
		out--
	}
	if out > m.out {
		m.out = out
		m.report()
	}
}

func (m *monitor) report() {
	if m.remote.Progress == nil {
		return
	}
	sent := device.Sent{Whole: m.out, Out: m.out}
	if m.delivery.accepted {
		sent.Whole, sent.Room = m.remote.Job.Total(), m.offered
	}
	m.remote.Progress(sent)
}
