package ipp

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
)

// templateSyntaxes are the Job Template attributes that are passed on, by their syntax (RFC 8011 §5.2, PWG 5100
// series).
var templateSyntaxes = []struct {
	tag   goipp.Tag
	names []string
}{
	{goipp.TagKeyword, []string{
		"sides", "print-color-mode", "output-bin", "print-scaling", "print-content-optimize", "presentation-direction-number-up",
		"print-rendering-intent", "page-delivery", "imposition-template", "job-sheets",
	}},
	{goipp.TagEnum, []string{"print-quality", "orientation-requested", "finishings"}},
	{goipp.TagInteger, []string{"number-up"}},
	{goipp.TagRange, []string{"page-ranges"}},
	{goipp.TagResolution, []string{"printer-resolution"}},
}

// jobTemplate returns the Job Template attributes for a job. Options that the printer does not support are left out.
func (c *capabilities) jobTemplate(j device.Job) goipp.Attributes {
	var t goipp.Attributes
	if copies, _ := remaining(j); copies > 1 {
		t.Add(integer("copies", copies))
		if collated := "separate-documents-collated-copies"; c.has("multiple-document-handling-supported", collated) {
			t.Add(keywords("multiple-document-handling", collated))
		}
	}
	for _, s := range templateSyntaxes {
		for _, name := range s.names {
			value, given := j.Options[name]
			if !given || len(c.values(name+"-supported")) == 0 {
				continue
			}
			option := encodeOption(name, s.tag, value)
			// The resolution of a raster need not be one of the print engine.
			if len(option.Values) > 0 && (s.tag != goipp.TagResolution || c.has(name+"-supported", option.Values[0].V.String())) {
				t.Add(option)
			}
		}
	}
	return append(t, c.media(j.Options)...)
}

// encodeOption encodes an option whose values are separated by commas. Values that are not valid are left out.
func encodeOption(name string, tag goipp.Tag, value string) goipp.Attribute {
	a := goipp.Attribute{Name: name}
	for v := range strings.SplitSeq(value, ",") {
		v = strings.TrimSpace(v)
		low, high, _ := strings.Cut(v, "-")
		n, err := strconv.ParseInt(low, 10, 32)
		switch tag {
		case goipp.TagKeyword:
			if v != "" && len(v) <= 255 {
				a.Values.Add(tag, goipp.String(v))
			}
		case goipp.TagEnum, goipp.TagInteger:
			if err == nil && high == "" {
				a.Values.Add(tag, goipp.Integer(n))
			}
		case goipp.TagRange:
			if upper, e := strconv.ParseInt(cmp.Or(high, low), 10, 32); err == nil && e == nil {
				a.Values.Add(tag, goipp.Range{Lower: int(n), Upper: int(upper)})
			}
		case goipp.TagResolution:
			if r, ok := parseResolution(v); ok {
				a.Values.Add(tag, r)
			}
		}
	}
	return a
}

// parseResolution parses 600dpi or 600x1200dpi.
func parseResolution(v string) (goipp.Resolution, bool) {
	digits, ok := strings.CutSuffix(v, "dpi")
	cross, feed, both := strings.Cut(digits, "x")
	if !both {
		feed = cross
	}
	x, err := strconv.ParseUint(cross, 10, 16)
	y, err2 := strconv.ParseUint(feed, 10, 16)
	return goipp.Resolution{Xres: int(x), Yres: int(y), Units: goipp.UnitsDpi}, ok && err == nil && err2 == nil && x > 0 && y > 0
}
