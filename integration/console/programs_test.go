package console

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// The guide's page prints from another origin. Then there are more jobs than the console shows at once.
func TestOtherOriginAndLongLists(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "<!doctype html><title>Shop</title>") }))
	defer shop.Close()
	h := openHospital(ctx, t, "--allow-origin", shop.URL)
	h.Printer(ctx, "labels", "")
	server := "http://" + h.Members[0].Addr
	b.run(chromedp.Navigate(shop.URL), chromedp.Evaluate[chromedp.Void](fmt.Sprintf(
		"void (async (server, token) => { %s document.body.textContent = `job ${job.id} is ${job.state}`; })(%q, %q)",
		harness.GuideCode(t, "js", "page"), server, h.password)))
	b.reads("job 1 is completed")

	h.Post(ctx, "/v1/printers/labels/pause")
	for n := range 101 {
		h.submitAs(ctx, "labels", fmt.Sprintf("Label %03d", n), "Shop", []byte("^XA^FDx^FS^XZ"))
	}
	b.run(chromedp.Navigate(server + "/console/#/?sign-in=" + h.password))
	b.reads("Ana")
	b.open("#/printers/labels")
	b.reads("These are the newest 100")
	b.open("#/jobs")
	b.press("Older jobs")
	b.reads("Label 000")
	b.run(chromedp.EmulateViewport(390, 844))
	b.usable("older-jobs")
	b.press("Newest jobs")
	b.reads("Label 100")
}
