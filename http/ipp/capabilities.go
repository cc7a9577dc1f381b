package ipp

import (
	"errors"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/internal/intake"
	"printq/internal/ticket"
	"printq/node"
	"printq/printer/document"
	"printq/queue"
)

// capabilities are what jobs may ask of a printer. printq itself makes copies, orders and holds jobs, and selects pages. Most
// other things are up to the device. So the values that a job may choose from come, for each attribute, from the first of these
// that names any:
//
//  1. the administrator, with "printq printer set --offer" (queue.Settings.Offers);
//  2. the printer's ipp:// devices, as far as they all report the same;
//  3. trayOffers, if all devices are trays, or what takes effect where printq renders the pages;
//  4. jobTemplateAttributes and other defaults, which describe what happens anyway.
type capabilities struct {
	template []templateAttribute
	formats  []string
	sizes    []mediaSize
	// Printer attributes that replace those that this package would make. One without values is left out.
	reported map[string]goipp.Attribute
	// margin is what the device leaves blank at each edge, in hundredths of a millimetre.
	margin int
	// dpi is the device's only resolution; 0: not known.
	dpi int

	printer *intake.Printer
	offers  map[string]string
}

// trayOffers is what print dialogs expect of an office printer. A tray records the options of a job without applying them: see
// docs/decisions/023-offers.md.
var trayOffers = map[string]string{
	ticket.Sides: "one-sided,two-sided-long-edge,two-sided-short-edge", ticket.NumberUp: "1,2,4", ticket.JobSheets: "none,standard",
	ticket.ColorMode: "auto,color,monochrome",
}

// defaultFormats are accepted if the devices do not report their formats. Only the administrator knows which of them the device
// understands.
var defaultFormats = []string{
	document.OctetStream, document.PDF, document.PWG, document.URF, document.JPEG, document.PNG, document.PostScript, document.PCL, document.PCLXL, document.ZPL,
	document.Text,
	"application/vnd.cups-raw",
}

// reportedAttributes are the Printer attributes that are passed on as the devices report them, apart from media and the Job
// Template. They say what the device can do, and never who or where it is, what it counted or how it is doing.
var reportedAttributes = []string{
	"color-supported", "document-format-preferred", "jpeg-features-supported", "jpeg-x-dimension-supported", "jpeg-y-dimension-supported",
	"media-bottom-margin-supported", "media-left-margin-supported", "media-right-margin-supported", "media-size-supported",
	"media-source-supported", "media-top-margin-supported", "media-type-supported", "pages-per-minute", "pages-per-minute-color",
	"pdf-versions-supported", "printer-kind", "pwg-raster-document-resolution-supported", "pwg-raster-document-sheet-back",
	"pwg-raster-document-type-supported", "urf-supported",
}

// reportedMedia are passed on together or not at all, because they all depend on the supported sizes.
var reportedMedia = []string{
	"media-col-default", "media-col-ready", "media-col-supported", "media-default", "media-ready", "media-supported",
}

func capabilitiesOf(p *node.PrinterStatus) *capabilities {
	c := &capabilities{
		template: slices.Clone(jobTemplateAttributes), formats: defaultFormats, sizes: defaultSizes, reported: map[string]goipp.Attribute{},
		margin: margin, printer: intake.For(p), offers: p.Offers(),
	}
	notTray := func(d *queue.Device) bool { return !strings.HasPrefix(d.Uri, "tray:") }
	if report := commonReport(p.Devices); report != nil {
		c.setReported(report)
	} else if len(p.Devices) > 0 && !slices.ContainsFunc(p.Devices, notTray) {
		c.setOffers(trayOffers)
	}
	c.setHolds()
	c.setRendered()
	c.setOffers(c.offers)
	c.setDefaults()
	return c
}

// capabilitiesAt returns the capabilities of the printer that a job is at. If the printer is gone, they are the defaults.
func (h *Handler) capabilitiesAt(printer string) (*capabilities, error) {
	p, err := h.node.Printer(printer)
	if errors.Is(err, queue.ErrNoPrinter) {
		p, err = &node.PrinterStatus{}, nil
	}
	if err != nil {
		return nil, err
	}
	return capabilitiesOf(p), nil
}

// setOffers sets attributes to comma-separated values, of which the first is the default.
func (c *capabilities) setOffers(offers map[string]string) {
	for name, values := range offers {
		c.offer(name, ticket.Offered(name, values)...)
	}
}

// offer sets an option's values, of which the first is the default.
func (c *capabilities) offer(name string, values ...string) {
	if a := ticket.Attribute(name, strings.Join(values, ",")); len(a.Values) > 0 {
		c.set(name, a.Values[:1], a.Values)
	}
}

