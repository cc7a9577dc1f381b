package printer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/collate"
	"printq/printer/render"
	"printq/queue"
)

// errUnits means that the document has more or fewer units than the log says.
var errUnits = errors.New("document has other units than were counted")

// errOptions means that the device's language has no command for what the job asks for, such as a paper source.
var errOptions = errors.New("the job's options cannot be carried out")

// A unitError says why there is no unit to send: the document cannot be read, or the unit cannot be drawn or stored.
type unitError struct{ error }

func (e unitError) Unwrap() error { return e.error }

// A documentReader reads the units of the document that is being printed: parts of its bytes, which are found one after
// another, or pages that are made for the device.
type documentReader struct {
	job      uint64
	document Document // nil: none is open
	units    *document.Splitter
	number   int // of span within the copy, from 1; 0: none was read
	span     document.Span

	drawn   *render.Document // nil: its pages cannot be drawn
	layout  string           // of drawn
	drawer  *drawer          // of units; nil: none were made
	drawing device.Drawing   // of drawer
	extract *drawer          // of one unit, a document of all pages that are left; nil: none was made
}

func (r *documentReader) close() {
	r.drawer.close()
	r.extract.close()
	if r.document != nil {
		_ = r.document.Close() // it was only read
	}
	*r = documentReader{}
}

func (r *documentReader) open(ctx context.Context, d *Driver, op *Operation) error {
	w := op.Work
	if r.document != nil && r.job == w.Job && r.layout == op.Layout {
		return nil
	}
	r.close()
	paper, err := paperOf(op.Layout)
	if err != nil {
		return err
	}
	document, err := d.log.Document(ctx, w)
	if err != nil {
		return fmt.Errorf("document of job %d: %w", w.Job, err)
	}
	r.job, r.document, r.layout = w.Job, document, op.Layout
	if d.options.Renderer != nil && draws(w.Format) {
		r.drawn = d.options.Renderer.Document(document, document.Size())
		r.drawn.Paper = paper
	}
	return nil
}

// fill sets the format, size and body of the operation's unit.
func (r *documentReader) fill(ctx context.Context, d *Driver, op *Operation, u *device.Unit) error {
	w := op.Work
	if err := r.open(ctx, d, op); err != nil {
		return err
	}
	u.Ext, u.Format = document.Ext(op.format()), document.Canonical(op.format())
	if !op.makesUnits() {
		err := r.seek(w, op.Number)
		u.Size, u.Body = r.span.Size(), r.span.Reader(r.document)
		return err
	}
	piece, err := r.makeUnit(ctx, d, op, (u.Copy-1)*w.Units+u.Page)
	if err == nil && op.Drawing != nil {
		var f *device.Frame
		if f, err = frame(op.Drawing, w, 1); err == nil {
			piece = piece.Within(f, true, true)
		}
	}
	u.Size, u.Body = piece.Size, piece.Body
	return err
}

// piece returns a unit, numbered from 1 over all copies, for a device that takes several units in one request. Rule
// R6 holds for each.
func (r *documentReader) piece(ctx context.Context, d *Driver, op *Operation, number int) (device.Piece, error) {
	w := op.Work
	if err := r.open(ctx, d, op); err != nil {
		return device.Piece{}, err
	}
	if op.makesUnits() {
		piece, err := r.makeUnit(ctx, d, op, number)
		return piece, cmp.Or(err, d.checkLeads(ctx, op))
	}
	if err := r.seek(w, (number-1)%w.Units+1); err != nil {
		return device.Piece{}, err
	}
	if err := d.checkLeads(ctx, op); err != nil {
		return device.Piece{}, err
	}
	size, body, err := document.Ended(w.Format, r.span, r.document)
	return device.Piece{Size: size, Body: body}, err
}

// rest returns what follows the first Start units of a job as one document, and how many copies of it to print. If
// the job goes on in the middle of a copy, or the device cannot make the copies, the document holds every copy's
// units.
func (r *documentReader) rest(ctx context.Context, d *Driver, op *Operation) (device.Piece, int, error) {
	w := op.Work
	if err := r.open(ctx, d, op); err != nil {
		return device.Piece{}, 0, err
	}
	if err := d.checkLeads(ctx, op); err != nil {
		return device.Piece{}, 0, err
	}
	copies, last := 1, w.Units*w.Copies
	whole := w.Start%w.Units == 0 && !op.ExpandCopies
	if whole {
		copies, last = w.Copies-w.Start/w.Units, w.Start+w.Units
	}
	switch {
	case op.Drawing != nil:
		piece, err := r.drawRest(ctx, d, op, last)
		return piece, copies, err
	case w.Sheets != nil && !(whole && w.Sheets.All()):
		piece, err := r.extractRest(ctx, d, op, last)
		return piece, copies, err
	case whole:
		size := r.document.Size()
		return device.Piece{Size: size, Body: io.NewSectionReader(r.document, 0, size)}, copies, nil
	case collate.Needed(w.Format):
		return device.Piece{Size: -1, Body: r.collated(ctx, w, last)}, copies, nil
	}
	if !document.Joins(w.Format, w.Units) {
		return device.Piece{}, 0, fmt.Errorf("%w: it makes no copies, and %s cannot be joined: submit the document once for each copy",
			device.ErrFormat, w.Format)
	}
	var spans []document.Span
	for n := w.Start; n < last; n++ {
		if err := r.seek(w, n%w.Units+1); err != nil {
			return device.Piece{}, 0, err
		}
		spans = append(spans, r.span)
	}
	size, body, err := document.Join(w.Format, spans, r.document)
	return device.Piece{Size: size, Body: body}, copies, err
}

// collated returns the units from Start to last as one document, which is assembled while it is read.
func (r *documentReader) collated(ctx context.Context, w *queue.Work, last int) io.Reader {
	number := w.Start
	next := func(context.Context) (device.Piece, error) {
		err := r.seek(w, number%w.Units+1)
		number++
		return device.Piece{Size: r.span.Size(), Body: r.span.Reader(r.document)}, err
	}
	if !collate.IsRaster(w.Format) {
		return device.Join(ctx, last-w.Start, next)
	}
	return collate.Raster(ctx, device.Job{Format: w.Format, Options: w.Options, Units: w.Units, Pages: w.Pages}, w.Start, last, next)
}

// seek reads up to the unit with that number within a copy. The document must have exactly the units that the log
// counted, so that none is left out or invented.
func (r *documentReader) seek(w *queue.Work, number int) error {
	if r.units == nil || number < r.number {
		r.units, r.number = document.Split(w.Format, w.Units, r.document, r.document.Size()), 0
	}
	for r.number < number {
		if err := r.next(w.Units); err != nil {
			return fmt.Errorf("document of job %d: %w", w.Job, err)
		}
	}
	return nil
}

// next reads the next unit of a copy with that many units.
func (r *documentReader) next(units int) error {
	span, err := r.units.Next()
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: there is no unit %d", errUnits, r.number+1)
	}
	if err == nil && r.number+1 == units {
		err = r.checkEnd(units)
	}
	if err != nil {
		r.units = nil
		return err
	}
	r.span = span
	r.number++
	return nil
}

// checkEnd returns an error unless all units were read.
func (r *documentReader) checkEnd(units int) error {
	switch _, err := r.units.Next(); {
	case err == nil:
		return fmt.Errorf("%w: more than %d", errUnits, units)
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}
