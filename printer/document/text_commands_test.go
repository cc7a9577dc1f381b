package document

import (
	"strings"
	"testing"

	"printq/internal/device/language"
)

func TestBeginningDecidesFormat(t *testing.T) {
	const pdf = "%PDF-1.4\n1 0 obj\n<< >>\nendobj\n%%EOF\n"
	for _, c := range []struct {
		doc   string
		hints Hints
		want  string
	}{
		{"Bins\n" + aLabel, on(ZPL), Text},
		{"Bins\n" + aLabel, on(ZPL).as(ZPL), ZPL},
		{"Bins\n" + aLabel, on(ZPL).raw(), ZPL},
		{"Note: " + pdf, on(ZPL).as(Text), Text},
		{"Warning: undefined index\n" + pdf, on(ZPL), PDF},
		{"Total \x1b(s3B12.50\r\n", on(PCL), PCL},
	} {
		c.hints.Edition = textEdition
		if got := mustRead(t, c.doc, c.hints).Format; got != c.want {
			t.Errorf("%q with %v: got %s, want %s", c.doc, c.hints, got, c.want)
		}
	}
}

func TestBlankPulsesKeepsData(t *testing.T) {
	for _, c := range []struct{ format, receipt, want string }{
		{ESCPOS, "\x1bp0AA\x1dv0\x00\x05\x00\x01\x00\x1bp0AA\x1bp", "\x00\x00\x00\x00\x00\x1dv0\x00\x05\x00\x01\x00\x1bp0AA\x00\x00"},
		{language.Star, "\x1b*rAb\x01\x00\a\x1b*rB\a", "\x1b*rAb\x01\x00\a\x1b*rB\x00"},
		{language.StarPRNT, "\a\x1b\x1dXdata\adata\x1bd3\a", "\x00\x1b\x1dXdata\adata\x1bd3\x00"}, // an unknown command
	} {
		if got := string(BlankCommands(c.format, []byte(c.receipt), Blanks{Pulses: true})); got != c.want {
			t.Errorf("%q: got %q, want %q", c.receipt, got, c.want)
		}
	}
}

func FuzzBlankCommands(f *testing.F) {
	f.Add("a\x1b!\x10\x14\x01\x00\x01\x1dk\x04\x1bp0AA\x00\x1d(L")
	f.Add("a\x1b*rAb\xff\xff")
	f.Fuzz(func(t *testing.T, receipt string) {
		all := Blanks{Pulses: true, Untrusted: true}
		BlankCommands(language.Star, []byte(receipt), all)
		got := string(BlankCommands(ESCPOS, []byte(receipt), all))
		for _, pulse := range escposPulses {
			if strings.Contains(got, pulse) {
				t.Errorf("%q still has a pulse: %q", receipt, got)
			}
		}
	})
}
