package console

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/field"
	"printq/integration/internal/harness"
)

// upload chooses a file on the print page.
func (b *browser) upload(input string) {
	b.t.Helper()
	b.sees("input[type=file]")
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		const chosen = new DataTransfer(), picker = document.querySelector("input[type=file]");
		chosen.items.add(new File([Uint8Array.from("%x".match(/../g), (hex) => parseInt(hex, 16))], %q));
		picker.files = chosen.files;
		picker.dispatchEvent(new Event("change"));
	}`, field.Input(b.t, input), filepath.Base(input))))
}

// pick chooses from a list by the beginning of an entry.
func (b *browser) pick(list, entry string) {
	b.t.Helper()
	b.tabTo(list)
	b.run(chromedp.KeyEvent(entry))
}

// usableAtAnyWidth checks the page on a phone and on a desk, and takes pictures if PRINTQ_SHOTS names a folder.
func (b *browser) usableAtAnyWidth(name string) {
	b.t.Helper()
	for _, width := range []int64{390, 1280} {
		b.run(chromedp.EmulateViewport(width, 844))
		b.usable(name)
		b.savePicture(fmt.Sprintf("%s-%d", name, width))
	}
}

// savePicture takes a picture of the page if PRINTQ_SHOTS names a folder.
func (b *browser) savePicture(name string) {
	b.t.Helper()
	file := pictureFile(b.t, name)
	if file == "" {
		return
	}
	picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	if err == nil {
		err = os.WriteFile(file, shrink(b.t, picture), 0o666)
	}
	if err != nil {
		b.t.Fatal(err)
	}
}

// The preview shows what is wrong and follows the remedy. Without it the job is held, and if it is released, the warning stays with it.
func TestConsolePreview(t *testing.T) {
	t.Parallel()
	const flawless = "form:not(:has(.problem)) .preview[aria-busy=false] img"
	ctx, b, h := atConsole(t)
	h.add(ctx, "dispatch", "Dispatch labels", "Gate B", "file:"+filepath.Join(h.Dir, "labels.prn")+"?speaks=zpl&media=4x6in")
	b.reads("Dispatch labels")
	b.choose("Print a file")
	b.printAt("Dispatch")
	b.upload("labels/label-on-letter.pdf")
	b.reads("Sheet 1 of 1, 102 × 152 mm")
	b.sees(flawless)
	b.choose("More options")
	b.pick("Blank margins", "Keep")
	b.reads("This file would print wrongly")
	b.usableAtAnyWidth("misprint")
	b.pick("Blank margins", "Crop")
	b.sees(flawless)
	b.choose("Print")
	b.reads("All of it was sent")
	if job := h.job(ctx, 1); job.Options["crop"] != "ink" || job.Warnings != nil {
		t.Errorf("the job is %+v", job)
	}

	b.open("#/print")
	b.upload("labels/designer.zpl")
	b.reads("labels, picture 1 of 3")
	b.choose("Next")
	b.reads("labels, picture 2 of 3")
	b.upload("labels/gif.base64")
	b.reads("This file cannot be printed")
	b.upload("office/enc-cp850.txt")
	b.reads("Some letters would be wrong")
	b.reads("Character set")
	b.usableAtAnyWidth("preview")
	b.choose("Enlarge")
	b.sees("dialog[open] img")
	b.usableAtAnyWidth("enlarged")
	b.choose("Close")
	b.choose("Print")
	b.reads("Release prints it anyway")
	b.usableAtAnyWidth("job-misprint")
	b.choose("Release")
	b.reads("All of it was sent")
	b.reads("Some characters may be wrong")
	b.usableAtAnyWidth("job-warning")
	b.open("#/jobs")
	b.reads("some characters may be wrong")
	b.open("#/")
	b.reads("Check these jobs")
}

// The board asks for the language that a job waits for. Answering keeps the other settings, and the job prints.
func TestConsoleLanguage(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "laser", "Laser", "Ward 4", socketOf(t, emulator.NewJetDirect(emulator.Options{}), "?pjl=off"))
	b.open("#/printers/LASER")
	b.choose("More settings")
	b.choose("Change: Default options")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("Letter"))
	b.usableAtAnyWidth("defaults")
	b.fill("Other options", "landscape; cpi = 12")
	b.reads("Paper size: Letter")
	b.choose("Change: Keep printed documents")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("One w"))
	b.choose("Save")
	b.reads("One week")

	id := h.submitAs(ctx, "laser", "Prescription", "Ana", []byte("5 µg daily\n"))
	b.open("#/")
	b.reads("One printer needs attention")
	b.reads("Prescription could not be printed")
	b.usableAtAnyWidth("language")
	b.choose("Choose its language")
	b.sees("dialog[open]")
	b.pick("Language", "PostScript")
	b.choose("Save")
	harness.Until(ctx, t, "the job is printed", func() bool { return h.job(ctx, id).State == "completed" })
	b.reads("No printer reports a problem")
	p := new(api.Printer)
	h.must(ctx, http.MethodGet, "/v1/printers/laser", nil, p)
	if want := map[string]string{"media": "na_letter_8.5x11in", "orientation-requested": "4", "cpi": "12"}; !maps.Equal(p.Defaults, want) || p.Keep != "168h0m0s" {
		t.Errorf("the printer is %+v", p)
	}
}
