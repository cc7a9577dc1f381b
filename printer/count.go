package printer

import (
	"context"
	"errors"
	"fmt"
	"io"

	"printq/internal/ticket"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/failure"
)

// An inspection is what CountPages needs to know of the device.
type inspection struct {
	drawing *device.Drawing // also for a text that turns out to need rendering
	formats []string
	spools  bool
	text    textMode
	patient bool // if the renderer fails, the inspection is tried again
}

// patientTries is how often an inspection is tried, in about six seconds, before it does without the renderer. A device that
// reads a document itself must not wait forever for one.
const patientTries = 6

// refuses reports whether an error of the renderer is its last word about a document.
func (i *inspection) refuses(err error) bool {
	code, ok := errors.AsType[failure.Code](err)
	return ok && (code != failure.Broken || !i.patient)
}

// inspect reads a document before it prints. It returns how many pages it has, or 0 if it is to stay as it is, and warnings
// about its content.
func (r *documentReader) inspect(ctx context.Context, d *Driver, op *Operation) (int, []ticket.Warning, error) {
	if err := r.open(ctx, d, op); err != nil {
		return 0, nil, err
	}
	if splitsGroups(op.Work) {
		warnings, err := r.cutWarnings(op.Work)
		return 0, warnings, err
	}
	if op.Work.Format == document.OctetStream {
		warnings, err := r.checkReadable(op)
		return 0, warnings, err
	}
	if document.Canonical(op.Work.Format) == document.Text && op.inspection.drawing.Format == "" {
		warnings, err := unrenderedWarnings(r.document)
		return 0, warnings, err
	}
	pages, err := r.countPages(ctx, op)
	if unread, is := errors.AsType[unreadPDF](err); is {
		warnings, err := r.judge(unread.Code)
		return 0, warnings, err
	}
	if err != nil || pages == 0 {
		return 0, nil, err
	}
	planned := op.withPlan(pages)
	switch {
	case planned.Work.Units == 0:
		return 0, nil, failure.NoPage
	case planned.Drawing == nil && checksPDF(op):
		warnings, err := r.checkEnd()
		return pages, warnings, err
	case planned.Drawing == nil:
		return pages, nil, nil
	}
	warnings, err := r.review(ctx, planned)
	return pages, warnings, err
}

// checkReadable refuses bytes that the device surely cannot read, and warns if it may not. Its language may not have been
// known when they arrived.
func (r *documentReader) checkReadable(op *Operation) ([]ticket.Warning, error) {
	hints := document.Hints{Edition: op.Work.Edition, Speaks: op.inspection.formats}
	_, found, err := document.Read(io.NewSectionReader(r.document, 0, r.document.Size()), hints, func(io.Reader) (any, error) { return nil, nil })
	if errors.Is(err, document.ErrUnreadable) {
		return nil, fmt.Errorf("%w: %w", device.ErrFormat, err)
	}
	if found.Format == document.Text { // only the type that its sender declared has shown its language
		return withCode(op.Work, ticket.Content), err
	}
	return ticket.Unconfirmed(found), err
}

// countPages returns how many pages the document has, or 0 if it is to stay as it is.
func (r *documentReader) countPages(ctx context.Context, op *Operation) (int, error) {
	readsItself, isText := op.Drawing == nil, document.Canonical(op.Work.Format) == document.Text
	if r.drawn == nil || readsItself && isText && printsAsIs(r.document, op.Layout, op.inspection.text) {
		return 0, nil
	}
	pages, err := r.drawn.Pages(ctx)
	if code, _ := errors.AsType[failure.Code](err); readsItself && op.inspection.refuses(err) && checksPDF(op) {
		return 0, unreadPDF{code}
	}
	if readsItself && (op.inspection.refuses(err) && (!isText || op.Work.Edition == 0) || err == nil && !isText && op.Work.Pages != 0 && pages != op.Work.Pages) {
		return 0, nil // the device may read it differently
	}
	return pages, err
}

// withPlan returns the operation as it would be once the log has a plan for that many pages.
func (op *Operation) withPlan(pages int) *Operation {
	planned, w := *op, *op.Work
	sheets := w.Plan(pages)
	w.Sheets, w.Pages, w.Units, w.Layout, w.Selects = &sheets, pages, sheets.Count(), op.Layout, false
	planned.Work = &w
	if document.Canonical(w.Format) == document.Text {
		planned.Drawing = op.inspection.drawing
	}
	return &planned
}

// review checks a document whose pages are rendered.
func (r *documentReader) review(ctx context.Context, op *Operation) (warnings []ticket.Warning, err error) {
	unscannable, incomplete, err := r.drawn.Inspect(ctx)
	if err == nil && op.DrawAll {
		err = r.drawAll(ctx, op)
	}
	if err != nil || op.Work.Edition == 0 {
		return nil, err
	}
	if document.Canonical(op.Work.Format) == document.Text {
		if warnings, err = r.textWarnings(ctx, op); err != nil {
			return nil, err
		}
	}
	if unscannable != "" {
		warnings = append(warnings, ticket.Warning{Code: ticket.Content + "font-replaced", Message: fmt.Sprintf(
			"the barcode or cheque font %q is not embedded, so it prints as ordinary characters that do not scan: embed it in the PDF", unscannable)})
	}
	if incomplete != 0 {
		warnings = append(warnings, leftOutWarning(op.Work, incomplete))
	}
	layout, err := r.layoutWarnings(ctx, op)
	return append(warnings, layout...), err
}

// drawAll draws all sheets and keeps none. If one of them cannot be drawn, nothing of the document is printed.
func (r *documentReader) drawAll(ctx context.Context, op *Operation) error {
	for n := range op.Work.Units {
		if wait.Closed(op.stop) { // the job has been canceled or held
			return nil
		}
		if err := r.writeUnit(ctx, op, n+1, io.Discard); err != nil {
			return err
		}
	}
	return nil
}
