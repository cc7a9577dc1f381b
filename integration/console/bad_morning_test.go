package console

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// wristband is 25 by 280 mm. Its text runs down the band (R) or up (B).
func wristband(name, direction string) []byte {
	return fmt.Appendf(nil, "^XA^PW200^LL2233^FO120,300^A0%[2]s,50^FD%[1]s^FS^FO50,300^A0%[2]s,34^FDDOB 1950-02-01  MRN 4002^FS^FO40,1100^BCR,100,N^FD4002^FS^XZ", name, direction)
}

// loseWristbands leaves three wristbands in doubt together, and returns the first job.
func (h *hospital) loseWristbands(ctx context.Context) uint64 {
	h.T.Helper()
	return h.loseLabels(ctx, wristband("SAMPLE, Alpha", "R"), wristband("SAMPLE, Beta", "B"), wristband("SAMPLE, Gamma", "R"))
}

// loseLabels leaves three documents of one label in doubt together, and returns the first job.
func (h *hospital) loseLabels(ctx context.Context, a, b, c []byte) uint64 {
	h.T.Helper()
	slow := emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Hour})
	h.add(ctx, "bands", "Wristbands", "Ward 4", socketOf(h.T, slow, "?status=zpl&window=auto&speaks=zpl&media=25x280mm"))
	var ids []uint64
	for _, label := range [][]byte{a, b, c, c} {
		ids = append(ids, h.submitAs(ctx, "bands", "Wristband", "Admissions", label))
	}
	harness.Until(ctx, h.T, "the printer has three bands", func() bool { return h.job(ctx, ids[3]).State == "processing" })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", ids[3]), map[string]bool{"force": true}, nil)
	slow.PowerOff()
	slow.PowerOn()
	harness.Until(ctx, h.T, "they are in doubt", func() bool { return h.job(ctx, ids[2]).Reason == "in-doubt" })
	return ids[0]
}

func singleConsole(t *testing.T) (context.Context, *browser, *hospital) {
	t.Helper()
	ctx := harness.Within(t, 3*time.Minute)
	b := openBrowser(ctx, t)
	h := hospitalOn(ctx, t, harness.StartSingle(ctx, t))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	return ctx, b, h
}

// readable checks a page on a small phone and on a desktop. No text may be squeezed so that words break into pieces.
func (b *browser) readable(name string) {
	b.t.Helper()
	for _, size := range [][2]int64{{1280, 844}, {360, 640}} {
		b.run(chromedp.EmulateViewport(size[0], size[1]))
		b.usable(name)
		broken := evaluate[[]string](b, `(() => {
			const walk = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT), range = new Range(), broken = [];
			while (walk.nextNode()) {
				if (!walk.currentNode.parentElement.checkVisibility() || walk.currentNode.parentElement.closest(".sr")) continue;
				for (const word of walk.currentNode.data.matchAll(/\p{L}{2,}/gu)) {
					range.setStart(walk.currentNode, word.index);
					range.setEnd(walk.currentNode, word.index + word[0].length);
					if (new Set([...range.getClientRects()].map((box) => box.top)).size > 1 && !walk.currentNode.parentElement.closest("code")) broken.push(word[0]);
				}
			}
			return broken;
		})()`)
		if len(broken) > 0 {
			b.t.Errorf("%s at %d pixels: these words are broken across lines: %q", name, size[0], broken)
		}
		b.savePicture(fmt.Sprintf("%s-%d", name, size[0]))
	}
}

