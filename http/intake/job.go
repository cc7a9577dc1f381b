package intake

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
	"printq/queue"
)

// A Job is what becomes of a request and its document.
type Job struct {
	// Info counts only the selected pages if Selects is set.
	document.Info
	Selects  bool
	Copies   uint32
	Options  ticket.Options
	Warnings []ticket.Warning
	// Unmet are the request's options that are not carried out, apart from those that the printer offers.
	Unmet ticket.Options

	printer  *Printer
	request  *Request
	document *Document
	wanted   ticket.Options // by the request or by the document, as opposed to defaults
}

// Decide merges the options of the request, of the document's PJL header and of the printer, in this order of rank, and
// settles what nobody would carry out. Its errors are queue.ErrInvalid and r.Refused.
func (p *Printer) Decide(r *Request, d *Document) (*Job, error) {
	if r.Refused != nil {
		return nil, r.Refused
	}
	if r.PIN || pjlAsksForPIN(d.Settings) {
		return nil, ErrPIN
	}
	j := &Job{Info: d.Info, Copies: max(r.Copies, 1), printer: p, request: r, document: d}
	j.Warnings = slices.Concat(ticket.Flaws(d.Found), r.Warnings, ticket.Unconfirmed(d.Found), p.labelWarnings(r, d.Found))
	j.Warnings = append(j.Warnings, ticket.RepeatedSerials(j.Copies, d.Found)...)
	if !r.Resubmitted || len(d.Settings) == 0 { // otherwise its copies are those of the PJL header
		j.Warnings = append(j.Warnings, ticket.MultipliedCopies(r.Copies, d.Format, d.beginning())...)
	}
	if len(r.Options)+len(p.Defaults)+len(d.Settings) == 0 && r.implied().isEmpty() && !d.TextOnly { // most jobs
		return j, j.enforce()
	}
	if err := j.merge(); err != nil {
		return j, err
	}
	if err := j.enforce(); err != nil || len(j.Options) == 0 {
		return j, err
	}
	if err := j.bindBooklet(); err != nil {
		return nil, err
	}
	if err := j.selectPages(); err != nil {
		return nil, err
	}
	j.Units = document.Units(j.Format, j.Options[ticket.Sides], j.Units)
	return j, j.settle()
}

func invalid(format string, args ...any) error {
	return refusal{queue.ErrInvalid, fmt.Sprintf(format, args...)}
}

func (j *Job) merge() error {
	p, r := j.printer, j.request
	header, copies, warnings := ticket.FromPJL(j.document.Settings, j.Format)
	if r.Resubmitted || j.document.TextOnly {
		header, copies = ticket.Options{}, 1
	}
	if copies > queue.MaxCopies/int(j.Copies) {
		return invalid("the PJL header asks for %d copies: a job can have at most %d in all", copies, queue.MaxCopies)
	}
	j.Copies = j.Copies * uint32(copies)
	j.Warnings = append(j.Warnings, warnings...)
	j.wanted = header
	j.Options = ticket.Options{}
	implied := r.implied()
	maps.Copy(j.Options, p.Defaults)
	maps.Copy(j.wanted, implied.Options)
	if j.Format == document.Text {
		j.Warnings = append(j.Warnings, implied.Warnings...)
	}
	for name, value := range r.Options {
		if value == r.Usual[name] {
			j.Options[name] = value
			delete(j.wanted, name)
		} else {
			j.wanted[name] = value
		}
	}
	maps.Copy(j.Options, j.wanted)
	j.warnOfUnusedCharset()
	if j.Format != document.Text || r.IsUTF8 || p.speaks == nil && j.Options[ticket.Charset] != r.Options[ticket.Charset] && isPlain(j.document.Inline) {
		delete(j.Options, ticket.Charset)
	}
	j.mergeTextOnly()
	return j.mergeTill()
}

// warnOfUnusedCharset warns if the request names a code page for a label or receipt that has letters beyond ASCII.
func (j *Job) warnOfUnusedCharset() {
	name, paper := j.request.Options[ticket.Charset], language.Of(j.Format).Paper
	hasLetters := slices.ContainsFunc(j.document.beginning(), func(b byte) bool { return b >= utf8.RuneSelf })
	if name != "" && name != "utf-8" && name != "us-ascii" && (paper == language.Labels || paper == language.Receipts) && hasLetters && !j.request.Recoded {
		j.Warnings = append(j.Warnings, ticket.Warning{Option: ticket.Charset, Code: ticket.Ignored, Message: ticket.Charset +
			" is ignored: this document must select its code page with a command of the printer's language"})
	}
}

