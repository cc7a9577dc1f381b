package integration

import (
	"bytes"
	"context"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestStartInAnyOrder starts new clusters, one member after the other, and submits documents through each member in
// every way that there is.
func TestStartInAnyOrder(t *testing.T) {
	t.Parallel()
	orders := [][]int{{1, 2, 3}, {3, 2, 1}, {2, 3, 1}, {1, 3, 2}, {2, 1, 3}, {3, 1, 2}}
	if !testsize.Long() {
		orders = orders[1:3]
	}
	for i, order := range orders {
		t.Run(strings.Trim(fmt.Sprint(order), "[]"), func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 30*time.Second)
			c := harness.NewCluster(t)
			began := time.Now()
			for n, id := range order {
				m := c.Members[id-1]
				c.Start(m)
				if n < harness.ClusterSize-1 {
					waits(ctx, c, m)
				}
			}
			c.Ready(ctx, c.Members...)
			t.Logf("all ready after %v", harness.Since(began))
			c.Printer(ctx, "office", "")
			for _, m := range c.Members {
				submitInEveryWay(ctx, c, m)
			}
			submitByCommand(ctx, c, c.Members[i%harness.ClusterSize])
			c.Audit(ctx)
		})
	}
}

// waits checks that the member reports that it is not ready, because the cluster is not complete.
func waits(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	c.T.Helper()
	status := 0
	harness.Until(ctx, c.T, fmt.Sprintf("member %d answers", m.ID), func() bool { status = m.Health(ctx); return status != 0 })
	if status != http.StatusServiceUnavailable {
		c.T.Errorf("member %d reports that it is ready (status %d), but the cluster is not complete", m.ID, status)
	}
}

// submitInEveryWay submits without a type, with the type that curl --data-binary sends, with PUT, and as a form.
func submitInEveryWay(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	c.T.Helper()
	pdf := harness.PDFLike("office", "a.pdf", 100_000, uint64(m.ID))
	r := pdf.Request()
	r.ContentType = ""
	c.MustSubmitAs(ctx, m, pdf, r)

	text := harness.TextOf("office", "by curl", 3, 1)
	r = text.Request()
	r.ContentType = "application/x-www-form-urlencoded"
	c.MustSubmitAs(ctx, m, text, r)

	large := harness.PDFLike("office", "large.pdf", 600_000, uint64(m.ID))
	r = large.Request()
	r.Method = http.MethodPut
	c.MustSubmitAs(ctx, m, large, r)

	for _, d := range []*harness.Document{harness.TextOf("office", "a form", 2, 2), harness.PDFLike("office", "large form", 600_000, uint64(m.ID+10))} {
		c.MustSubmitAs(ctx, m, d, formRequest(c, d))
	}
}

// formRequest returns a request that sends a document as a browser's form.
func formRequest(c *harness.Cluster, d *harness.Document) *harness.Request {
	c.T.Helper()
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	if err := writeForm(w, d); err != nil {
		c.T.Fatal(err)
	}
	return &harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(d.Printer), Key: d.Key,
		ContentType: w.FormDataContentType(), Body: harness.InMemory(b.Bytes()),
	}
}

func writeForm(w *multipart.Writer, d *harness.Document) error {
	if err := w.WriteField("copies", fmt.Sprint(d.Copies)); err != nil {
		return err
	}
	file, err := w.CreateFormFile("file", d.Name)
	if err != nil {
		return err
	}
	if err := harness.CopyTo(file, d.Data); err != nil {
		return err
	}
	return w.Close()
}

// submitByCommand submits 200 pages with printq submit, which waits until they are out.
func submitByCommand(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	c.T.Helper()
	d := harness.TextOf("office", "manual", 200, 1)
	file := filepath.Join(c.Dir, "manual.txt")
	f, err := os.Create(file)
	if err != nil {
		c.T.Fatal(err)
	}
	if err := harness.CopyTo(f, d.Data); err != nil {
		c.T.Fatal(err)
	}
	if err := f.Close(); err != nil {
		c.T.Fatal(err)
	}
	out := harness.Command(ctx, c.T, "submit", file, "-p", "office", "--key", d.Key, "--name", d.Name, "--wait", "--server", m.Addr, "-o", "json")
	if out.Code != 0 {
		c.T.Fatalf("printq submit through member %d: exit code %d: %s", m.ID, out.Code, out.Stderr)
	}
	// Submitting again with the same key returns the same job, and so its number.
	r := d.Request()
	r.Query = url.Values{"name": {d.Name}, "user": {os.Getenv("USER")}}
	if r.Query.Get("user") == "" {
		r.Query.Del("user")
	}
	c.MustSubmitAs(ctx, m, d, r)
}
