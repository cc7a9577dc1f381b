package console

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A nurse finds the wristband that a program has sent, and reprints it on a phone once the printer allows that.
func TestConsoleOperatorReprints(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b, h := openBrowser(ctx, t), openHospital(ctx, t)
	w := &wards{b: b, h: h}
	for _, ward := range []string{"4", "5"} {
		h.add(ctx, "ward"+ward, "Wristbands "+ward, "Ward "+ward, "file:"+filepath.Join(h.Dir, ward+".prn")+"?speaks=zpl&media=4x6in")
	}
	program, nurse := w.token(ctx, "admissions", "submit"), w.token(ctx, "Nadia", "operate:ward4")
	neighbor := w.token(ctx, "Omar", "operate:ward5", "audit")
	var band uint64
	for _, name := range []string{"Band 1041", "Band 1042", "Band 1043", "Band 1044"} {
		band = h.submitWith(ctx, program, "ward4", name, "", []byte("^XA^FO20,20^FD"+name+"^FS^XZ"))
	}
	harness.Until(ctx, t, "the wristbands have printed", func() bool { return h.job(ctx, band).State == "completed" })
	visit := func(token, page string) {
		b.run(chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/?sign-in="+token))
		b.sees(`a[href="#/printers/ward4"]`)
		b.open(page)
	}
	check := func(name string) {
		b.usable(name)
		b.savePicture("reprint-" + name)
	}
	const buttons = "main .head button"
	page := fmt.Sprint("#/jobs/", band)

	b.run(chromedp.EmulateViewport(360, 640))
	visit(nurse, page)
	b.reads("Only its sender or an administrator can reprint it.")
	b.lists(buttons)
	check("refused")

	visit(h.password, "#/printers/ward4")
	b.press("More settings")
	b.run(chromedp.Click(chromedp.CSS(`[aria-label="Operators may reprint"]`)))
	b.sees(`[aria-label="Operators may reprint"]:checked`)
	b.reads("Operators may reprint: yes.")
	check("setting")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward5", api.PrinterPatch{"reprint_by": "operators"}, nil)

	visit(neighbor, page)
	b.lists("main h1", "Band 1044")
	b.lists(buttons)

	for _, words := range []struct{ language, finished, reprint string }{
		{"en", "Finished jobs", "Reprint"},
		{"fr", "Tâches terminées", "Réimprimer"},
	} {
		b.prefer(words.language)
		visit(nurse, "#/")
		check("board-" + words.language)
		b.press("Wristbands 4")
		b.reads(words.finished)
		check("printer-" + words.language)
		b.press(words.finished)
		b.sees(fmt.Sprint("#job-", band))
		b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.getElementById("job-%d").scrollIntoView({block: "center"})`, band)))
		b.run(chromedp.Click(chromedp.CSS(fmt.Sprintf("#job-%d input", band))))
		b.lists(".bulk .btn:not(.bare)", words.reprint)
		const covered = `scrollTo(0, 0), document.querySelector(".bulk").getBoundingClientRect().bottom - document.querySelector(".nav").getBoundingClientRect().top`
		if pixels := evaluate[float64](b, covered); pixels > 0 {
			t.Errorf("the navigation covers %v pixels of the bar", pixels)
		}
		check("list-" + words.language)
		if words.language == "en" {
			b.open(page)
			b.lists(buttons, words.reprint)
			check("job")
		}
		b.press(words.reprint)
		b.reads("Nadia")
		b.sees(".story")
		check("done-" + words.language)
	}
	if second := h.job(ctx, band+2); second.Of != band || !second.AsOperator {
		t.Errorf("the second reprint is %+v", second)
	}

	batch := h.submitWith(ctx, program, "ward4", "Five bands", "", bytes.Repeat([]byte("^XA^FO20,20^FDBand^FS^XZ"), 5))
	harness.Until(ctx, t, "the five bands have printed", func() bool { return h.job(ctx, batch).State == "completed" })
	b.prefer("en")
	visit(nurse, fmt.Sprint("#/jobs/", batch))
	b.press("Reprint")
	b.reads("5 labels will print.")
	b.run(chromedp.Evaluate[chromedp.Void](`document.querySelector("dialog input").select()`), chromedp.KeyEvent("4"))
	b.reads("2 labels will print.")
	check("several")
	b.choose("Print it again")
	b.reads("as this job")
	rest := h.job(ctx, batch+1)
	if rest.Of != batch || rest.Progress.Total != 2 {
		t.Errorf("the reprint from label 4 is %+v", rest)
	}
}

// A nurse picks one of a program's wristbands by its name, on a phone, and gets only that one.
func TestConsoleReprintsOneLabel(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b, h := openBrowser(ctx, t), openHospital(ctx, t)
	w, r := &wards{b: b, h: h}, h.addRoll(ctx, "ward4")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"reprint_by": "operators"}, nil)
	program, nurse := w.token(ctx, "admissions", "submit"), w.token(ctx, "Nadia", "operate:ward4")
	const all = "abcdefghijklmn"
	id := h.submitWith(ctx, program, "ward4", "Bands", "", []byte(strings.ReplaceAll(formats(all, ""), "^XA", "^XA^PW400^LL200^FO20,20^A0N,60")))
	hasPrinted := func(job uint64, want string) {
		t.Helper()
		harness.Until(ctx, t, "the job has printed", func() bool { return h.job(ctx, job).State == "completed" })
		if got := r.beds(); got != want {
			t.Fatalf("the labels are %s, want %s", got, want)
		}
	}
	hasPrinted(id, all)
	b.run(chromedp.EmulateViewport(360, 640), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/?sign-in="+nurse))
	b.sees(`a[href="#/printers/ward4"]`)

	b.open(fmt.Sprint("#/jobs/", id))
	b.press("Reprint")
	b.reads("14 labels will print.")
	b.reads("Bed l")
	b.run(chromedp.Click(chromedp.CSS(".parts .leaf:nth-child(3)")))
	b.reads("1 label will print.")
	b.lists(`.parts [aria-pressed="true"] b`, "Bed c")
	b.usable("one-label")
	b.savePicture("reprint-one-label")
	if below := evaluate[float64](b, `document.querySelector("dialog .ink").getBoundingClientRect().bottom - innerHeight`); below > 0 {
		t.Errorf("the button is %v pixels below the screen", below)
	}
	b.confirm()
	b.reads("as this job")
	hasPrinted(id+1, all+"c")

	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("14")
	time.Sleep(time.Second) // the console ignores a second tap that comes sooner
	b.press("Reprint")
	b.retype(".part-ends label:first-child input", "13")
	b.reads("Bed n")
	b.retype(".part-ends label:last-child input", "13")
	b.reads("1 label will print.")
	b.choose("Print it again")
	b.reads("as this job")
	hasPrinted(id+2, all+"cm")
}
