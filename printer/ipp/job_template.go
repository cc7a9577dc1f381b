package ipp

import (
	"slices"
	"strconv"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
	"printq/printer/ticket"
)

// pagesPerSet tells a printer where to finish the copies in one document (PWG 5100.1).
const pagesPerSet = "job-pages-per-set"

// jobTemplate returns the Job Template attributes for a job. Options that the printer does not know are left out.
func (c *capabilities) jobTemplate(j device.Job) goipp.Attributes {
	var t goipp.Attributes
	if copies, _ := remaining(j); copies > 1 {
		t.Add(integer("copies", copies))
		if collated := "separate-documents-collated-copies"; c.has("multiple-document-handling-supported", collated) {
			t.Add(keywords("multiple-document-handling", collated))
		}
	}
	if j.PagesPerSet > 0 {
		t.Add(integer(pagesPerSet, j.PagesPerSet))
	}
	for _, o := range ticket.Table {
		a := ticket.Attribute(o.Name, j.Options[o.Name])
		switch {
		case o.Name == ticket.JobSheets && j.Continues:
			if c.has(o.Name+"-supported", "none") {
				t.Add(keywords(o.Name, "none"))
			}
		case len(a.Values) == 0, len(c.values(o.Name+"-supported")) == 0, o.Stage == ticket.Typesetting:
		case o.Name == ticket.Media, slices.Contains(mediaMembers, o.Name):
		case o.Name == ticket.Resolution && !c.lists(a): // that of a raster need not be one of the print engine
		case !ticket.Options(j.Options).Asks(o.Name) && !c.lists(a):
		default:
			t.Add(a)
		}
	}
	return append(t, c.media(j.Options)...)
}

// lists reports whether the printer supports all values of an attribute.
func (c *capabilities) lists(a goipp.Attribute) bool {
	for _, v := range a.Values {
		n, isInteger := v.V.(goipp.Integer)
		if !c.has(a.Name+"-supported", v.V.String()) && !(isInteger && c.allows(a.Name+"-supported", int(n))) {
			return false
		}
	}
	return len(a.Values) > 0
}

// finishes implements device.Choices.Finishes.
func (c *capabilities) finishes(finishings string) bool {
	const none, trimAfterPages, trimAfterJob = 3, 60, 63 // these do nothing at the end of a copy
	values := ticket.Attribute(ticket.Finishings, finishings).Values
	if len(values) == 0 {
		values = c.values(ticket.Finishings + "-default")
	}
	return slices.ContainsFunc(only[goipp.Integer](values), func(n goipp.Integer) bool {
		return n != none && n != trimAfterPages && n != trimAfterJob && c.allows(ticket.Finishings+"-supported", int(n))
	})
}

// carries implements device.Choices.Carries.
func (c *capabilities) carries(format, name, value string) bool {
	if format == ticket.Rendered {
		if carries, known := c.commandCarries(name, value); known {
			return carries
		}
	}
	listed, reported := c.lists(ticket.Attribute(name, value)), len(c.values(name+"-supported")) > 0
	switch name {
	case ticket.Charset: // charset-supported is about attributes
		return false
	case ticket.PageRanges:
		return c.has(name+"-supported", "true")
	case ticket.Media:
		return value == "auto" || !reported || c.mediaName(value) != "" || c.takesCustom(value)
	case ticket.MediaSource, ticket.MediaType:
		return c.has("media-col-supported", name) && (!reported || c.memberName(name, value) != "")
	case ticket.Darkness: // print-darkness-supported is the number of levels
		return reported
	case ticket.ColorMode:
		color, known := c.boolean("color-supported")
		return listed || value == "monochrome" && (known && !color || format == ticket.Rendered && c.language().gray)
	case ticket.Resolution:
		return listed || format == ticket.Rendered && slices.ContainsFunc(c.resolutions(), func(dpi int) bool { return value == strconv.Itoa(dpi)+"dpi" })
	}
	return listed
}
