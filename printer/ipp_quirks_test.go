package printer

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"image/jpeg"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// replaced returns attributes with some changed or added. A change without values removes its attribute.
func replaced(attributes, changes goipp.Attributes) goipp.Attributes {
	attributes = slices.Clone(attributes)
	for _, change := range changes {
		attributes = slices.DeleteFunc(attributes, func(a goipp.Attribute) bool { return a.Name == change.Name })
		if len(change.Values) > 0 {
			attributes.Add(change)
		}
	}
	return attributes
}

// saying describes a printer of low resolution with the given attributes, written as in "a=1,2 b=30dpi".
func saying(attributes string) func(goipp.Attributes) goipp.Attributes {
	var changes goipp.Attributes
	for field := range strings.FieldsSeq("pwg-raster-document-resolution-supported=30dpi urf-supported=W8,CP1,RS30,DM1 " + attributes) {
		name, list, _ := strings.Cut(field, "=")
		a := goipp.Attribute{Name: name}
		for value := range strings.SplitSeq(list, ",") {
			digits, isDPI := strings.CutSuffix(value, "dpi")
			switch n, err := strconv.Atoi(digits); {
			case isDPI:
				a.Values.Add(goipp.TagResolution, goipp.Resolution{Xres: n, Yres: n, Units: goipp.UnitsDpi})
			case err == nil:
				a.Values.Add(goipp.TagInteger, goipp.Integer(n))
			case value != "":
				a.Values.Add(goipp.TagKeyword, goipp.String(value))
			}
		}
		changes.Add(a)
	}
	return func(own goipp.Attributes) goipp.Attributes { return replaced(own, changes) }
}

// threePagesAs returns threePages as a client would send it in a format. A JPEG has only the first page.
func threePagesAs(t *testing.T, r *render.Renderer, format string) []byte {
	pdf := threePages()
	d, b := r.Document(bytes.NewReader(pdf), int64(len(pdf))), new(bytes.Buffer)
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	switch format {
	case document.PDF:
		return pdf
	case document.JPEG:
		picture, err := d.Draw(t.Context(), 1, render.Look{DPI: 30})
		check(err)
		check(jpeg.Encode(b, picture, nil))
		return b.Bytes()
	}
	s := coarse.Setup
	s.Format, s.Pages = format, 3
	e, err := encode.New(s)
	check(err)
	b.Write(e.Header())
	for page := range 3 {
		check(d.Print(t.Context(), render.Sheet{Setup: s, Pages: []int{page + 1}, PerSide: 1}, b))
	}
	return b.Bytes()
}

func TestIPPQuirks(t *testing.T) {
	t.Parallel()
	const pdf, pwg, urf, photo, duplex = document.PDF, document.PWG, document.URF, document.JPEG, "sides=two-sided-long-edge"
	type formats = []string
	r := rendertest.Borrow(t)
	for name, c := range map[string]struct {
		takes, rejects formats
		says           string
		rotates        bool
		format         string // of the job; default: PDF
		copies         int
		options, want  string
	}{
		"PWG copies":                 {takes: formats{pwg}, copies: 2, want: "1 2 3 1 2 3"},
		"URF copies":                 {takes: formats{urf}, copies: 2, options: duplex, want: "1/2 3 1/2 3"},
		"copies of a client's PWG":   {takes: formats{pwg}, format: pwg, copies: 2, options: duplex, want: "1/2 3 1/2 3"},
		"copies of a client's URF":   {takes: formats{urf}, format: urf, copies: 2, options: duplex, want: "1/2 3 1/2 3"},
		"one-sided copies of a URF":  {takes: formats{urf}, format: urf, copies: 2, want: "1 2 3 1 2 3"},
		"copies of a rendered photo": {takes: formats{urf}, format: photo, copies: 2, options: duplex, want: "1 1"},
		"no PDF copies":              {takes: formats{pdf}, says: "copies-supported=1", copies: 2, options: duplex, want: "1/2 3 1/2 3"},
		"no copies of a single page": {takes: formats{pdf}, says: "copies-supported=1", copies: 2, options: "page-ranges=2 " + duplex, want: "2 2"},

		"keywords in capitals":   {takes: formats{pwg}, says: "pwg-raster-document-type-supported=Sgray_8", want: "1 2 3"},
		"PWG without attributes": {takes: formats{pwg, urf}, says: "pwg-raster-document-resolution-supported=", want: "1 2 3"},
		"PWG of another type":    {takes: formats{pwg, urf}, says: "pwg-raster-document-type-supported=cmyk_8", want: "1 2 3"},

		"back in another attribute": {takes: formats{pwg}, says: "pwg-raster-document-sheet-back-supported=Rotated", rotates: true, options: duplex, want: "1/2 3"},
		"back only for URF":         {takes: formats{pwg}, says: "urf-supported=DM3", rotates: true, options: duplex, want: "1/2 3"},
		"no duplex unit":            {takes: formats{pwg}, says: "sides-supported=one-sided", options: duplex, want: "held sides-unsupported 0"},
		"no duplex unit needed":     {takes: formats{pdf}, says: "sides-supported=one-sided", options: "page-ranges=1 " + duplex, want: "1"},

		"number-up only 1":           {takes: formats{pdf, urf}, says: "number-up-supported=1", options: "number-up=2", want: "1+2 3+-"},
		"number-up of a raster":      {takes: formats{pwg}, format: pwg, options: "number-up=2", want: "1+2 3+-"},
		"number-up without a raster": {takes: formats{pdf}, options: "number-up=2", want: "held number-up-unsupported 0"},
		"page-ranges of a raster":    {takes: formats{pwg}, format: pwg, options: "page-ranges=2-3", want: "2 3"},

		"PDF rejected":                {takes: formats{pdf, urf}, rejects: formats{pdf}, copies: 2, want: "1 2 3 1 2 3"},
		"JPEG rejected":               {takes: formats{photo, pwg}, rejects: formats{photo}, format: photo, want: "1"},
		"PDF rejected, no raster":     {takes: formats{pdf}, rejects: formats{pdf}, want: "held document-format-error 0"},
		"PDF and its raster rejected": {takes: formats{pdf, pwg}, rejects: formats{pdf, pwg}, want: "held document-format-error 0"},
	} {
		for class, blind := range map[string]bool{"whole-job": false, "blind": true} {
			t.Run(name+"/"+class, func(t *testing.T) {
				t.Parallel()
				x := newIPPRig(t, r, emulator.IPPOptions{
					Formats: c.takes, Unreadable: c.rejects, Describe: saying(c.says), NoCreateJob: blind, EmptyState: 5, EmptyReason: "none",
				})
				x.rotates = c.rotates
				format := cmp.Or(c.format, pdf)
				x.submit(format, threePagesAs(t, r, format), max(c.copies, 1), strings.Fields(c.options)...)
				expect(t, x.result(1+strings.Count(c.options, "number-up=2")), c.want)
			})
		}
	}
}

