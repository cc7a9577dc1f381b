package text_test

import (
	"bytes"
	"errors"
	"image"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/printer/render/text"
)

func read(t testing.TB, s string, p text.Paper) *text.Document {
	t.Helper()
	d, err := text.Read(strings.NewReader(s), p)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

var (
	letter  = text.Paper{Width: 612, Height: 792, MarginX: 18, MarginY: 18}
	receipt = text.Paper{Width: 227, MarginX: 11, MarginY: 6} // 80 mm
	slip    = text.Paper{Width: 164, MarginX: 14, MarginY: 6} // 58 mm
	label   = text.Paper{Width: 288, Height: 144, MarginX: 9, MarginY: 9}
)

var cut = func() text.Paper { p := text.A4; p.Cut = true; return p }()

func TestPages(t *testing.T) {
	wide := func(n int) string { return strings.Repeat("m", n) + "\n" }
	for _, c := range []struct {
		name  string
		text  string
		paper text.Paper
		want  int
	}{
		{"empty", "", text.A4, 1},
		{"66 rows on A4", strings.Repeat(wide(80), 66), text.A4, 1},
		{"67 rows on A4", strings.Repeat(wide(80), 67), text.A4, 2},
		{"66 rows on Letter", strings.Repeat(wide(80), 66), letter, 1},
		{"67 rows on Letter", strings.Repeat(wide(80), 67), letter, 2},
		{"long lines", strings.Repeat(wide(81), 34), text.A4, 2},
		{"40 full-width characters", strings.Repeat(strings.Repeat("田", 40)+"\n", 66), text.A4, 1},
		{"41 full-width characters", strings.Repeat(strings.Repeat("田", 41)+"\n", 34), text.A4, 2},
		{"form feeds", "one\ftwo\fthree\f", text.A4, 3},
		{"a form feed after a full page", strings.Repeat("x\r\n", 66) + "\f" + "x", text.A4, 2},
		{"empty pages", "\f\fx", text.A4, 3},
		{"tabs", strings.Repeat(strings.Repeat("\t", 9)+wide(8), 66), text.A4, 1},
		{"tabs and too much", strings.Repeat(strings.Repeat("\t", 9)+wide(9), 34), text.A4, 2},
		{"old Macintosh", strings.Repeat("x\r", 67), text.A4, 2},
		{"a roll", strings.Repeat(wide(48), 500), receipt, 1},
		{"a label", "TANAKA Naoki\n田中 直樹\n1985-11-30\n", label, 1},
		{"too much on paper that is cut", strings.Repeat(wide(200), 67) + "\f" + wide(200), cut, 2},
	} {
		if got := read(t, c.text, c.paper).Pages(); got != c.want {
			t.Errorf("%s: %d pages, want %d", c.name, got, c.want)
		}
	}
}

// A roll is as long as the text. Usual receipts fill its width, and none of their lines is broken.
func TestRoll(t *testing.T) {
	for _, c := range []struct {
		name    string
		paper   text.Paper
		columns int
	}{
		{"80 mm", receipt, 48}, {"80 mm", receipt, 42}, {"58 mm", slip, 32},
	} {
		d := read(t, strings.Repeat(strings.Repeat("█", c.columns)+"\n", 10), c.paper)
		width, height := d.Size(1)
		rows := (height - 2*c.paper.MarginY) / 10
		if width != c.paper.Width || rows < 8 || rows > 12 {
			t.Errorf("%d columns on %s: %v by %v points", c.columns, c.name, width, height)
		}
		ink := inked(d.Draw(1, 72))
		if free := c.paper.Width - 2*c.paper.MarginX - float64(ink.Dx()); free < -1 || free > 25 {
			t.Errorf("%d columns on %s: %v points are free", c.columns, c.name, free)
		}
	}
}

// inked returns the smallest rectangle around everything that is not white.
func inked(p *image.Gray) (r image.Rectangle) {
	for y := range p.Rect.Dy() {
		for x := range p.Rect.Dx() {
			if p.GrayAt(x, y).Y < 0x80 {
				r = r.Union(image.Rect(x, y, x+1, y+1))
			}
		}
	}
	return r
}

// Letters on a label are as large as the text allows.
func TestLabel(t *testing.T) {
	short, long := inked(read(t, "محمد", label).Draw(1, 72)), inked(read(t, strings.Repeat("a line of a long text\n", 10), label).Draw(1, 72))
	if short.Dy() < 8 {
		t.Errorf("a name is only %d points high", short.Dy())
	}
	if long.Dy() > 126 || long.Dx() > 270 {
		t.Errorf("ten lines take %v", long)
	}
}

func TestEncodings(t *testing.T) {
	want := read(t, "Müller – 5 €\n", text.A4).Draw(1, 72)
	for name, s := range map[string]string{
		"UTF-8 with a mark":   "\ufeffMüller – 5 €\r\n",
		"Windows-1252":        "M\xfcller \x96 5 \x80",
		"UTF-16LE":            "\xff\xfeM\x00\xfc\x00l\x00l\x00e\x00r\x00 \x00\x13\x20 \x005\x00 \x00\xac\x20",
		"UTF-16BE":            "\xfe\xff\x00M\x00\xfc\x00l\x00l\x00e\x00r\x00 \x20\x13\x00 \x005\x00 \x20\xac",
		"letters and marks":   "Mu\u0308ller – 5 €",
		"bold by a backspace": "M\bMüller – 5 €",
		"underlined":          "______\rMüller – 5 €\n",
		"control characters":  "Müller\x00 – 5 €\x1a",
	} {
		if got := read(t, s, text.A4).Draw(1, 72); !bytes.Equal(got.Pix, want.Pix) {
			t.Errorf("%s looks different", name)
		}
	}
}

func TestMissing(t *testing.T) {
	for s, want := range map[string]struct {
		letter rune
		page   int
	}{
		"a\U00012000b\uE000\n":                    {0x12000, 1}, // Sumerian
		"\f\n" + strings.Repeat("é\n", 65) + "ꦄꦤ": {'ꦄ', 3},     // Javanese
		"\n\ue000":                               {0xe000, 1},  // a name may have it
		"\U0002ebf0":                             {0x2ebf0, 1}, // a new Chinese character
		"a \u200d\u3000é한中ا\n":                   {},
		"葛\U000e0100 ✌\ufe0f 👩\u200d🚀":           {},
		"\uf0b7 \ufffd \U0001fae8 \ufdd0 \u20c0": {}, // a bullet, what was broken before, new symbols
	} {
		if letter, page := read(t, s, text.A4).Missing(); letter != want.letter || page != want.page {
			t.Errorf("%q: %U is missing on page %d", s, letter, page)
		}
	}
	if blank := read(t, "", text.A4).Draw(1, 72); bytes.Equal(read(t, "\uE000", text.A4).Draw(1, 72).Pix, blank.Pix) {
		t.Error("nothing is drawn for a character that no font has")
	}
}

// The resolution changes the size of the picture and nothing else.
func TestResolution(t *testing.T) {
	d := read(t, strings.Repeat("one two three\n", 70), text.A4)
	for _, c := range []struct {
		dpi  float64
		size image.Point
	}{{72, image.Pt(595, 842)}, {300, image.Pt(2480, 3508)}} {
		first, second := d.Draw(1, c.dpi), d.Draw(2, c.dpi)
		if first.Rect.Size() != c.size || second.Rect.Size() != c.size {
			t.Errorf("%v dpi: %v and %v", c.dpi, first.Rect, second.Rect)
		}
		if part := float64(inked(second).Dy()) / float64(inked(first).Dy()); part < 0.03 || part > 0.07 {
			t.Errorf("%v dpi: the second page has %.2f of the first one's height, want 4 rows of 66", c.dpi, part)
		}
	}
}

// The pages are those that were counted when the document arrived.
func TestSamePagesAsCounted(t *testing.T) {
	for _, s := range []string{"a", "a\n", "a\f", "a\fb", "\f", "\f\f", "a\n\fb\n\f", "a\f\n", strings.Repeat("x\n", 43) + "\f" + "\n\n"} {
		if got, want := read(t, s, text.A4).Pages(), int(document.Describe([]byte(s), document.Text).Pages); got != want {
			t.Errorf("%q: %d pages, counted %d", s, got, want)
		}
	}
}

func TestTooLarge(t *testing.T) {
	for name, s := range map[string]string{"a long line": strings.Repeat("x", 33<<20), "many pages": strings.Repeat("\f", 1<<20)} {
		if _, err := text.Read(strings.NewReader(s), text.A4); !errors.Is(err, failure.TooLong) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
