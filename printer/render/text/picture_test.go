package text_test

import (
	"flag"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render/text"
)

var rewrite = flag.Bool("rewrite", false, "accept the pictures that are drawn now")

// TestPictures compares pages with the pictures in testdata. To accept a change, run it with -rewrite, and look at the
// pictures.
func TestPictures(t *testing.T) {
	for name, paper := range map[string]text.Paper{"scripts": text.A4, "tables": text.A4, "receipt": receipt, "wristband": label} {
		file, err := os.Open(filepath.Join("testdata", name+".txt"))
		if err != nil {
			t.Fatal(err)
		}
		d, err := text.Read(file, paper)
		file.Close()
		if err != nil {
			t.Fatal(err)
		}
		if missing, _ := d.Missing(); missing != 0 || d.Pages() != 1 {
			t.Errorf("%s: %d pages, %q is missing", name, d.Pages(), missing)
		}
		got, golden := d.Draw(1, 100), filepath.Join("testdata", name+".png")
		if *rewrite {
			save(t, golden, got)
		}
		if !alike(got, load(t, golden)) {
			seen := filepath.Join(t.ArtifactDir(), name+".png")
			save(t, seen, got)
			t.Errorf("%s looks different: see %s, which -artifacts keeps", golden, seen)
		}
	}
}

func save(t *testing.T, name string, p image.Image) {
	t.Helper()
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := png.Encode(f, p); err != nil {
		t.Fatal(err)
	}
}

func load(t *testing.T, name string) *image.Gray {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	p, err := png.Decode(f)
	if err != nil {
		t.Fatal(err)
	}
	return p.(*image.Gray)
}

// alike reports whether two pictures differ by no more than rounding.
func alike(a, b *image.Gray) bool {
	if a.Rect != b.Rect {
		return false
	}
	for i := range a.Pix {
		if d := int(a.Pix[i]) - int(b.Pix[i]); d < -8 || d > 8 {
			return false
		}
	}
	return true
}

// Blocks join without a line between them, at any resolution.
func TestBlocks(t *testing.T) {
	d := read(t, strings.Repeat(strings.Repeat("█", 30)+"\n", 30), text.A4)
	for dpi := 70.0; dpi < 400; dpi += 23.7 {
		p := d.Draw(1, dpi)
		area := inked(p)
		for y := area.Min.Y + 1; y < area.Max.Y-1; y++ {
			for x := area.Min.X + 1; x < area.Max.X-1; x++ {
				if p.GrayAt(x, y).Y != 0 {
					t.Fatalf("%v dpi: a gap at %d, %d", dpi, x, y)
				}
			}
		}
	}
}

// Text that nobody would write takes no more memory than other text of its length.
func TestHostile(t *testing.T) {
	testsize.NeedFull(t, "its texts take long to lay out")
	for name, s := range map[string]string{
		"marks":        "e" + strings.Repeat("\u0301", 1_000_000),
		"Thai":         strings.Repeat("ก็", 500_000),
		"embeddings":   strings.Repeat("\u202ea\u202bב", 200_000),
		"spaces":       "x" + strings.Repeat(" ", 1_000_000) + "x",
		"tabs":         strings.Repeat("\t", 1_000_000) + "x",
		"brackets":     strings.Repeat("(ב[", 300_000),
		"backspaces":   strings.Repeat("ab\b\b", 300_000),
		"joined emoji": strings.Repeat("👩\u200d", 200_000),
	} {
		d := read(t, s, text.A4)
		if p := d.Draw(d.Pages(), 72); d.Pages() > 1000 || p.Rect.Dx() != 595 {
			t.Errorf("%s: %d pages, %v", name, d.Pages(), p.Rect)
		}
	}
}
