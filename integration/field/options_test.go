package field

import (
	"bytes"
	"fmt"
	"image"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
	"printq/printer/ticket"
)

// wantSamePages checks that the pages are those with the given numbers in all.
func wantSamePages(t *testing.T, got, all []*image.Gray, numbers ...int) {
	t.Helper()
	if !slices.EqualFunc(got, numbers, func(p *image.Gray, n int) bool { return bytes.Equal(p.Pix, all[n-1].Pix) }) {
		t.Errorf("the %d pages that came out are not pages %v", len(got), numbers)
	}
}

func TestPageRanges(t *testing.T) {
	s := newSite(t)
	for _, q := range []*queue{s.addFile(t, "file", "", nil), s.add(t, "tray", api.PrinterSettings{Device: "tray:" + s.Dir + "/tray"})} {
		job, out := q.print(t, []byte("1\f2\f3\f4\f"), "page-ranges=3-,1&copies=2")
		if q.file == "" {
			out = trayPaper(t, s.Dir+"/tray", job.ID)
		}
		if string(out) != "1\f3\f4\f1\f3\f4\f" || job.Pages != 3 {
			t.Errorf("%s: %d pages, %q", q.name, job.Pages, out)
		}
	}
	laser, six := s.addFile(t, "laser", "speaks=ps&dpi=72", nil), Input(t, "office/six.pdf")
	_, out := laser.print(t, six, "")
	all := ghostscript(t, out, 72)
	_, out = laser.print(t, six, "page-ranges=5,1-2")
	wantSamePages(t, ghostscript(t, out, 72), all, 1, 2, 5)
	laser.lp(t, six, "-P", "5,1-2")
	wantSamePages(t, ghostscript(t, laser.output(t), 72), all, 1, 2, 5)
	odd := "1"
	for page := 3; page < 100; page += 2 {
		odd += fmt.Sprint(",", page)
	}
	laser.lp(t, six, "-P", odd)
	wantSamePages(t, ghostscript(t, laser.output(t), 72), all, 1, 3, 5)
	laser.lp(t, six, "-P", "5-")
	wantSamePages(t, ghostscript(t, laser.output(t), 72), all, 5, 6)

	template := Input(t, "labels/template.zpl")
	_, out = s.addFile(t, "labels", "speaks=zpl", nil).print(t, template, "page-ranges=2-")
	wantSamePages(t, zebra(t, out, 400, 200), zebra(t, template, 400, 200), 2, 3)
}

func TestPaperByLP(t *testing.T) {
	q, cheque := newSite(t).addFile(t, "laser", "speaks=ps&dpi=72", nil), Input(t, "office/cheque-letter.pdf")
	ink := rendertest.Ink(ghostscript(t, cheque, 72)[0]).Size()
	for option, want := range map[string]image.Point{
		"media=Letter": {612, 792}, "PageSize=Legal": {612, 1008}, "media=Custom.9x12in": {648, 864}, "media=A5 fit-to-page": {420, 595},
	} {
		job := q.lp(t, cheque, "-o", option)
		page := ghostscript(t, q.output(t), 72)[0]
		if fits := want.X >= 612; !closeTo(page.Rect.Size(), want) || fits && (job.Warnings != nil || !closeTo(rendertest.Ink(page).Size(), ink)) {
			t.Errorf("%s: ink %v on %v, want %v on %v; %v", option, rendertest.Ink(page).Size(), page.Rect.Size(), ink, want, job.Warnings)
		}
	}
	report := Input(t, "office/report132.txt")
	_, want := q.print(t, report, "orientation-requested=4&media-source=tray-2")
	if job := q.lp(t, report, "-o", "landscape", "-o", "InputSlot=Tray2"); !bytes.Equal(q.output(t), want) || job.Pages != 2 || job.Warnings != nil {
		t.Errorf("lp gives %d other pages with %v, %v", job.Pages, job.Options, job.Warnings)
	}
	wantWarningsOn(t, q.lp(t, []byte("x"), "-o", "mirror", "-o", "sides=back"), "mirror", "sides")
}

func TestDeviceMediaOverIPP(t *testing.T) {
	s := newSite(t)
	for name, c := range map[string]struct {
		device   string
		defaults map[string]string
		want     string
	}{
		"labels": {"speaks=zpl", nil, "na_index-4x6_4x6in 203dpi 203dpi"},
		"bands":  {"speaks=zpl&media=279x25mm&dpi=300", nil, "custom_25x279mm_25x279mm 300dpi 300dpi"},
		"till":   {"speaks=escpos&media=58mm", nil, "custom_48x297mm_48x297mm 203dpi 203dpi"},
		"letter": {"speaks=pclxl&media=Letter", nil, "na_letter_8.5x11in 600dpi 600dpi"},
		"legal":  {"speaks=pcl", map[string]string{"media": "Legal"}, "na_legal_8.5x14in 300dpi 300dpi"},
	} {
		printer := s.addFile(t, name, c.device, c.defaults).ipp(t, goipp.OpGetPrinterAttributes, nil, nil).Printer
		if usual := valuesIn(printer, "orientation-requested-default"); usual[0].T != goipp.TagNoValue {
			t.Errorf("%s: dialogs would force the orientation %v", name, usual)
		}
		var got []string
		for _, attribute := range []string{"media-default", "printer-resolution-default", "pwg-raster-document-resolution-supported"} {
			got = append(got, ticket.Typed(valuesIn(printer, attribute)))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %s", name, got, c.want)
		}
	}
	q, label := s.addFile(t, "labels", "speaks=zpl", nil), Input(t, "labels/label-4x6.pdf")
	_, want := q.print(t, label, "")
	job, got := q.print(t, label, "media=A4")
	if wantWarningsOn(t, job, ticket.Media); !bytes.Equal(got, want) {
		t.Error("A4 has changed the label")
	}
	labels := Input(t, "labels/designer.zpl")
	wantWarningsOn(t, q.lp(t, labels, "-o", "printer-resolution=203dpi")) // as a dialog sends a default back
	s.addFile(t, "labels", "speaks=zpl", map[string]string{"media": "Letter", "crop": "ink"})
	wantWarningsOn(t, q.lp(t, labels), ticket.Media)
}