// mergeTextOnly leaves the option text-only on a job only if its document was read that way. The option then overrides raw.
func (j *Job) mergeTextOnly() {
	ignore := func(name, why string) {
		j.Warnings = append(j.Warnings, ticket.Warning{Option: name, Code: ticket.Ignored, Message: name + " is ignored: " + why})
	}
	switch {
	case j.document.TextOnly:
		if j.wanted.Asks(ticket.Raw) {
			ignore(ticket.Raw, "the job has the option text-only: to send printer commands, also set text-only=false")
		}
		j.Options[ticket.TextOnly] = "true"
		delete(j.Options, ticket.Raw)
	case j.Options.Asks(ticket.TextOnly):
		ignore(ticket.TextOnly, "it must be set before the document arrives")
		delete(j.Options, ticket.TextOnly)
	}
}

// isPlain reports whether a text reads the same in all code pages.
func isPlain(text []byte) bool {
	return len(text) > 0 && !slices.ContainsFunc(text, func(b byte) bool { return b > '~' || b == 0 || b == 0x1b })
}

// selectPages counts the selected pages of a document whose units are pages. A job that reorders them selects them, too.
func (j *Job) selectPages() error {
	selecting := slices.DeleteFunc([]string{ticket.PageRanges, ticket.PageSet}, func(name string) bool { return !j.Options.Asks(name) })
	reorders := j.document.Separable && (j.Options.Asks(ticket.PageDelivery) || j.Options.Asks(ticket.Collate) && j.Copies > 1)
	if len(selecting) == 0 && !reorders || j.Format == document.PDF {
		return nil
	}
	pages := int(j.Pages)
	if j.document.Separable {
		pages = int(j.Units)
	}
	// A text may get more pages when it is rendered, and a booklet gets blank ones.
	certain := pages > 0 && (j.Format != document.Text && !j.Options.Asks(ticket.Booklet) || !slices.ContainsFunc(j.printer.Devices, Device.mayRender))
	switch n := queue.Selection(pages, j.Options.Value).Count(); {
	case n == 0 && j.getsBlankBack(pages):
	case n == 0 && certain:
		return invalid("%s selects no page: the document has %d", strings.Join(selecting, " with "), pages)
	case n > 0 && j.document.Separable:
		j.Selects = true
		j.Units = uint32(n)
		j.Pages = min(j.Pages, uint32(n))
		j.warnOfMissingBack(pages)
	case n == pages && certain && !j.Options.Asks(ticket.Booklet):
		for _, name := range selecting {
			delete(j.Options, name)
		}
	}
	return nil
}

// getsBlankBack reports whether every device can be sent a rendered blank page, for a document that has no even one.
func (j *Job) getsBlankBack(pages int) bool {
	return j.Options.Asks(ticket.PageSet) && !j.Options.Asks(ticket.Raw) && slices.Contains(ticket.Renderable, j.Format) &&
		queue.NewSheets(pages, j.Options.Value).Count() > 0 && !slices.ContainsFunc(j.printer.Devices, func(d Device) bool { return !d.mayRender() })
}

// warnOfMissingBack warns if the even pages of PostScript are one fewer than the odd ones. printq cannot add a blank page to it.
func (j *Job) warnOfMissingBack(pages int) {
	if j.Format != document.PostScript || j.Options[ticket.PageSet] != "even" {
		return
	}
	if all := queue.Selection(pages, ticket.Options{ticket.PageRanges: j.Options[ticket.PageRanges]}.Value).Count(); all%2 == 1 {
		j.Warnings = append(j.Warnings, ticket.Warning{
			Option: ticket.PageSet, Code: ticket.Flaw + "no-last-back",
			Message: "no blank page is added for the back of the last odd page: for manual duplex, leave that sheet out",
		})
	}
}

// bindBooklet sets the sides of a booklet, unless there will be none.
func (j *Job) bindBooklet() error {
	folds := func(d Device) bool { return d.mayRender() || d.Stores && j.Format == document.PDF }
	if j.Options.Asks(ticket.Booklet) && !j.Options.Asks(ticket.Raw) && slices.Contains(ticket.Renderable, j.Format) && slices.ContainsFunc(j.printer.Devices, folds) {
		j.Options.BindBooklet()
		j.wanted[ticket.Sides] = j.Options[ticket.Sides]
		if !j.printer.Limits.Allows(ticket.Sides, j.Options[ticket.Sides]) {
			return invalid("a booklet cannot be printed: %v", j.printer.notOffered(ticket.Sides, j.Options[ticket.Sides]))
		}
	}
	return nil
}

func (d Device) mayRender() bool { return d.Renders || d.unheard }
