// Package intake turns a request of any protocol into a job.
//
// A server fills a [Request], lets the [Printer] receive the document, and then lets it decide what becomes of each option.
// So the same request gives the same paper by every protocol.
package intake

import (
	"maps"
	"slices"
	"strings"

	"printq/node"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/profile"
	"printq/printer/ticket"
	"printq/printer/uri"
	"printq/queue"
)

// A Printer is what a member knows of a printer when a request arrives. It does not change.
type Printer struct {
	Name string
	// Edition is that of new jobs.
	Edition  uint32
	Defaults ticket.Options
	Limits   queue.JobLimits
	Devices  []Device

	usual  *Printer // the same printer with the devices that a redirect bypasses; nil if there are none
	offers map[string]string
	pool   bool     // its own devices are several
	speaks []string // what the devices read; nil if that is not known of one
}

// A Device is one of a printer's devices.
type Device struct {
	ticket.Device
	Drawing device.Drawing
	// MayPrintColor says that documents which it reads itself may come out in color, whatever Drawing says.
	MayPrintColor bool
	// unheard says that it has yet to tell what it can do.
	unheard bool
	// guessesDPI says that the printer may still report another resolution.
	guessesDPI bool
	pjl        bool
}

// For returns the Printer with that status.
func For(status *node.PrinterStatus) *Printer {
	p := &Printer{Name: status.GetName(), Edition: status.Edition, Defaults: ticket.Options{}, Limits: status.Route.Limits, offers: status.Offers()}
	if media := status.GetDescription().GetMedia(); media != "" { // set over IPP
		p.Defaults[ticket.Media] = media
	}
	maps.Copy(p.Defaults, status.Settings.Defaults)
	p.enforceDefaults()
	p.pool = len(status.Devices) > 1 && !status.Route.Redirected
	if bypassed := status.Route.Bypassed; len(bypassed) > 0 {
		p.usual = For(&node.PrinterStatus{Printer: status.Printer, Settings: status.Settings, Edition: status.Edition, Devices: bypassed})
	}
	for _, record := range status.Devices {
		state := profile.State(record)
		d := Device{Device: profile.Device(profile.URI(record), state), Drawing: state.Drawing, pjl: state.Options.PJL}
		d.MayPrintColor = profile.MayPrintColor(profile.URI(record), d.Device)
		d.guessesDPI = !record.Known && !uri.Has(record.Uri, "dpi")
		d.unheard = !d.Stores && len(d.Reads) == 0 && (state.Options.Carries == nil || state.Options.PJL && !record.Known)
		p.Devices, p.speaks = append(p.Devices, d), append(p.speaks, d.Reads...)
	}
	if slices.ContainsFunc(p.Devices, func(d Device) bool { return len(d.Reads) == 0 }) {
		p.speaks = nil
	}
	if p.Defaults[ticket.Media] != "" {
		return p
	}
	if paper := p.poolPaper(); paper != "" {
		p.Defaults[ticket.Media] = paper
	}
	return p
}

// poolPaper returns the default paper of a pool whose devices have different ones: the first that all of them can be asked for.
// It is empty if they agree, and for rolls, which a printer cannot change.
func (p *Printer) poolPaper() string {
	var own []string
	for _, d := range p.Devices {
		if d.Drawing.Roll() {
			return ""
		}
		if d.Drawing.Media != "" {
			own = append(own, d.Drawing.Media)
		}
	}
	if own = slices.CompactFunc(own, ticket.SameSize); len(own) < 2 {
		return ""
	}
	if offered := p.offers[ticket.Media]; offered != "" { // the first is announced as the default
		own = ticket.Offered(ticket.Media, offered)
	}
	for _, paper := range own {
		if p.unmet(ticket.Options{ticket.Media: paper}, ticket.Document{Format: document.PDF, Edition: p.Edition}) == nil {
			return paper
		}
	}
	return ""
}

// MayPrint reports whether a document that is declared to have a format may print, as it is or rendered.
func (p *Printer) MayPrint(format string) bool {
	if strings.HasPrefix(format, "text/") && !document.Foreign(format) {
		format = document.Text
	}
	return slices.ContainsFunc(p.Devices, func(d Device) bool {
		return slices.Contains(d.Reads, format) || (d.Renders || len(d.Reads) == 0) && slices.Contains(ticket.Renderable, format)
	})
}

// MayCarry reports whether an option may be carried out, depending on the document.
func (p *Printer) MayCarry(name, value string) bool {
	options := ticket.Options{name: value}
	return ticket.Find(name) != nil && (!options.Asks(name) || p.cutFor(name, value) != "" || slices.ContainsFunc(p.Devices, func(d Device) bool {
		return slices.ContainsFunc([]string{document.PDF, document.Text}, func(format string) bool {
			return (d.unheard || !d.awaitsLanguage(format)) && d.warnings(options, ticket.Document{Format: format, Edition: p.Edition, Separable: true}) == nil
		})
	}))
}

// offered reports whether the administrator says that the devices carry out an option by themselves.
func (p *Printer) offered(name, value string) bool {
	values, ok := p.offers[name]
	return ok && (ticket.Find(name).Essential || slices.Contains(ticket.Offered(name, values), value))
}

// warnings names the options that the device surely does not carry out. While its language is open, these are only the ones
// for which no language has a command. The driver warns of the others.
func (d Device) warnings(options ticket.Options, doc ticket.Document) []ticket.Warning {
	var sure []ticket.Warning
	for _, w := range ticket.Assign(options, doc, d.Device).Warnings {
		if !d.unheard && !d.awaitsLanguage(doc.Format) || d.hasNoCommand(w.Option, options[w.Option]) {
			sure = append(sure, w)
		}
	}
	return sure
}

// awaitsLanguage reports whether a job in that format is held until somebody says what the printer speaks.
func (d Device) awaitsLanguage(format string) bool {
	return len(d.Reads) == 0 && !d.Stores && !d.Spools && format != document.Text && slices.Contains(ticket.Renderable, format)
}

// LanguageUnknown reports whether it is certain by now that a PDF would be held at the device for want of its language.
func (d Device) LanguageUnknown() bool { return !d.unheard && d.awaitsLanguage(document.PDF) }

// hasNoCommand reports whether only an IPP printer could be asked for an option, and this is none.
func (d Device) hasNoCommand(name, value string) bool {
	o := ticket.Find(name)
	return !d.Spools && !d.Stores && (o.Essential && o.Stage == ticket.Printing || name == ticket.Media && !ticket.IsMedia(value))
}
