package ipp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/document"
)

const (
	urfSupported   = "urf-supported"
	pwgResolutions = "pwg-raster-document-resolution-supported"
	pwgTypes       = "pwg-raster-document-type-supported"
	pwgBack        = "pwg-raster-document-sheet-back"
)

// detailNames are the attributes with which devices describe a format.
var detailNames = map[string][]string{
	document.PDF:  {"pdf-versions-supported"},
	document.JPEG: {"jpeg-features-supported", "jpeg-x-dimension-supported", "jpeg-y-dimension-supported"},
	document.URF:  {urfSupported},
	document.PWG:  {pwgResolutions, pwgTypes, pwgBack},
	pclm: {
		"pclm-compression-method-preferred", "pclm-raster-back-side", "pclm-source-resolution", "pclm-source-resolution-default",
		"pclm-source-resolution-supported", "pclm-strip-height-preferred", "pclm-strip-height-supported",
	},
}

// details returns how the devices that read a format describe it, as far as they agree.
func (ds devices) details(format string) (common goipp.Attributes) {
	first := true
	for i, d := range ds.all {
		if !slices.Contains(d.Reads, format) {
			continue
		}
		var own goipp.Attributes
		for _, name := range detailNames[format] {
			if a := find(ds.reports[i], name); a != nil {
				own.Add(*a)
			}
		}
		switch {
		case first:
			common, first = own, false
		case format == document.URF:
			common = withValues([]goipp.Attribute{keywords(urfSupported, commonURF(textsIn(common, urfSupported), textsIn(own, urfSupported))...)})
		default:
			common = intersect(common, own)
		}
	}
	return common
}

// commonURF intersects two values of urf-supported, whose keywords may list several numbers, as in RS300-600.
func commonURF(a, b []string) (common []string) {
	split := func(keyword string) (kind string, numbers []string) {
		kind = strings.TrimRight(keyword, "0123456789-")
		return kind, strings.Split(keyword[len(kind):], "-")
	}
	for _, x := range a {
		for _, y := range b {
			kind, both := split(x)
			otherKind, others := split(y)
			if both = slices.DeleteFunc(both, func(n string) bool { return !slices.Contains(others, n) }); kind == otherKind && len(both) > 0 {
				common = append(common, kind+strings.Join(both, "-"))
				break
			}
		}
	}
	return common
}

// canBeMade is false for a raster that devices read themselves, if they do not tell clients how to make one that suits all.
func (c *capabilities) canBeMade(format string) bool {
	ds := c.devices
	alone := len(ds.all) == 1
	if !ds.read(format) || alone && (format == pclm || !ds.all[0].Renders) {
		return true
	}
	details := ds.details(format)
	has := func(name, prefix string) bool {
		return slices.ContainsFunc(textsIn(details, name), func(value string) bool { return strings.HasPrefix(value, prefix) })
	}
	// The back of a sheet must lie the same way for all, and printq itself reads it upright.
	sameBack := func(name, anyWay, upright string) bool {
		return alone || !c.duplex() || has(name, upright) ||
			has(name, anyWay) && ds.every(func(d intake.Device) bool { return slices.Contains(d.Reads, format) })
	}
	switch format {
	case document.URF:
		return has(urfSupported, "RS") && (has(urfSupported, "W8") || has(urfSupported, "SRGB24")) && sameBack(urfSupported, "DM", "DM1")
	case document.PWG:
		return has(pwgResolutions, "") && has(pwgTypes, "") && sameBack(pwgBack, "", "normal")
	case pclm:
		return has("pclm-source-resolution-supported", "") && sameBack("pclm-raster-back-side", "", "normal")
	}
	return true
}

// formatDetails describes a format as whoever reads it takes it: the devices, or printq.
func (c *capabilities) formatDetails(format string) []goipp.Attribute {
	attrs := c.devices.details(format)
	if len(attrs) == 0 && (format == document.PDF || !c.devices.read(format)) {
		attrs = c.ownDetails(format)
	}
	for i, a := range attrs {
		if a.Name == pwgTypes || a.Name == urfSupported {
			attrs[i] = c.colorSpaces(a)
		}
	}
	return attrs
}

// ownDetails describes a format as printq reads it.
func (c *capabilities) ownDetails(format string) []goipp.Attribute {
	// Any other resolution than the device's would be resampled, which blurs barcodes.
	pwg := c.devices.resolutions()
	apple := pwg
	if pwg == nil {
		pwg, apple = resolutions, []int{300, 600}
	}
	switch format {
	case document.PDF:
		return []goipp.Attribute{keywords("pdf-versions-supported", "iso-32000-1_2008", "adobe-1.7", "adobe-1.6", "adobe-1.5", "adobe-1.4", "adobe-1.3")}
	case document.PWG:
		return []goipp.Attribute{
			dpi(pwgResolutions, pwg...), keywords(pwgTypes, "black_1", "sgray_8", "srgb_8", "srgb_16", "cmyk_8"), keywords(pwgBack, "normal"),
		}
	case document.URF:
		list := fmt.Sprint("RS", apple[0])
		for _, dpi := range apple[1:] {
			list += fmt.Sprint("-", dpi)
		}
		urf := []string{"V1.4", "CP255", "W8", "SRGB24", list, "IS1", "MT1", "OB10", "PQ4"}
		if c.duplex() {
			urf = append(urf, "DM1") // two-sided, with the back side not rotated
		}
		return []goipp.Attribute{keywords(urfSupported, urf...)}
	}
	return nil
}

// colorSpaces leaves out those for color if the printer prints only black, unless its rasters cannot be gray. Dialogs offer
// color if they find one.
func (c *capabilities) colorSpaces(a goipp.Attribute) goipp.Attribute {
	values := textsIn(goipp.Attributes{a}, a.Name)
	hasGray := slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, "sgray_8") || strings.HasPrefix(v, "W8") })
	return keywords(a.Name, slices.DeleteFunc(values, func(v string) bool {
		v = strings.ToLower(v)
		return !c.color && hasGray && (strings.Contains(v, "rgb") || strings.Contains(v, "cmyk"))
	})...)
}
