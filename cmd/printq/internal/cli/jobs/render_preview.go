package jobs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/language"
	"printq/printer/preview"
)

// previewAt asks a server what a printer would make of a document.
func previewAt(ctx context.Context, a *cli.App, doc *document, f *renderFlags) (*api.Preview, error) {
	c, err := a.Client()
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

// describePreview writes all but the picture to standard error.
func describePreview(a *cli.App, name string, p *api.Preview, f *renderFlags) error {
	a.Warn(name, slices.DeleteFunc(slices.Clone(p.Warnings), func(w api.Warning) bool { return w.Message == p.Failure }))
	if p.Failure != "" && p.PNG == nil {
		return nil
	}
	w := cli.NewTabWriter(a.Stderr)
	cli.Fact(w, "format", p.Format)
	if p.Pages > 0 {
		cli.Fact(w, "pages", p.Pages)
	}
	if p.Copies > 1 {
		cli.Fact(w, "copies", p.Copies)
	}
	if n := cmp.Or(p.Pages, p.Sheets) * max(p.Copies, 1); n > 1 && preview.SketchKind(p.Format) != "" {
		cli.Fact(w, "prints", fmt.Sprint(n, " ", language.Of(p.Format).Paper))
	}
	if p.Sheets > 0 {
		cli.Fact(w, "sheet", fmt.Sprintf("%d of %d", f.page, p.Sheets))
	}
	if p.Sides > 1 {
		cli.Fact(w, "side", fmt.Sprintf("%d of %d", f.side(), p.Sides))
	}
	if p.Width > 0 {
		cli.Fact(w, "paper", fmt.Sprintf("%.1f x %.1f mm", float64(p.Width)/100, float64(p.Height)/100))
	}
	cli.Fact(w, "fields", strings.Join(p.Fields, " | "))
	cli.Fact(w, "note", p.Note)
	return w.Flush()
}
