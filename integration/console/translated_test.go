package console

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// pseudoLocale is a module that stands for a part of the German catalog. It puts a word joiner after each letter, so pages look
// as they do in German, and a letter without one is not from the catalog.
const pseudoLocale = `import real from "./%s?real";
const mark = (message) => typeof message === "string"
	? message.replace(/\{.*?\}|<.*?>|([A-Za-z])/g, (all, letter) => (letter ? letter + "\u2060" : all))
	: Object.fromEntries(Object.entries(message).map(([name, variant]) => [name, mark(variant)]));
export default mark(real);`

// strays lists the texts, seen or not, that are marked as German but have letters from elsewhere, or the other way round.
// The test's own names are Greek, but for those of people. Keys, commands, units, addresses and the names of languages are the same in all languages,
// and the browser names units of time and months.
const strays = `(() => {
	const texts = [[document.documentElement, document.title]], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
	for (let node; node = walker.nextNode();) if (!node.parentElement.closest("code, kbd, noscript, option[lang]")) texts.push([node.parentElement, node.data]);
	for (const e of document.body.querySelectorAll("*")) {
		for (const name of ["aria-label", "title", "placeholder", "alt"]) texts.push([e, e.getAttribute(name) ?? ""]);
		if (e.validity?.customError) texts.push([e, e.validationMessage]);
	}
	const foreign = (text) => /[A-Za-z](?!\u2060)/.test(text.replace(/\b(printq|Ana|Ben|administrator|mm|ZPL|dev|Tage?|Stunden?|(Jan|Feb|Mär|Apr|Mai|Jun|Jul|Aug|Sep|Okt|Nov|Dez)[a-z]*)\b|(http|ipp)\S+|lpadmin.*|\S+\.prn/g, ""));
	return texts.filter(([e, text]) => (e.closest("[lang]").lang.startsWith("de") ? foreign(text) : text.includes("\u2060"))).map(([, text]) => text);
})()`

// prefer sets the browser's languages for all later pages.
func (b *browser) prefer(languages string) {
	b.t.Helper()
	agent := evaluate[string](b, "navigator.userAgent")
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: agent, AcceptLanguage: languages})
		return err
	}))
}

// usePseudoLocale answers the browser's requests for the German catalog.
func (b *browser) usePseudoLocale() {
	b.t.Helper()
	ctx, stop := context.WithCancel(b.ctx)
	var server sync.WaitGroup
	b.t.Cleanup(func() { stop(); server.Wait() })
	requests := chromedp.Events(ctx, fetch.RequestPaused)
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, fetch.Enable, fetch.EnableParams{Patterns: []*fetch.RequestPattern{{URLPattern: "*/messages/de*.js"}}})
		return err
	}))
	server.Go(func() {
		for r, err := range requests {
			if err != nil {
				return
			}
			// If this fails, the page has gone, or stays English and fails the test.
			_ = chromedp.Do(ctx, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
				_, err := cdp.Call(ctx, t, fetch.FulfillRequest, fetch.FulfillRequestParams{
					RequestID: r.RequestID, ResponseCode: http.StatusOK, Body: fmt.Appendf(nil, pseudoLocale, path.Base(r.Request.URL)),
					ResponseHeaders: []*fetch.HeaderEntry{{Name: "Content-Type", Value: "text/javascript; charset=utf-8"}},
				})
				return err
			}))
		}
	})
}

// pseudo returns a German text as the pseudo-locale has it.
func pseudo(text string) string {
	var marked strings.Builder
	for _, r := range text {
		marked.WriteRune(r)
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' {
			marked.WriteRune('\u2060')
		}
	}
	return marked.String()
}

// readsGerman waits for a text, and then checks that all of the page is in the language that it is marked with, and fits the window.
func (b *browser) readsGerman(text string) {
	b.t.Helper()
	b.reads(pseudo(text))
	for _, stray := range evaluate[[]string](b, strays) {
		b.t.Errorf("at %q, this is not in the language of its element: %q", text, strings.ReplaceAll(stray, "\u2060", ""))
	}
	if evaluate[bool](b, "document.documentElement.scrollWidth > innerWidth") {
		b.t.Errorf("at %q, the page is wider than the window", text)
	}
	b.savePicture("de " + text)
}

// pressGerman clicks on a button or link by its text, as soon as it takes a press.
func (b *browser) pressGerman(text string) {
	b.t.Helper()
	b.click(fmt.Sprintf(`//*[self::button or self::a][not(@aria-disabled="true")][normalize-space(.)="%s" or b="%[1]s"]`, pseudo(text)))
}

func (b *browser) block(url string) {
	b.t.Helper()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: []*network.BlockPattern{{URLPattern: url, Block: true}}})
		return err
	}))
}

