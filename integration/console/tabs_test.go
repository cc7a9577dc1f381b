package console

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// Eight pages side by side all work, although a browser opens only six connections to a server.
func TestConsoleTabs(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	pages := []*browser{b}
	for range 7 {
		tab, end := chromedp.NewContext(b.ctx)
		defer end()
		pages = append(pages, &browser{t: t, ctx: tab, axe: b.axe})
	}
	for _, page := range pages {
		page.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/?sign-in=" + h.password))
		page.reads("Live")
	}
	h.add(ctx, "reception", "Reception", "Main entrance", "tray:"+h.Dir+"/reception")
	for _, page := range pages {
		page.reads("Reception")
	}
	b.clean("the first page")
}
