package lpd

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"printq/http/intake"
	"printq/printer/ticket"
)

// option reads a line that says how all files are printed. Other lines, such as the fonts of troff, matter only to a banner or
// a filter, which has a warning of its own.
func (c *control) option(code byte, value string) {
	switch r := &c.request; {
	case code == 'W' && value != "0":
		r.Try(ticket.Columns, value)
	case code == 'I' && value != "0":
		r.Ignore("indent", errors.New("printq does not indent text"))
	case code == 'L':
		r.Ignore(ticket.JobSheets, errors.New("printq prints no banner page for LPD; lpr -h asks for none"))
	case code == 'M':
		r.Ignore("mail", errors.New("printq sends no mail"))
	case code == 'Z', code == 'O': // of LPRng and Solaris
		for _, option := range ticket.LPDList.Split(value) {
			name, typed, _ := strings.Cut(option, "=")
			r.Try(name, typed)
		}
		for _, o := range r.Options.List() {
			if ticket.PrecedesDocument(o.Name) { // the document may have been read already
				delete(r.Options, o.Name)
				r.Ignore(o.Name, errors.New("over LPD it can only be a default of the printer"))
			}
		}
	}
}

// requestFor returns how a file is to be printed.
func (c *control) requestFor(p printed) *intake.Request {
	r := &intake.Request{Options: maps.Clone(c.request.Options), Warnings: slices.Clone(c.request.Warnings), PIN: c.request.PIN}
	switch p.filter {
	case 'f', 'l', 'o': // l should mean raw, but CUPS and Windows send it for every file
	case 'r':
		r.Try(ticket.CarriageControl, "asa")
	case 'p':
		r.Ignore("filter", errors.New("printq does not add the page headings of pr"))
	default:
		r.Ignore("filter", fmt.Errorf("printq does not have LPD's filter %c, and detects the format instead", p.filter))
	}
	return r
}
