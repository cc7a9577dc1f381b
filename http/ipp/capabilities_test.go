package ipp

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// report returns what a device with these attributes reports.
func report(t *testing.T, attrs ...goipp.Attribute) []byte {
	t.Helper()
	m := goipp.NewResponse(goipp.DefaultVersion, goipp.StatusOk, 1)
	m.Operation = goipp.Attributes{charsets("attributes-charset", "utf-8"), languages("attributes-natural-language", "en")}
	m.Printer = attrs
	raw, err := m.EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// setDevices gives a printer devices with these reports. One whose report is nil has not answered yet.
func setDevices(n *nodetest.Node, printer string, s *queuepb.PrinterSettings, reports ...[]byte) {
	for i := range reports {
		s.Devices = append(s.Devices, fmt.Sprint("ipp://device", i))
	}
	n.SetPrinter(printer, s)
	p, _ := n.Printer(printer)
	for i, r := range reports {
		if r != nil {
			n.Answer(p.Devices[i].Id, &queuepb.Resume{Capabilities: r})
		}
	}
}

// offers returns the offers of a printer, by attribute, as settings have them.
func offers(values map[string]string) (list []*queuepb.Option) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		list = append(list, &queuepb.Option{Name: name, Value: values[name]})
	}
	return list
}

// printerAttribute returns the values of a printer's attribute, separated by spaces.
func printerAttribute(t *testing.T, n *nodetest.Node, name string) string {
	t.Helper()
	a := ask(t, handler(t, n), goipp.OpGetPrinterAttributes, "office")
	wantStatus(t, a, goipp.StatusOk)
	var values []string
	if attr := find(a.Printer, name); attr != nil {
		for _, v := range attr.Values {
			values = append(values, v.V.String())
		}
	}
	return strings.Join(values, " ")
}

