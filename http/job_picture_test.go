package http

import (
	"context"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/printer/render/failure"
)

// A fakeAlbum draws page 1, and fails with its value at others.
type fakeAlbum struct{ failure.Code }

func (f fakeAlbum) Sketch(context.Context, document.Stored, preview.SketchRequest) ([]byte, error) {
	return nil, f.Code
}

func (f fakeAlbum) Page(_ context.Context, d document.Stored, _ string, page, _ int) ([]byte, error) {
	content := make([]byte, d.Size-2)
	if _, err := d.File.ReadAt(content, 2); err != nil {
		return nil, err
	}
	if page == 1 {
		return content, nil
	}
	return nil, f.Code
}

func TestPicture(t *testing.T) {
	for _, row := range []struct {
		document, path string
		failure        failure.Code
		status         int
		problem, code  string
		says           string
	}{
		{"%PDF-1.7", "1", "", 200, "", "", "DF-1.7"},
		{"%PDF-1.7", "2", failure.NoPage, 404, api.ProblemNoPage, "no-such-page", "no such page"},
		{"%PDF-1.7", "2", failure.Damaged, 422, api.ProblemNoPicture, "document-damaged", "save it as a new PDF"},
		{"%PDF-1.7", "2", failure.TooSlow, 422, api.ProblemNoPicture, "page-too-slow", "too long"},
		{"%PDF-1.7", "2", failure.Broken, 503, api.ProblemFull, "renderer-broken", "try again"},
		{"hello", "2", failure.Unknown, 422, api.ProblemNoPicture, "document-unknown", "save it as a PDF"},
		{"%PDF-1.7", "0", "", 400, api.ProblemInvalid, "", "the page must be"},
		{"%PDF-1.7", "1?width=9999", "", 400, api.ProblemInvalid, "", "width must be 1 to 2000"},
	} {
		n := nodetest.New("p")
		s := newServer(t, n, func(o *Options) { o.Pictures = fakeAlbum{row.failure} })
		if a := ask(s, "POST", "/v1/printers/p/jobs", row.document); a.Code != 201 {
			t.Fatal(a.Body)
		}
		a := ask(s, "GET", "/v1/jobs/1/pages/"+row.path, "")
		if a.Code != row.status || !strings.Contains(a.Body.String(), row.says) {
			t.Errorf("page %s of %s: %d %s", row.path, row.document, a.Code, a.Body)
			continue
		}
		if row.status == 200 {
			if got := a.Header().Get("Content-Type"); got != "image/png" {
				t.Error(got)
			}
			continue
		}
		if p := decodeAs[api.Problem](t, a); p.Type != row.problem || p.Code != row.code {
			t.Errorf("page %s: %+v", row.path, p)
		}
	}
}