// The board, the printer and the job say what is wrong in each state that needs a person.
func TestConsoleOnABadMorning(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	zebra := func(name, info string) *emulator.JetDirect {
		p := emulator.NewJetDirect(emulator.Options{HostStatus: true})
		h.add(ctx, name, info, "Ward 4", socketOf(t, p, "?status=zpl"))
		return p
	}
	label := []byte("^XA^FO20,20^A0,40^FDBlood^FS^XZ")
	jobs := map[string]uint64{}

	zebra("paused", "Pharmacy labels")
	h.must(ctx, http.MethodPost, "/v1/printers/paused/pause", api.Cause{Why: "new ribbon"}, nil)
	jobs["paused"] = h.submitAs(ctx, "paused", "Specimen label", "Laboratory", label)
	b.reads("One printer is paused, and jobs are waiting")
	b.reads("Specimen label")
	b.readable("morning-board-paused")

	zebra("empty", "Tube labels").PaperOut()
	zebra("off", "Trolley labels").PowerOff()
	model := emulator.BrotherQL820NWB
	model.Thermal.USB = true
	h.add(ctx, "roll", "Shelf labels", "Stores", socketOf(t, emulator.NewJetDirect(model), "?status=ql&snmp=off"))
	jobs["empty"], jobs["off"] = h.submitAs(ctx, "empty", "Specimen label", "Laboratory", label), h.submitAs(ctx, "off", "Specimen label", "Laboratory", label)
	query := url.Values{"name": {"Specimen label"}, "user": {"Laboratory"}, "media": {"29x90mm"}}
	if _, _, err := h.Do(ctx, &harness.Request{Method: http.MethodPost, Path: harness.JobsPath("roll"), Query: query, Key: "roll", Body: harness.InMemory([]byte("Aisle 4"))}); err != nil {
		t.Fatal(err)
	}
	jobs["roll"], jobs["bands"] = jobs["off"]+1, h.loseWristbands(ctx)

	const rolls = "29x90mm labels, but has 62x29mm labels"
	for _, text := range []string{"Four printers need attention", "Out of labels", rolls, "Which labels came out?", "The printer had three jobs"} {
		b.reads(text)
	}
	b.readable("morning-board")
	for printer, says := range map[string]string{"paused": "new ribbon", "empty": "a new roll", "off": "its power", "roll": rolls, "bands": "at the paper"} {
		b.open("#/printers/" + printer)
		b.reads(says)
		b.reads("Settings")
		b.readable("morning-printer-" + printer)
		b.open(fmt.Sprint("#/jobs/", jobs[printer]))
		b.reads(says)
		b.readable("morning-job-" + printer)
	}
	b.open("#/jobs")
	b.reads(rolls)
	b.readable("morning-jobs")

	boardIn := func(language string) {
		b.prefer(language)
		b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(fmt.Sprintf("http://%s/console/#/?sign-in=%s", h.Members[0].Addr, h.password)))
		b.reads("Pharmacy labels")
	}
	boardIn("fr") // the longest translation
	b.readable("morning-board-fr")
	b.press("Relancer")
	b.reads("n’est plus en pause")
	boardIn("en")
	b.press("Tube labels") // the scripts of a printer's page must load before the server is gone
	b.reads("Settings")
	b.open("#/")
	h.Kill(h.Members[0])
	b.reads("Nothing prints without a server, but no job is lost")
	b.readable("morning-board-no-server")
	b.open("#/printers/paused")
	b.reads("The print server is not responding, and")
	b.readable("morning-printer-no-server")
	if strings.Contains(b.text(), "Ready") {
		t.Errorf("without a server, the page says:\n%s", b.text())
	}
	b.open("#/")
	h.Start(h.Members[0])
	b.reads("need attention")
}

