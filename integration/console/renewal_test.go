package console

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// Somebody who signs in by a link stays signed in when the page renews its session.
func TestConsoleLinkLasts(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.run(chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/?sign-in="+h.tokenFor(ctx, "Ben")))
	b.reads("Ben")
	const check = `import("./lib/session.js").then(({ whoAmI }) => whoAmI()).then(() => import("./lib/server.js")).then(({ me }) => me.value.name)`
	if name, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](check, chromedp.EvalAwaitPromise)); name != "Ben" {
		t.Errorf("the page is used by %q, %v; want Ben", name, err)
	}
}
