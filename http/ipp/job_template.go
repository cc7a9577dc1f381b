package ipp

import (
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/printer/ticket"
	"printq/queue"
)

// A templateAttribute is a Job Template attribute (RFC 8011 §5.2), with the two Printer attributes that describe it.
type templateAttribute struct {
	name                string
	defaults, supported goipp.Attribute
}

// resolutions are those at which clients may render pages, in dpi.
var resolutions = []int{150, 180, 300, 360, 600, 720}

// overrideScopes say which pages an override is about.
var overrideScopes = []string{"pages", "document-copies", "document-number", "document-numbers"}

// jobTemplateAttributes are the Job Template attributes that every printer supports. What would need the device's help has one
// value, which is what happens anyway. capabilitiesOf adds what the devices can do.
var jobTemplateAttributes = withOptions([]templateAttribute{
	{"copies", integers("copies-default", 1), rangeOfInteger("copies-supported", 1, queue.MaxCopies)},
	{"job-priority", integers("job-priority-default", queue.DefaultPriority), integers("job-priority-supported", 100)},
	// Dialogs send the default back, so it must be the collated one.
	{ticket.Collate, keywords(ticket.Collate+"-default", ticket.Collated), keywords(ticket.Collate+"-supported", ticket.Collated, ticket.Uncollated)},
	{name: ticket.Media}, // described by mediaTemplate
	{name: "media-col"},
	{ticket.Orientation, enums(ticket.Orientation+"-default", 3), enums(ticket.Orientation+"-supported", 3)},
	{ticket.Resolution, dpi(ticket.Resolution+"-default", 300), dpi(ticket.Resolution+"-supported", 300)},
	{name: ticket.PageRanges, supported: boolean(ticket.PageRanges+"-supported", true)},
	{name: "overrides", supported: keywords("overrides-supported", overrideScopes...)},
})

// withOptions adds the other options of IPP Everywhere, each with its default alone.
func withOptions(template []templateAttribute) []templateAttribute {
	c := capabilities{template: template}
	for _, o := range ticket.Table {
		if c.find(o.Name) == nil && o.Edition == 0 && !isMediaMember(o.Name) {
			c.offer(o.Name, o.Neutral[0])
		}
	}
	return c.template
}

// unsupportedIn returns the job attributes, other than options, that the printer does not support, as the response lists them (RFC 8011 §4.1.7): an
// unknown attribute without its value, a known one with the unsupported values.
func (c *capabilities) unsupportedIn(job goipp.Attributes) (unsupported goipp.Attributes) {
	for _, a := range job {
		t := c.find(a.Name)
		if t == nil {
			unsupported.Add(outOfBand(a.Name, goipp.TagUnsupportedValue))
			continue
		}
		wrong := goipp.Attribute{Name: a.Name}
		for _, v := range a.Values {
			if !c.supports(t, v.V) {
				wrong.Values.Add(v.T, v.V)
			}
		}
		if len(wrong.Values) > 0 {
			unsupported.Add(wrong)
		}
	}
	return unsupported
}

// supports reports whether a job may ask for a value of the attribute.
func (c *capabilities) supports(a *templateAttribute, v goipp.Value) bool {
	switch a.name {
	case "job-priority": // job-priority-supported is the number of levels
		n, ok := v.(goipp.Integer)
		return ok && 1 <= n && n <= 100
	case "overrides":
		return c.supportsOverride(v)
	}
	return contains(a.supported.Values, v)
}

// supportsOverride reports whether an override asks, for some pages, only for what happens to all pages anyway.
func (c *capabilities) supportsOverride(v goipp.Value) bool {
	col, ok := v.(goipp.Collection)
	for _, a := range goipp.Attributes(col) {
		if slices.Contains(overrideScopes, a.Name) {
			continue
		}
		t := c.find(a.Name)
		if t == nil || len(t.supported.Values) != 1 || !c.supports(t, a.Values[0].V) {
			return false
		}
		if syntax := t.supported.Values[0].T; syntax == goipp.TagRange || syntax == goipp.TagBoolean {
			return false // more than one value is supported
		}
	}
	return ok
}
