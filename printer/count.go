package printer

import (
	"context"
	"errors"
	"io"

	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/queue"
)

// countPages returns how many pages the document has, or 0 if it is to stay as it is.
func (r *documentReader) countPages(ctx context.Context, d *Driver, op *Operation) (int, error) {
	if err := r.open(ctx, d, op); err != nil || r.drawn == nil {
		return 0, err
	}
	readsItself, isText := op.Drawing == nil, document.Canonical(op.Work.Format) == document.Text
	if readsItself && isText && !rearranged(op.Work.Options) && printsAsIs(r.document, op.Work) {
		return 0, nil
	}
	pages, err := r.drawn.Pages(ctx)
	if err == nil && isText {
		err = r.drawn.CheckFonts(ctx)
	}
	var refused failure.Code
	if readsItself && (errors.As(err, &refused) || err == nil && !isText && op.Work.Pages != 0 && pages != op.Work.Pages) {
		return 0, nil // the device may read it differently
	}
	option := func(name string) string { return op.Work.Options[name] }
	sheets := queue.NewSheets(pages, option)
	switch {
	case err != nil:
		return 0, err
	case sheets.Count() == 0:
		return 0, failure.NoPage
	case op.DrawAll:
		return pages, r.drawAll(ctx, op, sheets)
	}
	return pages, nil
}

// drawAll draws all sheets and keeps none. If one of them cannot be drawn, nothing of the document is printed.
func (r *documentReader) drawAll(ctx context.Context, op *Operation, sheets queue.Sheets) error {
	w := *op.Work
	w.Sheets, w.Units = &sheets, sheets.Count()
	for n := range w.Units {
		select {
		case <-op.stop: // the job has been canceled or held
			return nil
		default:
		}
		if err := r.drawn.Print(ctx, sheet(op.Drawing, &w, sheets.On(n+1)), io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// rearranged reports whether a job selects pages, or puts several on a side.
func rearranged(options map[string]string) bool {
	return options["page-ranges"] != "" || options["number-up"] != "" && options["number-up"] != "1"
}
