package harness

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"

	"printq/http/api"
)

// Printer creates a printer with a tray of its own, or changes its device's options, such as "?delay=5ms".
func (c *Cluster) Printer(ctx context.Context, name, options string) {
	c.T.Helper()
	tray := filepath.Join(c.Dir, "tray-"+name)
	if !slices.Contains(c.Trays, tray) {
		c.Trays = append(c.Trays, tray)
	}
	settings := api.PrinterSettings{Device: "tray:" + filepath.ToSlash(tray) + options}
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+name, settings, nil); err != nil {
		c.T.Fatalf("make printer %s: %v", name, err)
	}
}

// Submit sends a document. If it was acknowledged, the audit will check it.
func (c *Cluster) Submit(ctx context.Context, via *Client, d *Document) error {
	_, err := d.Send(ctx, via)
	if err == nil {
		c.Remember(d)
	}
	return err
}

// MustSubmit is Submit for the test's own goroutine.
func (c *Cluster) MustSubmit(ctx context.Context, via *Client, d *Document) {
	c.T.Helper()
	if err := c.Submit(ctx, via, d); err != nil {
		c.T.Fatal(err)
	}
}

// MustSubmitAs is MustSubmit with a request of another form, sent to one member.
func (c *Cluster) MustSubmitAs(ctx context.Context, m *Member, d *Document, r *Request) *api.Job {
	c.T.Helper()
	job, err := d.SendAs(ctx, m.Client, r)
	if err != nil {
		c.T.Fatalf("%s as %q through member %d: %v", r.Method, r.ContentType, m.ID, err)
	}
	c.Remember(d)
	return job
}

// Remember adds documents to the audit that were submitted in another way.
func (c *Cluster) Remember(documents ...*Document) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.documents = append(c.documents, documents...)
}

// Acknowledged returns the documents that the audit will check.
func (c *Cluster) Acknowledged() []*Document {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.documents)
}

// Office returns the printer named "office".
func (c *Cluster) Office(ctx context.Context) *api.Printer {
	c.T.Helper()
	p := new(api.Printer)
	if err := c.Call(ctx, http.MethodGet, "/v1/printers/office", nil, p); err != nil {
		c.T.Fatal(err)
	}
	return p
}

// Post sends a POST request without a body, which must succeed.
func (c *Cluster) Post(ctx context.Context, path string) {
	c.T.Helper()
	if err := c.Call(ctx, http.MethodPost, path, nil, nil); err != nil {
		c.T.Fatal(err)
	}
}
