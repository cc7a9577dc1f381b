package lineprinter

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"printq/internal/texts/charset"
)

// printed returns the output with *bold*, <underlined> and (overprinted|x) parts.
func printed(t *testing.T, text string, o Options) (string, *Summary) {
	var b strings.Builder
	s, err := Print(strings.NewReader(text), int64(len(text)), o, func(piece string, s Style) {
		if s.Bold {
			piece = "*" + piece + "*"
		}
		if s.Underline {
			piece = "<" + piece + ">"
		}
		if s.Over != 0 {
			piece = "(" + piece + "|" + string(s.Over) + ")"
		}
		b.WriteString(piece)
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String(), s
}

var cases = []struct {
	name, text, want string
	options          Options
	skipped          int
}{
	{name: "line ends", text: "a\r\nb\nc\r\r\nd\n\re\vf", want: "a\nb\nc\nd\ne\nf"},
	{name: "CR alone", text: "a\r\ra\r", want: "a\n\na\n"},
	{name: "mixed line ends", text: "Dose 10\rDose 20\n", want: "Dose 10\nDose 20\n"},
	{name: "padding", text: "a\x00\x00 b\x1a\nc\f\x1a\x1a", want: "a b\nc\f"},
	{name: "backspace", text: "T\bTO\bO _\bdu\b_ 0\b/", want: "*TO* <du> (0|/)"},
	{name: "a second pass", text: "A B\r___\nPAY\r     1\nX\rX\n", want: "<A>_<B>\nPAY  1\n*X*\n"},
	{name: "wide characters", text: "田\b田中\b\b中\n田中 x\r____\n", want: "*田中*\n<田中> x\n"},
	{name: "tabs", text: "a\tb\r        _\n1234567\tx", want: "a       <b>\n1234567\tx"},
	{name: "ESC/P", text: "\x1b@\x1bx1\x0fa\x12\x1bEb\nc\x1bF\x1b-1d\x1b-\x00e", want: "a*b*\n*c*<d>e"},
	{name: "parameters are no text", text: "\x1bC\x00\x0c\x1b3\x0a\x1bD\x0aA\x00\x1b(U\x01\x00\x0a\x1b!\x88é", want: "<*é*>", skipped: 4},
	{name: "an image", text: "a\x1b*\x21\x01\x00xyz\x1bK\x02\x00\f\fb", want: "ab", skipped: 2},
	{name: "a move", text: "1\x1b$x\x002", want: "1 2", skipped: 1},
	{name: "a terminal", text: "\x1b[32;1ma\x1b(B\x1b[m\x1b[38;5;4mb\x1b[K\x1b]8;;file:c\x1b\\c", want: "*a*bc"},
	{name: "PCL", text: "\x1bE\x1b&l1o8D\x1b(s16.67H\x1b(10Ua", want: "a", skipped: 3},
	{name: "ASA", text: "1a\n b\n+_\n0c\n-d\n\n1e\n", want: "a\n<b>\n\nc\n\n\nd\n\n\fe", options: Options{ASA: true}},
	{name: "ASA after a form feed", text: " a\r\n\f1b\r\nTotal", want: "a\n\fb\nTotal", options: Options{ASA: true}},
	{name: "EBCDIC", text: "\xf1\xc1\x15\xf0\xc2\x0d\x25", want: "A\n\nB", options: Options{"ibm037", true}},
	{name: "UTF-16", text: "\xff\xfe\x0c\x01\x1b\x01\n\x00", want: "Čě\n"},
	{name: "Latin-1", text: "5 \x80\x85", want: "5 €…", options: Options{Charset: "iso-8859-1"}},
}

func TestPrint(t *testing.T) {
	for _, c := range cases {
		if got, s := printed(t, c.text, c.options); got != c.want || s.Skipped != c.skipped {
			t.Errorf("%s: got %q and skipped %d, want %q and %d", c.name, got, s.Skipped, c.want, c.skipped)
		}
	}
}

func TestLongLine(t *testing.T) {
	text := strings.Repeat("田", maxLine)
	if got, s := printed(t, text, Options{}); strings.ReplaceAll(got, "\n", "") != text || s.Rows != 4 {
		t.Errorf("got %d bytes in %d rows", len(got), s.Rows)
	}
}

// FuzzPrint checks that any bytes in any charset become UTF-8 without stray control characters.
func FuzzPrint(f *testing.F) {
	for _, c := range cases {
		f.Add(c.text, c.options.Charset, c.options.ASA)
	}
	f.Fuzz(func(t *testing.T, text, name string, asa bool) {
		name, _, _ = charset.Lookup(name)
		got, s := printed(t, text, Options{name, asa})
		stray := func(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\t\n\f", r) }
		if _, _, known := charset.Lookup(s.Charset); !known || !utf8.ValidString(got) || strings.ContainsFunc(got, stray) {
			t.Errorf("got %q from %s", got, s.Charset)
		}
	})
}