// A nurse with a Swiss phone signs in, prints, releases and answers, and reads no word from outside the catalog.
func TestConsoleTranslated(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 180*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.labelInDoubt(ctx, "Ετικέτες", "Δείγματα")
	h.holdFor(ctx, "Επιστολή", "Μενού")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"info": "Γραφείο 4", "location": "Όροφος 2"}, nil)
	h.add(ctx, "dispatch", "Αποστολή 7", "Πύλη", "file:"+filepath.Join(h.Dir, "labels.prn")+"?speaks=zpl&media=4x6in")
	home := "http://" + h.Members[0].Addr + "/console/"

	b.fallsBack(home)
	b.fitsInEveryLanguage(home, h.password)
	b.usePseudoLocale()
	b.prefer("tlh,de-CH,fr,en")
	b.run(chromedp.EmulateViewport(390, 844), chromedp.Navigate("about:blank"), chromedp.Navigate(home+"#/sign-in?problem=throttled"))
	b.sees("input[name=password]")
	b.readsGerman("Zu viele falsche Passwörter")
	b.run(chromedp.SendKeys(chromedp.CSS("input[name=password]"), h.password+"\n"))
	b.readsGerman("Nur wer nachsieht")
	b.readsGerman("3 von 3 Servern laufen")
	b.run(chromedp.KeyEvent("?"))
	b.readsGerman("Tastenkürzel ausschalten")
	b.pressGerman("Schließen")

	b.printsInGerman()
	b.releasesInGerman(ctx, h)
	b.makesSign()
	b.managesJobsInGerman(ctx, h)
	b.answersInGerman()
	b.reprintsInGerman()
	const loaded = `performance.getEntriesByType("resource").map(({ name }) => name).filter((name) => /messages-fr/.test(name))`
	if others := evaluate[[]string](b, loaded); len(others) > 0 {
		t.Errorf("the page has loaded %v", others)
	}
	for _, text := range evaluate[[]string](b, rareStates) {
		if unmarked.MatchString(text) {
			t.Errorf("this is not from the catalog: %q", text)
		}
	}

	b.run(chromedp.Evaluate[chromedp.Void](`Promise.all([import("./lib/server.js"), import("./lib/clock.js")]).then(([{ session }, { latest }]) => {
		const ends = new Date(latest() + 59_000).toISOString();
		session.value = { ...session.value, ends, idle_ends: ends };
	})`, chromedp.EvalAwaitPromise))
	b.readsGerman("Ihre Sitzung endet")
	b.run(chromedp.Evaluate[chromedp.Void](`import("./lib/session.js").then(({ renew }) => renew())`, chromedp.EvalAwaitPromise))
	h.Kill(h.Members[0])
	b.readsGerman("Diese Seite nutzt jetzt Server")
	b.pressGerman("Abmelden")
	b.readsGerman("Sie sind abgemeldet")
}

var unmarked = regexp.MustCompile(`[A-Za-z]([^\x{2060}]|$)`)

// rareStates returns the words for states that take long to bring about.
const rareStates = `Promise.all([import("./lib/words.js"), import("./jobs/job-words.js"), import("./people/sign-in-words.js"), import("./lib/dialog.js")]).then(([w, { stateOf }, signIn, { failure }]) => {
	const job = { id: 1, units: 9, copies: 2, in_doubt: { copy: 1, from: 2 } }, since = "2020-01-02T03:04:05Z";
	const printers = ["media-empty", "media-jam", "timed-out", "restored", "new"].map((reason) => ({ state: "stopped", reason, since, detail: "English" }));
	const states = ["pending", "processing", "stopped", "completed", "canceled", "aborted", "held"];
	const details = [{}, { stopping: "move" }, { waits_for: 2 }, { failure: "English" }, { restored: {} }, { hold_until: since }, { duplicate_of: 2 }];
	const problems = [{ code: "no-answer" }, { code: "no-answer", outcome: "unknown" }, { outcome: "unknown" }, { outcome: "done" }, { code: "doubt-stale" },
		{ status: 403 }, { status: 503 }, { type: "urn:printq:problem:too-large" }];
	return [
		states.flatMap((state) => details.flatMap((more) => printers.map((p) => stateOf({ ...job, state, ...more }, p).slice(1)))),
		problems.flatMap((problem) => ["sent", "changed"].map((done) => failure({ message: "English", ...problem }, done, "Ω"))),
		w.accident(job), w.question(job), w.notice({}), w.notice({ accepting: true, reason: "toner-low-warning" }), w.failureOf({ reason: "document-locked", failure: "English" }),
		signIn.sayOutages({ directory: { problem: "untrusted" }, provider: { problem: "unreachable" } }), signIn.sayFailure({ code: "constructor" }),
	].flat(9);
})`

