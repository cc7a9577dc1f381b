package ipp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/ticket"
	"printq/queue"
)

// trayTemplate has what print dialogs expect of an office printer. A tray records the options of a job without applying them.
// Its default is color, which CUPS would make of auto: a default that is sent back causes no warning.
var trayTemplate = func() []templateAttribute {
	c := capabilities{template: slices.Clone(jobTemplateAttributes)}
	c.setOffers(map[string]string{
		ticket.Sides: "one-sided,two-sided-long-edge,two-sided-short-edge", ticket.NumberUp: "1,2,4", ticket.JobSheets: "none,standard",
		ticket.ColorMode: "color,auto,monochrome", ticket.Resolution: "300dpi,150dpi,180dpi,360dpi,600dpi,720dpi",
	})
	c.offer(ticket.Booklet, ticket.Find(ticket.Booklet).Values...) // the sheets of a PDF are stored in that order
	return c.template
}()

// describeOptions sets the values that jobs may choose from, apart from sizes. For each attribute, the last source that names
// any is the one that counts.
func (c *capabilities) describeOptions() {
	usual := jobTemplateAttributes
	if c.devices.every(func(d intake.Device) bool { return d.Stores }) {
		usual = trayTemplate
	}
	c.template = slices.Clone(usual)
	c.setHolds()
	c.setResolution()
	c.setReported()
	if c.devices.every(func(d intake.Device) bool { return d.Renders }) {
		c.setRendered()
	}
	c.offerOrder()
	c.setOffers(c.offers)
	c.setDefaults()
	c.offerAccount()
	c.setColor()
	c.set("copies", integers("", 1).Values, rangeOfInteger("", 1, c.maxCopies()).Values)
}

func (c *capabilities) maxCopies() int { return int(cmp.Or(c.printer.Limits.Copies, queue.MaxCopies)) }

// setResolution offers the resolution at which printq renders pages, or none if the devices of a pool need different ones.
func (c *capabilities) setResolution() {
	all := c.devices.resolutions()
	for _, dpi := range all {
		if value := fmt.Sprint(dpi, "dpi"); len(c.devices.all) == 1 || c.devices.carry(ticket.Resolution, value) {
			if dpi == 600 && c.devices.carry(ticket.Resolution, "300dpi") {
				c.offer(ticket.Resolution, value, "300dpi")
			} else {
				c.offer(ticket.Resolution, value)
			}
			return
		}
	}
	if all != nil {
		c.template = slices.DeleteFunc(c.template, func(a templateAttribute) bool { return a.name == ticket.Resolution })
	}
}

// setReported offers what all devices report.
func (c *capabilities) setReported() {
	report := c.devices.common
	if report == nil {
		return
	}
	for _, name := range offerable() {
		supported, defaults := find(report, name+"-supported"), find(report, name+"-default")
		if isMediaMember(name) {
			defaults = find(collectionIn(report, "media-col-default"), name)
			if !slices.Contains(textsIn(report, "media-col-supported"), name) {
				continue // the device cannot be told
			}
		}
		switch {
		case supported == nil, name == ticket.Media, ticket.Find(name).Edition > 0:
		case defaults != nil && contains(supported.Values, defaults.Values[0].V):
			c.set(name, defaults.Values, supported.Values)
		default:
			c.set(name, plainest(name, supported.Values), supported.Values)
		}
	}
}

// plainest returns the value that asks for nothing special, or else the first one.
func plainest(name string, supported goipp.Values) goipp.Values {
	for _, neutral := range ticket.Find(name).Neutral {
		if a := ticket.Attribute(name, neutral); contains(supported, a.Values[0].V) {
			return a.Values
		}
	}
	if r, ok := supported[0].V.(goipp.Range); ok {
		return integers("", r.Lower).Values
	}
	return supported[:1]
}