func TestConsoleFramesEachWristband(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	first := h.loseWristbands(ctx)
	for _, language := range []string{"fr", "de", "en"} {
		b.prefer(language)
		b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(fmt.Sprintf("http://%s/console/#/doubt/%d?sign-in=%s", h.Members[0].Addr, first, h.password)))
		b.reads(fmt.Sprintf("%d): SAMPLE, Gamma", first+2)) // on the button
		b.readable("wristbands-" + language)
	}
	turns := evaluate[string](b, `[...document.querySelectorAll(".together image")].map((e) => e.getAttribute("transform").match(/rotate\((.+?)\)/)[1]).join()`)
	if turns != "-90,-270,-90" {
		t.Errorf("the pictures are turned by %s", turns)
	}
	if shape := evaluate[float64](b, `+document.querySelector(".together .sheet").style.getPropertyValue("--shape")`); shape < 4 || shape > 7 {
		t.Errorf("a band without its blank ends is about 5 times as wide as high, got %.1f", shape)
	}
	const place = `JSON.stringify(document.querySelector(".answer").getBoundingClientRect())`
	b.run(chromedp.Evaluate[chromedp.Void](`scrollTo(0, 1e6)`))
	before := evaluate[string](b, place)
	if pressed := evaluate[string](b, `(async () => {
		const press = () => (document.querySelector(".answer").click(), new Promise((drawn) => setTimeout(drawn)));
		await press();
		const box = `+place+`;
		await press();
		return box;
	})()`); pressed != before {
		t.Errorf("a press moves the button from %s to %s, so that a second press can tick a label", before, pressed)
	}
	// Tall pictures are the hard case.
	for _, style := range []string{"", "--shape: .3; aspect-ratio: .3"} {
		misread := evaluate[int](b, fmt.Sprintf(`(() => {
			if (%[1]q) for (const sheet of document.querySelectorAll(".together .sheet")) sheet.style.cssText = %[1]q;
			const shows = (e) => {
				const box = e.getBoundingClientRect();
				for (let y = Math.max(0, box.top + 1); y < Math.min(innerHeight, box.bottom); y += 3) if (e.contains(document.elementFromPoint(box.left + box.width / 2, y))) return true;
				return false;
			};
			for (let y = 0; y < document.documentElement.scrollHeight; y += 7) {
				scrollTo(0, y);
				if ([...document.querySelectorAll(".together li")].some((card) => shows(card.querySelector(".sheet")) && !shows(card.querySelector("input")))) return y;
			}
			return -1;
		})()`, style))
		if misread >= 0 {
			t.Errorf("scrolled by %d pixels, a picture is in sight without its checkbox", misread)
		}
	}
}

// Neither idle printers that are off, nor warnings that cannot mean wrong output, ask for attention.
func TestConsoleStaysCalm(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	for i := range 5 {
		p := emulator.NewJetDirect(emulator.Options{HostStatus: true})
		device := socketOf(t, p, "?status=zpl")
		if i > 0 {
			p.PowerOff()
		}
		h.add(ctx, fmt.Sprint("z", i), fmt.Sprint("Labels ", i), "", device)
	}
	for _, option := range [][3]string{{"In color", "print-color-mode", "color"}, {"Two-sided", "sides", "two-sided-long-edge"}} {
		query := url.Values{"name": {option[0]}, option[1]: {option[2]}}
		if _, _, err := h.Do(ctx, &harness.Request{Method: http.MethodPost, Path: harness.JobsPath("z0"), Query: query, Key: option[1], Body: harness.InMemory([]byte("Aisle 4"))}); err != nil {
			t.Fatal(err)
		}
	}
	for id := range uint64(2) {
		harness.Until(ctx, t, "the job has printed with a warning", func() bool { j := h.job(ctx, id+1); return j.State == "completed" && len(j.Warnings) > 0 })
	}
	b.reads("Four idle printers do not answer")
	b.reads("One job may not have printed correctly")
	b.reads("Two-sided")
	b.reads("Nothing is printing, and nothing is in doubt.") // the printers are loaded separately from the jobs
	if text := b.text(); strings.Contains(text, "In color") || strings.Contains(text, "Labels 1") {
		t.Errorf("the board says:\n%s", text)
	}
	b.readable("morning-calm")
	said := evaluate[string](b, `(async () => {
		const { render } = await import("preact"), { sentenceOf } = await import("./audit/lines.js"), line = document.createElement("p");
		return [{ printed: 0 }, { printed: 1, sent: 2 }].map((count) => {
			render(sentenceOf({ type: "printed", job: 1, ...count }), line);
			return line.textContent;
		}).join("; ");
	})()`)
	if said != "Data of job 1 was sent to the printer; Page 1 of job 1 was sent to the printer, and 1 more after it" {
		t.Errorf("the audit log says %q", said)
	}
}
