package ipp

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/queue/queuepb"
)

// A setup describes the printer "office". Nothing connects to its devices.
type setup struct {
	// devices are URIs, separated by spaces. An ipp: device reports reports[HOST], and a head prints labels.
	devices string
	// offers and defaults are NAME=VALUE, separated by spaces.
	offers, defaults string
	// alias gives the devices and the offers to another printer, of which office is an alias with the defaults.
	alias   bool
	reports map[string]goipp.Attributes
}

func pairs(list string) []*queuepb.Option {
	values := map[string]string{}
	for pair := range strings.FieldsSeq(list) {
		name, value, _ := strings.Cut(pair, "=")
		values[name] = value
	}
	return offers(values)
}

func (s setup) node(t *testing.T) *nodetest.Node {
	n, settings := nodetest.New(), &queuepb.PrinterSettings{Devices: strings.Fields(s.devices), Offers: pairs(s.offers)}
	if s.alias {
		n.SetPrinter("host", settings)
		settings = &queuepb.PrinterSettings{AliasOf: "host"}
	}
	settings.Defaults = pairs(s.defaults)
	n.SetPrinter("office", settings)
	p, _ := n.Printer("office")
	for _, d := range p.Devices {
		host := strings.TrimPrefix(d.Uri, "ipp://")
		attrs := madeUp[host]
		if s.reports[host] != nil {
			attrs = s.reports[host]
		}
		if attrs != nil {
			n.Answer(d.Id, &queuepb.Resume{Capabilities: report(t, attrs...)})
		} else if strings.HasPrefix(d.Uri, "head:") {
			n.Answer(d.Id, &queuepb.Resume{Learned: `{"formats":["application/vnd.zebra-zpl","application/octet-stream"],"options":true,` +
				`"drawing":{"Format":"application/vnd.zebra-zpl","DPI":300,"Media":"57x32mm"}}`})
		}
	}
	return n
}

func paper(x, y, margin int, source string) goipp.Collection {
	return mediaSize{"", x, y}.collection(margins{margin, margin, margin, margin}, keywords("media-source", source))[1:]
}

var mediaColSupported = keywords("media-col-supported", "media-size", "media-source", "media-type")

// madeUp are the reports of IPP printers, by their hosts.
var madeUp = map[string]goipp.Attributes{
	"laser": {
		mimeTypes("document-format-supported", "application/pdf", "image/urf"), keywords(urfSupported, "W8", "RS600", "DM1"),
		boolean("color-supported", false), keywords("print-color-mode-supported", "auto", "monochrome"), keywords("print-color-mode-default", "auto"),
		keywords("sides-supported", "one-sided", "two-sided-long-edge"), dpi("printer-resolution-supported", 600),
		keywords("media-supported", "na_letter_8.5x11in", "iso_a4_210x297mm"), keywords("media-default", "iso_a4_210x297mm"), mediaColSupported,
		keywords("media-source-supported", "auto", "tray-1", "by-pass-tray", "large-capacity"), names("media-type-supported", "stationery", "recycled"),
		collections("media-col-default", paper(21000, 29700, 400, "tray-1")), integers("media-top-margin-supported", 400),
	},
	"inkjet": {
		mimeTypes("document-format-supported", "application/PCLm", "image/urf"), keywords(urfSupported, "W8", "SRGB24", "RS300", "DM3"),
		dpi("pclm-source-resolution-supported", 300), integers("pclm-strip-height-preferred", 16),
		boolean("color-supported", true), keywords("print-color-mode-supported", "auto", "color", "monochrome"),
		keywords("sides-supported", "one-sided", "two-sided-long-edge"), mediaColSupported, keywords("media-source-supported", "main", "photo"),
		keywords("media-supported", "iso_a4_210x297mm", "om_small-photo_100x150mm", "custom_min_3x5in", "custom_max_8.5x14in"),
		integers("media-top-margin-supported", 0, 300), integers("media-bottom-margin-supported", 0, 500),
		integers("media-left-margin-supported", 0, 300), integers("media-right-margin-supported", 0, 300),
		keywords("media-ready", "om_small-photo_100x150mm"), collections("media-col-ready", paper(10000, 15000, 0, "photo")),
	},
	"laser2": {
		mimeTypes("document-format-supported", "application/pdf", "image/urf"), keywords(urfSupported, "W8-16", "SRGB24", "RS300-600", "DM1"),
		keywords("sides-supported", "one-sided", "two-sided-long-edge"), keywords("media-supported", "iso_a4_210x297mm"),
	},
	"label": {
		mimeTypes("document-format-supported", "image/pwg-raster"), dpi(pwgResolutions, 203), keywords(pwgTypes, "black_1", "sgray_8"),
		boolean("color-supported", false), mediaColSupported, keywords("media-source-supported", "main-roll"),
		keywords("media-supported", "roll_min_1x1in", "oe_address_1.25x3.5in", "roll_max_4x100in"),
		collections("media-col-default", paper(3175, 8890, 0, "main-roll")),
	},
}

