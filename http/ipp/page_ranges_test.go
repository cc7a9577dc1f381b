package ipp

import (
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

func TestPageRanges(t *testing.T) {
	type attrs = goipp.Attributes
	// ranges takes the first and the last page of each range.
	ranges := func(bounds ...int) goipp.Attribute {
		a := goipp.Attribute{Name: "page-ranges"}
		for b := range slices.Chunk(bounds, 2) {
			a.Values.Add(goipp.TagRange, goipp.Range{Lower: b[0], Upper: b[1]})
		}
		return a
	}
	for _, c := range []struct {
		name, document, format string
		job                    goipp.Attributes
		fidelity               bool
		want                   goipp.Status
		got                    string
	}{
		{"text", "1\f2\f3\f4", document.Text, attrs{ranges(2, 2, 4, 9)}, true, goipp.StatusOk, "2\f4"},
		{"PDF", "%PDF-1.4", document.PDF, attrs{ranges(2, 2)}, true, goipp.StatusOk, "%PDF-1.4"},
		{"PCL", "\x1bE1\f2", document.PCL, attrs{ranges(2, 2)}, false, goipp.StatusErrorAttributesOrValues, ""},
		{"PCL with fidelity", "\x1bE1\f2", document.PCL, attrs{ranges(2, 2)}, true, goipp.StatusErrorAttributesOrValues, ""},
		{"beyond the end", "1\f2", document.Text, attrs{ranges(3, 9)}, false, goipp.StatusErrorBadRequest, ""},
		{"out of order", "1\f2", document.Text, attrs{ranges(2, 2, 1, 1)}, false, goipp.StatusOk, "1\f2"},
		{"from 0", "1\f2", document.Text, attrs{ranges(0, 2)}, false, goipp.StatusOkIgnoredOrSubstituted, "1\f2"},
		{"override without effect", "1", document.Text, attrs{collections("overrides", goipp.Collection{ranges(1, 1), keywords("sides", "one-sided")}[1:])}, true, goipp.StatusOk, "1"},
		{"override of sides", "1", document.Text, attrs{collections("overrides", goipp.Collection{keywords("sides", "two-sided-long-edge")})}, true, goipp.StatusErrorAttributesOrValues, ""},
		{"override of copies", "1", document.Text, attrs{collections("overrides", goipp.Collection{integers("copies", 2)})}, true, goipp.StatusErrorAttributesOrValues, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newNode("office")
			m := message(goipp.OpPrintJob, "office", mimeTypes("document-format", c.format), boolean("ipp-attribute-fidelity", c.fidelity))
			m.Job = c.job
			a, _ := post(t, handler(t, n), m, c.document)
			wantStatus(t, a, c.want)
			if got := selected(n); got != c.got {
				t.Errorf("it prints %q, want %q", got, c.got)
			}
		})
	}
	// Create-Job stores the ranges until the document arrives.
	n := newNode("office")
	h := handler(t, n)
	m := message(goipp.OpCreateJob, "office")
	m.Job = attrs{ranges(2, 3)}
	a, _ := post(t, h, m, "")
	wantStatus(t, a, goipp.StatusOk)
	for range 2 {
		wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "1\f2\f3\f4", integers("job-id", 1), boolean("last-document", true)), goipp.StatusOk)
	}
	if jobs(n)[0].PageRanges != "2-3" || selected(n) != "2\f3\f" {
		t.Errorf("page-ranges %q print %q, want 2-3", jobs(n)[0].PageRanges, selected(n))
	}
}

// selected returns the first job's document, or the pages that the driver is told to pick from a text.
func selected(n *nodetest.Node) (text string) {
	if len(jobs(n)) == 0 || !jobs(n)[0].Selects {
		return string(n.Document(1))
	}
	j, pages := jobs(n)[0], strings.SplitAfter(string(n.Document(1)), "\f")
	for unit := range int(j.Units) {
		text += pages[queue.Selection(len(pages), ticket.Of(j.Options).Value).Page(unit+1)-1]
	}
	return text
}
