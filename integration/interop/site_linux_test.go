package interop

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"slices"
	"strconv"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

const (
	oneSided = "one-sided"
	twoSided = "two-sided-long-edge"
	// defaultTray is neither the first that the office printers offer, nor the one that their devices would take.
	defaultTray = "tray-2"
	// officeDPI is low, to save time.
	officeDPI = 150
)

// A site is a cluster of one member, with a label printer, a laser printer on a raw TCP port, and an IPP printer.
type site struct {
	*harness.Cluster
	port     string // of the member, on all addresses
	printers []*sitePrinter
	office   *sitePrinter        // the default printer
	laser    *emulator.JetDirect // its device
}

// A sitePrinter is a printer of a site.
type sitePrinter struct {
	name   string
	loaded size
	pages  func() []emulator.Page
	read   func(*testing.T, []emulator.Page) []side
}

// newSite starts a site, whose member gets further arguments.
func newSite(ctx context.Context, t *testing.T, args ...string) *site {
	t.Helper()
	s := &site{Cluster: harness.NewCluster(t), laser: emulator.NewJetDirect(emulator.Options{ID: "LASER", Languages: []string{"PCL"}})}
	s.Members = s.Members[:1]
	_, s.port, _ = net.SplitHostPort(s.Members[0].Addr)
	s.Members[0].Args = append([]string{"--http", "0.0.0.0:" + s.port}, args...)
	s.Client = s.ClientOf(s.Members...)
	s.Start(s.Members...)
	s.Ready(ctx, s.Members...)

	zebra := emulator.NewJetDirect(emulator.ZebraZD420)
	s.add(ctx, &sitePrinter{"labels", parcelLabel, zebra.Pages, zplSides}, api.PrinterSettings{
		Device: "socket://" + switchOn(t, zebra) + "?status=zpl&media=100x50mm",
	})
	defaults := map[string]string{"media-source": defaultTray}
	s.office = &sitePrinter{"office", a4, s.laser.Pages, pclSides}
	s.add(ctx, s.office, api.PrinterSettings{
		Device: "socket://" + switchOn(t, s.laser) + "?speaks=pcl&dpi=" + strconv.Itoa(officeDPI), Defaults: defaults,
		Offers: map[string]string{"sides": oneSided + "," + twoSided, "media-source": "tray-1,tray-2,tray-3"},
	})
	inkjet := emulator.NewIPP(emulator.IPPOptions{Formats: []string{"image/pwg-raster"}, Describe: describeInkjet})
	read := func(t *testing.T, pages []emulator.Page) []side { return rasterSides(t, inkjet, pages) }
	s.add(ctx, &sitePrinter{"inkjet", a4, inkjet.Pages, read}, api.PrinterSettings{Device: switchOn(t, inkjet), Defaults: defaults})
	s.Post(ctx, "/v1/printers/office/default")
	return s
}

type emulated interface {
	Start() (string, error)
	Close() error
}

// switchOn starts an emulator, and returns its address or URI.
func switchOn(t *testing.T, device emulated) string {
	t.Helper()
	t.Cleanup(func() { device.Close() })
	addr, err := device.Start()
	if err != nil {
		t.Fatal(err)
	}
	return addr
}

// describeInkjet gives an IPP printer its resolution and three trays.
func describeInkjet(attributes goipp.Attributes) goipp.Attributes {
	for _, a := range attributes {
		if a.Values[0].T == goipp.TagResolution {
			a.Values[0].V = goipp.Resolution{Xres: officeDPI, Yres: officeDPI, Units: goipp.UnitsDpi}
		}
	}
	return append(attributes,
		goipp.MakeAttr("media-source-supported", goipp.TagKeyword, goipp.String("tray-1"), goipp.String("tray-2"), goipp.String("tray-3")),
		goipp.MakeAttr("media-col-supported", goipp.TagKeyword, goipp.String("media-size"), goipp.String("media-source")))
}