// A printer offers what its devices report, for several devices what they have in common, and first of all what the
// administrator set. Identity, addresses, counters and states of devices are never passed on.
func TestCapabilities(t *testing.T) {
	duplex := []goipp.Attribute{
		keywords("sides-supported", "one-sided", "two-sided-long-edge", "two-sided-short-edge"), keywords("sides-default", "two-sided-long-edge"),
		keywords("media-supported", "iso_a4_210x297mm", "jis_b5_182x257mm", "custom_min_10x10mm"), keywords("media-default", "jis_b5_182x257mm"),
		keywords("media-source-supported", "tray-1", "tray-2"), keywords("media-col-supported", "media-source"),
		mimeTypes("document-format-supported", "application/pdf", "image/tiff"), boolean("color-supported", false),
		keywords("printer-state-reasons-supported", "x"), uris("printer-uri-supported", "ipp://device/"), uris("printer-uuid", "urn:uuid:1"),
		integers("printer-impressions-completed", 7), textValues("printer-info", "theirs"),
	}
	other := []goipp.Attribute{
		keywords("sides-supported", "one-sided", "two-sided-long-edge"), keywords("sides-default", "one-sided"),
		mimeTypes("document-format-supported", "application/pdf"), keywords("media-supported", "iso_a4_210x297mm"),
	}
	for name, c := range map[string]struct {
		devices      [][]byte
		uris         []string
		capabilities map[string]string
		want         map[string]string
	}{
		"derived from offers": {
			capabilities: map[string]string{"sides": "one-sided,two-sided-long-edge", "print-color-mode": "monochrome"}, want: map[string]string{
				"urf-supported": "V1.4 CP255 W8 RS300-600 IS1 MT1 OB10 PQ4 DM1", "color-supported": "false", "printer-type": "212",
				"document-format-preferred": "application/pdf",
				"printer-device-id":         "MFG:printq;MDL:printq;CMD:PDF,PWGRaster,AppleRaster,JPEG,PNG,PS,PCL,PCLXL,ZPL,TXT;CLS:PRINTER;",
			},
		},
		"derived from defaults": {want: map[string]string{
			"urf-supported": "V1.4 CP255 W8 SRGB24 RS300-600 IS1 MT1 OB10 PQ4", "color-supported": "true", "printer-type": "204",
		}},
		"derived from reported formats": {
			devices: [][]byte{report(t, mimeTypes("document-format-supported", "image/pwg-raster", "image/jpeg"), boolean("color-supported", false))},
			want: map[string]string{
				"printer-device-id": "MFG:printq;MDL:printq;CMD:PWGRaster,JPEG;CLS:PRINTER;", "document-format-preferred": "image/pwg-raster", "printer-type": "196",
			},
		},
		"defaults": {want: map[string]string{"sides-supported": "one-sided", "number-up-supported": "1", "color-supported": "true"}},
		"tray": {uris: []string{"tray:/t"}, want: map[string]string{
			"sides-supported": "one-sided two-sided-long-edge two-sided-short-edge", "sides-default": "one-sided", "number-up-supported": "1 2 4",
			"job-sheets-supported": "none standard", "job-sheets-default": "none", "output-bin-supported": "face-down",
		}},
		"tray with offers": {uris: []string{"tray:/t"}, capabilities: map[string]string{"sides": "one-sided"}, want: map[string]string{
			"sides-supported": "one-sided", "number-up-supported": "1 2 4",
		}},
		"tray and another device": {uris: []string{"tray:/t", "socket://a"}, want: map[string]string{"sides-supported": "one-sided"}},
		"one device": {devices: [][]byte{report(t, duplex...)}, want: map[string]string{
			"sides-supported": "one-sided two-sided-long-edge two-sided-short-edge", "sides-default": "two-sided-long-edge",
			"document-format-supported": "application/octet-stream application/pdf image/tiff", "color-supported": "false", "urf-supported": "",
			"media-default": "jis_b5_182x257mm", "media-source-supported": "tray-1 tray-2", "number-up-supported": "1",
			"printer-impressions-completed": "", "printer-info": "office",
		}},
		"two devices": {devices: [][]byte{report(t, duplex...), report(t, other...)}, want: map[string]string{
			"sides-supported": "one-sided two-sided-long-edge", "document-format-supported": "application/octet-stream application/pdf",
			"media-supported": "iso_a4_210x297mm",
		}},
		"one device not asked yet": {devices: [][]byte{report(t, other...), nil}, want: map[string]string{
			"sides-supported": "one-sided two-sided-long-edge", "sides-default": "one-sided",
		}},
		"one device that reports nothing": {devices: [][]byte{report(t, duplex...), {}}, want: map[string]string{"sides-supported": "one-sided"}},
		"offers before reports": {
			devices: [][]byte{report(t, duplex...)}, capabilities: map[string]string{"sides": "one-sided", "number-up": "1,2,4", "media": "na_letter_8.5x11in"},
			want: map[string]string{
				"sides-supported": "one-sided", "sides-default": "one-sided", "number-up-supported": "1 2 4", "media-supported": "na_letter_8.5x11in",
				"media-default": "na_letter_8.5x11in",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode("office")
			if c.uris == nil && c.devices == nil {
				c.uris = []string{"file:/tmp/office"}
			}
			setDevices(n, "office", &queuepb.PrinterSettings{Devices: c.uris, Offers: offers(c.capabilities)}, c.devices...)
			for attr, want := range c.want {
				if got := printerAttribute(t, n, attr); got != want {
					t.Errorf("%s: %q, want %q", attr, got, want)
				}
			}
			if got := printerAttribute(t, n, "printer-uri-supported"); !strings.HasSuffix(got, "/ipp/print/office") {
				t.Errorf("printer-uri-supported is %q, want this server's", got)
			}
		})
	}
}

// optionTexts returns options as NAME=VALUE.
func optionTexts(options []*queuepb.Option) (list []string) {
	for _, o := range options {
		list = append(list, o.Name+"="+o.Value)
	}
	return list
}

