package sheets

import (
	"errors"
	"flag"
	"fmt"
	"image"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

var (
	files     = flag.String("files", "testdata/*.pdf", "a pattern for the files that TestDocuments compares")
	firstPage = flag.Int("from", 1, "the first page of each document that the long form of TestCorpus compares")
)

const quarterInch = 635 // in hundredths of a millimeter; whole dots and whole points

// sheetOf returns a sheet of 600 dpi with the first page. Its size is in quarter inches.
func sheetOf(width, height int, color bool) render.Sheet {
	return render.Sheet{Setup: encode.Setup{DPI: 600, Color: color, Width: width * quarterInch, Height: height * quarterInch}, Pages: []int{1}, PerSide: 1}
}

func a4(page int, color bool) render.Sheet {
	return render.Sheet{Setup: encode.Setup{DPI: 600, Color: color, Width: 21000, Height: 29700}, Pages: []int{page}, PerSide: 1, Margin: 423}
}

// eachFile runs a subtest for every nth file that matches a pattern.
func (r *rig) eachFile(t *testing.T, pattern string, nth int, test func(t *testing.T, name string, d *render.Document)) {
	paths, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(paths); i += nth {
		name := filepath.Base(paths[i])
		t.Run(name, func(t *testing.T) {
			data, err := os.ReadFile(paths[i])
			if err != nil {
				t.Fatal(err)
			}
			test(t, name, r.open(data))
		})
	}
}

// TestDocuments prints all pages of ordinary documents on A4. None may be sent as one image.
func TestDocuments(t *testing.T) {
	r, report := newRig(t, encodings[:4]), newReport()
	r.eachFile(t, *files, 1, func(t *testing.T, name string, d *render.Document) {
		pages, err := d.Pages(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for i := range 2 * pages {
			s := a4(i/2+1, i%2 == 1)
			want, err := plain(t.Context(), d, s)
			if err != nil {
				t.Fatal(err)
			}
			results := r.check(t.Context(), d, s, want)
			report.add(t, name, results)
			for _, res := range results {
				t.Logf("page %d, %d kB, %v", s.Pages[0], res.bytes/1000, res)
				if res.wrong() {
					t.Error("it differs from the plain image")
				} else if res.fellBack > 0 {
					t.Error("it is sent as one image")
				}
			}
		}
	})
	report.write(t)
}

// maxCorpusPages bounds the time for a very long document. The longest one in the corpus has 17 pages.
const maxCorpusPages = 50

// TestCorpus prints unusual and damaged PDFs, up to maxCorpusPages of each. Without PRINTQ_LONG=1 it takes a sample of first pages.
func TestCorpus(t *testing.T) {
	r, report, allowed, nth, last := newRig(t, encodings[:4]), newReport(), harmless(t), 25, 1
	if testsize.Long() {
		nth, last = 1, maxCorpusPages
	}
	r.eachFile(t, filepath.Join(outside.Path(t, "pdfs"), "*.pdf"), nth, func(t *testing.T, name string, d *render.Document) {
		pages, err := d.Pages(t.Context())
		skipRefused(t, err)
		if testsize.Long() && pages > last {
			t.Logf("pages %d to %d are not compared", last+1, pages)
		}
		for page := *firstPage; page <= min(pages, last); page++ {
			t.Run(strconv.Itoa(page), func(t *testing.T) {
				name := fmt.Sprintf("%s#%d", name, page)
				for _, color := range []bool{false, true} {
					results := r.checkCorpusPage(t, d, page, color)
					report.add(t, name, results)
					for _, res := range results {
						if res.err != nil || res.score() > max(1, allowed[name]) {
							t.Error(res)
						}
					}
				}
			})
		}
	})
	report.write(t)
}

// checkCorpusPage prints a page in two encodings. To save time, color has the whole page at a small scale, and gray only the part with ink.
func (r *rig) checkCorpusPage(t *testing.T, d *render.Document, page int, color bool) []result {
	size, err := d.Size(t.Context(), page)
	skipRefused(t, err)
	s, names := sheetAround(size, 4), []string{"ps+jpeg", "xl"}
	if !color {
		s, names = sheetAround(inkSize(t, d, page, size), 12), []string{"ps", "xl+jpeg+stored"}
	}
	s.Pages, s.Color, s.Crop = []int{page}, color, !color
	want, err := plain(t.Context(), d, s)
	if _, held := errors.AsType[failure.NoFont](err); held {
		if _, err := encodings[0].print(t.Context(), d, s); err == nil {
			t.Error("it prints although a font is missing")
		}
		t.Skip(err)
	}
	skipRefused(t, err)
	all := r.encodings
	defer func() { r.encodings = all }()
	r.encodings = slices.DeleteFunc(slices.Clone(all), func(e encoding) bool { return !slices.Contains(names, e.name) })
	return r.check(t.Context(), d, s, want)
}

func skipRefused(t *testing.T, err error) {
	if code, is := errors.AsType[failure.Code](err); is && code != failure.Broken {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
}

// inkSize returns the approximate size of what a page shows, with a margin.
func inkSize(t *testing.T, d *render.Document, page int, size render.Size) render.Size {
	drawn, err := d.Draw(t.Context(), page, render.Look{Fit: image.Pt(200, 200), Gray: true})
	skipRefused(t, err)
	p := drawn.(*image.Gray)
	for i, shade := range p.Pix {
		p.Pix[i] = shade / 0xff * 0xff
	}
	ink, pixel := rendertest.Ink(p).Inset(-2), size.Width/float64(p.Rect.Dx())
	return render.Size{Width: float64(ink.Dx()) * pixel, Height: float64(ink.Dy()) * pixel}
}

// sheetAround returns a monochrome sheet that just holds a page, which is scaled down to at most so many inches.
func sheetAround(page render.Size, inches float64) render.Sheet {
	short, long, limit := min(page.Width, page.Height)/18, max(page.Width, page.Height)/18, 4*inches // quarter inches
	quarters := func(side float64) int { return max(4, int(math.Ceil(side*min(1, limit/long)))) }
	return sheetOf(quarters(short), quarters(long), false)
}

// harmless returns the highest score that is allowed for each page with a known difference.
func harmless(t *testing.T) map[string]float64 {
	text, err := os.ReadFile("testdata/harmless.txt")
	if err != nil {
		t.Fatal(err)
	}
	scores := map[string]float64{}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) > 2 && f[0] != "#" {
			if scores[f[0]], err = strconv.ParseFloat(f[1], 64); err != nil {
				t.Fatal(err)
			}
		}
	}
	return scores
}
