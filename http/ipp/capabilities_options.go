package ipp

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/internal/intake"
	"printq/internal/ticket"
	"printq/printer/document"
)

// setRendered offers what takes effect because printq can render the pages for all devices.
func (c *capabilities) setRendered() {
	devices := c.printer.Devices
	if len(devices) == 0 || slices.ContainsFunc(devices, func(d intake.Device) bool { return !d.Renders }) {
		return
	}
	for _, o := range ticket.Table {
		if o.Stage == ticket.Arranging && o.Edition <= c.printer.Edition {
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
	if !devices[0].Spools {
		c.setStream(devices[0])
	}
}

// setStream describes a device that cannot describe itself, by its URI.
func (c *capabilities) setStream(d intake.Device) {
	c.offer(ticket.ColorMode, "auto", "monochrome")
	c.dpi, c.margin = d.Drawing.DPI, d.Drawing.Margin
	c.offer(ticket.Resolution, fmt.Sprint(c.dpi, "dpi"))
	loaded := ticket.MediaName(d.Drawing.Width, cmp.Or(d.Drawing.Height, receiptLength))
	if d.Drawing.Roll() {
		kind := "labels"
		if d.Drawing.Format == document.ESCPOS {
			kind = "receipt"
		} else if d.Drawing.Media == "" {
			loaded = "4x6in"
		}
		c.sizes, c.reported["printer-kind"] = nil, keywords("printer-kind", kind)
	}
	c.setDefaultMedia(loaded)
}

// receiptLength stands for any length of a roll, because dialogs need one. Its blank end is not printed.
const receiptLength = 29700

// setDefaults shows the printer's default options. Dialogs send back the defaults that they are told.
func (c *capabilities) setDefaults() {
	for name, value := range c.printer.Defaults {
		t, a := c.find(name), ticket.Attribute(name, value)
		switch {
		case name == ticket.Media:
			c.setDefaultMedia(value)
		case t != nil && len(a.Values) > 0:
			t.defaults.Values = a.Values
			if !contains(t.supported.Values, a.Values[0].V) && name != ticket.Darkness {
				t.supported.Values = slices.Concat(t.supported.Values, a.Values)
			}
		}
	}
}