// fallsBack checks the choice of the language, and that English stands in for a part of a catalog that does not load.
func (b *browser) fallsBack(home string) {
	b.t.Helper()
	for _, c := range []struct{ languages, lost, page, text, lang string }{
		{"fr-CA,de", "none", "#/sign-in", "Jeton d’accès", "fr-CA"},
		{"it,en-GB,de", "none", "#/sign-in", "Access token", "en"},
		{"es", "messages/es.js", "#/sign-in", "Access token", "en"},
		{"es", "messages/es-later.js", "#/print", "Drop a file here", "en"},
	} {
		b.prefer(c.languages)
		b.block(home + c.lost)
		b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(home+c.page))
		b.reads(c.text)
		if lang := evaluate[string](b, "document.documentElement.lang"); lang != c.lang {
			b.t.Errorf("for %s, the page is marked as %s, want %s", c.languages, lang, c.lang)
		}
	}
	b.block(home + "none")
}

// fitsInEveryLanguage checks the longest line of the frame, and that a phone shows both answers in doubt at once.
func (b *browser) fitsInEveryLanguage(home, password string) {
	b.t.Helper()
	for _, language := range []string{"de", "es", "fr"} {
		b.prefer(language)
		b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(home+"#/doubt?sign-in="+password))
		b.sees(".answer")
		for _, width := range []int64{1280, 1024, 768, 390} {
			b.run(chromedp.EmulateViewport(width, 844))
			if evaluate[bool](b, "document.documentElement.scrollWidth > innerWidth") {
				b.t.Errorf("%s: the page is wider than %d pixels", language, width)
			}
		}
		b.sees(".evidence figure:last-child image")
		b.showsBothAnswers(language + " label")
		b.run(chromedp.Evaluate[chromedp.Void](`delete document.querySelector(".evidence").dataset.roll;
			document.querySelector(".evidence small").remove();
			for (const label of document.querySelectorAll(".evidence .sheet")) label.style.aspectRatio = "210 / 297"`)) // pages are taller
		b.showsBothAnswers(language + " page")
		b.savePicture(language + " question")
		job := b.measure(`import("./lib/server.js").then(({ get }) => get("/v1/jobs?reason=in-doubt")).then(({ jobs }) => "#/jobs/" + jobs[0].id)`)
		for name, page := range map[string][2]string{"board": {"#/", ".bay"}, "wall": {"#/wall", ".bay"}, "jobs": {"#/jobs", "table.jobs"}, "job": {job, "#readers"}} {
			b.open(page[0])
			b.sees(page[1])
			for _, width := range []int64{1280, 360} {
				b.run(chromedp.EmulateViewport(width, 844))
				if evaluate[bool](b, "document.documentElement.scrollWidth > innerWidth") {
					b.t.Errorf("%s: the page %s is wider than %d pixels", language, name, width)
				}
				b.savePicture(fmt.Sprint(language, " ", name, " ", width))
			}
		}
	}
}

func (b *browser) printsInGerman() {
	b.t.Helper()
	b.open("#/print")
	b.readsGerman("Datei hier ablegen")
	b.run(chromedp.Click(chromedp.CSS("[role=combobox]")))
	b.readsGerman("Druckt gerade nicht")
	b.printAt("7")
	b.drop("Φθαρμένο", "%PDF-1.7\nand nothing else")
	b.readsGerman("Die Datei ist beschädigt")
	b.drop("Κενό", "")
	b.readsGerman("Die Datei ist leer")
	b.drop("Πίνακας", strings.Repeat("0123456789", 30)+"\n\f1\n")
	b.readsGerman("Lange Zeilen werden umbrochen")
	b.pressGerman("Weitere Optionen")
	b.readsGerman("Leere Ränder")
	b.usable("printing in German")
	b.pressGerman("Vergrößern")
	b.readsGerman("Schließen")
	b.pressGerman("Schließen")
	b.pressGerman("Drucken")
	b.sees(".story")
}

func (b *browser) releasesInGerman(ctx context.Context, h *hospital) {
	b.t.Helper()
	b.open("#/release/0")
	b.readsGerman("Den Drucker 0 gibt es nicht")
	b.open("#/release/ward4")
	b.readsGerman("2 Aufträge warten auf Sie")
	b.pressGerman("Löschen")
	b.readsGerman("Der Auftrag wird nicht gedruckt")
	b.pressGerman("Auftrag behalten")
	h.Post(ctx, "/v1/printers/ward4/pause")
	b.readsGerman("Dieser Drucker ist angehalten")
	b.pressGerman("Beide Aufträge drucken")
	b.readsGerman("Trotzdem drucken")
	b.pressGerman("Trotzdem drucken")
	b.readsGerman("Ihre Seiten warten auf den Drucker")
	b.pressGerman("Abbrechen")
	b.readsGerman("Seite\u00a01 wird nicht gedruckt")
	b.pressGerman("Auftrag abbrechen")
	b.readsGerman("ist abgebrochen")
	h.Post(ctx, "/v1/printers/ward4/resume")
	b.readsGerman("Ihre Seiten sind gedruckt")
}

