package ipp

import (
	"errors"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/node"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// capabilities are the one description of a printer, from which its IPP attributes, its DNS-SD record and its PPD are made.
// Each default in it is among the supported values. See
// docs/internals/decisions.md#the-device-or-the-administrator-says-what-a-printer-can-do.
type capabilities struct {
	// template has the Job Template attributes, and the members of media-col for which somebody has named values.
	template []templateAttribute
	media
	// formats are canonical, and begin with document.OctetStream.
	formats []string
	// color is true if nothing is known.
	color bool

	devices devices
	printer *intake.Printer
	offers  map[string]string
}

func capabilitiesOf(p *node.PrinterStatus) *capabilities {
	c := &capabilities{printer: intake.For(p), offers: p.Offers()}
	c.devices = devicesOf(p.Devices, c.printer)
	c.describeOptions()
	c.describeFormats()
	c.describeMedia()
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

// devices are what is known of a printer's devices.
type devices struct {
	all []intake.Device
	// reports are the attributes of each one; nil if it is no IPP printer, or has not been asked yet.
	reports []goipp.Attributes
	// common are the attributes that all report, with their common values. It is nil if one has answered without any.
	common  goipp.Attributes
	edition uint32
}

func devicesOf(records []*queue.Device, p *intake.Printer) devices {
	ds := devices{all: p.Devices, reports: make([]goipp.Attributes, len(records)), edition: p.Edition}
	var heard []goipp.Attributes
	for i, d := range records {
		var m goipp.Message
		if len(d.Capabilities) > 0 && m.DecodeBytes(d.Capabilities) == nil {
			ds.reports[i] = m.Printer
		}
		if d.Known || len(p.Devices[i].Reads) > 0 {
			heard = append(heard, ds.reports[i])
		}
	}
	if len(heard) > 0 {
		ds.common = heard[0]
		for _, report := range heard[1:] {
			ds.common = intersect(ds.common, report)
		}
	}
	return ds
}

// every reports whether there are devices, and f is true of each.
func (ds devices) every(f func(intake.Device) bool) bool {
	return len(ds.all) > 0 && !slices.ContainsFunc(ds.all, func(d intake.Device) bool { return !f(d) })
}

// carry reports whether no device is known to leave out an option of a PDF, which is what dialogs send.
func (ds devices) carry(name, value string) bool {
	pdf := ticket.Document{Format: document.PDF, Edition: ds.edition, Separable: true}
	return !slices.ContainsFunc(ds.all, func(d intake.Device) bool {
		return len(d.Reads) > 0 && ticket.Assign(ticket.Options{name: value}, pdf, d.Device).Warnings != nil
	})
}

// color reports whether no device is known to print only black.
func (ds devices) color() bool {
	for i, d := range ds.all {
		color, reported, err := valueOf[goipp.Boolean](ds.reports[i], "color-supported", goipp.TagBoolean)
		if reported && err == nil && !bool(color) || !reported && d.Renders && !d.Drawing.Color && !d.MayPrintColor {
			return false
		}
	}
	return true
}

// resolutions returns those at which printq renders pages for the devices, in dpi and in ascending order.
func (ds devices) resolutions() (all []int) {
	for _, d := range ds.all {
		if d.Renders {
			all = append(all, d.Drawing.DPI)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// reported returns the attribute as all devices report it, and otherwise as it is given.
func (ds devices) reported(otherwise goipp.Attribute) goipp.Attribute {
	if a := find(ds.common, otherwise.Name); a != nil {
		return *a
	}
	return otherwise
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

// textsIn returns the values of an attribute as text; none if it is absent.
func textsIn(attrs goipp.Attributes, name string) (values []string) {
	if a := find(attrs, name); a != nil {
		for i := range a.Values {
			values = append(values, ticket.Typed(a.Values[i:i+1]))
		}
	}
	return values
}

// withValues leaves out the attributes that have no values.
func withValues(attrs []goipp.Attribute) []goipp.Attribute {
	return slices.DeleteFunc(attrs, func(a goipp.Attribute) bool { return len(a.Values) == 0 })
}
