package prepare

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// On labels, one page of a document may print several labels, and the blank pages at its end print none. The plan of such a job counts
// labels as its pages, and its layout lists how many each page prints: "labels 2x1 1x3" is one page with two, and then three with one.
const (
	divisionPrefix = "labels"
	divisionRun    = " %dx%d"
)

// IsDivision reports whether a layout divides the pages of a document into labels.
func IsDivision(layout string) bool { return strings.HasPrefix(layout, divisionPrefix) }

// Locate returns the page of the document that a page of the plan comes from. part says which of that page's labels it is, counted
// from 1, and is 0 if the page prints only one.
func Locate(layout string, planned int) (page, part int) {
	if !IsDivision(layout) || planned == 0 {
		return planned, 0
	}
	for runs := strings.NewReader(layout[len(divisionPrefix):]); ; {
		var labels, pages int
		if _, err := fmt.Fscanf(runs, divisionRun, &labels, &pages); err != nil {
			return 0, 0
		}
		switch {
		case planned > labels*pages:
			page, planned = page+pages, planned-labels*pages
		case labels == 1:
			return page + planned, 0
		default:
			return page + (planned-1)/labels + 1, (planned-1)%labels + 1
		}
	}
}

// mayDivide reports whether the job prints on labels, and leaves it to printq which pages come on which of them.
func mayDivide(q *Request) bool {
	w := q.Work
	if q.Drawing == nil || w.Edition < queue.TextEdition || !q.Drawing.Roll() || isReceipts(q.Drawing) {
		return false
	}
	arranging := []string{ticket.PageRanges, ticket.PageSet, ticket.NumberUp, ticket.Booklet, ticket.Sides}
	formats := []string{document.PDF, document.TIFF, document.PNG, document.GIF, document.JPEG}
	return slices.Contains(formats, document.Canonical(w.Format)) && !slices.ContainsFunc(arranging, ticket.Options(w.Options).Asks)
}

// divide returns the number of pages and the layout for the plan of a document with the given number of pages.
func (r *Reader) divide(ctx context.Context, q *Request, pages int) (planned int, layout string, err error) {
	switch {
	case !q.Work.CanPlan && IsDivision(q.Layout):
		return q.Work.Pages, q.Layout, nil
	case document.Canonical(q.Work.Format) == document.Text:
		return pages, q.Layout, nil
	case !q.Work.CanPlan || !mayDivide(q):
		return pages, "", nil
	}
	labels, err := r.drawn.Divide(ctx, sheet(q.Drawing, q.Work, nil), pages)
	if q.Inspection.refuses(err) || err == nil && len(labels) == pages && slices.Max(labels) == 1 { // the pages before a bad one still print
		return pages, "", nil
	}
	layout = divisionPrefix
	for len(labels) > 0 {
		run := 1
		for run < len(labels) && labels[run] == labels[0] {
			run++
		}
		layout += fmt.Sprintf(divisionRun, labels[0], run)
		planned, labels = planned+labels[0]*run, labels[run:]
	}
	if len(layout) > queue.MaxText { // each page prints whole, or holds the job
		return pages, "", err
	}
	return planned, layout, err
}
