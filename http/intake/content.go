package intake

import (
	"cmp"
	"slices"

	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// labelWarnings compares a label in a printer's language with the media of each device that may print it, and warns of a
// download that only one of them gets.
func (p *Printer) labelWarnings(r *Request, found document.Found) (warnings []ticket.Warning) {
	if found.OnlyStores && len(p.Devices) > 1 {
		return []ticket.Warning{{Code: ticket.Flaw + "stored-once", Message: "only one device of the pool gets the formats, images or fonts " +
			"that this job stores: send them in the same job or raw connection as the labels, or load them into each device"}}
	}
	if found.Label == (document.Dots{}) && found.Reach == (document.Dots{}) {
		return nil
	}
	var offLabel []ticket.Warning
	for _, d := range p.Devices {
		if d.Drawing.Roll() && slices.Contains(d.Reads, found.Format) {
			on, _ := d.Drawing.On(cmp.Or(r.Options[ticket.Media], p.Defaults[ticket.Media]))
			stock := ticket.Stock{Media: on.Media, Width: on.Width, Length: on.Height, DPI: on.DPI}
			warnings = append(warnings, ticket.LabelSize(found.Label, stock)...)
			if !d.guessesDPI {
				offLabel = append(offLabel, ticket.OffLabel(found.Reach, stock)...)
			}
		}
	}
	if len(offLabel) == len(p.Devices) && p.Edition >= queue.TextEdition && !r.Options.Asks(ticket.Raw) {
		warnings = slices.Concat(offLabel[:min(1, len(offLabel))], warnings)
	}
	return warnings
}

// madeForDPI returns the resolution for which the job's labels were presumably made: that of the printer's usual devices, even during a
// redirect. It returns 0 if that is unknown, or if the label's size suggests another printer.
func (j *Job) madeForDPI() uint32 {
	p, warnings := j.printer, j.Warnings
	if p.usual != nil {
		p, warnings = p.usual, slices.Concat(warnings, p.usual.labelWarnings(j.request, j.document.Found))
	}
	inDots := j.Format == document.ZPL || j.Format == document.EPL
	misfit := slices.ContainsFunc(warnings, func(w ticket.Warning) bool { return w.Code == ticket.Flaw+"label-size" })
	if !inDots || misfit || p.Edition < queue.TextEdition || len(p.Devices) == 0 {
		return 0
	}
	dpi := p.Devices[0].Drawing.DPI
	if slices.ContainsFunc(p.Devices, func(d Device) bool { return !d.Drawing.Roll() || d.guessesDPI || d.Drawing.DPI != dpi }) {
		return 0
	}
	return uint32(dpi)
}

// frames reports whether the device gets PJL before each document.
func (d Device) frames() bool { return d.pjl }
