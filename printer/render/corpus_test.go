package render_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// TestCorpus draws the first page of damaged and unusual PDFs. Each one is drawn or refused with a Failure, and no child takes
// more than 512 MB. With PRINTQ_LONG=1, it draws all of them instead of some, and compares them with pictures by poppler if that
// is installed.
//
// For pictures that differ, testdata/unlike-poppler.txt has what a language model saw in both: which program is wrong, or that
// neither can be read for want of a font, or that the two are the same but for colours, thin lines and frames around links.
func TestCorpus(t *testing.T) {
	testsize.NeedFull(t, "it renders many documents")
	corpus := outside.Path(t, "pdfs")
	files, err := filepath.Glob(filepath.Join(corpus, "*.pdf"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	judged, err := os.ReadFile(filepath.Join("testdata", "unlike-poppler.txt"))
	if err != nil {
		t.Fatal(err)
	}
	long := testsize.Long()
	_, err = exec.LookPath("pdftoppm")
	compare := long && err == nil
	r := rendertest.New(t, render.Options{Children: 1})
	failures := map[failure.Code][]string{}
	drawn, compared, wrong := 0, 0, 0
	for i, file := range files {
		if !long && i%20 != 0 {
			continue
		}
		name := filepath.Base(file)
		picture, err := drawFile(t.Context(), r, file)
		checkMemory(t, r, name)
		if code := failure.Code(""); errors.As(err, &code) && code != failure.Broken {
			failures[code] = append(failures[code], name)
			continue
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		drawn++
		if !compare {
			continue
		}
		if other := byPoppler(t.Context(), file); other != nil {
			compared++
			d := difference(picture, other)
			_, judgement, known := strings.Cut("\n"+string(judged), "\n"+name+" ")
			if d > 0.03 && (!known || strings.HasPrefix(judgement, "pdfium")) {
				wrong++
				t.Logf("%s: differs from poppler's picture by %.3f", name, d)
			}
		}
	}
	t.Logf("%d drawn", drawn)
	for failure, names := range failures {
		t.Logf("%s: %s", string(failure), strings.Join(names, " "))
	}
	if compare {
		t.Logf("%d of %d are wrong where poppler's are right", wrong, compared)
		if float64(wrong) > 0.02*float64(compared) {
			t.Error("more than 2 %")
		}
	}
}

func drawFile(ctx context.Context, r *render.Renderer, name string) (image.Image, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return r.Document(f, info.Size()).Draw(ctx, 1, render.Look{Fit: image.Pt(400, 1600), Gray: true})
}

// checkMemory checks the most memory that a child has taken. Only Linux tells. With -short the tests may run under the race
// detector, which takes more.
func checkMemory(t *testing.T, r *render.Renderer, name string) {
	if !testsize.Full() {
		return
	}
	for _, p := range r.Processes() {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Pid))
		_, peak, found := strings.Cut(string(status), "VmHWM:")
		if !found {
			return
		}
		if kb, err := strconv.Atoi(strings.Fields(peak)[0]); err != nil || kb > 512<<10 {
			t.Errorf("%s: the child has taken %d KB, %v", name, kb, err)
		}
	}
}

// byPoppler returns poppler's picture of the first page, or nil if it has none.
func byPoppler(ctx context.Context, file string) image.Image {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "pdftoppm", "-f", "1", "-l", "1", "-cropbox", "-gray", "-scale-to-x", "400", "-scale-to-y", "-1", file).Output()
	var width, height, white int
	if n, _ := fmt.Fscanf(bytes.NewReader(out), "P5\n%d %d\n%d\n", &width, &height, &white); err != nil || n != 3 {
		return nil
	}
	return &image.Gray{Pix: out[len(out)-width*height:], Stride: width, Rect: image.Rect(0, 0, width, height)}
}

// difference compares two pictures as if from afar: by the mean difference of the brightness of 40 by 40 fields, from 0 to 1.
// So other fonts and other smoothing do not matter, but what is missing or elsewhere does.
func difference(a, b image.Image) (sum float64) {
	const fields = 40
	for y := range fields {
		for x := range fields {
			sum += max(brightness(a, x, y, fields)-brightness(b, x, y, fields), brightness(b, x, y, fields)-brightness(a, x, y, fields))
		}
	}
	return sum / fields / fields
}

func brightness(p image.Image, x, y, fields int) float64 {
	size := p.Bounds().Size()
	sum, n := 0, 0
	for py := y * size.Y / fields; py < max((y+1)*size.Y/fields, y*size.Y/fields+1); py++ {
		for px := x * size.X / fields; px < max((x+1)*size.X/fields, x*size.X/fields+1); px++ {
			sum, n = sum+int(p.At(px, py).(color.Gray).Y), n+1
		}
	}
	return float64(sum) / float64(n) / 255
}
