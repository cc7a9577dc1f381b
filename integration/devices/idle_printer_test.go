package devices

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// What was learned of a printer when it was claimed still holds when it has been idle: a page is out when the printer says so, not when
// its network has taken the bytes.
func TestPrinterThatWasIdle(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 40*time.Second)
	c := harness.StartCluster(ctx, t)
	p := press.Socket(t, "counted", "", press.Small(emulator.Options{}, time.Millisecond), true)
	p.Make(ctx, c)
	harness.Until(ctx, t, "the printer is claimed, and idle", func() bool {
		var v api.Printer
		err := c.Call(ctx, "GET", "/v1/printers/counted", nil, &v)
		return err == nil && len(v.Status) == 1 && v.Status[0].Class == "counted" && v.Status[0].Resumed
	})
	var text strings.Builder
	for n := range 20 {
		fmt.Fprintf(&text, "page %d\f", n+1)
	}
	d := harness.PDFLike("counted", "pages", 0, 0)
	d.Data = harness.InMemory([]byte(text.String()))
	d.Pages = make([]harness.Body, 20)
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
	if err != nil || j.State != "completed" {
		t.Fatalf("%+v, %v", j, err)
	}
	pages := p.Pages()
	if len(pages) != 20 {
		t.Fatalf("%d pages came out", len(pages))
	}
	for n, page := range pages {
		if want := fmt.Sprintf("page %d", n+1); !strings.HasSuffix(string(page.Data), want) { // PCL may be told how lines end
			t.Errorf("page %d is %q", n+1, page.Data)
		}
	}
}
