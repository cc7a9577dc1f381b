package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/printer/render/failure"
	"printq/queue"
)

// picture answers with a picture of a page. Callers who may read the document may see it. If the page is in doubt, so may those
// who have to say whether it came out.
func (h *Handler) picture(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "why", "width", "unit", "piece")
	width := q.Number("width", 1, 2000, 0)
	return h.showPage(w, r, q, func(p openPage) error {
		png, approximate, err := h.draw(r.Context(), p, int(width))
		if code, ok := errors.AsType[failure.Code](err); ok && code != failure.NoPage && code != failure.Broken {
			return fmt.Errorf("%w: %w", call.ErrNoPicture, err)
		} else if err != nil {
			return err
		}
		if approximate != "" {
			w.Header().Set(api.HeaderApproximate, approximate)
		}
		w.Send(nethttp.StatusOK, "image/png", png)
		return nil
	})
}

// labelFields answers with the texts of a ZPL label, to those who may see its picture.
func (h *Handler) labelFields(w *call.Response, r *nethttp.Request) error {
	return h.showPage(w, r, call.ParseQuery(r, "consistency", "why", "unit", "piece"), func(p openPage) error {
		job := p.job
		switch {
		case job.Format != document.ZPL:
			return call.Invalid("only ZPL labels have fields, and this document is %s", job.Format)
		case p.number > int(job.Units):
			return failure.NoPage
		}
		fields, rotation, err := document.LabelFields(job.Edition, p.doc, documentPage(job, p.number))
		if err != nil {
			return err
		}
		return w.JSON(nethttp.StatusOK, api.LabelFields{Fields: append([]string{}, fields...), Rotation: rotation})
	})
}

// An openPage is a page that the caller may see.
type openPage struct {
	job    *node.JobStatus
	doc    io.ReadSeeker
	number int
	piece  int // which of the page's labels or receipts the request names, from 1; 0: none
}

func (p openPage) stored() document.Stored {
	d := document.Stored{SHA256: p.job.Sha256, Size: int64(p.job.Bytes), File: readerAt{p.doc}}
	if p.job.Edition > 0 {
		d.Format = p.job.Format
	}
	return d
}

// showPage opens the document for the page that the path names, if the caller may see that page, and lets show answer.
func (h *Handler) showPage(w *call.Response, r *nethttp.Request, q *call.Query, show func(openPage) error) error {
	why := q.Text("why")
	isUnit := q.Flag("unit")
	piece := q.Number("piece", 1, math.MaxInt32, 0)
	page, err := call.ParseNumber("the page", r.PathValue("page"), 1, 1<<31-1)
	if err != nil {
		return err
	}
	job, err := h.FindJob(w, r, q)
	if err != nil {
		return err
	}
	if piece != 0 {
		page, isUnit = uint64(queue.UnitWith(job.Job, uint32(piece))), true
		piece = uint64(queue.PieceInUnit(job.Job, uint32(piece)))
	}
	if isUnit {
		if page = uint64(firstPageOf(job, page)); page == 0 {
			return call.AboutJob(job.Id, failure.NoPage)
		}
	}
	doc, err := h.openDocument(access.OfPage(access.Because(r.Context(), why), int(page)), job)
	if err != nil {
		return err
	}
	defer doc.Close()
	w.Header().Set("Cache-Control", "private, no-cache")
	if err := show(openPage{job, doc, int(page), int(piece)}); err != nil {
		return call.AboutJob(job.Id, err)
	}
	return nil
}

// draw returns the picture of a page, and the kind of sketch if it is one. A width of 0 selects the default.
func (h *Handler) draw(ctx context.Context, p openPage, width int) (png []byte, kind string, err error) {
	if h.pictures == nil {
		return nil, "", fmt.Errorf("%w: this member renders none", call.ErrNoPicture)
	}
	kind = preview.SketchKind(p.job.Format)
	if kind != "" {
		png, err = h.drawSketch(ctx, p, cmp.Or(width, preview.DefaultWidth))
		return png, kind, err
	}
	page := documentPage(p.job, p.number)
	if page == 0 {
		return nil, "", failure.NoPage
	}
	png, err = h.pictures.Page(ctx, p.stored(), p.job.Layout, page, cmp.Or(width, 800))
	return png, "", err
}

// documentPage returns the document's number for a page of a job, or 0. A job that selects units numbers only those.
func documentPage(job *node.JobStatus, page int) int {
	if !job.Selects {
		return page
	}
	return queue.SelectionOf(job.Job, math.MaxInt32).Page(page)
}

// firstPageOf returns the first page on a unit, which counts over all copies, or 0.
func firstPageOf(job *node.JobStatus, unit uint64) int {
	if unit > uint64(job.Units)*uint64(job.Copies) {
		return 0
	}
	if job.Units == 1 && job.Pages == 0 { // its pages are not counted, as in EPL
		return 1
	}
	sheets := queue.SheetsOf(job.Job)
	return sheets.Page(sheets.At(int(unit)))
}

// A readerAt reads a document for one goroutine.
type readerAt struct{ io.ReadSeeker }

func (r readerAt) ReadAt(p []byte, off int64) (int, error) {
	if _, err := r.Seek(off, io.SeekStart); err != nil {
		return 0, err
	}
	return io.ReadFull(r, p)
}
