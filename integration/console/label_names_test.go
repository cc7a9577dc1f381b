package console

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

// headedBand is a wristband that starts with the same three fields for every patient, and repeats the record number in a barcode.
func headedBand(name, record string) string {
	return fmt.Sprintf("^XA^PW200^LL2233^FO170,700^A0R,20^FDRIVERSIDE CLINIC^FS^FO145,700^A0R,20^FDUnit 2^FS^FO145,800^A0R,20^FDRecord^FS"+
		"^FO145,880^A0R,20^FD%[2]s^FS^FO90,700^A0R,44^FD%[1]s^FS^FO20,700^BCR,60,N^FD%[2]s^FS^XZ", name, record)
}

func TestConsoleNamesLabelsByWhatDiffers(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	alpha, beta, gamma := headedBand("SAMPLE, Alpha", "7001"), headedBand("SAMPLE, Beta", "7002"), headedBand("SAMPLE, Gamma", "7003")
	first := h.loseLabels(ctx, []byte(alpha), []byte(beta), []byte(gamma))
	// The bands of this job belong to somebody else, and the last format is not a band.
	r := h.addRoll(ctx, "east")
	r.failAt(2)
	one := h.submitAs(ctx, "east", "Wristbands", "Admissions", []byte(alpha+beta+"^XA^FDRIVERSIDE CLINIC^FS^FDUnit 2^FS^FDRecord^FS^FDEnd of list^FS^XZ"))
	harness.Until(ctx, t, "the job is in doubt", func() bool { return h.job(ctx, one).Reason == "in-doubt" })

	b.run(chromedp.EmulateViewport(360, 640))
	b.open(fmt.Sprint("#/doubt/", first))
	b.lists(".together .texts", "7001 · SAMPLE, Alpha", "7002 · SAMPLE, Beta", "7003 · SAMPLE, Gamma")
	b.reads(fmt.Sprintf("(Job %d): 7002 · SAMPLE, Beta; Wristband (Job %d): 7003 · SAMPLE, Gamma.", first+1, first+2))
	b.readable("names-together")

	b.open(fmt.Sprint("#/doubt/", one))
	b.lists("figcaption b.texts", "7001 · SAMPLE, Alpha", "7002 · SAMPLE, Beta", "End of list")
	b.reads("Label 2 (7002 · SAMPLE, Beta) prints again")
	b.showsBothAnswers("a named label")
	b.readable("names-one-job")
	b.press("An earlier label is missing, too")
	b.lists(".press .texts", "7001 · SAMPLE, Alpha", "7002 · SAMPLE, Beta")
	b.run(chromedp.Click(chromedp.CSS(".press li:first-child .leaf")))
	b.reads("Label 1 (7001 · SAMPLE, Alpha) is the last one")
	b.readable("names-row")

	long := strings.Repeat("x", 124)
	for _, c := range []struct{ name, labels, want string }{ // want is the name of the first label
		{"alone", "Clinic,Unit,Record,7001,Ann,7001", "|Clinic · Unit · Record · 7001 · Ann"},
		{"identical", "Clinic,7001,Ann;Clinic,7001,Ann", "|Clinic · 7001 · Ann"},
		{"two of three identical", "Clinic,7001,Ann;Clinic,7001,Ann;Clinic,7002,Bo", "7001 · Ann|"},
		{"only a barcode differs", "Clinic,7001,Ann,T01;Clinic,7001,Ann,T02", "T01|Clinic · 7001 · Ann"},
		{"the end of a long field differs", "Ann," + long + "1;Ann," + long + "2", long + "1|Ann"},
		{"long fields leave room for short ones", "a" + long + ",b" + long + ",7001,Ann;c" + long + ",d" + long + ",7002,Bo", "a" + long + " · 7001 · Ann|"},
		{"another field has the same value", "Tube,2,of,2;Tube,1,of,2", "2|Tube · of"},
	} {
		got := evaluate[string](b, fmt.Sprintf(`import("./doubt/doubt-names.js").then(({ nameOf }) => {
			const { differs, shared } = nameOf(%q.split(";").map((label) => label.split(",")), 0);
			return differs + "|" + shared;
		})`, c.labels))
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// landscapeBand is a PDF of 280 by 25 mm with its text in the middle, and any further content.
func landscapeBand(name, more string) []byte {
	content := fmt.Sprintf("BT /F 13 Tf 380 42 Td (%s) Tj /F 10 Tf 0 -18 Td (Record 7001  Born 1950-02-01) Tj ET %s", name, more)
	return rendertest.Assemble("/Root 1 0 R", "<</Type/Catalog/Pages 2 0 R>>", "<</Type/Pages/Count 1/Kids[3 0 R]>>",
		"<</Type/Page/Parent 2 0 R/MediaBox[0 0 794 71]/Contents 4 0 R/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>",
		fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(content), content))
}

func TestConsoleTrimsLandscapeBands(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	first := h.loseLabels(ctx, landscapeBand("SAMPLE, Alpha", ""), landscapeBand("SAMPLE, Beta", ""), landscapeBand("SAMPLE, Gamma", "0 0 2 2 re 792 69 2 2 re f"))
	b.run(chromedp.EmulateViewport(360, 640))
	b.open(fmt.Sprint("#/doubt/", first))
	b.sees(".together li:nth-child(3) image")
	b.readable("landscape-bands")
	size := evaluate[float64](b, `document.querySelector(".together image").getBoundingClientRect().width * 10 / 794`)
	if size < 14 {
		t.Errorf("the record number has a font size of %.1f pixels, want at least 14", size)
	}
	whole := evaluate[bool](b, `{
		const image = document.querySelector(".together li:nth-child(3) image");
		image.parentNode.getAttribute("viewBox") === "0 0 " + image.getAttribute("width") + " " + image.getAttribute("height");
	}`)
	if !whole {
		t.Error("a band with dots in its corners was trimmed")
	}
	cut := evaluate[[]string](b, `import("./doubt/ink.js").then(({ inkedPart }) => [[160, 14], [14, 160], [60, 40]].flatMap(([width, height]) => {
		const canvas = Object.assign(document.createElement("canvas"), { width, height }), pen = canvas.getContext("2d");
		return Array.from({ length: 160 }, (_, i) => [i % width, i % height]).filter(([x, y]) => {
			pen.fillStyle = "#fff";
			pen.fillRect(0, 0, width, height);
			pen.fillStyle = "#f5f5f5";
			pen.fillRect(x, y, 1, 1);
			pen.fillStyle = "#000";
			pen.fillRect(width / 2, height / 2, 1, 1);
			const [left, top, wide, high] = inkedPart(canvas);
			return x < left || y < top || x + 1 > left + wide + 1e-9 || y + 1 > top + high + 1e-9;
		}).map((dot) => dot + " of " + [width, height]);
	}))`)
	if len(cut) > 0 {
		t.Errorf("%d pale dots are trimmed away, such as %s", len(cut), cut[0])
	}
}
