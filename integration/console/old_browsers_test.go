package console

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/console"
	"printq/integration/internal/harness"
)

// The main path works in Firefox: sign in, see the board, and answer a question. Then each label is on the paper once.
func TestConsoleInFirefox(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	f := openFirefox(ctx, t)
	h := openHospital(ctx, t)
	r := h.addRoll(ctx, "tubes")
	r.failAt(2)
	id := h.submitAs(ctx, "tubes", "Tubes", "Ana", []byte(formats("abcd", "^PW400^LL240")))

	f.must("/url", object{"url": "http://" + h.Members[0].Addr + "/console/#/sign-in"}, nil)
	f.act(`//input[@name="password"]`, "value", object{"text": h.password + "\ue007"}) // and Enter
	f.reads("Print a file")
	f.reads("Is label 2 complete?")
	f.press("Answer")
	f.reads("Look at the paper")
	harness.Until(ctx, t, "the label's picture is shown", func() bool {
		return f.evaluate(`document.querySelector(".sheet[data-state=doubt] image") !== null`) == "true"
	})
	f.press("No, missing or half printed")
	harness.Until(ctx, t, "the job is completed", func() bool { return h.job(ctx, id).State == "completed" })
	if got := r.beds(); got != "abcd" {
		t.Errorf("the paper has the labels %q, want abcd", got)
	}

	f.press("Jobs")
	f.act(`//*[@class="choice"]//label[2]/input`, "click", object{})
	visible := f.evaluate(`[...document.querySelectorAll(".choice :checked")].every((input) =>
		getComputedStyle(input).opacity === "1" || getComputedStyle(input.parentNode).fontWeight === "550")`)
	if visible != "true" {
		t.Error("the list of jobs does not show which filter is chosen")
	}
}

// The polyfills give the same results as Chromium's own functions.
func TestPolyfills(t *testing.T) {
	t.Parallel()
	b := openBrowser(harness.Within(t, 60*time.Second), t)
	const results = `(() => {
		const list = [3, 10, 2], first = new AbortController(), second = new AbortController();
		const inner = AbortSignal.any([first.signal, second.signal]), outer = AbortSignal.any([inner]), early = outer.aborted;
		second.abort("second");
		first.abort("first");
		return JSON.stringify([
			list.toSorted((a, b) => a - b), list.toReversed(), list, Object.keys(Array.prototype),
			[...Map.groupBy(new Set(list).values(), (n, i) => i > 0)], Object.groupBy(list, (n) => (n % 2 ? "__proto__" : "even")),
			"constructor" in Object.groupBy([], String), early, outer.reason, AbortSignal.any([first.signal, second.signal]).reason,
		]);
	})()`
	want := evaluate[string](b, results)
	got := evaluate[string](b, `delete Array.prototype.toSorted; delete Array.prototype.toReversed;
		delete Map.groupBy; delete Object.groupBy; delete AbortSignal.any;`+string(console.Find("lib/polyfills.js").Content)+results)
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// A console that cannot start says why, and a console that is only slow says nothing.
func TestConsoleSaysWhyItCannotStart(t *testing.T) {
	t.Parallel()
	b := openBrowser(harness.Within(t, 60*time.Second), t)
	const failed, old = "could not load this page", "This browser is too old"
	prefix := func(code string) func(string) string {
		return func(source string) string { return code + source }
	}
	for _, c := range []struct {
		name, file string
		change     func(source string) string // an empty result is a failed request
		want       string
	}{
		{"a missing module", "board/board.js", func(string) string { return "" }, failed},
		{"a syntax error", "board/board.js", prefix("?"), failed},
		{"an exception", "board/board.js", prefix("null.x;"), failed},
		{"no import maps", "start-check.js", prefix("delete HTMLScriptElement.supports;"), old},
		{"Chrome 102", "start-check.js", prefix("delete AbortSignal.timeout;"), old},
		{"in French", "start-check.js", prefix(`delete AbortSignal.timeout; Object.defineProperty(navigator, "languages", {value: ["it", "fr-CH", "en"]});`), "trop ancien"},
		{"a slow module", "board/board.js", func(source string) string { time.Sleep(time.Second); return source }, ""},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			name := strings.TrimPrefix(r.URL.Path, "/")
			file := console.Find(name)
			if file == nil {
				http.NotFound(w, r)
				return
			}
			content := string(file.Content)
			if name == c.file {
				content = c.change(content)
			}
			if content == "" {
				w.WriteHeader(http.StatusBadGateway)
			}
			w.Header().Set("Content-Type", file.Type)
			w.Header().Set("Content-Security-Policy", console.Policy(nil))
			w.Write([]byte(content))
		}))
		t.Cleanup(server.Close)
		b.run(chromedp.Navigate(server.URL + "/index.html")) // it waits for the load event
		said := evaluate[string](b, `document.querySelector(".unstarted > p")?.innerText ?? ""`)
		if !strings.Contains(said, c.want) || c.want == "" && said != "" {
			t.Errorf("%s: the page says %q, want %q", c.name, said, c.want)
		}
	}
}
