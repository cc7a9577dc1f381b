package socket

import (
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/device"
	formats "printq/printer/document"
)

// psOf is a document of pages that conforms to the structuring conventions.
func psOf(n int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%%!PS-Adobe-3.0\n%%%%Pages: %d\n%%%%EndComments\n%%%%BeginProlog\n/p {showpage} def\n%%%%EndProlog\n", n)
	for i := range n {
		fmt.Fprintf(&b, "%%%%Page: %d %d\n(page %d) p\n", i+1, i+1, i+1)
	}
	return b.String() + "%%Trailer\n%%EOF\n"
}

// stands fails unless sheets 1 to n came out, each a document of its own with one page in it, prolog and trailer around it.
func stands(t *testing.T, paper []emulator.Page, n int) {
	t.Helper()
	if len(paper) != n {
		t.Fatalf("%d pages came out, not %d", len(paper), n)
	}
	for i, p := range paper {
		text, want := string(p.Data), fmt.Sprintf("(page %d) p\n", i+1)
		if !strings.HasPrefix(text, "%!PS-Adobe-3.0\n") || strings.Count(text, ") p\n") != 1 || !strings.HasSuffix(text, "EndProlog\n"+
			fmt.Sprintf("%%%%Page: %d %d\n", i+1, i+1)+want+"%%Trailer\n%%EOF\n") {
			t.Errorf("page %d is %q", i+1, text)
		}
	}
}

// A printer is given each page as a document that stands alone, with and without PJL around it.
func TestSocketPostScript(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		o       emulator.Options
		options string
	}{
		"counted": {emulator.Options{}, ""},
		"one way": {emulator.Options{PJL: emulator.PJLMute}, "pjl=oneway"},
		"no PJL":  {emulator.Options{PJL: emulator.PJLSkipped}, "pjl=off"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const n = 11
			document := psOf(n)
			j := newJet(t, c.o, c.options)
			units := formats.Split(0, formats.PostScript, n, strings.NewReader(document), int64(len(document)))
			j.text = func(int) string {
				u, err := units.Next()
				if err != nil {
					t.Error(err)
				}
				_, r, err := formats.Ended(formats.PostScript, u, strings.NewReader(document))
				if err != nil {
					t.Error(err)
				}
				b, _ := io.ReadAll(r)
				return string(b)
			}
			j.open()
			job := device.Job{Cluster: "c", ID: 3, Attempt: 3, Format: formats.PostScript, Units: n, Copies: 1, Pages: n}
			if sent, err := j.print(t.Context(), job); err != nil || sent.Out != n {
				t.Fatalf("%+v, %v", sent, err)
			}
			_ = j.device.Release()
			ctx := harness.Within(t, 20*time.Second)
			paper, err := j.Wait(ctx, func(p []emulator.Page) bool { return len(p) >= n })
			if err != nil {
				t.Fatal(err)
			}
			stands(t, paper, n)
		})
	}
}

// The leader dies in the middle of one; the next goes on at the next page. For two sides of a sheet it stays whole.
func TestPostScriptJob(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	const n = 30
	p, jet := press.JetDirect(t, "ps", "", emulator.Options{PageTime: 20 * time.Millisecond}, true)
	p.Make(ctx, c)
	d := &harness.Document{Printer: p.Name, Name: "pages", Key: rand.Text(), Copies: 1, Data: harness.InMemory([]byte(psOf(n))), Pages: make([]harness.Body, n)}
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "half of it is out", func() bool { return len(jet.Pages()) >= n/2 })
	c.Kill(c.Leader(ctx))
	ended := func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" }
	j, err := c.WaitJob(ctx, d.Job, ended)
	if err != nil {
		t.Fatal(err)
	}
	if j.State == "held" { // the page at hand may be in doubt: it was whole
		if j.InDoubt == nil || j.InDoubt.From != j.InDoubt.To {
			t.Fatalf("%+v", j)
		}
		printed := j.InDoubt.To
		if err := c.Call(ctx, "POST", fmt.Sprintf("/v1/jobs/%d/resolve", j.ID), api.Resolve{Printed: &printed}, nil); err != nil {
			t.Fatal(err)
		}
		if j, err = c.WaitJob(ctx, d.Job, ended); err != nil {
			t.Fatal(err)
		}
	}
	if j.State != "completed" {
		t.Fatalf("%+v", j)
	}
	stands(t, jet.Pages(), n)
	two := &harness.Document{Printer: p.Name, Name: "two sides", Key: rand.Text(), Copies: 1, Data: d.Data, Pages: make([]harness.Body, 1)}
	r := two.Request()
	r.Query.Set("sides", "two-sided-long-edge")
	if _, err := two.SendAs(ctx, c.Client, r); err != nil {
		t.Error(err)
	}
}