// Options for the device are stored with the job, and returned as its attributes.
func TestDeviceOptions(t *testing.T) {
	n := newNode("office")
	n.SetPrinter("office", &queuepb.PrinterSettings{Offers: offers(map[string]string{
		"sides": "one-sided,two-sided-long-edge", "number-up": "1,2", "finishings": "3,4,5", "printer-resolution": "300dpi,1200x600dpi",
		"media-source": "auto,tray-2",
	})})
	h := handler(t, n)
	m := message(goipp.OpPrintJob, "office")
	m.Job = goipp.Attributes{
		keywords("sides", "two-sided-long-edge"), integers("number-up", 4), enums("finishings", 4, 5), keywords("job-sheets", "none", "none"),
		goipp.MakeAttr("printer-resolution", goipp.TagResolution, goipp.Resolution{Xres: 1200, Yres: 600, Units: goipp.UnitsDpi}),
		collections("media-col", goipp.Collection{
			collections("media-size", goipp.Collection{integers("x-dimension", 21590), integers("y-dimension", 27940)}),
			keywords("media-source", "tray-2"), keywords("media-type", "velvet"),
		}),
	}
	a, _ := post(t, h, m, "%PDF-1.4\n")
	wantStatus(t, a, goipp.StatusOkIgnoredOrSubstituted)
	want := []string{
		"finishings=4,5", "job-sheets=none", "media=na_letter_8.5x11in", "media-source=tray-2", "printer-resolution=1200x600dpi",
		"sides=two-sided-long-edge",
	}
	if got := optionTexts(jobs(n)[0].Options); !slices.Equal(got, want) {
		t.Errorf("Print-Job: %q, want %q", got, want)
	}
	a = ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", 1))
	for _, name := range []string{"finishings", "media", "media-col", "printer-resolution", "sides"} {
		if find(a.Job, name) == nil {
			t.Errorf("Get-Job-Attributes does not return %s", name)
		}
	}

	m = message(goipp.OpCreateJob, "office")
	m.Job = goipp.Attributes{keywords("sides", "two-sided-long-edge")}
	a, _ = post(t, h, m, "")
	wantStatus(t, a, goipp.StatusOk)
	if got := optionTexts(jobs(n)[1].Options); !slices.Equal(got, []string{"sides=two-sided-long-edge"}) {
		t.Errorf("Create-Job sets %q", got)
	}
	m = message(goipp.OpSetJobAttributes, "office", integers("job-id", 2))
	m.Job = goipp.Attributes{integers("number-up", 2), outOfBand("sides", goipp.TagDeleteAttr)}
	a, _ = post(t, h, m, "")
	wantStatus(t, a, goipp.StatusOk)
	if got := optionTexts(jobs(n)[1].Options); !slices.Equal(got, []string{"number-up=2"}) {
		t.Errorf("after Set-Job-Attributes the options are %q", got)
	}
}

// Page ranges are applied only once: by printq if it can cut the pages out, otherwise by the device if it can.
func TestPageRangesAppliedOnce(t *testing.T) {
	const text = "one\n\ftwo\n\fthree\n"
	for name, c := range map[string]struct {
		device          []byte
		document        string
		option, printed string
		want            goipp.Status
	}{
		"text":                     {document: text, option: "page-ranges=2-2", printed: "two\n\f", want: goipp.StatusOk},
		"text, and the device can": {report(t, boolean("page-ranges-supported", true)), text, "page-ranges=2-2", "two\n\f", goipp.StatusOk},
		"PDF":                      {document: "%PDF-1.4\n", option: "page-ranges=2-2", printed: "%PDF-1.4\n", want: goipp.StatusOk},
		"PCL":                      {device: report(t, boolean("page-ranges-supported", false)), document: "\x1bE1\f2", want: goipp.StatusErrorAttributesOrValues},
		"PCL, and the device can":  {report(t, boolean("page-ranges-supported", true)), "\x1bE1\f2", "page-ranges=2-2", "\x1bE1\f2", goipp.StatusOk},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode("office")
			setDevices(n, "office", &queuepb.PrinterSettings{}, c.device)
			m := message(goipp.OpPrintJob, "office")
			m.Job = goipp.Attributes{rangeOfInteger("page-ranges", 2, 2)}
			a, _ := post(t, handler(t, n), m, c.document)
			if wantStatus(t, a, c.want); c.printed == "" {
				return
			}
			if got := strings.Join(optionTexts(jobs(n)[0].Options), " "); got != c.option || selected(n) != c.printed {
				t.Errorf("options %q and document %q are passed to the device", got, n.Document(1))
			}
		})
	}
}

// TestCertifiedAttributes checks attributes that IPP Everywhere's self-certification looks for, each in its group.
func TestCertifiedAttributes(t *testing.T) {
	for group, names := range map[string][]string{
		"printer-description": {"document-password-supported"},
		"job-template": {
			"media-bottom-margin-supported", "media-left-margin-supported", "media-right-margin-supported", "media-size-supported",
			"media-source-supported", "media-top-margin-supported", "media-type-supported",
		},
	} {
		a := ask(t, handler(t, newNode("office")), goipp.OpGetPrinterAttributes, "office", keywords("requested-attributes", group))
		for _, name := range names {
			if find(a.Printer, name) == nil {
				t.Errorf("%s has no %s", group, name)
			}
		}
	}
}