// setRendered offers what takes effect because printq can render the pages for all devices.
func (c *capabilities) setRendered() {
	for _, o := range ticket.Table {
		if o.Stage == ticket.Arranging {
			c.offer(o.Name, o.Values...)
		}
	}
	// IPP/1.1 has no enum for none, and says so with a default without a value.
	c.set(ticket.Orientation, outOfBand("", goipp.TagNoValue).Values, enums("", 3, 4, 5, 6).Values)
	// As in the IPP Label Printing Extensions: the number of levels, and a range of speeds.
	zero := integers("", 0).Values
	if c.printer.MayCarry(ticket.Darkness, "10") {
		c.set(ticket.Darkness, zero, integers("", 30).Values)
	}
	if c.printer.MayCarry(ticket.Speed, "5080") {
		c.set(ticket.Speed, zero, rangeOfInteger("", 0, 12*2540).Values)
	}
	if find(c.devices.common, ticket.ColorMode+"-supported") == nil {
		c.offer(ticket.ColorMode, slices.DeleteFunc([]string{"auto", "color", "monochrome"}, func(mode string) bool {
			return mode == "color" && !c.devices.color() || !c.devices.carry(ticket.ColorMode, mode)
		})...)
	}
}

// setOffers sets attributes to comma-separated values, of which the first is the default.
func (c *capabilities) setOffers(offers map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(offers)) {
		if name != ticket.Media {
			c.offer(name, ticket.Offered(name, offers[name])...)
		}
	}
}

// setDefaults shows the printer's default options, because dialogs send back the defaults that they are told. It leaves out
// one that is neither offered nor carried out.
func (c *capabilities) setDefaults() {
	for _, o := range c.printer.Defaults.List() {
		a, t := ticket.Attribute(o.Name, o.Value), c.find(o.Name)
		if isMediaMember(o.Name) {
			t = c.member(o.Name)
		}
		if t == nil || o.Name == ticket.Media || len(a.Values) == 0 || !c.lists(o.Name, o.Value) && !c.devices.carry(o.Name, o.Value) {
			continue
		}
		supported := slices.Clip(t.supported.Values)
		for _, v := range a.Values {
			if !contains(supported, v.V) && o.Name != ticket.Darkness {
				supported = append(supported, v)
			}
		}
		c.set(o.Name, a.Values, supported)
	}
}

// offerAccount says that jobs may name any account (PWG 5100.7).
func (c *capabilities) offerAccount() {
	defaults := ticket.Attribute(ticket.Account, c.printer.Defaults[ticket.Account]).Values
	if len(defaults) == 0 {
		defaults = outOfBand("", goipp.TagNoValue).Values
	}
	c.set(ticket.Account, defaults, boolean("", true).Values)
}

// setColor decides whether the printer prints in color. If not, its default is monochrome, because CUPS takes auto for color.
func (c *capabilities) setColor() {
	c.color = c.lists(ticket.ColorMode, "color") || c.lists(ticket.ColorMode, "auto") && c.devices.color()
	t, black := c.find(ticket.ColorMode), keywords("", "monochrome").Values
	switch {
	case c.color || !contains(t.defaults.Values, goipp.String("auto")):
	case contains(t.supported.Values, black[0].V):
		c.set(t.name, black, t.supported.Values)
	case c.offers[t.name] == "":
		c.set(t.name, black, slices.Concat(t.supported.Values, black))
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
	if c.find(name) == nil {
		c.template = append(c.template, templateAttribute{name: name})
	}
	a := c.find(name)
	a.defaults, a.supported = goipp.Attribute{Name: name + "-default", Values: defaults}, goipp.Attribute{Name: name + "-supported", Values: supported}
}

// find returns the Job Template attribute of that name, or nil if it is not supported.
func (c *capabilities) find(name string) *templateAttribute {
	if i := slices.IndexFunc(c.template, func(a templateAttribute) bool { return a.name == name }); i >= 0 {
		return &c.template[i]
	}
	return nil
}

// templateGroup returns the Printer attributes that describe the Job Template: at least the requested ones.
func (c *capabilities) templateGroup(r requested) []goipp.Attribute {
	var attrs []goipp.Attribute
	whole := r.whole("job-template")
	for _, a := range c.template {
		if !isMediaMember(a.name) && (whole || r[a.defaults.Name] || r[a.supported.Name]) {
			attrs = append(attrs, a.defaults, a.supported)
		}
	}
	if whole || r.anyWithPrefix("media-") {
		attrs = append(attrs, c.mediaTemplate()...)
	}
	return withValues(attrs)
}
