package intake

import (
	"slices"

	"printq/printer/ticket"
)

// cuts has the value of the option cut for the values of finishings: none, trim, trim-after-pages and trim-after-copies.
var cuts = map[string]string{"3": "none", "11": "copy", "60": "page", "62": "copy"}

// cutFor returns the value of cut that an option stands for. It is empty unless the option is finishings and all devices print receipts.
func (p *Printer) cutFor(name, value string) string {
	cut := cuts[value]
	lacks := func(d Device) bool { return !d.Carries(ticket.Rendered, ticket.Cut, cut) }
	if name != ticket.Finishings || cut == "" || len(p.Devices) == 0 || slices.ContainsFunc(p.Devices, lacks) {
		return ""
	}
	return cut
}

// mergeTill settles the options for the cut and the cash drawer.
func (j *Job) mergeTill() error {
	p, r := j.printer, j.request
	// A driverless CUPS queue sends finishings=none with every job, whatever default the printer advertises.
	meant := r.Options.Asks(ticket.Finishings) || r.Strict || r.Fidelity
	if cut := p.cutFor(ticket.Finishings, r.Options[ticket.Finishings]); cut != "" && meant && slices.Contains(ticket.Renderable, j.Format) && !j.Options.Asks(ticket.Raw) {
		delete(j.Options, ticket.Finishings)
		if r.Options[ticket.Cut] == "" {
			j.Options[ticket.Cut] = cut
		}
	}
	if r.Resubmitted || r.TestPage {
		delete(j.Options, ticket.CashDrawer)
	}
	if r.Strict && r.Options.Asks(ticket.CashDrawer) && p.pool { // otherwise the queue drops the pulse, with a warning
		return invalid("printer %s is a pool, so %s could open the drawer of another till: add a printer for each till", p.Name, ticket.CashDrawer)
	}
	return nil
}