// set replaces the values that jobs may choose from.
func (c *capabilities) set(name string, defaults, supported goipp.Values) {
	switch name {
	case ticket.Media:
		if sizes := parseSizes(supported); sizes != nil {
			c.sizes = sizes
			for _, name := range append(reportedMedia, "media-size-supported") {
				delete(c.reported, name)
			}
		}
	case ticket.MediaSource, ticket.MediaType: // members of media-col
		c.reported[name+"-supported"] = goipp.Attribute{Name: name + "-supported", Values: supported}
	default:
		if c.find(name) == nil {
			c.template = append(c.template, templateAttribute{name: name})
		}
		a := c.find(name)
		a.defaults, a.supported = goipp.Attribute{Name: name + "-default", Values: defaults}, goipp.Attribute{Name: name + "-supported", Values: supported}
	}
}

// find returns the Job Template attribute of that name, or nil if it is not supported.
func (c *capabilities) find(name string) *templateAttribute {
	if i := slices.IndexFunc(c.template, func(a templateAttribute) bool { return a.name == name }); i >= 0 {
		return &c.template[i]
	}
	return nil
}

// commonReport returns the attributes that all devices report, with their common values. It is nil if a device reports none, or
// if no device has been asked yet.
func commonReport(devices []*queue.Device) (common goipp.Attributes) {
	first := true
	for _, d := range devices {
		if !d.Known {
			continue
		}
		var m goipp.Message
		if len(d.Capabilities) == 0 || m.DecodeBytes(d.Capabilities) != nil {
			return nil
		}
		if first {
			common, first = m.Printer, false
		} else {
			common = intersect(common, m.Printer)
		}
	}
	return common
}

// intersect returns the attributes of a that have common values in b, with these values.
func intersect(a, b goipp.Attributes) (common goipp.Attributes) {
	for _, x := range a {
		y := find(b, x.Name)
		if y == nil {
			continue
		}
		both := goipp.Attribute{Name: x.Name}
		for _, v := range x.Values {
			if contains(y.Values, v.V) {
				both.Values.Add(v.T, v.V)
			}
		}
		if len(both.Values) > 0 {
			common.Add(both)
		}
	}
	return common
}

// contains reports whether v is one of the values, or an integer in one of their ranges.
func contains(values goipp.Values, v goipp.Value) bool {
	for _, w := range values {
		if goipp.ValueEqual(w.V, v) {
			return true
		}
		r, isRange := w.V.(goipp.Range)
		if n, isInteger := v.(goipp.Integer); isRange && isInteger && r.Lower <= int(n) && int(n) <= r.Upper {
			return true
		}
	}
	return false
}

// setReported sets what the devices report.
func (c *capabilities) setReported(report goipp.Attributes) {
	c.setReportedFormats(report)
	c.keepReported(report, reportedAttributes)
	for _, name := range offerable() {
		supported := find(report, name+"-supported")
		if supported == nil || name == ticket.Media || ticket.Find(name).Edition > 0 {
			continue
		}
		defaults := supported.Values[:1]
		if a := find(report, name+"-default"); a != nil && contains(supported.Values, a.Values[0].V) {
			defaults = a.Values
		}
		c.set(name, defaults, supported.Values)
	}
	if a := find(report, "media-supported"); a != nil {
		if sizes := parseSizes(a.Values); sizes != nil {
			c.sizes = sizes
			c.keepReported(report, reportedMedia)
		}
	}
}

// keepReported passes on the named attributes as the devices report them, and leaves out those that they do not report.
func (c *capabilities) keepReported(report goipp.Attributes, names []string) {
	for _, name := range names {
		c.reported[name] = goipp.Attribute{Name: name}
		if a := find(report, name); a != nil {
			c.reported[name] = *a
		}
	}
}

// setReportedFormats sets the formats that the devices report. Documents of unknown format are accepted too, and detected.
func (c *capabilities) setReportedFormats(report goipp.Attributes) {
	a := find(report, "document-format-supported")
	if a == nil {
		return
	}
	c.formats = []string{document.OctetStream}
	for _, v := range a.Values {
		if f := document.Canonical(v.V.String()); !slices.Contains(c.formats, f) && strings.Contains(f, "/") {
			c.formats = append(c.formats, f)
		}
	}
}

// templateGroup returns the Printer attributes that describe the Job Template.
func (c *capabilities) templateGroup() []goipp.Attribute {
	var attrs []goipp.Attribute
	for _, a := range c.template {
		attrs = append(attrs, a.defaults, a.supported)
	}
	return c.replaceReported(append(attrs, c.mediaTemplate()...))
}

// replaceReported replaces attributes by those that the devices report, and leaves out those without values.
func (c *capabilities) replaceReported(attrs []goipp.Attribute) (replaced []goipp.Attribute) {
	for _, a := range attrs {
		if r, ok := c.reported[a.Name]; ok {
			a = r
		}
		if len(a.Values) > 0 {
			replaced = append(replaced, a)
		}
	}
	return replaced
}
