package console

import (
	"context"
	"fmt"
	"iter"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"printq/integration/internal/chromium"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A browser is one tab of a real Chromium.
type browser struct {
	t   *testing.T
	ctx context.Context
	axe string // the source of axe-core

	mu       sync.Mutex
	mistakes []string // what the page wrote to its console as an error; guarded by mu
}

// openBrowser starts Chromium. It skips the test if Chromium or axe-core is missing.
func openBrowser(ctx context.Context, t *testing.T) *browser {
	t.Helper()
	testsize.NeedFull(t, "it drives a browser")
	axe := readAxe(t)
	var listeners sync.WaitGroup
	t.Cleanup(listeners.Wait)
	ctx = chromium.Start(ctx, t)
	b := &browser{t: t, ctx: ctx, axe: axe}
	exceptions, entries := chromedp.Events(ctx, runtime.ExceptionThrown), chromedp.Events(ctx, log.EntryAdded)
	listeners.Go(func() { note(b, exceptions, thrown) })
	listeners.Go(func() { note(b, entries, b.reported) })
	return b
}

func thrown(e runtime.EventExceptionThrown) string {
	if e.ExceptionDetails.Exception == nil {
		return e.ExceptionDetails.Text
	}
	return e.ExceptionDetails.Text + " " + e.ExceptionDetails.Exception.Description
}

// reported returns an error that the browser shows in its console. Some are expected: a picture that cannot be drawn is a
// white sheet with its number, a form shows why it was refused, and when a server dies, the others are asked whether they are
// ready.
func (b *browser) reported(e log.EventEntryAdded) string {
	text := e.Entry.Text + " " + e.Entry.URL
	switch {
	case e.Entry.Level != log.EntryLevelError:
		return ""
	case strings.Contains(e.Entry.URL, "/pages/"), strings.Contains(e.Entry.URL, "/preview?"), strings.Contains(e.Entry.Text, "status of 400"), strings.Contains(e.Entry.Text, "status of 412"), strings.HasSuffix(e.Entry.URL, "/readyz"), strings.Contains(e.Entry.Text, "net::ERR_"):
		b.t.Log("expected:", text) // shown if the test fails
		return ""
	case strings.Contains(e.Entry.Text, "status of 404") && strings.HasSuffix(path.Dir(e.Entry.URL), "/v1/printers"):
		b.t.Log("expected:", text) // a printer's page may read it again before the news of its removal has arrived
		return ""
	}
	return text
}

// note keeps what events report, until the browser ends.
func note[E any](b *browser, events iter.Seq2[E, error], mistake func(E) string) {
	for event, err := range events {
		if err != nil {
			return
		}
		if text := mistake(event); text != "" {
			b.mu.Lock()
			b.mistakes = append(b.mistakes, text)
			b.mu.Unlock()
		}
	}
}

func (b *browser) run(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, actions...); err != nil {
		b.t.Fatalf("in the browser: %v\nthe page says:\n%s", err, b.text())
	}
}

// text returns what a person reads on the page.
func (b *browser) text() string {
	text, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string](`document.body?.innerText ?? ""`))
	return text
}

// reads waits until the page says something.
func (b *browser) reads(text string) {
	b.t.Helper()
	said := ""
	defer func() {
		if b.t.Failed() {
			b.t.Logf("the page said:\n%s", said)
			b.clean("until then")
		}
	}()
	harness.Until(b.ctx, b.t, fmt.Sprintf("the page says %q", text), func() bool {
		if now := b.text(); now != "" {
			said = now
		}
		return strings.Contains(said, text)
	})
}

// sees waits until the page has an element.
func (b *browser) sees(selector string) {
	b.t.Helper()
	harness.Until(b.ctx, b.t, "the page has "+selector, func() bool {
		is, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](fmt.Sprintf("document.querySelector(%q) !== null", selector)))
		return err == nil && is
	})
}

// clean fails the test if the page has reported an error.
func (b *browser) clean(where string) {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, mistake := range b.mistakes {
		b.t.Errorf("%s: the console says: %s", where, mistake)
	}
	b.mistakes = nil
}

// readAxe returns the source of axe-core, which it finds through NODE_PATH.
func readAxe(t *testing.T) string {
	t.Helper()
	for _, dir := range filepath.SplitList(os.Getenv("NODE_PATH")) {
		if script, err := os.ReadFile(filepath.Join(dir, "axe-core", "axe.min.js")); err == nil {
			return string(script)
		}
	}
	harness.Missing(t, "PRINTQ_BROWSER", "axe-core is not in NODE_PATH (see docs/internals/testing.md)")
	return ""
}

// click clicks on the element that an XPath selects. If the click misses, for example because a picture has loaded and moved the
// element, click discards it and tries again.
func (b *browser) click(xpath string) {
	b.t.Helper()
	watch := chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		window.aim = Object.assign(new AbortController(), {missed: false});
		addEventListener("click", (event) => {
			const found = document.evaluate(%q, document, null, XPathResult.ORDERED_NODE_SNAPSHOT_TYPE);
			aim.missed = !Array.from({length: found.snapshotLength}, (_, i) => found.snapshotItem(i)).some((e) => e.contains(event.target));
			if (aim.missed) event.preventDefault(), event.stopImmediatePropagation();
		}, {capture: true, once: true, signal: aim.signal});
	}`, xpath))
	harness.Until(b.ctx, b.t, "a click reaches "+xpath, func() bool {
		b.run(pause, watch, chromedp.Click(xpath))
		missed, _ := chromedp.Run(b.ctx, chromedp.Evaluate[bool](`(aim.abort(), aim.missed)`)) // it fails if the click has loaded another page
		return !missed
	})
}

func TestPressFollowsAControlThatMoves(t *testing.T) {
	t.Parallel()
	b := openBrowser(harness.Within(t, 30*time.Second), t)
	b.run(chromedp.Navigate("about:blank"), chromedp.Evaluate[chromedp.Void](`{
		document.body.innerHTML = "<main><button>Answer</button></main>";
		const button = document.querySelector("button");
		window.presses = 0;
		button.onclick = () => presses++;
		addEventListener("mousedown", () => { button.style.marginTop = "100px"; });
	}`))
	b.press("Answer")
	if n := evaluate[int](b, "presses"); n != 1 {
		t.Errorf("the button was pressed %d times", n)
	}
}
