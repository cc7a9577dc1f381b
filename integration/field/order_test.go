package field

import (
	"bytes"
	"fmt"
	"image"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
	"printq/printer/ticket"
)

// dotted returns an A4 PDF whose page n has n squares, which can be counted at any size and angle.
func dotted(pages int) []byte {
	kids, objects := "", []string{"<< /Type /Catalog /Pages 2 0 R >>", ""}
	for n := range pages {
		kids += fmt.Sprintf("%d 0 R ", len(objects)+1)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Resources << >> /Contents %d 0 R >>", len(objects)+2),
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(squares(n+1, "re f")), squares(n+1, "re f")))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /MediaBox [0 0 595 842] /Count %d /Kids [%s] >>", pages, kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

func squares(n int, operator string) (content string) {
	for i := range n {
		content += fmt.Sprintf("%d %d 80 80 %s\n", 100+i%3*150, 600-i/3*150, operator)
	}
	return content
}

// dottedPostScript is like dotted.
func dottedPostScript(pages int) []byte {
	ps := fmt.Appendf(nil, "%%!PS-Adobe-3.0\n%%%%Pages: %d\n%%%%EndComments\n%%%%EndProlog\n", pages)
	for n := 1; n <= pages; n++ {
		ps = fmt.Appendf(ps, "%%%%Page: %d %[1]d\n%sshowpage\n", n, squares(n, "rectfill"))
	}
	return append(ps, "%%Trailer\n%%EOF\n"...)
}

// countSquares counts the dark patches in an area.
func countSquares(p *image.Gray, area image.Rectangle) (n int) {
	seen := map[image.Point]bool{}
	var fill func(image.Point) bool
	fill = func(at image.Point) bool {
		if !at.In(area) || seen[at] || p.GrayAt(at.X, at.Y).Y > 0x80 {
			return false
		}
		seen[at] = true
		for _, step := range []image.Point{{1, 0}, {-1, 0}, {0, 1}, {0, -1}} {
			fill(at.Add(step))
		}
		return true
	}
	for i := range area.Dx() * area.Dy() {
		if fill(area.Min.Add(image.Pt(i%area.Dx(), i/area.Dx()))) {
			n++
		}
	}
	return n
}

// readSides returns the page numbers of dotted documents, a word for each side, with 0 for a blank place. Four pages are read
// row by row. Two are read from the left once the paper is turned clockwise.
func readSides(pictures []*image.Gray, perSide int) string {
	var sides []string
	for _, p := range pictures {
		w, h, side := p.Rect.Dx(), p.Rect.Dy(), ""
		for _, area := range map[int][]image.Rectangle{
			1: {p.Rect},
			2: {image.Rect(0, h/2, w, h), image.Rect(0, 0, w, h/2)},
			4: {image.Rect(0, 0, w/2, h/2), image.Rect(w/2, 0, w, h/2), image.Rect(0, h/2, w/2, h), image.Rect(w/2, h/2, w, h)},
		}[perSide] {
			side += fmt.Sprint(countSquares(p, area))
		}
		sides = append(sides, side)
	}
	return strings.Join(sides, " ")
}

// pdfs returns the pages of PDFs that follow each other.
func pdfs(t *testing.T, data []byte) (pages []*image.Gray) {
	for _, pdf := range bytes.Split(data, []byte("%PDF-"))[1:] {
		pages = append(pages, ghostscript(t, append([]byte("%PDF-"), pdf[:bytes.LastIndex(pdf, []byte("%%EOF"))+5]...), 18)...)
	}
	return pages
}