func TestChangeOfSides(t *testing.T) {
	q := newSite(t).addFile(t, "laser", "speaks=ps&pjl=oneway&dpi=72", nil)
	for input, want := range map[string]goipp.Status{"office/three.ps": goipp.StatusErrorAttributesOrValues, "office/three.txt": goipp.StatusOk} {
		job, err := q.submit(Input(t, input), "", "hold")
		if err != nil {
			t.Fatal(err)
		}
		id := goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(job.ID))
		if got := q.ipp(t, goipp.OpSetJobAttributes, nil, goipp.Attributes{ticket.Attribute(ticket.Sides, "two-sided-long-edge")}, id); goipp.Status(got.Code) != want {
			t.Errorf("%s: %v, want %v", input, goipp.Status(got.Code), want)
		}
		q.ipp(t, goipp.OpReleaseJob, nil, nil, id)
		q.settled(t, job.ID)
		if duplex := bytes.Contains(q.output(t), []byte("DUPLEX = ON")); duplex != (want == goipp.StatusOk) {
			t.Errorf("%s: two-sided is %v", input, duplex)
		}
	}
	job, _ := q.print(t, Input(t, "office/six.pdf"), "")
	q.Post(q.ctx, "/v1/printers/laser/pause")
	q.Post(q.ctx, fmt.Sprintf("/v1/jobs/%d/reprint", job.ID))
	reprint := goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(job.ID+1))
	got := q.ipp(t, goipp.OpSetJobAttributes, nil, goipp.Attributes{ticket.Attribute(ticket.NumberUp, "2")}, reprint)
	if goipp.Status(got.Code) != goipp.StatusErrorAttributesOrValues {
		t.Errorf("changing the sheets of a reprint: %v", goipp.Status(got.Code))
	}
}

// The request ranks above a PJL header, and that above the defaults. One document's header does not reach the next.
func TestRankOfOptions(t *testing.T) {
	q := newSite(t).addFile(t, "laser", "speaks=pdf&pjl=oneway", map[string]string{"tray": "3", "media": "Letter", "cpi": "12"})
	wrapped := Input(t, "office/pjl-pdf-settings.prn")
	check := func(job *api.Job, want string) {
		t.Helper()
		if got := fmt.Sprint(job.Copies, job.Options, job.Warnings); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	job, _ := q.print(t, wrapped, "sides=short")
	check(job, "2 map[media:na_letter_8.5x11in media-source:tray-2 sides:two-sided-short-edge] []")

	created := q.ipp(t, goipp.OpCreateJob, nil, goipp.Attributes{ticket.Attribute(ticket.Sides, "one-sided")})
	for i, document := range [][]byte{wrapped, Input(t, "office/six.pdf")} {
		q.ipp(t, goipp.OpSendDocument, document, nil,
			goipp.Attribute{Name: "job-id", Values: valuesIn(created.Job, "job-id")}, goipp.MakeAttr("last-document", goipp.TagBoolean, goipp.Boolean(i == 1)))
	}
	check(q.settled(t, 2), "2 map[media:na_letter_8.5x11in media-source:tray-2 sides:one-sided] []")
	check(q.settled(t, 3), "1 map[media:na_letter_8.5x11in media-source:tray-3 sides:one-sided] []")

	q.ipp(t, goipp.OpResubmitJob, nil, goipp.Attributes{ticket.Attribute(ticket.Sides, "one-sided")}, goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(1)))
	check(q.settled(t, 4), "2 map[media:na_letter_8.5x11in media-source:tray-2 sides:one-sided] []")
}

