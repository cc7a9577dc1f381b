package http

import (
	"context"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"printq/http/nodetest"
	"printq/http/rest/submit"
	"printq/printer/preview"
)

func TestPreviewLeavesNothing(t *testing.T) {
	n, dir := nodetest.New("p", "closed"), t.TempDir()
	s := newServer(t, n, func(o *Options) {
		o.TempDir, o.MaxDocument = dir, 1000
		o.Preview = func(_ context.Context, q preview.Request) (*preview.Result, error) {
			text, err := io.ReadAll(q.Document)
			return &preview.Result{Note: string(text), Sheets: q.Sheet, PNG: text}, err
		}
	})
	ask(s, "POST", "/v1/printers/closed/reject", "")
	before := n.Applied()
	small, smallHeader := form(t, part{name: "file", file: "a", body: "in a form"})
	large, largeHeader := form(t, part{name: "file", file: "a", body: strings.Repeat("x", 1001)})
	const plain = "Content-Type: text/plain"
	for _, c := range []struct {
		target, body, header string
		status               int
		says                 string
	}{
		{"P/preview?sheet=3&copies=2", "x", plain, 200, `"copies":2,"sheets":3`},
		{"p/preview", small, smallHeader, 200, `"note":"in a form"`},
		{"p/preview", large, largeHeader, 413, "1000 bytes"},
		{"p/preview", "", plain, 422, "empty"},
		{"p/preview?side=3", "x", plain, 400, "side must be 1 to 2"},
		{"p/preview?crop=all", "x", plain, 400, "none, ink or label"},
		{"closed/preview", "x", plain, 409, "accepts no new jobs"},
		{"none/preview", "x", plain, 404, "none"},
	} {
		w := ask(s, "POST", "/v1/printers/"+c.target, c.body, c.header)
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.says) {
			t.Errorf("%s: %d %s", c.target, w.Code, w.Body)
		}
		checkResponse(t, openapiDocument(t), "POST", "/v1/printers/{printer}/preview", w)
	}
	if files, err := os.ReadDir(dir); len(files) > 0 || err != nil || n.Applied() != before {
		t.Errorf("files: %v, %v; the log went from %v to %v", files, err, before, n.Applied())
	}
}

func TestPreviewLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var begun atomic.Int32
		s := newServer(t, nodetest.New("p"), func(o *Options) {
			o.Preview = func(ctx context.Context, _ preview.Request) (*preview.Result, error) {
				begun.Add(1)
				<-ctx.Done()
				return nil, ctx.Err()
			}
		})
		timesOut := func() {
			if w := ask(s, "POST", "/v1/printers/p/preview", "x"); !strings.Contains(w.Body.String(), "takes longer") {
				t.Errorf("a preview that never ends: %d %s", w.Code, w.Body)
			}
		}
		var group sync.WaitGroup
		for range submit.MaxPreviews / 2 {
			group.Go(timesOut)
		}
		synctest.Wait()
		if w := ask(s, "POST", "/v1/printers/p/preview", "x"); w.Code != 503 || begun.Load() != 1 {
			t.Errorf("one too many: %d, while %d are rendered", w.Code, begun.Load())
		}
		if w := ask(s, "POST", "/v1/printers/p/jobs", "x"); w.Code != 201 {
			t.Errorf("a job meanwhile: %d %s", w.Code, w.Body)
		}
		group.Wait()
		timesOut() // their places are free again
	})
}
