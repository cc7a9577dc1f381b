package field

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"image"
	"image/png"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/render/rendertest"
	"printq/printer/ticket"
)

// samples has a value of each option that shows on paper.
var samples = map[string]string{
	ticket.PageRanges: "3,1", ticket.Sides: "two-sided-short-edge", ticket.Media: "A6", ticket.MediaSource: "Tray2",
	ticket.MediaType: "cardstock", ticket.Orientation: "reverse-landscape", ticket.NumberUp: "2", ticket.Scaling: "fill",
	ticket.Position: "top-left", ticket.Crop: "ink", ticket.Charset: "cp1251", ticket.CPI: "17", ticket.LPI: "3", ticket.Columns: "20",
	ticket.CarriageControl: "asa", ticket.Darkness: "40", ticket.Speed: "3ips", ticket.ColorMode: "color", ticket.Quality: "high",
	ticket.Resolution: "1200dpi", ticket.Finishings: "staple", ticket.OutputBin: "rear", ticket.JobSheets: "standard",
	ticket.ContentOptimize: "photo", ticket.RenderingIntent: "saturation", ticket.Raw: "true",
	ticket.PageSet: "odd", ticket.PageDelivery: "reverse", ticket.Collate: "uncollated", ticket.NumberUpLayout: "tblr", ticket.Booklet: "on",
	ticket.Account: "finance", ticket.Cut: "none", ticket.CashDrawer: "1", ticket.TextOnly: "true",
}

// restores has the commands that a ZPL printer gets before the job that follows one with the option.
var restores = map[string]string{ticket.Darkness: "^XA^MD0^XZ", ticket.Speed: "^XA^PR4^XZ"}

// alreadySo matches the cells, as device/format/option, that ask for what comes out anyway.
var alreadySo = regexp.MustCompile(`^(` + strings.Join([]string{
	`\w+/(pdf|png|zpl|ps|ascii)/charset`, `tray/text/charset`,
	`\w+/png/(page-ranges|sides)`,               // it has one page
	`\w+/(ascii|text)/(position|print-scaling)`, // it is typeset for the paper
	`\w+/png/page-(set|delivery)`, `\w+/\w+/job-account-id`, `\w+/(pdf|png|ascii|text)/text-only`,
	`\w+/\w+/(multiple-document-handling|presentation-direction-number-up)`, // with one copy, and one page on a side
	`tray/zpl/text-only`,                  // a folder executes no commands
	`escpos/png/(position|print-scaling)`, // the receipt is cut to its size
}, "|") + `)$`)

// TestTable prints each format with each option on each kind of device. The option must change what the device gets, or be
// refused, or be named in a warning; and all protocols must give the same. Without PRINTQ_LONG, each cell compares HTTP with
// one of the others.
func TestTable(t *testing.T) {
	t.Parallel()
	formats := map[string][]byte{
		"pdf":   rendertest.PDF("9 9 50 20 re f", "9 9 60 30 re f", "9 9 70 40 re f"),
		"ascii": []byte(" one\r\n0more\r\n\f two\r\n\f three\r\n"),
		"text":  []byte(" déjà\n0more\n\f two\n\f three\n"),
		"png":   cornerPNG(t),
		"zpl":   Input(t, "labels/template.zpl"),
		"ps":    Input(t, "office/three.ps"),
	}
	for kind, options := range map[string]string{
		"pcl": "speaks=pcl&dpi=75", "pdf": "speaks=pdf&pjl=oneway&dpi=72", "zpl": "speaks=zpl&media=4x3in", "escpos": "speaks=escpos", "ipp": "", "tray": "",
	} {
		t.Run(kind, func(t *testing.T) {
			b, turn := newBench(t, kind, options), 0
			for _, format := range slices.Sorted(maps.Keys(formats)) {
				if format == "ascii" && kind != "pcl" && kind != "ipp" && !testsize.Long() { // these two read it themselves
					continue
				}
				document := formats[format]
				plain := b.run(t, "http", document, "", "")
				for _, name := range ticket.Names() {
					if plain.job == nil && name != ticket.Raw { // the device cannot print the format
						continue
					}
					others := []string{"Print-Job", "Send-Document", "lpd", "raw"}
					if name == ticket.PageRanges || name == ticket.PageSet { // it cannot be a default
						others = others[:2]
					}
					if turn++; !testsize.Long() && (kind != "tray" || name != ticket.Booklet) { // IPP has a list of its own for trays
						others = others[(turn+turn/len(samples))%len(others):][:1]
					}
					b.checkCell(t, kind+"/"+format+"/"+name, document, name, plain, others)
					if restore := restores[name]; kind == "zpl" && restore != "" {
						if next := b.run(t, "http", document, "", ""); next.paper != restore+plain.paper {
							t.Errorf("%s: the job after one with %s is %.60q", format, name, next.paper)
						}
					}
				}
			}
		})
	}
}

