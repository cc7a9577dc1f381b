package console

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// The demo prints an address. Whoever opens it sees a document print, the server of the page die, and the rest print.
// It does not run beside other browsers, because the page has to load before its server dies.
func TestDemoInBrowser(t *testing.T) {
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
	b.run(chromedp.Navigate(address))
	b.reads("The server of this page dies at page 9")
	b.reads("This page goes on with server")
	b.reads("Its server stopped, and another took over")
	b.reads("Nothing is missing, and nothing came out twice")
	b.clean("the demo")
}