// TestDrawnOffers checks that a printer offers what takes effect on drawn pages, unless one of its devices reads documents itself.
func TestDrawnOffers(t *testing.T) {
	drawn := &queuepb.Resume{Formats: []string{document.PCL, document.PDF, document.PWG}}
	readsPDF := &queuepb.Resume{Formats: []string{document.PDF}}
	for want, devices := range map[string][]*queuepb.Resume{"1 2 4 6 9 16": {drawn, drawn}, "1": {drawn, readsPDF}} {
		n := newNode("office")
		n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{"socket://a", "socket://b"}})
		p, _ := n.Printer("office")
		for i, answer := range devices {
			n.Answer(p.Devices[i].Id, answer)
		}
		if got := printerAttribute(t, n, "number-up-supported"); got != want {
			t.Errorf("number-up-supported is %q, want %q", got, want)
		}
	}
}

func TestCheckOffer(t *testing.T) {
	for _, good := range []string{"sides=one-sided,two-sided-long-edge", "number-up=1, 2", "media=iso_a4_210x297mm,Letter,4x6in", "printer-resolution=600dpi"} {
		name, values, _ := strings.Cut(good, "=")
		if err := CheckOffer(name, values); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for _, bad := range []string{"sides=", "copies=1", "page-ranges=1", "number-up=two", "media=large", "printer-resolution=fine", "finishings=3,,4"} {
		name, values, _ := strings.Cut(bad, "=")
		if CheckOffer(name, values) == nil {
			t.Errorf("%s is accepted", bad)
		}
	}
}

func TestQLOffersItsRoll(t *testing.T) {
	p := announce(t, setup{devices: "socket://a?status=ql&media=62x29mm"})
	if got := p.text("media-ready"); !strings.HasSuffix(got, "_62x29mm") || got != p.text("media-supported") {
		t.Errorf("%s is ready, of %s", got, p.text("media-supported"))
	}
	p.carriesOut(keywords("media", "custom_29x90mm_29x90mm"), "media", func(value string) bool { return strings.HasSuffix(value, "29x90mm") }) // it waits
}

func TestLabelPrintersTakeCustomSizes(t *testing.T) {
	for want, s := range map[string]setup{
		"custom_min_6x6mm,custom_max_104x990mm":  {devices: "socket://a?speaks=zpl&media=6x4in socket://b?speaks=epl"},
		"custom_min_62x19mm,custom_max_62x990mm": {devices: "socket://a?status=ql"},
		"custom_min_6x6mm,custom_max_160x990mm":  {devices: "socket://a?speaks=tspl&media=160x100mm"},
	} {
		p := announce(t, s)
		if got := p.text("media-supported"); !strings.HasSuffix(got, ","+want) {
			t.Errorf("%s has the media %s, want %s", s.devices, got, want)
		}
		for limit := range strings.SplitSeq(want, ",") {
			size := limit[len("custom_min_"):]
			p.carriesOut(keywords("media", size), "media", func(value string) bool { return strings.HasSuffix(value, size) })
		}
	}
	for _, s := range []setup{
		setups["escpos"], setups["ps"], {devices: "socket://a?speaks=zpl", offers: "media=4x6in"}, {devices: "socket://a?speaks=zpl socket://b?speaks=ps"},
	} {
		if got := announce(t, s).text("media-supported"); strings.Contains(got, "custom_max") {
			t.Errorf("%v has the media %s", s, got)
		}
	}
}

// Whichever device of a pool prints a job, it uses the paper that was announced.
func TestPoolHasOneDefaultPaper(t *testing.T) {
	const letter, a4 = "na_letter_8.5x11in", "iso_a4_210x297mm"
	for _, c := range []struct {
		setup
		want string
	}{
		{setup{devices: "socket://a?speaks=ps&media=Letter socket://b?speaks=pclxl"}, letter},
		{setup{devices: "ipp://laser socket://b?speaks=pclxl&media=Letter"}, a4},
		{setup{devices: "socket://a?speaks=ps&media=Letter socket://b?speaks=pclxl", defaults: "media=" + a4}, a4},
		{setups["pool of two languages"], ""}, // they agree
		{setups["pool of labels"], ""},        // neither can change its roll
	} {
		p := announce(t, c.setup)
		if got := queue.OptionValue(p.print(document.PDF).Options, "media"); got != c.want || got != "" && got != p.text("media-default") {
			t.Errorf("%v announces %s, and a job has the media %q, want %q", c.setup, p.text("media-default"), got, c.want)
		}
	}
}

// A driverless queue names a color mode in every job, and takes auto for color.
func TestTrayDoesNotWarnOfItsOwnColor(t *testing.T) {
	p := announce(t, setup{devices: "tray:/t"})
	if j := p.print(document.PDF, keywords("print-color-mode", "color")); j == nil || len(j.Warnings) > 0 {
		t.Errorf("the job is %v, want it without warnings", j)
	}
}
