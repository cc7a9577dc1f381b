package ipp

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/ticket"
	"printq/queue/queuepb"
)

// offerable returns the options for which a printer lists its values.
func offerable() (names []string) {
	for _, o := range ticket.Table {
		if o.Stage == ticket.Printing || o.Stage == ticket.Arranging {
			names = append(names, o.Name)
		}
	}
	slices.Sort(names)
	return names
}

// CheckOffer returns an error if a printer cannot be set up to offer these comma-separated values of an IPP attribute.
func CheckOffer(name, values string) error {
	if !slices.Contains(offerable(), name) {
		return fmt.Errorf("a printer cannot offer %.64q, only %s", name, strings.Join(offerable(), ", "))
	}
	a := ticket.Attribute(name, strings.Join(ticket.Offered(name, values), ","))
	if len(a.Values) == 0 {
		return fmt.Errorf("%s must have comma-separated values, got %.255q", name, values)
	}
	for _, v := range a.Values {
		if _, ok := parseSize(v.V.String()); name == ticket.Media && !ok {
			return fmt.Errorf("media must be a size such as A4, 4x6in or iso_a4_210x297mm, got %q", v.V)
		}
	}
	return nil
}

// readOption reads an attribute that is a job option, in any of its spellings: lp passes on what people type.
func (t *submission) readOption(a goipp.Attribute, c *capabilities) error {
	options, err := c.optionsIn(a)
	if err != nil && a.Name == ticket.PageRanges && len(a.Values) > 1 { // too many, and all pages would be far more
		return fail(goipp.StatusErrorAttributesOrValues, "%v", err)
	}
	supported := err == nil
	if err != nil {
		t.Ignore(a.Name, err)
	}
	for _, o := range options.List() {
		switch {
		case c.standsForAuto(o.Name, o.Value):
			supported = false // the response says so, but the job gets no warning
		case !c.accepts(o.Name, o.Value):
			supported = false
			t.Ignore(o.Name, fmt.Errorf("the printer does not support %s", ticket.Find(o.Name).Say(o.Value)))
		case t.Options[o.Name] == "" || o.Value != t.Usual[o.Name]: // a dialog may send the default beside another spelling
			t.Options[o.Name], _ = c.printer.Allowed(o.Name, o.Value)
		}
	}
	if !supported {
		t.unsupported.Add(a)
	}
	return nil
}

// standsForAuto reports whether an option that the printer does not accept may only repeat the printer's default. CUPS sends the
// default print-color-mode=auto back as color.
func (c *capabilities) standsForAuto(name, value string) bool {
	if name != ticket.ColorMode || value != "color" || c.accepts(name, value) {
		return false
	}
	return contains(c.find(name).defaults.Values, goipp.String("auto"))
}

// optionsIn returns the options that an attribute sets.
func (c *capabilities) optionsIn(a goipp.Attribute) (ticket.Options, error) {
	options := ticket.Options{}
	switch col, isCollection := a.Values[0].V.(goipp.Collection); {
	case a.Values[0].T == goipp.TagNoValue, a.Name == ticket.Account && ticket.Typed(a.Values) == "": // an empty field of a dialog
		return nil, nil
	case a.Name == ticket.Quality && ticket.Typed(a.Values) == "0": // what a queue of cups-browsed 1.28 adds to every job
		return nil, nil
	case a.Name != "media-col":
		return options, options.Set(a.Name, ticket.Typed(a.Values))
	case isCollection:
		return options, c.addMediaOptions(options, goipp.Attributes(col))
	}
	return nil, errors.New("it must be a collection")
}

// accepts reports whether a job may have an option: if the printer lists the value or, unless the administrator has made
// that list, if it may be carried out. An offer that is enforced allows nothing else.
func (c *capabilities) accepts(name, value string) bool {
	if _, enforced := c.printer.Limits.Offers[name]; enforced {
		_, ok := c.printer.Allowed(name, value)
		return ok
	}
	_, restricted := c.offers[name]
	return c.lists(name, value) || (!restricted || !ticket.Options{name: value}.Asks(name)) && c.printer.MayCarry(name, value)
}

// lists reports whether the printer tells its clients that it supports a value of an option.
func (c *capabilities) lists(name, value string) bool {
	if name == ticket.Media {
		return slices.ContainsFunc(c.sizes, func(s mediaSize) bool { return ticket.SameSize(s.name, value) })
	}
	var listed goipp.Values
	if t := c.find(name); t != nil {
		listed = t.supported.Values
	}
	values := ticket.Attribute(name, value).Values
	for _, v := range values {
		if !contains(listed, v.V) {
			return false
		}
	}
	return len(values) > 0
}

// unmet returns the unsupported attributes that a job's document has shown. A listed value that stays on the job is not
// among them.
func (c *capabilities) unmet(j *intake.Job) (attrs goipp.Attributes) {
	for _, o := range j.Unmet.List() {
		if j.Options[o.Name] == "" || !c.lists(o.Name, o.Value) {
			attrs.Add(ticket.Attribute(o.Name, o.Value))
		}
	}
	return attrs
}

// usual returns the defaults that the printer tells its clients.
func (c *capabilities) usual() ticket.Options {
	usual := ticket.Options{}
	for _, t := range c.template {
		if len(t.defaults.Values) > 0 {
			usual[t.name] = ticket.Typed(t.defaults.Values)
		}
	}
	return usual
}

// optionAttributes returns a job's options as Job Template attributes, with media-col if there are a source or a type.
func optionAttributes(options []*queuepb.Option) (attrs []goipp.Attribute) {
	var col goipp.Collection
	hasCol := false
	for _, o := range options {
		a := ticket.Attribute(o.Name, o.Value)
		if len(a.Values) == 0 {
			continue
		}
		switch o.Name {
		case ticket.Media:
			if s, ok := parseSize(o.Value); ok {
				col = append(col, keywords("media-size-name", s.name), collections("media-size", s.dimensions()))
			}
		case ticket.MediaSource, ticket.MediaType:
			col, hasCol = append(col, a), true
			continue
		}
		attrs = append(attrs, a)
	}
	if hasCol {
		attrs = append(attrs, collections("media-col", col))
	}
	return attrs
}
