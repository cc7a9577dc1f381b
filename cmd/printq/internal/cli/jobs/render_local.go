package jobs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/printer"
	formats "printq/printer/document"
	"printq/printer/preview"
	"printq/printer/profile"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/text"
	"printq/printer/ticket"
	"printq/queue"
)

// officePrinter stands in if no printer is named. A preview connects to no device.
const officePrinter = "socket://office.invalid?speaks=ps&color=on"

// previewHere renders a document without a server.
func previewHere(ctx context.Context, a *cli.App, doc *document, f *renderFlags) (*api.Preview, error) {
	if doc.size == 0 {
		return nil, errors.New("the document is empty")
	}
	edition := queue.Edition(queue.Version)
	office := &queue.Device{Uri: officePrinter}
	read := func(speaks []string) (formats.Found, error) {
		hints := formats.Hints{Edition: edition, Declared: f.format, Charset: f.options[ticket.Charset], Speaks: speaks}
		_, found, err := formats.Read(doc.open(), hints, func(r io.Reader) (int64, error) { return io.Copy(io.Discard, r) })
		return found, err
	}
	found, err := read(profile.State(office).Formats)
	if errors.Is(err, formats.ErrUnreadable) || err == nil && !slices.Contains(ticket.Renderable, found.Format) {
		if found, err = read(nil); err == nil && (preview.SketchKind(found.Format) == "" || f.onSheet()) {
			err = fmt.Errorf("%w, or name its printer with -p", failure.Unknown)
		}
	}
	if err != nil {
		return nil, err
	}
	r, err := newRenderer(a)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if preview.SketchKind(found.Format) != "" {
		return drawSketch(ctx, r, doc, found, f)
	}
	if !f.onSheet() {
		d := r.Document(doc.file, doc.size)
		d.Format, d.Paper = found.Format, text.A4
		d.Paper.Edition = 1
		return drawPage(ctx, d, f)
	}
	f.options.BindBooklet()
	q := preview.Request{
		Device: office, Document: io.NewSectionReader(doc.file, 0, doc.size),
		Work:  queue.Work{Edition: edition, Format: found.Format, Options: f.options, Pages: int(found.Pages), Units: 1, Copies: 1},
		Sheet: f.page, Side: f.side(), Width: cmp.Or(f.width, preview.DefaultWidth),
	}
	result, err := printer.Preview(ctx, r, q)
	if err != nil {
		return nil, err
	}
	p := &api.Preview{
		Format: found.Format, Pages: result.Pages, Sheets: result.Sheets, Sides: result.Sides, Failure: result.Failure,
		PNG: result.PNG, Note: result.Note, Width: result.Width, Height: result.Height,
	}
	for _, w := range result.Warnings {
		p.Warnings = append(p.Warnings, api.Warning(w))
	}
	return p, nil
}

func newRenderer(a *cli.App) (*render.Renderer, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	cache = filepath.Join(cache, "printq", "renderer")
	if _, err := os.Stat(cache); errors.Is(err, fs.ErrNotExist) {
		a.Hint("Preparing to render pages. This takes some seconds, and only once.")
	}
	return render.NewOwn(cache, slog.New(slog.NewTextHandler(a.Stderr, nil)))
}

// drawSketch returns the approximate preview of a label or receipt.
func drawSketch(ctx context.Context, r *render.Renderer, doc *document, found formats.Found, f *renderFlags) (*api.Preview, error) {
	q := preview.SketchRequest{Format: found.Format, Piece: f.page, Fit: image.Pt(f.width, 0)}
	if f.hasDPI {
		q.Media.DPI = f.dpi
	}
	s, err := r.Sketch(ctx, doc.file, doc.size, q)
	return &api.Preview{Format: found.Format, Sheets: cmp.Or(s.Pieces, int(found.Pages)), PNG: s.PNG, Note: preview.SketchNote(found.Format)}, err
}

// drawPage returns a preview that has nothing but the picture of a page.
func drawPage(ctx context.Context, d *render.Document, f *renderFlags) (*api.Preview, error) {
	pages, err := d.Pages(ctx)
	if err != nil {
		return nil, err
	}
	if f.page > pages {
		return nil, fmt.Errorf("there is no page %d: the last one is %d", f.page, pages)
	}
	look := render.Look{DPI: f.dpi}
	if f.width != 0 {
		look = render.Look{Fit: image.Pt(f.width, 0)}
	}
	picture, err := d.Draw(ctx, f.page, look)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = png.Encode(&b, picture)
	return &api.Preview{PNG: b.Bytes()}, err
}