// cornerPNG returns a picture that is blank but for a wedge in one corner.
func cornerPNG(t *testing.T) []byte {
	p := image.NewGray(image.Rect(0, 0, 90, 40))
	for i := range p.Pix {
		if i%90+2*(i/90) > 30 {
			p.Pix[i] = 0xff
		}
	}
	var data bytes.Buffer
	if err := png.Encode(&data, p); err != nil {
		t.Fatal(err)
	}
	return data.Bytes()
}

func (b *bench) checkCell(t *testing.T, cell string, document []byte, name string, plain result, others []string) {
	sample := samples[name]
	if sample == "" {
		t.Fatalf("%s has no sample", name)
	}
	if name == ticket.ColorMode && strings.HasPrefix(cell, "tray/") { // color is its default, which IPP clients send back without a warning
		sample = "monochrome"
	}
	want := b.run(t, "http", document, name, sample)
	switch unmet := want.warning(name) != ""; {
	case want.job == nil:
		want.paper = plain.paper
	case name == ticket.Raw && b.file != "" && !strings.Contains(want.paper, string(document)):
		t.Errorf("%s: the bytes were changed", cell)
	case want.paper == plain.paper && !unmet && name != ticket.Raw && !alreadySo.MatchString(cell):
		t.Errorf("%s is dropped in silence", cell)
	case want.paper != plain.paper && want.warning(name) == ticket.Ignored:
		t.Errorf("%s has an effect, but the job says %v", cell, want.job.Warnings)
	}
	for _, protocol := range others {
		got := b.run(t, protocol, document, name, sample)
		switch isIPP := protocol != "lpd" && protocol != "raw"; {
		case got.paper != want.paper:
			t.Errorf("%s: %s gives other paper than HTTP: %+v", cell, protocol, got.job)
		case isIPP && got.job != nil && (got.warning(name) != "") != (want.job == nil || want.warning(name) != ""):
			t.Errorf("%s: %s has the warnings %v, unlike HTTP", cell, protocol, got.job.Warnings)
		case isIPP && got.unsupported != (got.warning(name) == ticket.Ignored):
			t.Errorf("%s: %s calls it unsupported: %v, but the warning is %q", cell, protocol, got.unsupported, got.warning(name))
		}
	}
}

// A bench is a printer that takes jobs by all protocols.
type bench struct {
	*queue
	device, lpd, raw string
	paper            func(job uint64) []byte // what the device has received since the last call
}

func newBench(t *testing.T, kind, options string) *bench {
	addrs := harness.FreeAddrs(t, 2)
	s := newSite(t, "--lpd", addrs[0], "--raw", addrs[1]+"=p")
	b, path := &bench{queue: &queue{site: s, name: "p"}, lpd: addrs[0], raw: addrs[1]}, filepath.Join(s.Dir, "device")
	switch kind {
	case "ipp":
		b.device, b.paper = ippDevice(t)
	case "tray":
		b.device = "tray:" + path
		b.paper = func(job uint64) []byte { return trayPaper(t, path, job) }
	default:
		b.device, b.file = "file:"+path+"?"+options, path
		b.paper = func(uint64) []byte { return b.output(t) }
	}
	s.add(t, b.name, api.PrinterSettings{Device: b.device})
	b.run(t, "http", []byte("so that the device has answered"), "", "")
	return b
}