// The driver checks a job again for the device that gets it.
func TestMovedJob(t *testing.T) {
	s := newSite(t)
	labels, laser, unknown := s.addFile(t, "labels", "speaks=zpl", nil), s.addFile(t, "laser", "speaks=ps&dpi=72", nil), s.addFile(t, "unknown", "", nil)
	move := func(from *queue, document, option string, warnings ...string) *api.Job {
		job, err := from.submit([]byte(document), "", "hold&"+option)
		if err == nil {
			wantWarningsOn(t, job, warnings...)
			err = s.Call(s.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/move", job.ID), map[string]string{"printer": laser.name}, job)
		}
		if err != nil {
			t.Fatal(err)
		}
		if job.Reason == "job-hold-until-specified" {
			s.Post(s.ctx, fmt.Sprintf("/v1/jobs/%d/release", job.ID))
		}
		return s.settled(t, job.ID)
	}
	noise := strings.Repeat("\x01\x02\x90\x03", 99)
	if job := move(unknown, "\x1f\x8b\x08"+noise, ""); job.Reason != "document-format-error" || len(laser.output(t)) > 0 {
		t.Errorf("an archive for a PostScript printer is %s: %s", job.State, job.Reason)
	}
	wantWarningsOn(t, move(unknown, noise, ""), ticket.Raw)
	wantWarningsOn(t, move(labels, "x", "darkness=20"), ticket.Darkness)
	wantWarningsOn(t, move(unknown, "x", "cpi=12", ticket.CPI))
}

func TestDocumentOverridesOption(t *testing.T) {
	s := newSite(t)
	for language, option := range map[string]string{
		"zpl": ticket.Speed, "epl": ticket.Darkness, "tspl": ticket.Speed, "pcl": ticket.MediaSource, "pclxl": ticket.MediaSource, "ps": ticket.MediaSource,
	} {
		q, typed := s.addFile(t, language, "dpi=300&pjl=oneway&media=A6&speaks="+language, nil), option+"="+samples[option]
		maker := s.addFile(t, language+"-maker", "dpi=300&media=A6&speaks="+language, nil)
		_, plain := maker.print(t, rendertest.PDF(""), "")
		_, own := maker.print(t, rendertest.PDF(""), typed)
		job, _ := q.print(t, plain, typed)
		wantWarningsOn(t, job)
		job, _ = q.print(t, own, typed)
		wantWarningsOn(t, job, option)
	}
}

// A job that has begun in its own format keeps its units on a printer for which they are rendered.
func TestRestIsRendered(t *testing.T) {
	s := newSite(t)
	tray, laser := s.add(t, "tray", api.PrinterSettings{Device: "tray:" + s.Dir + "/tray"}), s.addFile(t, "laser", "speaks=ps&dpi=72", nil)
	raster := bytes.NewBufferString("RaS2")
	for page := range 4 {
		picture := image.NewGray(image.Rect(0, 0, 100*(page+1), 100))
		e, err := encode.New(encode.Setup{Format: "image/pwg-raster", DPI: 100, Width: 2540 * (page + 1), Height: 2540})
		if err != nil || e.Page(raster, picture, false) != nil {
			t.Fatal("cannot make a raster:", err)
		}
	}
	for _, document := range [][]byte{[]byte("1\f2\f3\f4\f"), raster.Bytes()} {
		_, all := laser.print(t, document, "")
		job, _ := tray.print(t, document, "page-ranges=1,3-4")
		if err := s.Call(s.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/reprint", job.ID), api.Reprint{From: 2, Printer: laser.name}, job); err != nil {
			t.Fatal(err)
		}
		s.settled(t, job.ID)
		wantSamePages(t, ghostscript(t, laser.output(t), 72), ghostscript(t, all, 72), 3, 4)
	}
}

func TestRenderedPDFKeepsColor(t *testing.T) {
	q := newSite(t).addFile(t, "laser", "speaks=pdf&dpi=72", nil)
	for options, want := range map[string]bool{"media=A5": true, "media=A5&color=gray": false} {
		if _, out := q.print(t, rendertest.PDF("1 0 0 rg 0 0 99 99 re f"), options); bytes.Contains(out, []byte("DeviceRGB")) != want {
			t.Errorf("%s: color is not %v", options, want)
		}
	}
}

// Without this command, each line would begin where the one above it ended.
func TestLineFeedsWithoutPJL(t *testing.T) {
	s := newSite(t)
	for lines, want := range map[string]string{"auto": "\x1b&k2Ga\nb\fc\f", "raw": "a\nb\fc"} {
		if _, out := s.addFile(t, lines, "speaks=pcl&lines="+lines, nil).print(t, []byte("a\nb\fc"), ""); string(out) != want {
			t.Errorf("lines=%s: %q, want %q", lines, out, want)
		}
	}
}

func TestLinesOfLPD(t *testing.T) {
	addr := harness.FreeAddrs(t, 1)[0]
	q := newSite(t, "--lpd", addr).addFile(t, "laser", "speaks=ps&dpi=72", nil)
	for _, c := range []struct{ input, lines, options string }{
		{"office/report132.txt", "W132\nfdfA\n", "columns=132"}, {"office/asa.txt", "rdfA\n", "carriage-control=asa"},
	} {
		_, want := q.print(t, Input(t, c.input), c.options)
		sendTCP(t, addr, lpdJob(q.name, c.lines, Input(t, c.input)))
		if job := q.settled(t, q.newest(t)); job.Pages != 2 || !bytes.Equal(q.output(t), want) {
			t.Errorf("%q gives %d pages, unlike %s", c.lines, job.Pages, c.options)
		}
	}
}
