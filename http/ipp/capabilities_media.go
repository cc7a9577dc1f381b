package ipp

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/device"
	"printq/printer/ticket"
)

// media is the paper that a printer takes. Its trays and types are in capabilities.template.
type media struct {
	// sizes begin with the default.
	sizes []mediaSize
	// guessed says that nobody has named the sizes.
	guessed bool
	// others are the devices' further values of media, such as the limits of custom sizes.
	others  []string
	margins margins
}

// margins are in hundredths of a millimetre, in the order of marginNames.
type margins [4]int

var marginNames = [...]string{"media-left-margin", "media-bottom-margin", "media-right-margin", "media-top-margin"}

// laserMargins are what laser printers leave blank.
var laserMargins = margins{423, 423, 423, 423}

// describeMedia takes the sizes from the first source that names any: the administrator, the devices' reports, their URIs.
func (c *capabilities) describeMedia() {
	c.margins = c.devices.margins()
	if offered := c.offers[ticket.Media]; offered != "" {
		c.sizes, _ = parseSizes(ticket.Offered(ticket.Media, offered))
	}
	if c.sizes == nil {
		if c.sizes, c.others = parseSizes(textsIn(c.devices.common, "media-supported")); c.sizes == nil {
			c.sizes, c.guessed = c.devices.likelySizes()
			c.others = append(c.others, c.devices.labelLimits()...)
		}
		for i, d := range slices.Backward(c.devices.all) {
			if own := textsIn(c.devices.reports[i], "media-default"); own != nil {
				c.prefer(own[0], false)
			} else if d.Renders && !d.Spools {
				c.prefer(loadedSize(d.Drawing), false)
			}
		}
	}
	if name := c.printer.Defaults[ticket.Media]; name != "" {
		carried := c.devices.carry(ticket.Media, name)
		if _, isWidth := ticket.RollWidth(name); isWidth && len(c.devices.all) > 0 && c.devices.all[0].Drawing.Roll() {
			roll, _ := c.devices.all[0].Drawing.On(name)
			name = loadedSize(roll)
		}
		c.prefer(name, carried)
	}
}

// prefer makes a size the default, if it is listed or may be added.
func (c *capabilities) prefer(name string, add bool) {
	s, ok := parseSize(c.listedName(name))
	if ok && (add || slices.Contains(c.sizes, s)) {
		c.sizes = append([]mediaSize{s}, slices.DeleteFunc(slices.Clone(c.sizes), func(other mediaSize) bool { return other == s })...)
	}
}

// likelySizes returns the sizes of devices that do not report any: what their URIs say is loaded and, unless that is a roll,
// those of the defaultSizes that printq can ask for.
func (ds devices) likelySizes() (sizes []mediaSize, guessed bool) {
	guessed = !slices.ContainsFunc(ds.all, func(d intake.Device) bool { return d.Drawing.Roll() })
	if guessed {
		sizes = slices.Clone(defaultSizes)
	}
	for _, d := range ds.all {
		if !d.Renders {
			continue
		}
		if s, ok := parseSize(loadedSize(d.Drawing)); ok && !slices.Contains(sizes, s) {
			sizes = append(sizes, s)
		}
	}
	if sizes == nil {
		return defaultSizes, true
	}
	carried := slices.DeleteFunc(slices.Clone(sizes), func(s mediaSize) bool { return !ds.carry(ticket.Media, s.name) })
	if len(carried) == 0 { // dialogs need one
		return sizes[:1], guessed
	}
	return carried, guessed
}

// labelLimits returns the limits of custom sizes if all devices print labels, whose size printq sends with each. Without them, CUPS
// shrinks a page of a size that is not listed.
func (ds devices) labelLimits() []string {
	if !ds.every(func(d intake.Device) bool { return d.Renders && !d.Spools && d.Drawing.Roll() && !d.Drawing.Cut }) {
		return nil
	}
	width := ds.all[0].Drawing.HeadWidth()
	switch d := ds.all[0].Drawing; {
	case d.QL == "":
	case d.Height == 0: // tape
		return []string{fmt.Sprintf("custom_min_%dx19mm", width/100), fmt.Sprintf("custom_max_%dx990mm", width/100)}
	default:
		return nil
	}
	for _, d := range ds.all {
		width = min(width, d.Drawing.HeadWidth())
	}
	return []string{"custom_min_6x6mm", fmt.Sprintf("custom_max_%gx990mm", float64(width)/100)}
}

// receiptLength stands for any length of a roll, because dialogs need one. Its blank end is not printed.
const receiptLength = 29700

// tapeLength is offered for the continuous tape of a Brother QL, which prints all of it.
const tapeLength = 10000

// loadedSize returns the name of the paper on which pages are rendered if a job names none.
func loadedSize(d device.Drawing) string {
	if d.Roll() && !d.Cut && d.Media == "" {
		return "na_index-4x6_4x6in"
	}
	if s, ok := parseSize(d.Media); ok && s.x == d.Width && s.y == d.Height {
		return s.name
	}
	if d.QL != "" {
		return ticket.MediaName(d.Width, cmp.Or(d.Height, tapeLength))
	}
	return ticket.MediaName(d.Width, cmp.Or(d.Height, receiptLength))
}

// margins returns the widest that a device leaves blank at each edge. They are never all 0, because CUPS then appends
// ".Borderless" to the names of the sizes but not to that of the default, and prints on Letter.
func (ds devices) margins() (widest margins) {
	for i, d := range ds.all {
		own := laserMargins
		if d.Renders && !d.Spools {
			own = margins{d.Drawing.Margin, d.Drawing.Margin, d.Drawing.Margin, d.Drawing.Margin}
		} else if ds.reports[i] != nil {
			own = reportedMargins(ds.reports[i])
		}
		for edge := range widest {
			widest[edge] = max(widest[edge], own[edge])
		}
	}
	switch {
	case len(ds.all) == 0:
		return laserMargins
	case widest == margins{}:
		return margins{1, 1, 1, 1}
	}
	return widest
}

// reportedMargins returns those of an IPP printer's default paper, or else the widest that it lists. It may have others, as for
// borderless photos, but printq does not ask for them.
func reportedMargins(report goipp.Attributes) margins {
	m := laserMargins
	for edge, name := range marginNames {
		values, _ := valuesOf[goipp.Integer](collectionIn(report, "media-col-default"), name, goipp.TagInteger)
		if values == nil {
			values, _ = valuesOf[goipp.Integer](report, name+"-supported", goipp.TagInteger)
		}
		if values != nil {
			m[edge] = max(0, int(slices.Max(values)))
		}
	}
	return m
}

// collectionIn returns the members of an attribute's first value; none if that is no collection.
func collectionIn(attrs goipp.Attributes, name string) goipp.Attributes {
	if a := find(attrs, name); a != nil {
		col, _ := a.Values[0].V.(goipp.Collection)
		return goipp.Attributes(col)
	}
	return nil
}
