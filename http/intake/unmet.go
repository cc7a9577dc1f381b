package intake

import (
	"maps"
	"slices"
	"strings"

	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// ErrPageRanges refuses a job whose pages nobody can select. It is a queue.ErrInvalid.
var ErrPageRanges error = refusal{queue.ErrInvalid, "page-ranges cannot be carried out"}

// settle refuses, leaves out or warns of the options that are not carried out.
func (j *Job) settle() error {
	p := j.printer
	doc := ticket.Document{Format: j.Format, Edition: p.Edition, Separable: j.Selects || j.Format == document.PDF && !j.Options.Asks(ticket.Raw), Split: j.Units > 1}
	doc.OnePage, doc.OneCopy = j.Pages == 1, j.Copies == 1
	j.Unmet = ticket.Options{}
	var open []ticket.Warning
	for _, u := range p.unmet(j.Options, doc) {
		name, value := u.Option, j.Options[u.Option]
		offered := u.stored || p.offered(name, value)
		switch asked := j.request.Options[name] == value; {
		case asked && (j.request.Strict || name == ticket.PageRanges) && u.essential && !p.offered(name, value):
			return p.refuse(u, value)
		case !u.everywhere: // the driver warns, if it can
		case j.wanted[name] == "" && !j.keepsDefault(name):
			if value == p.Defaults[name] && p.speaks != nil && !p.MayCarry(name, value) { // the administrator's mistake
				j.Warnings = append(j.Warnings, ticket.Warning{Option: name, Code: ticket.Ignored, Message: "the printer's default " + u.Message})
			}
			delete(j.Options, name)
		case offered:
			open = append(open, u.Warning)
		case p.speaks == nil && !u.essential: // it may take effect once the language is known
			open, j.Unmet[name] = append(open, u.Warning), value
		default:
			u.Code = ticket.Ignored
			j.Warnings, j.Unmet[name] = append(j.Warnings, u.Warning), value
			delete(j.Options, name)
		}
	}
	j.Warnings = slices.Concat(j.Warnings, j.overrides(), open)
	maps.DeleteFunc(j.Unmet, func(name, value string) bool { return j.request.Options[name] != value })
	return nil
}

// overrides warns of wanted options that the document sets itself. Defaults are meant to give way to it.
func (j *Job) overrides() []ticket.Warning {
	if !slices.ContainsFunc(j.printer.Devices, func(d Device) bool { return !d.Spools && !d.Stores }) {
		return nil
	}
	sent := maps.Clone(j.wanted)
	maps.DeleteFunc(sent, func(name, _ string) bool { return j.Unmet[name] != "" })
	return ticket.Overrides(sent, j.Format, j.document.beginning())
}

// keepsDefault reports whether a default that is not carried out stays on the job: a tray records it, and another device
// may carry it out once its language is known.
func (j *Job) keepsDefault(name string) bool {
	stage := ticket.Find(name).Stage
	applies := j.Format == document.Text || stage == ticket.Printing || stage == ticket.Arranging && slices.Contains(ticket.Renderable, j.Format)
	return j.printer.speaks == nil && applies && j.Options[name] == j.printer.Defaults[name]
}

// An unmet option is one that some of a printer's devices do not carry out.
type unmet struct {
	ticket.Warning
	refusal    string // the message, if the request is refused
	everywhere bool   // none of them does
	essential  bool   // the paper would be wasted
	stored     bool   // a tray accepts it, and only records it
}

func (p *Printer) unmet(options ticket.Options, doc ticket.Document) (all []*unmet) {
	devices := map[string]int{}
	for _, d := range p.Devices {
		for _, w := range d.warnings(options, doc) {
			i := slices.IndexFunc(all, func(u *unmet) bool { return u.Option == w.Option })
			if i < 0 {
				i, all = len(all), append(all, &unmet{Warning: w, refusal: ticket.Refusal(w.Option, options, doc, d.Device)})
			}
			devices[w.Option]++
			wrongTray := w.Option == ticket.MediaSource && !d.Spools && d.Carries(ticket.Rendered, w.Option, "main") &&
				!d.Carries(ticket.Rendered, w.Option, options[w.Option])
			u := all[i]
			u.essential = u.essential || w.Option == ticket.PageRanges || wrongTray || d.hasNoCommand(w.Option, options[w.Option])
			u.everywhere, u.stored = devices[w.Option] == len(p.Devices), d.Stores && !u.essential
		}
	}
	return all
}

func (p *Printer) refuse(u *unmet, value string) error {
	switch o := ticket.Find(u.Option); o.Name {
	case ticket.MediaSource:
		return invalid("printq has no command for %s=%s at printer %s: use one of %s", o.Name, value, p.Name, strings.Join(o.Values, ", "))
	case ticket.Media:
		return invalid("%s must be %s for printer %s, got %q", o.Name, o.Takes, p.Name, value)
	case ticket.PageRanges:
		return refusal{ErrPageRanges, u.refusal + ": send it as a PDF, or leave the option out"}
	}
	return invalid("printer %s cannot do %s=%s: leave it out, or choose a printer with an ipp: device", p.Name, u.Option, value)
}

// Check refuses a request with an option that the printer carries out for no document.
func (p *Printer) Check(r *Request) error {
	_, err := p.Decide(r, &Document{Found: document.Found{Info: document.Info{Format: document.PDF}}})
	return err
}

// Unmet returns why changes of a job's options would not be carried out.
func (p *Printer) Unmet(j *queue.Job, changes ticket.Options) (warnings []ticket.Warning) {
	if j.Bytes == 0 { // its document will show
		return nil
	}
	for _, o := range changes.List() {
		switch {
		case j.Planned && len(j.Attempts) == 0 && o.Value != queue.OptionValue(j.Options, o.Name):
			return []ticket.Warning{{Option: o.Name, Message: o.Name + " cannot be changed: a reprint has the sheets of its original"}}
		case o.Value != "" && ticket.Find(o.Name).EditionOf(o.Value) > j.Edition:
			return []ticket.Warning{{Option: o.Name, Message: o.Name + " cannot be set for a job from before the upgrade: submit it again"}}
		}
	}
	options := ticket.Of(j.Options)
	maps.Copy(options, changes)
	doc := ticket.Document{Format: j.Format, Edition: j.Edition, Separable: j.Selects || j.Format == document.PDF, Split: j.Units > 1}
	for _, u := range p.unmet(options, doc) {
		if changes[u.Option] != "" && u.everywhere && !u.stored && !(u.essential && p.offered(u.Option, options[u.Option])) {
			warnings = append(warnings, ticket.Warning{Option: u.Option, Code: u.Code, Message: u.refusal})
		}
	}
	return warnings
}
