package field

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

func (q *queue) preview(document []byte, parameters string) (*api.Preview, error) {
	query, err := url.ParseQuery(parameters)
	if err != nil {
		return nil, err
	}
	_, body, err := q.Try(q.ctx, q.Members[0].Addr, &harness.Request{
		Method: http.MethodPost, Path: "/v1/printers/" + q.name + "/preview", Query: query, Body: harness.InMemory(document),
		ContentType: "application/octet-stream", Timeout: time.Minute,
	})
	if err != nil {
		return nil, err
	}
	p := new(api.Preview)
	return p, json.Unmarshal(body, p)
}

func TestPreviewHasThePrintersDots(t *testing.T) {
	s := newSite(t)
	labels := s.addFile(t, "labels", "speaks=zpl&media=4x6in", nil)
	office := s.addFile(t, "office", "speaks=ps&pjl=off", map[string]string{"media": "Letter"})
	for _, c := range []struct {
		to             *queue
		input, options string
		sheet, side    int
	}{
		{labels, "labels/label-on-letter.pdf", "", 1, 1},
		{labels, "labels/label-on-letter.pdf", "crop=ink", 1, 1},
		{labels, "labels/carrier-1400x800.gif", "", 1, 1},
		{office, "office/enc-cp850.txt", "landscape&charset=cp850", 1, 1},
		{office, "office/six.pdf", "pages=2-5&duplex", 2, 2},
	} {
		t.Run(c.input+"?"+c.options, func(t *testing.T) {
			p, err := c.to.preview(Input(t, c.input), fmt.Sprintf("%s&sheet=%d&side=%d&width=20000", c.options, c.sheet, c.side))
			if err != nil || !p.Exact {
				t.Fatalf("%+v, %v", p, err)
			}
			job, output := c.to.print(t, Input(t, c.input), c.options)
			if p.Sheets != int(job.Units) || p.Pages != int(job.Pages) || !slices.Equal(p.Warnings, job.Warnings) {
				t.Errorf("the preview has %d sheets, %d pages and %v, the job is %+v", p.Sheets, p.Pages, p.Warnings, job)
			}
			shown := readPNG(t, bytes.NewReader(p.PNG))
			var sides []*image.Gray
			if c.to == labels {
				sides = zebra(t, output, shown.Rect.Dx(), shown.Rect.Dy())
			} else {
				sides = ghostscript(t, output, 600)
			}
			checkSameDots(t, shown, sides[(c.sheet-1)*p.Sides+c.side-1])
		})
	}
}

func checkSameDots(t *testing.T, shown, printed *image.Gray) {
	t.Helper()
	black, different := 0, 0
	for y := range shown.Rect.Dy() {
		for x := range shown.Rect.Dx() {
			if shown.GrayAt(x, y) != printed.GrayAt(x, y) {
				different++
			} else if shown.GrayAt(x, y).Y == 0 {
				black++
			}
		}
	}
	if different > 0 || black == 0 || shown.Rect != printed.Rect {
		t.Errorf("%d dots differ and %d are black in both; the preview is %v, the paper %v", different, black, shown.Rect, printed.Rect)
	}
}

// Where there are no dots to show, the preview still tells what becomes of the job.
func TestPreviewForetellsTheJob(t *testing.T) {
	s := newSite(t)
	labels, pdf := s.addFile(t, "labels", "speaks=zpl", nil), s.addFile(t, "pdf", "speaks=pdf&pjl=oneway", nil)
	unknown, tray := s.addFile(t, "unknown", "pjl=off", nil), s.add(t, "tray", api.PrinterSettings{Device: "tray:" + s.Dir + "/tray"})
	device := emulator.NewIPP(emulator.IPPOptions{})
	t.Cleanup(func() { device.Close() })
	uri, err := device.Start()
	if err != nil {
		t.Fatal(err)
	}
	ipp := s.add(t, "ipp", api.PrinterSettings{Device: uri})
	six, zpl := Input(t, "office/six.pdf"), []byte("^XA^FO9,9^FDone^FS^XZ^XA^FO9,9^FDtwo^FS^XZ")
	for i, c := range []struct {
		to            *queue
		document      []byte
		options, says string
		picture       bool
	}{
		{labels, zpl, "pages=2&number-up=2", "[two]", true},
		{labels, []byte("as it is"), "raw", "cannot show", false},
		{labels, []byte("%PDF-1.7\nand nothing else"), "", "damaged", false},
		{labels, six, "pages=9", "no such page", false},
		{pdf, six, "duplex", "approximation", true},
		{pdf, []byte("plain\n"), "", "approximation", true},
		{pdf, Input(t, "office/three.ps"), "", "cannot show", false},
		{ipp, six, "pages=1-2&duplex", "approximation", true},
		{tray, six, "landscape", "approximation", true},
		{unknown, []byte("plain\n"), "", "approximation", true},
		{unknown, six, "", "does not say what it is", false},
		{unknown, []byte("5 µg\n"), "", "does not say what it is", false},
	} {
		job, err := c.to.submit(c.document, "", c.options)
		if err != nil {
			t.Fatal(i, err)
		}
		job = s.settled(t, job.ID)
		p, err := c.to.preview(c.document, c.options)
		if err != nil {
			t.Fatal(i, err)
		}
		if says := fmt.Sprint(p.Note, p.Failure, p.Fields); p.Exact || (p.PNG != nil) != c.picture || !strings.Contains(says, c.says) {
			t.Errorf("%d: exact: %v, %d bytes of PNG, %s", i, p.Exact, len(p.PNG), says)
		}
		if p.Format != job.Format || p.Failure != job.Failure || !slices.Equal(p.Warnings, job.Warnings) {
			t.Errorf("%d: the preview has %s, %q and %v, the job is %+v", i, p.Format, p.Failure, p.Warnings, job)
		}
	}
	for _, name := range []string{"labels/gif.base64", "office/three.ps"} {
		_, refused := labels.submit(Input(t, name), "", "")
		if _, err := labels.preview(Input(t, name), ""); err == nil || err.Error() != fmt.Sprint(refused) {
			t.Errorf("%s: the preview gets %v, the job %v", name, err, refused)
		}
	}
	if _, err := labels.preview(six, "sheet=7"); err == nil || !strings.Contains(err.Error(), "sheet 6") {
		t.Errorf("a sheet after the last: %v", err)
	}
}
