package devices

import (
	"bytes"
	"context"
	"crypto/rand"
	"image/png"
	"net/http"
	"net/url"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

// TestPictures asks every member for a picture of a page.
func TestPictures(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	if err := c.Call(ctx, http.MethodPost, "/v1/printers/office/pause", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	data := harness.InMemory(rendertest.PDF("", "0 0 100 100 re f"))
	d := &harness.Document{Printer: "office", Name: "two pages", Key: rand.Text(), Copies: 1, Data: data, Pages: []harness.Body{data}}
	c.MustSubmit(ctx, c.Client, d)
	for _, m := range c.Members {
		_, b, err := m.Client.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/jobs/1/pages/2", Query: url.Values{"width": {"100"}}})
		if err != nil {
			t.Fatal(err)
		}
		p, err := png.Decode(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		left, _, _, _ := p.At(10, 10).RGBA()
		right, _, _, _ := p.At(90, 10).RGBA()
		if p.Bounds().Dx() != 100 || left != 0 || right != 0xffff {
			t.Errorf("member %d: %v, %d, %d", m.ID, p.Bounds(), left, right)
		}
	}
}
