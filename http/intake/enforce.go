package intake

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"printq/printer/ticket"
)

// Allowed reports whether the printer's limits allow a value of an option, and returns it as they spell it.
func (p *Printer) Allowed(name, value string) (string, bool) {
	if p.Limits.Allows(name, value) {
		return value, true
	}
	for _, offered := range p.Limits.Offers[name] {
		if name == ticket.Media && ticket.SameSize(offered, value) {
			return offered, true
		}
	}
	return value, false
}

// enforceDefaults gives each enforced option a default that is offered. Without one, the device would use its own.
func (p *Printer) enforceDefaults() {
	for name, offered := range p.Limits.Offers {
		value, ok := p.Allowed(name, p.Defaults[name])
		if !ok {
			value = offered[0]
		}
		p.Defaults[name] = value
	}
}

// enforce keeps a job within the printer's limits. A value that is not offered is refused if the sender has named it and sees the
// refusal, and is otherwise replaced by the default. Too many copies are always refused: fewer would pass for success.
func (j *Job) enforce() error {
	p := j.printer
	if most := p.Limits.Copies; most != 0 && j.Copies > most {
		return invalid("the most copies that printer %s allows is %d, and the job has %d", p.Name, most, j.Copies)
	}
	if len(p.Limits.Offers) == 0 { // most printers
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(p.Limits.Offers)) {
		value, ok := p.Allowed(name, j.Options[name])
		switch {
		case ok:
			j.Options[name] = value
			continue
		case value == "" || value == "auto": // left to the printer
		case j.request.Strict && j.request.Options[name] == value:
			return p.notOffered(name, value)
		default:
			message := fmt.Sprintf("%s is ignored: %v", name, p.notOffered(name, value))
			j.Warnings = append(j.Warnings, ticket.Warning{Option: name, Code: ticket.Ignored, Message: message})
		}
		j.Options[name] = p.Defaults[name]
		delete(j.wanted, name)
	}
	return nil
}

func (p *Printer) notOffered(name, value string) error {
	return invalid("printer %s allows only %s=%.200s, not %.64q", p.Name, name, strings.Join(p.Limits.Offers[name], ","), value)
}