func (b *browser) makesSign() {
	b.t.Helper()
	b.open("#/sign/ward4")
	b.readsGerman("Ausdrucke hier abholen")
	b.run(chromedp.Focus(chromedp.CSS(".sign-maker select")), chromedp.KeyEvent("Es"))
	b.reads("Recoja aquí sus impresiones")
	b.sees(".sign[lang=es]")
	b.readsGerman("Sprache des Aushangs")
	b.usable("a Spanish sign on a German page")
}

// managesJobsInGerman reads the board with a paused printer, searches the jobs, and declines to cancel several of them.
func (b *browser) managesJobsInGerman(ctx context.Context, h *hospital) {
	b.t.Helper()
	h.Post(ctx, "/v1/printers/ward4/pause")
	for _, name := range []string{"Λίστα", "Σχέδιο"} {
		h.sendWith(ctx, "ana", h.password, "ward4", name, 1)
	}
	b.open("#/wall")
	b.readsGerman("Angehalten von")
	b.open("#/")
	b.pressGerman("Fortsetzen")
	b.readsGerman("ist nicht mehr angehalten")
	b.open("#/jobs?find=Ω")
	b.readsGerman("Kein Auftrag passt zu")
	b.pressGerman("Alle Aufträge anzeigen")
	b.readsGerman("Sehen Sie am Drucker nach und antworten Sie")
	b.run(chromedp.EmulateViewport(1280, 844), chromedp.Click(chromedp.CSS("th.pick input")))
	b.readsGerman("ausgewählt")
	b.run(chromedp.Click(`//*[@class="bulk"]/button[kbd="c"]`), chromedp.EmulateViewport(360, 640))
	b.readsGerman("Was noch nicht gedruckt ist")
	if label := evaluate[string](b, `document.querySelector("dialog .ink").textContent`); label != pseudo("3 Aufträge abbrechen") {
		b.t.Errorf("the button that cancels three jobs says %q", label)
	}
	b.pressGerman("Aufträge behalten")
	b.run(chromedp.EmulateViewport(390, 844))
	b.follows("Λίστα")
	b.readsGerman("Wartet auf Sie")
}

// follows clicks on the link to a job.
func (b *browser) follows(name string) {
	b.t.Helper()
	b.run(chromedp.Click(fmt.Sprintf(`//td/a[.=%q]`, name)))
}

// reprintsInGerman finds the job that was answered, reads its story, and prints it again.
func (b *browser) reprintsInGerman() {
	b.t.Helper()
	b.open("#/jobs?find=Δείγματα")
	b.follows("Δείγματα")
	b.readsGerman("hat geantwortet")
	b.usable("a job's story in German")
	b.pressGerman("Woanders drucken")
	b.readsGerman("auf einem anderen Drucker erneut drucken")
	b.pressGerman("Zurück")
	b.pressGerman("Erneut drucken")
	b.readsGerman("Etiketten werden gedruckt")
	b.pressGerman("Auftrag erneut drucken")
	b.readsGerman("als diesen Auftrag erneut gedruckt")
}

func (b *browser) answersInGerman() {
	b.t.Helper()
	b.open("#/doubt")
	b.readsGerman("Am Streifen können ältere Etiketten sein")
	b.usable("a question in German")
	b.sees(".sheet[data-state=doubt] image") // it moves the links below it
	b.run(chromedp.Evaluate[chromedp.Void](`scrollTo(0, document.body.scrollHeight)`))
	b.pressGerman("Den Rest nicht drucken")
	b.readsGerman("Die Etiketten 3 bis 5 werden nicht gedruckt")
	b.pressGerman("Zurück")
	b.pressGerman("Auch ein früheres Etikett fehlt")
	b.pressGerman("Keines")
	b.readsGerman("Nichts davon ist vollständig")
	b.readsGerman("Dann folgen die Etiketten 1 bis 5")
	b.pressGerman("Den ganzen Auftrag erneut drucken")
	b.run(chromedp.Evaluate[chromedp.Void](`document.dispatchEvent(new Event("visibilitychange"))`)) // sends the answer at once
	b.readsGerman("ist beendet")
}