// setups have every kind of device.
var setups = map[string]setup{
	"pclxl":                   {devices: "socket://a?speaks=pclxl,pcl"},
	"pcl without PJL":         {devices: "socket://a?speaks=pcl&pjl=off&media=Letter"},
	"ps":                      {devices: "socket://a?speaks=ps"},
	"ps in black":             {devices: "socket://a?speaks=ps&color=off"},
	"ps in color":             {devices: "socket://a?speaks=ps&color=on"},
	"pdf":                     {devices: "socket://a?speaks=pdf"},
	"zpl":                     {devices: "socket://a?status=zpl&media=100x50mm"},
	"epl":                     {devices: "socket://a?speaks=epl"},
	"tspl":                    {devices: "socket://a?speaks=tspl&dpi=300&media=2x1in", defaults: "print-darkness=20"},
	"escpos":                  {devices: "socket://a?speaks=escpos"},
	"narrow roll":             {devices: "file:/dev/usb/lp0?speaks=escpos", defaults: "media=58mm"},
	"head":                    {devices: "head://a"},
	"lpd":                     {devices: "lpd://a/queue?speaks=ps"},
	"unknown language":        {devices: "file:/dev/usb/lp0"},
	"tray":                    {devices: "tray:/t", defaults: "sides=two-sided-long-edge"},
	"ipp not asked yet":       {devices: "ipp://silent"},
	"ipp laser":               {devices: "ipp://laser"},
	"ipp inkjet":              {devices: "ipp://inkjet"},
	"ipp label":               {devices: "ipp://label"},
	"ipp inkjet in black":     {devices: "ipp://inkjet", offers: "print-color-mode=monochrome media=A4"},
	"alias":                   {devices: "ipp://laser", alias: true, defaults: "media-source=by-pass-tray media=na_letter_8.5x11in"},
	"pool of ipp printers":    {devices: "ipp://laser ipp://inkjet"},
	"pool of lasers":          {devices: "ipp://laser2 ipp://laser"},
	"pool of two languages":   {devices: "socket://a?speaks=pcl socket://b?speaks=ps&color=on"},
	"pool of labels":          {devices: "socket://a?speaks=zpl&media=4x6in socket://b?speaks=epl&media=100x50mm"},
	"pool of socket and ipp":  {devices: "socket://a?speaks=pclxl ipp://laser"},
	"defaults beyond offers":  {devices: "socket://a?speaks=pclxl", defaults: "media-source=tray-3 media-type=labels media=jis_b5_182x257mm number-up=2"},
	"defaults that are wrong": {devices: "socket://a?speaks=zpl", defaults: "media-source=tray-2 sides=two-sided-long-edge media=iso_a4_210x297mm"},
	"offers": {
		devices: "socket://a?speaks=pclxl", defaults: "media-source=tray-2",
		offers: "media-source=tray-1,tray-2 media-type=letterhead,plain sides=one-sided,two-sided-long-edge,two-sided-short-edge media=Letter,A4",
	},
}

// logged matches the attributes of a device that matter here. The others would only make each request slower.
var logged = regexp.MustCompile(`-(supported|default|ready)$|^(pclm|pwg|pages-per)-`)

// recorded returns a setup for each model whose answers HP's jipp project has recorded (MIT licence).
func recorded(t *testing.T) map[string]setup {
	files, err := filepath.Glob(filepath.Join(outside.Path(t, "printers/ipp"), "*", "Get-Printer-Attributes.ipp"))
	if err != nil || len(files) != 42 {
		t.Fatalf("%d recorded models, want 42: %v", len(files), err)
	}
	all := map[string]setup{}
	for _, file := range files {
		var m goipp.Message
		data, err := os.ReadFile(file)
		if err == nil {
			err = m.DecodeBytesEx(data, goipp.DecoderOptions{EnableWorkarounds: true})
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		m.Printer = slices.DeleteFunc(m.Printer, func(a goipp.Attribute) bool { return !logged.MatchString(a.Name) })
		all[filepath.Base(filepath.Dir(file))] = setup{devices: "ipp://model", reports: map[string]goipp.Attributes{"model": m.Printer}}
	}
	return all
}

// An announced printer comes with all its attributes.
type announced struct {
	*testing.T
	setup
	n     *nodetest.Node
	h     *Handler
	attrs goipp.Attributes
}

func announce(t *testing.T, s setup) announced {
	n := s.node(t)
	h := handler(t, n)
	a := ask(t, h, goipp.OpGetPrinterAttributes, "office", keywords("requested-attributes", "all", "media-col-database"))
	wantStatus(t, a, goipp.StatusOk)
	return announced{t, s, n, h, a.Printer}
}

func (p announced) values(name string) goipp.Values {
	if a := find(p.attrs, name); a != nil {
		return a.Values
	}
	return nil
}

func (p announced) text(name string) string { return strings.Join(textsIn(p.attrs, name), ",") }

// forFleet checks a property of all setups and, in the full run, of all recorded models.
func forFleet(t *testing.T, check func(announced)) {
	run := func(t *testing.T, all map[string]setup) {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			t.Run(name, func(t *testing.T) { check(announce(t, all[name])) })
		}
	}
	run(t, setups)
	if testsize.Full() {
		t.Run("recorded", func(t *testing.T) { run(t, recorded(t)) })
	}
}
