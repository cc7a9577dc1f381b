package console

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// The demo prints an address. Whoever opens it sees a document print, the server of the page die, and the rest print.
func TestDemoInBrowser(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b := openBrowser(ctx, t)
	output := filepath.Join(t.TempDir(), "output")
	demo, err := harness.NewLauncher(t).Start(harness.Program(), output, "demo", "--serve")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { demo.Terminate(); <-demo.Ended }) // so that it leaves nothing behind
	var address string
	harness.Until(ctx, t, "the demo prints an address", func() bool {
		said, _ := os.ReadFile(output)
		address = string(regexp.MustCompile(`http://\S+`).Find(said))
		return address != ""
	})
	// The server dies four seconds into a job, and a busy machine takes longer to load the page. So the browser gets a second
	// job, which waits at the paused printer.
	server, first, token := visitDemo(t, address)
	post := func(path string) {
		r, _ := http.NewRequestWithContext(ctx, http.MethodPost, server+path, nil)
		r.Header.Set("Authorization", "Bearer "+token)
		resp, err := http.DefaultClient.Do(r)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("POST %s: %v, %v", path, resp, err)
		}
		resp.Body.Close()
	}
	post("/v1/printers/demo/pause")
	post("/v1/jobs/" + first + "/cancel")
	harness.Until(ctx, t, "the demo submits another job", func() bool {
		_, job, _ := visitDemo(t, address)
		return job != first
	})
	b.run(chromedp.Navigate(address))
	b.reads("behind this page dies at page 9")
	post("/v1/printers/demo/resume")
	b.reads("This page now uses server")
	b.reads("The server that was printing it stopped, and another took over")
	b.reads("Nothing is missing, and nothing came out twice")
	b.clean("the demo")
}

// visitDemo opens the demo's address, and returns the parts of the page to which it leads.
func visitDemo(t *testing.T, address string) (server, job, token string) {
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	resp, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	m := regexp.MustCompile(`^(.+)/console/#/jobs/(\d+)\?sign-in=(.+)$`).FindStringSubmatch(resp.Header.Get("Location"))
	if m == nil {
		t.Fatalf("the demo answers %s, with the location %q", resp.Status, resp.Header.Get("Location"))
	}
	return m[1], m[2], m[3]
}
