package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/client"
	"printq/internal/preview"
)

// previewAt asks a server what a printer would make of a document.
func (a *app) previewAt(ctx context.Context, doc *document, f *renderFlags) (*api.Preview, error) {
	c, err := a.client()
	if err != nil {
		return nil, err
	}
	q := url.Values{"sheet": {strconv.Itoa(f.page)}, "side": {strconv.Itoa(f.side())}, "width": {strconv.Itoa(cmp.Or(f.width, preview.DefaultWidth))}}
	for name, value := range f.options {
		q.Set(name, value)
	}
	if f.format != "" {
		q.Set("format", f.format)
	}
	p := new(api.Preview)
	return p, c.Call(ctx, &client.Request{
		Method: http.MethodPost, Path: client.PrinterPath(f.printer) + "/preview", Query: q, Repeatable: true, Wait: time.Minute,
		Length: doc.size, Body: func() (io.ReadCloser, error) { return io.NopCloser(doc.open()), nil }, ContentType: "application/octet-stream",
	}, nil, p)
}

// describePreview writes all but the picture to standard error. It fails if the job would be held.
func (a *app) describePreview(name string, p *api.Preview, f *renderFlags) error {
	a.warn(name, p.Warnings)
	if p.Failure != "" {
		return fmt.Errorf("the job would be held: %s", p.Failure)
	}
	w := newTabWriter(a.stderr)
	fact(w, "format", p.Format)
	if p.Pages > 0 {
		fact(w, "pages", p.Pages)
	}
	if p.Copies > 1 {
		fact(w, "copies", p.Copies)
	}
	if p.Sheets > 0 {
		fact(w, "sheet", fmt.Sprintf("%d of %d", f.page, p.Sheets))
	}
	if p.Sides > 1 {
		fact(w, "side", fmt.Sprintf("%d of %d", f.side(), p.Sides))
	}
	if p.Width > 0 {
		fact(w, "paper", fmt.Sprintf("%.1f x %.1f mm", float64(p.Width)/100, float64(p.Height)/100))
	}
	fact(w, "fields", strings.Join(p.Fields, " | "))
	fact(w, "note", p.Note)
	return w.Flush()
}
