package console

import (
	"bytes"
	"context"
	"image"
	"image/color"
	"image/png"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestScreenshots takes pictures of all pages of the console into the folder that PRINTQ_SHOTS names.
func TestScreenshots(t *testing.T) {
	if os.Getenv("PRINTQ_SHOTS") == "" {
		t.Skip("it only takes pictures: PRINTQ_SHOTS=DIR says where to")
	}
	ctx := harness.Within(t, 9*time.Minute)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	home := "http://" + h.Members[0].Addr
	shoot := func(name, path string, width int, theme string) {
		t.Helper()
		file := pictureFile(t, name+map[string]string{"dark": "-dark"}[theme]+map[int]string{390: "-390"}[width])
		if file == "" {
			return
		}
		b.run(
			chromedp.EmulateViewport(int64(width), 844),
			chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
				_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
					{Name: "prefers-color-scheme", Value: theme}, {Name: "prefers-reduced-motion", Value: "reduce"},
				}})
				return err
			}),
			chromedp.Navigate("about:blank"), chromedp.Navigate(home+"/console/"+path), chromedp.WaitVisible(chromedp.CSS("h1")),
			chromedp.Sleep(700*time.Millisecond), // for what is still on its way
		)
		harness.Until(ctx, t, "the pages in doubt and their neighbours are drawn", func() bool {
			drawn, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](`[...document.querySelectorAll(".sheet[data-state=doubt], figure .sheet")].every((sheet) => sheet.querySelector("image"))`))
			return strings.HasPrefix(name, "board") || name == "wall" || err == nil && drawn // the board shows no documents
		})
		height, err := chromedp.Run(b.ctx, chromedp.Evaluate[int64](`document.documentElement.scrollHeight`))
		if err != nil {
			t.Fatal(err)
		}
		if name == "board-top" {
			height = 540 // leaves room for the commands on the README's first screen
		}
		b.run(chromedp.EmulateViewport(int64(width), height)) // so that the links at the bottom edge are at the bottom
		picture, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, shrink(t, picture), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	shoot("sign-in", "#/sign-in", 1280, "light")
	shoot("sign-in", "#/sign-in", 1280, "dark")
	b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(home+"/console/#/?sign-in="+h.password))
	b.reads("Ana")
	shoot("first-run", "#/", 1280, "light")
	shoot("first-run", "#/", 1280, "dark")
	h.furnish(ctx)
	h.tokens = map[string]string{"Ana": h.password}
	for _, name := range []string{"Finance", "Kitchen", "Laboratory", "Pharmacy", "Stores"} {
		h.tokens[name] = h.tokenFor(ctx, name)
	}
	h.work(ctx)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ruth.hollis", Roles: []string{"submit", "operate"}}, nil)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ward-4", Roles: []string{"submit:wristbands-4", "operate:wristbands-4"}}, nil)
	b.reads("Three printers need attention")
	for _, page := range [][2]string{
		{"job-in-doubt", "#/jobs/1"}, // first, because its story lists every look at its pages
		{"in-doubt", "#/doubt"},
		{"jobs", "#/jobs"},
		{"job", "#/jobs/4"},
		{"printer", "#/printers/wristbands-4"},
		{"usage", "#/usage"},
		{"log", "#/log"},
		{"servers", "#/servers"},
		{"people", "#/people"},
		{"print", "#/print"},
		{"wall", "#/wall"},
		{"board", "#/"}, // at last, when the printers are at different pages
	} {
		shoot(page[0], page[1], 1280, "light")
		shoot(page[0], page[1], 1280, "dark")
		shoot(page[0], page[1], 390, "light")
	}
	h.Post(ctx, "/v1/printers/kitchen/resume") // the headline would count a printer that this picture cuts off
	shoot("board-top", "#/", 1280, "light")
	b.clean("all pages")
}

// manualPictures is the folder of the manual's screenshots.
const manualPictures = "../../docs/printing/console"

func manualShows(t *testing.T, file string) bool {
	t.Helper()
	return strings.Contains(readFile(t, manualPictures+".md")+readFile(t, "../../README.md"), "console/"+file+")")
}

// pictureFile returns where a picture goes, or "" if it is not wanted. The manual's folder gets only those that the manual links to.
func pictureFile(t *testing.T, name string) string {
	t.Helper()
	dir := os.Getenv("PRINTQ_SHOTS")
	if dir == "" {
		return ""
	}
	chosen, err := os.Stat(dir)
	if err != nil {
		t.Fatal(err)
	}
	if manual, err := os.Stat(manualPictures); err == nil && os.SameFile(chosen, manual) && !manualShows(t, name+".png") {
		return ""
	}
	return filepath.Join(dir, name+".png")
}

func TestManualLinksToItsPictures(t *testing.T) {
	files, err := os.ReadDir(manualPictures)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if !manualShows(t, file.Name()) {
			t.Errorf("neither console.md nor the README links to %s: delete it", file.Name())
		}
	}
}

// shrink returns a PNG with its 256 most frequent colours, which takes a third of the space: the pages have few.
func shrink(t *testing.T, picture []byte) []byte {
	t.Helper()
	img, err := png.Decode(bytes.NewReader(picture))
	if err != nil {
		t.Fatal(err)
	}
	count := map[color.Color]int{}
	for y := range img.Bounds().Dy() {
		for x := range img.Bounds().Dx() {
			count[img.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(count), func(a, b color.Color) int { return count[b] - count[a] })
	small := image.NewPaletted(img.Bounds(), colours[:min(256, len(colours))])
	index := map[color.Color]uint8{}
	for _, c := range colours {
		index[c] = uint8(small.Palette.Index(c))
	}
	for y := range img.Bounds().Dy() {
		for x := range img.Bounds().Dx() {
			small.SetColorIndex(x, y, index[img.At(x, y)])
		}
	}
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