func ippDevice(t *testing.T) (uri string, paper func(uint64) []byte) {
	p, seen := emulator.NewIPP(emulator.IPPOptions{NoImpressions: true, Describe: func(attrs goipp.Attributes) goipp.Attributes {
		valuesIn(attrs, "pwg-raster-document-resolution-supported")[0].V = goipp.Resolution{Xres: 50, Yres: 50, Units: goipp.UnitsDpi}
		return attrs
	}}), 0
	if _, err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p.URI(), func(uint64) (data []byte) {
		for _, page := range p.Pages()[seen:] {
			data, seen = fmt.Append(data, p.Ticket(page), string(page.Data)), seen+1
		}
		return data
	}
}

func trayPaper(t *testing.T, dir string, job uint64) []byte {
	sheets, err := harness.ReadLedger(dir)
	var data bytes.Buffer
	for _, s := range sheets {
		if s.Job == job {
			err = cmp.Or(err, harness.CopyTo(&data, s.Data))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return data.Bytes()
}

type result struct {
	job         *api.Job // nil: it was refused
	paper       string
	unsupported bool // an IPP response has said so
}

// warning returns the code of the warning that an option is not carried out, or "".
func (r result) warning(option string) string {
	for _, w := range cmp.Or(r.job, &api.Job{}).Warnings {
		if w.Option == option && !strings.HasPrefix(w.Code, ticket.Content) {
			return w.Code
		}
	}
	return ""
}

// unique is what differs between equal jobs: their names in PJL, and the ids and dates of extracted PDFs.
var unique = regexp.MustCompile(`printq/[\w/]+|/ID ?\[[^\]]*\]|\(D:\d+`)

// run prints a document with an option, or with none if the name is empty. LPD and raw TCP get it as the printer's default.
func (b *bench) run(t *testing.T, protocol string, document []byte, name, value string) (r result) {
	t.Helper()
	before := b.newest(t)
	typed := goipp.Attributes{goipp.MakeAttr(name, goipp.TagName, goipp.String(value))} // as lp sends what it does not know
	title := goipp.MakeAttr("job-name", goipp.TagName, goipp.String(rand.Text()))
	switch protocol {
	case "http":
		_, err := b.submit(document, "", strings.Trim(name+"="+value, "="))
		if p, ok := errors.AsType[*api.Problem](err); err != nil && !(ok && (p.Status == 415 || p.Status == 400 && strings.Contains(p.Detail, name))) {
			t.Fatal(err)
		}
	case "Print-Job":
		stored, _ := ticket.Find(name).Normalize(value)
		r.unsupported = b.ipp(t, goipp.OpPrintJob, document, goipp.Attributes{ticket.Attribute(name, stored)}).Unsupported != nil
	case "Send-Document":
		created := b.ipp(t, goipp.OpCreateJob, nil, typed, title)
		sent := b.ipp(t, goipp.OpSendDocument, document, nil,
			goipp.Attribute{Name: "job-id", Values: valuesIn(created.Job, "job-id")}, goipp.MakeAttr("last-document", goipp.TagBoolean, goipp.Boolean(true)))
		if r.unsupported = created.Unsupported != nil || sent.Unsupported != nil; sent.Job == nil {
			return r
		}
	default:
		b.add(t, b.name, api.PrinterSettings{Device: b.device, Defaults: map[string]string{name: value}})
		defer b.add(t, b.name, api.PrinterSettings{Device: b.device})
		if protocol == "lpd" {
			sendTCP(t, b.lpd, lpdJob(b.name, "ldfA\n", document))
		} else {
			sendTCP(t, b.raw, document)
		}
	}
	if id := b.newest(t); id != before {
		if r.job = b.settled(t, id); r.job.State != "completed" {
			t.Fatalf("%s with %s=%s by %s: %s %s %+v", r.job.Format, name, value, protocol, r.job.Reason, r.job.Failure, r.job.InDoubt)
		}
		r.paper = unique.ReplaceAllString(string(b.paper(id)), "")
	}
	return r
}