// add creates a printer, and prints a first job so that printq has met the device.
func (s *site) add(ctx context.Context, p *sitePrinter, settings api.PrinterSettings) {
	s.T.Helper()
	if err := s.Call(ctx, http.MethodPut, "/v1/printers/"+p.name, settings, nil); err != nil {
		s.T.Fatal(err)
	}
	if err := s.Call(ctx, http.MethodPost, "/v1/printers/"+p.name+"/networks", api.AllowNetwork{Network: "127.0.0.1"}, nil); err != nil {
		s.T.Fatal(err)
	}
	s.printers = append(s.printers, p)
	s.expect(ctx, s.T, p, order{}, func() { s.submit(ctx, s.T, p) })
}

// submit sends the test document through the HTTP API.
func (s *site) submit(ctx context.Context, t *testing.T, p *sitePrinter) {
	t.Helper()
	_, _, err := s.Do(ctx, &harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(p.name), ContentType: "application/pdf", Body: harness.InMemory(barsPDF(p.loaded)),
	})
	if err != nil {
		t.Fatal(err)
	}
}

// allow lets the remote host print on all printers. With plain, it needs no TLS.
func (s *site) allow(ctx context.Context, t *testing.T, plain bool) {
	t.Helper()
	for _, p := range s.printers {
		body := api.AllowNetwork{Network: remoteIP, Plain: plain}
		if err := s.Call(ctx, http.MethodPost, "/v1/printers/"+p.name+"/networks", body, nil); err != nil {
			t.Fatal(err)
		}
	}
}

// An order is what somebody chooses in a print dialog. Whatever is zero is left to the printer's defaults.
type order struct {
	size        size
	tray, sides string
	copies      int
}

// options returns an order as NAME=VALUE, in IPP's words.
func (o order) options() (options []string) {
	for _, option := range [][2]string{{"media", o.size.ipp}, {"media-source", o.tray}, {"sides", o.sides}, {"copies", strconv.Itoa(o.copies)}} {
		if option[1] != "" && option[1] != "0" {
			options = append(options, option[0]+"="+option[1])
		}
	}
	return options
}

// sides returns what an order of the test document must put on paper.
func (p *sitePrinter) sides(o order) (sides []side) {
	size := cmp.Or(o.size, p.loaded)
	for _, width := range barWidths {
		s := side{paper: millimeters(size.width, size.height), ink: millimeters(width, barHeight)}
		if p.loaded != parcelLabel {
			s.tray, s.sides = cmp.Or(o.tray, defaultTray), cmp.Or(o.sides, oneSided)
		}
		sides = append(sides, s)
	}
	return slices.Repeat(sides, max(o.copies, 1))
}

// newest returns the job that was submitted last, at any printer.
func (s *site) newest(ctx context.Context, t *testing.T) api.Job {
	t.Helper()
	var list api.Jobs
	if err := s.Call(ctx, http.MethodGet, "/v1/jobs", nil, &list); err != nil {
		t.Fatal(err)
	}
	if len(list.Jobs) == 0 {
		return api.Job{}
	}
	return list.Jobs[0]
}

// next calls send, and returns the job that this makes as soon as it is as wanted.
func (s *site) next(ctx context.Context, t *testing.T, send func(), wanted func(*api.Job) bool) (job api.Job) {
	t.Helper()
	before := s.newest(ctx, t).ID
	send()
	harness.Until(ctx, t, "the job has arrived and got far enough", func() bool {
		job = s.newest(ctx, t)
		return job.ID != before && wanted(&job)
	})
	return job
}

// expect calls send, which must print the test document on p as it was ordered, and without a warning.
func (s *site) expect(ctx context.Context, t *testing.T, p *sitePrinter, o order, send func()) {
	t.Helper()
	before := len(p.pages())
	job := s.next(ctx, t, send, func(j *api.Job) bool { return atRest(j) && j.Reason != "job-incoming" })
	if job.Printer != p.name || job.State != "completed" || len(job.Warnings) > 0 {
		t.Errorf("the job for %s is %s at %s (%s %s), with the warnings %+v", p.name, job.State, job.Printer, job.Reason, job.Failure, job.Warnings)
	}
	if got, want := p.read(t, p.pages()[before:]), p.sides(o); !slices.Equal(got, want) {
		t.Errorf("%s printed\n%+v, want\n%+v\nThe job has the options %v.", p.name, got, want, job.Options)
	}
}