// A printer gets the PDF itself only if it supports the value of each option that changes the pages.
func TestIPPArranges(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for option, want := range map[string]bool{
		"number-up=4": true, "number-up=6": false, "print-scaling=fit": true, "print-scaling=fill": false,
		"orientation-requested=3": true, "orientation-requested=4": false,
	} {
		x := newIPPRig(t, r, emulator.IPPOptions{Describe: saying("number-up-supported=1,4 print-scaling-supported=auto,fit")})
		x.submit(document.PDF, threePages(), 1, option)
		x.result(1)
		page := x.emulated.Pages()[0]
		name, value, _ := strings.Cut(option, "=")
		isPDF, passed := bytes.HasPrefix(page.Data, []byte("%PDF")), values(x.emulated.Ticket(page), name) == value
		if isPDF != want || passed != want {
			t.Errorf("%s: sent as PDF: %t, option passed on: %t, want %t", option, isPDF, passed, want)
		}
	}
}

// The header of a raster page agrees with the attributes of its job. The offsets are those of CUPS.
func TestIPPRasterHeader(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, c := range []struct{ format, asked, want string }{
		{document.PWG, "30dpi", "type labels, tray 21, 30 dpi; 30x30dpi"},
		{document.PWG, "90dpi", "type labels, tray 21, 60 dpi; 60x60dpi"},
		{document.URF, "60x60dpi", "type 5, tray 21, 20 dpi; "},
	} {
		x := newIPPRig(t, r, emulator.IPPOptions{Formats: []string{c.format}, Describe: saying(
			"pwg-raster-document-resolution-supported=30dpi,60dpi urf-supported=W8,RS20 printer-resolution-supported=30dpi,60dpi,90dpi")})
		x.submit(document.PDF, threePages(), 2, "media-source=tray-2", "media-type=labels", "printer-resolution="+c.asked)
		x.result(1)
		page, number := x.emulated.Pages()[0], binary.BigEndian.Uint32
		h := page.Data
		got := fmt.Sprintf("type %d, tray %d, %d dpi", h[12+4], h[12+5], number(h[12+20:]))
		if c.format == document.PWG {
			got = fmt.Sprintf("type %s, tray %d, %d dpi", bytes.TrimRight(h[128:192], "\x00"), number(h[324:]), number(h[276:]))
		}
		expect(t, got+"; "+values(x.emulated.Ticket(page), "printer-resolution"), c.want)
	}
}

// Printer applications pass a document in the printer's own language through once, whatever copies says.
func TestIPPCopiesInPrinterLanguage(t *testing.T) {
	t.Parallel()
	for format, page := range map[string]string{document.ZPL: "^XA^FDa^FS^XZ", document.PCL: "\x1bEa\f\x1bE"} {
		for _, blind := range []bool{false, true} {
			x := newIPPRig(t, nil, emulator.IPPOptions{Formats: []string{format}, NoCreateJob: blind})
			x.submit(format, []byte(page), 3)
			x.awaitUnits(1, 3)
			await(t, func() string { return fmt.Sprint(x.emulated.Idle()) }, "true")
			if n := len(x.emulated.Pages()); n != 3 {
				t.Errorf("%s, blind %t: %d of 3 copies", format, blind, n)
			}
		}
	}
}

// A raw photo is never rendered, so sending it again would not end.
func TestRawPhotoRejected(t *testing.T) {
	t.Parallel()
	r, photo := rendertest.Borrow(t), []string{document.JPEG}
	x := newIPPRig(t, r, emulator.IPPOptions{
		Formats: append(photo, document.PWG), Unreadable: photo, Describe: saying(""), EmptyState: 5, EmptyReason: "none",
	})
	x.submitNew(2, document.JPEG, threePagesAs(t, r, document.JPEG), 1, 1, "raw=true")
	x.awaitJob(1, "held document-format-error 0")
}
