package console

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// inView is true if the label is on the first screen of a phone, between the question and both answers.
const inView = `(() => {
	const [question, label, answers, links] = ["h1", ".sought .sheet", ".alternatives", "nav"].map((name) => document.querySelector(name).getBoundingClientRect());
	return scrollY === 0 && question.bottom <= label.top && label.height > 60 && label.bottom <= answers.top && answers.bottom <= links.top + 1;
})()`

// On a small phone, the label in question is in view with its answers, in every language.
func TestConsoleLabelIsInView(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	r := h.addRoll(ctx, "ward4")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"info": "Armbanddrucker Station 4", "location": "Stationszimmer 4.12"}, nil)
	r.failAt(2)
	const band = "^XA^PW406^LL203^FO20,20^A0N,40,40^FDBed %s^FS^FO20,80^A0N,30,30^FDMustermann-Schulze, Erika^FS^XZ"
	id := h.submitWith(ctx, h.password, "ward4", "Band 500001", "", fmt.Appendf(nil, band+band+band, "A", "B", "C"))
	harness.Until(ctx, t, "the job is in doubt", func() bool { return h.job(ctx, id).Reason == "in-doubt" })
	for _, language := range []string{"en", "de", "es", "fr"} {
		b.prefer(language)
		b.run(chromedp.EmulateViewport(360, 640), chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/doubt"))
		b.sees(".sought .sheet image")
		b.reads("Bed B")
		b.savePicture("label in view " + language)
		if !evaluate[bool](b, inView) {
			t.Errorf("%s: the label is not in view with its answers", language)
		}
		b.usable(language)
	}
}

// A ward's phone begins with the ward's jobs, and has no English on any page that it can reach.
func TestConsoleOperatorReadsGerman(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b := openBrowser(ctx, t)
	h := hospitalOn(ctx, t, harness.StartSingle(ctx, t))
	for name, info := range map[string]string{"41": "Θάλαμος", "42": "Γραφείο", "7": "Αποθήκη"} {
		h.addRoll(ctx, name)
		h.must(ctx, http.MethodPatch, "/v1/printers/"+name, api.PrinterPatch{"info": info, "location": "Όροφος " + name}, nil)
	}
	own := h.submitWith(ctx, h.password, "41", "Ταινία", "", []byte(formats("A", "")))
	h.submitWith(ctx, h.password, "7", "Κιβώτιο", "", []byte(formats("B", "")))
	harness.Until(ctx, t, "the label has printed", func() bool { return h.job(ctx, own).State == "completed" })
	token := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ben", Roles: []string{"operate:41", "operate:42", "submit:41"}}, token)
	link := h.linkFor(ctx, token.ID, "http://"+h.Members[0].Addr)

	scanner := openBrowser(ctx, t)
	scanner.run(chromedp.Navigate(link))
	scanner.reads("scan the code with the Camera app")
	b.run(chromedp.Navigate("about:blank"))
	b.usePseudoLocale()
	b.prefer("de")
	b.run(chromedp.EmulateViewport(360, 640), chromedp.Navigate(evaluate[string](scanner, "location.href")))
	b.pressGerman("Anmelden")
	reads := func(text string) {
		t.Helper()
		b.readsGerman(text)
		b.usable(text)
		if english := b.texts(`main [lang=en], main[lang=en], dialog[lang=en], html[lang=en]`); len(english) > 0 {
			t.Errorf("at %q, this is English: %q", text, english)
		}
	}
	reads("Andere Drucker")
	b.wantNoCodeInHistory()

	b.open("#/jobs")
	b.lists("table.jobs .what a", "Ταινία")
	reads("Weitere Filter")
	b.open("#/jobs?printer=*")
	b.lists("table.jobs .no.note", "2", "1")

	b.open("#/printers/41")
	b.pressGerman("Mehr Einstellungen")
	reads("Drucken ohne Anmeldung")
	b.pressGerman("Drucker anhalten")
	b.pressGerman("Grund angeben")
	reads("Alle, die den Drucker sehen")
	b.pressGerman("Zurück")
	b.pressGerman("Umleiten")
	reads("Auch die Pause beenden")
	b.pressGerman("Zurück")
	h.must(ctx, http.MethodPost, "/v1/printers/41/redirect", api.Redirect{To: "42"}, nil)
	reads("Umleitung beenden")
	for page, text := range map[string]string{"#/printers": "Letzter Auftrag", "#/usage?by=printer": "Summe", "#/servers": "Sicherung", "#/printers/9": "Alle Drucker"} {
		b.open(page)
		reads(text)
	}

	b.pressGerman("Abmelden")
	reads("Nur der IT-Support kann es wieder anmelden")
	b.pressGerman("Angemeldet bleiben")
	if name := b.whoAmI().Name; name != "Ben" {
		t.Errorf("%q is signed in", name)
	}
}