// pdftopdf returns the pages that CUPS's filter makes for a two-sided printer that needs its help with everything.
func pdftopdf(t *testing.T, document []byte, parameters string) []*image.Gray {
	t.Helper()
	filter, ppd := filepath.Join(harness.CUPSBinaries, "filter", "pdftopdf"), filepath.Join(t.TempDir(), "p.ppd")
	if _, err := os.Stat(filter); err != nil {
		harness.CUPSMissing(t, "pdftopdf")
	}
	err := os.WriteFile(ppd, []byte(`*PPD-Adobe: "4.3"
*LandscapeOrientation: Plus90
*cupsManualCopies: True
*OpenUI *PageSize: PickOne
*DefaultPageSize: A4
*PageSize A4: ""
*CloseUI: *PageSize
*ImageableArea A4: "0 0 595 842"
*PaperDimension A4: "595 842"
*OpenUI *Duplex: PickOne
*DefaultDuplex: None
*Duplex None: ""
*Duplex DuplexNoTumble: ""
*CloseUI: *Duplex
`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	copies := "1"
	if query, _ := url.ParseQuery(parameters); query.Has("copies") {
		copies = query.Get("copies")
	}
	cmd := exec.CommandContext(t.Context(), filter, "1", "ann", "title", copies, strings.ReplaceAll(parameters, "&", " "))
	cmd.Stdin, cmd.Env = bytes.NewReader(document), append(os.Environ(), "PPD="+ppd, "FINAL_CONTENT_TYPE=application/pdf")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("pdftopdf: %v", err)
	}
	return pdfs(t, out)
}

func TestOrderAsInCUPS(t *testing.T) {
	q := newSite(t).addFile(t, "ps", "speaks=ps&pjl=off&dpi=72", nil)
	for _, c := range []struct {
		pages, perSide int
		options, want  string
		cups           string // if it differs
	}{
		{5, 1, "page-set=odd", "1 3 5", ""},
		{4, 1, "page-set=even&outputorder=reverse", "4 2", ""},
		{3, 1, "page-set=even&outputorder=reverse", "0 2", ""},
		// The filter pads an odd number of even pages. Manual duplex needs as many even pages as odd ones.
		{5, 1, "page-set=even&outputorder=reverse", "0 4 2", "4 2"},
		{7, 2, "page-set=even&number-up=2", "34 70", ""},
		{3, 1, "page-delivery=reverse-order&sides=two-sided-long-edge", "0 3 2 1", ""},
		{3, 1, "copies=2&collate=false", "1 1 2 2 3 3", ""},
		{3, 1, "copies=2&collate=true&outputorder=reverse", "3 2 1 3 2 1", ""},
		{5, 2, "booklet", "01 20 03 45", ""},
		{8, 2, "booklet&page-set=odd", "81 63", ""},
		{2, 2, "number-up=2&number-up-layout=rltb", "21", ""},
		{5, 4, "number-up=4&number-up-layout=tblr", "1324 5000", ""},
		{4, 4, "number-up=4&number-up-layout=btrl", "4231", ""},
		{4, 4, "number-up=4&number-up-layout=lrbt", "3412", ""},
	} {
		job, out := q.print(t, dotted(c.pages), c.options)
		if got := readSides(ghostscript(t, out, 18), c.perSide); got != c.want || len(job.Warnings) > 0 {
			t.Errorf("%d pages, %s: %s %v, want %s", c.pages, c.options, got, job.Warnings, c.want)
		}
		if tumbles := bytes.Contains(out, []byte("/Tumble true")); tumbles != (c.options == "booklet") {
			t.Errorf("%s: bound at the short edge: %v", c.options, tumbles)
		}
		if got := readSides(pdftopdf(t, dotted(c.pages), c.options), c.perSide); got != c.cups && got != c.want {
			t.Errorf("%d pages, %s: CUPS prints %s, want %s", c.pages, c.options, got, c.cups)
		}
	}
}

// Documents that a printer reads itself are reordered, and a reprint at another printer begins at any sheet.
func TestOrderOnEachDevice(t *testing.T) {
	s := newSite(t)
	ipp := emulator.NewIPP(emulator.IPPOptions{NoImpressions: true})
	if _, err := ipp.Start(); err != nil {
		t.Fatal(err)
	}
	defer ipp.Close()
	dir, seen := filepath.Join(s.Dir, "tray"), 0
	ps, pdf := s.addFile(t, "ps", "speaks=ps&pjl=off&dpi=72", nil), s.addFile(t, "pdf", "speaks=pdf&pjl=oneway", nil)
	tray, spooler := s.add(t, "tray", api.PrinterSettings{Device: "tray:" + dir}), s.add(t, "ipp", api.PrinterSettings{Device: ipp.URI()})
	paper := map[*queue]func(job uint64) []*image.Gray{
		ps:   func(uint64) []*image.Gray { return ghostscript(t, ps.output(t), 18) },
		pdf:  func(uint64) []*image.Gray { return pdfs(t, pdf.output(t)) },
		tray: func(job uint64) []*image.Gray { return pdfs(t, trayPaper(t, dir, job)) },
		spooler: func(uint64) []*image.Gray {
			pages := ipp.Pages()[seen:]
			seen += len(pages)
			if asked := fmt.Sprint(ipp.Ticket(pages[0])); strings.Contains(asked, "collate") || strings.Contains(asked, "copies") {
				t.Errorf("the printer is asked for %s", asked)
			}
			return pdfs(t, pages[0].Data)
		},
	}
	const options, want = "copies=2&collate=false&outputorder=reverse&page-set=odd", "5 5 3 3 1 1"
	var first *api.Job
	for q, read := range paper {
		job, err := q.submit(dotted(5), "", options)
		if err != nil {
			t.Fatal(err)
		}
		first = s.settled(t, job.ID)
		if got := readSides(read(job.ID), 1); got != want || first.State != "completed" || !first.Reordered || len(first.Warnings) > 0 {
			t.Errorf("%s prints %s, want %s: %+v", q.name, got, want, first)
		}
	}
	for q, read := range paper {
		if got := readSides(read(q.reprint(t, first.ID, 2).ID), 1); got != want[4:] {
			t.Errorf("%s prints %s from the second sheet on, want %s", q.name, got, want[4:])
		}
	}
	if _, out := ps.print(t, dottedPostScript(5), options); readSides(ghostscript(t, out, 18), 1) != want {
		t.Errorf("PostScript: %s, want %s", readSides(ghostscript(t, out, 18), 1), want)
	}
	for unit, page := range []int{5, 5, 3, 3, 1, 1} {
		_, png, err := s.Do(s.ctx, &harness.Request{
			Method: http.MethodGet, Path: fmt.Sprintf("/v1/jobs/%d/pages/%d", first.ID, unit+1), Query: url.Values{"unit": {"true"}, "width": {"100"}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if p := readPNG(t, bytes.NewReader(png)); countSquares(p, p.Rect) != page {
			t.Errorf("the picture of unit %d shows page %d, want %d", unit+1, countSquares(p, p.Rect), page)
		}
	}
}

func TestOrderOfReceipts(t *testing.T) {
	q := newSite(t).addFile(t, "receipts", "speaks=escpos", nil)
	_, one := q.print(t, []byte("one"), "")
	_, two := q.print(t, []byte("two"), "")
	const cut = "\x1dV"
	for options, want := range map[string]int{"copies=2": 2, "copies=2&collate=false": 4, "booklet": 1} {
		if _, out := q.print(t, []byte("one\ftwo"), options); bytes.Count(out, []byte(cut)) != want {
			t.Errorf("%s: %d cuts, want %d", options, bytes.Count(out, []byte(cut)), want)
		}
	}
	if job, out := q.print(t, []byte("one\ftwo\fone"), "page-set=even"); job.Units != 2 || !bytes.Contains(out, two[:bytes.Index(two, []byte(cut))]) || len(out) >= len(one)+len(two) {
		t.Errorf("the even pages are %d units in %d bytes", job.Units, len(out))
	}
}

func TestOrderWarnings(t *testing.T) {
	s := newSite(t)
	ps, pcl := s.addFile(t, "ps", "speaks=ps&pjl=oneway&dpi=72", nil), s.addFile(t, "pcl", "speaks=pcl&pjl=oneway&dpi=75", nil)
	label := s.addFile(t, "label", "speaks=zpl&media=80x50mm", nil)
	for _, c := range []struct {
		printer          *queue
		document         []byte
		options, warning string
	}{
		{pcl, []byte("\x1bEone\ftwo\f\x1bE"), "copies=2&collate=false", "cannot be separated"},
		{pcl, []byte("\x1bEone\ftwo\f\x1bE"), "collate=false", ""},
		{pcl, []byte("\x1bEone\ftwo\f\x1bE"), "page-set=odd", "cannot be separated"},
		{pcl, cornerPNG(t), "copies=2&collate=false&reverse", ""},
		{ps, dottedPostScript(3), "reverse&duplex", "share a sheet"},
		{ps, dottedPostScript(3), "page-set=even", "no blank page"},
		{ps, dottedPostScript(3), "booklet", "as it is"},
		{ps, dotted(3), "booklet&number-up=4", "two pages on each side"},
		{label, labelPDF(227, 142), "orientation-requested=reverse-portrait", "orientation-requested=reverse-landscape prints it upside down"},
	} {
		job, _ := c.printer.print(t, c.document, c.options)
		checkLayoutWarning(t, job, c.warning)
	}
	// The remedy works: the square moves from the bottom left to the top right.
	job, out := label.print(t, labelPDF(227, 142), "orientation-requested=reverse-landscape")
	checkLayoutWarning(t, job, "")
	if ink := rendertest.Ink(zebra(t, out, 640, 400)[0]); !closeTo(ink.Min, image.Pt(555, 28)) || !closeTo(ink.Size(), image.Pt(56, 56)) {
		t.Errorf("the square of the upside-down label is at %v", ink)
	}
}

func labelPDF(width, height int) []byte {
	return bytes.Replace(rendertest.PDF("10 10 20 20 re f"), []byte("[0 0 200 100]"), fmt.Appendf(nil, "[0 0 %d %d]", width, height), 1)
}

func TestUncollatedOverIPP(t *testing.T) {
	b := newBench(t, "ps", "speaks=ps&pjl=off&dpi=72")
	keyword := func(name, value string) goipp.Attribute {
		return goipp.MakeAttr(name, goipp.TagKeyword, goipp.String(value))
	}
	announced := b.ipp(t, goipp.OpGetPrinterAttributes, nil, nil).Printer
	for _, name := range []string{ticket.PageSet, ticket.PageDelivery, ticket.Collate, ticket.NumberUpLayout, ticket.Booklet} {
		if got := valuesIn(announced, name+"-supported"); len(got) != len(ticket.Find(name).Values) {
			t.Errorf("%s-supported is %v", name, got)
		}
	}
	usual := valuesIn(announced, ticket.Collate+"-default")
	for want, requests := range map[string][]goipp.Attributes{
		"1 1 2 2": {
			{keyword(ticket.Collate, ticket.Uncollated)},
			{keyword("sheet-collate", "uncollated"), {Name: ticket.Collate, Values: usual}},
		},
		"1 2 1 2": {
			{{Name: ticket.Collate, Values: usual}},
			// Here the second one has the meaning of RFC 8011.
			{keyword("sheet-collate", "collated"), keyword(ticket.Collate, ticket.Uncollated)},
			{keyword(ticket.Collate, ticket.Uncollated), goipp.MakeAttr("Collate", goipp.TagBoolean, goipp.Boolean(true))},
		},
	} {
		for _, attrs := range requests {
			b.output(t)
			b.ipp(t, goipp.OpPrintJob, dotted(2), append(slices.Clone(attrs), goipp.MakeAttr("copies", goipp.TagInteger, goipp.Integer(2))))
			job := b.settled(t, b.newest(t))
			if got := readSides(ghostscript(t, b.output(t), 18), 1); got != want || len(job.Warnings) > 0 {
				t.Errorf("%v: %s %v, want %s", attrs, got, job.Warnings, want)
			}
		}
	}
	b.ipp(t, goipp.OpPrintJob, dotted(5), goipp.Attributes{keyword(ticket.Booklet, "booklet")})
	id := goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(b.settled(t, b.newest(t)).ID))
	job := b.ipp(t, goipp.OpGetJobAttributes, nil, nil, id).Job
	if got := fmt.Sprint(valuesIn(job, "job-impressions"), valuesIn(job, "job-impressions-completed"), valuesIn(job, "job-media-sheets")); got != "4 4 2" {
		t.Errorf("impressions, completed ones and sheets of a booklet: %s", got)
	}
}

// Manual duplex of several files needs a back for each that has one page.
func TestBackOfOnePage(t *testing.T) {
	q := newSite(t).addFile(t, "ps", "speaks=ps&pjl=off&dpi=72", nil)
	for name, document := range map[string][]byte{"PDF": dotted(1), "image": cornerPNG(t), "text": []byte("one\n")} {
		job, out := q.print(t, document, "page-set=even")
		if pages := ghostscript(t, out, 18); len(pages) != 1 || !rendertest.Ink(pages[0]).Empty() || len(job.Warnings) > 0 {
			t.Errorf("%s: %d pages, want a blank one; warnings %v", name, len(pages), job.Warnings)
		}
	}
	if _, err := q.submit(dottedPostScript(1), "", "page-set=even"); err == nil || !strings.Contains(err.Error(), "page-set selects no page") {
		t.Errorf("PostScript: %v", err)
	}
}
