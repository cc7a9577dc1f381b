package submit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	nethttp "net/http"
	"net/url"
	"os"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/internal/wait"
	"printq/node"
	"printq/printer/preview"
	"printq/queue"
)

// The limits of previews.
const (
	MaxPreviews     = 8 // that arrive, wait or are rendered; half of them for one caller
	maxPreviewBytes = 64 << 20
	maxPreviewWidth = 20000
	previewTimeout  = time.Minute
)

// preview answers with what a submit would print, or with the error that it would get. Nothing enters the log.
func (h *Handler) preview(w *call.Response, r *nethttp.Request) error {
	release, err := h.previews.Hold(r)
	if err != nil {
		return err
	}
	defer release()
	ctx, cancel := context.WithTimeout(r.Context(), previewTimeout)
	defer cancel()
	err = h.showPreview(w, r.Clone(ctx))
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: the preview takes longer than %v, but the document may still print", call.ErrNoPicture, previewTimeout)
	}
	return err
}

func (h *Handler) showPreview(w *call.Response, r *nethttp.Request) error {
	if h.render == nil {
		return fmt.Errorf("%w: this member makes no previews", call.ErrNoPicture)
	}
	stale := r.URL.Query().Get("consistency") == "stale"
	q, err := takeView(r.URL)
	if err == nil && stale { // otherwise the member asks the others about a printer that it does not know
		_, err = h.node.Printer(r.PathValue("printer"))
	}
	if err != nil {
		return err
	}
	file, err := createTemp(cmp.Or(h.tempDir, os.TempDir()))
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if err := h.receivePreview(w, r, file, &q); err != nil {
		return err
	}
	p, err := h.previewPrinter(r.PathValue("printer"), q.Work.Format)
	if err != nil {
		return err
	}
	q.Device = p.Devices[0]
	result, err := h.renderPreview(r.Context(), q)
	if err != nil {
		return err
	}
	if len(p.Devices) > 1 && result.Exact {
		result.Exact, result.Note = false, "this is what the printer's first device would get: its others may differ"
	}
	return w.JSON(nethttp.StatusOK, previewOf(p.Name, &q.Work, result))
}

func createTemp(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return os.CreateTemp(dir, "preview-*")
}

// takeView removes the parameters of a preview from a URL, which leaves those of a submit.
func takeView(u *url.URL) (preview.Request, error) {
	values, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return preview.Request{}, call.Invalid("the query is not well formed: %v", err)
	}
	q := &call.Query{Values: values}
	take := func(name string, most, usual uint64) int {
		defer values.Del(name)
		return int(q.Number(name, 1, most, usual))
	}
	view := preview.Request{Sheet: take("sheet", 1<<31-1, 1), Side: take("side", 2, 1), Width: take("width", maxPreviewWidth, preview.DefaultWidth)}
	q.Fail(call.CheckConsistency(values.Get("consistency")))
	values.Del("consistency")
	u.RawQuery = values.Encode()
	return view, q.Err
}

// receivePreview takes in a request as submit does, but stores its document in file. It sets the job and the document of q.
func (h *Handler) receivePreview(w *call.Response, r *nethttp.Request, file *os.File, q *preview.Request) error {
	t, err := newSubmission(r)
	if err != nil {
		return err
	}
	t.store = func(body io.Reader) (*node.Document, error) {
		limit := min(h.maxDocument, maxPreviewBytes)
		n, err := io.Copy(file, io.LimitReader(wait.Reader(r.Context(), body), limit+1)) // an upload may trickle on after its context
		if n > limit {
			err = fmt.Errorf("%w for a preview: it may have %d bytes", node.ErrTooLarge, limit)
		}
		return &node.Document{Bytes: n}, err
	}
	doc, err := h.receiveRequest(w, r, t)
	if err != nil {
		return err
	}
	job, err := t.to.Decide(&t.Request, doc)
	if err != nil {
		return err
	}
	q.Document = io.NewSectionReader(file, 0, doc.Bytes)
	q.Work = queue.Work{
		Edition: t.to.Edition, Format: job.Format, Bytes: doc.Bytes, Pages: int(job.Pages), Units: int(job.Units), Selects: job.Selects,
		Copies: int(job.Copies), Options: job.Options, Warnings: job.Warnings,
	}
	return nil
}

// previewPrinter returns a printer that would accept a job in that format.
func (h *Handler) previewPrinter(name, format string) (*node.PrinterStatus, error) {
	p, err := h.node.Printer(name)
	switch {
	case err != nil:
		return nil, err
	case p.Rejecting:
		return nil, &queue.Refusal{Code: "not-accepting", Values: []string{name}}
	case p.Route.OnlyHolds:
		return nil, fmt.Errorf("%w: it depends on the printer at which the job is released", call.ErrNoPicture)
	case len(p.Devices) == 0:
		return nil, call.Impossible("printer %s has no device", name)
	}
	return p, h.node.Takes(name, format)
}

// renderPreview renders one preview at a time, because they share the renderer with the jobs that print.
func (h *Handler) renderPreview(ctx context.Context, q preview.Request) (*preview.Result, error) {
	select {
	case h.previewing <- struct{}{}:
		defer func() { <-h.previewing }()
		return h.render(ctx, q)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func previewOf(printer string, w *queue.Work, r *preview.Result) api.Preview {
	p := api.Preview{
		Printer: printer, Format: w.Format, Copies: w.Copies, Options: w.Options, Pages: r.Pages, Sheets: r.Sheets, Sides: r.Sides,
		Reason: r.Reason, Failure: r.Failure, PNG: r.PNG, Exact: r.Exact, Note: r.Note, Width: r.Width, Height: r.Height, Fields: r.Fields,
	}
	for _, warning := range r.Warnings {
		p.Warnings = append(p.Warnings, api.Warning(warning))
	}
	return p
}
