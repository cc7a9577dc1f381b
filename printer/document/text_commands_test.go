package document

import (
	"regexp"
	"testing"

	"printq/printer/language"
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
		{"Report\x1b&l1o1X\r\n", on(PCL), PCL},
		{"Note: \x1b&l999X thanks\r\n", on(PCL), Text},
		{"Note: \x1b&f1y10X thanks\r\n", on(PCL), Text},
		{"#1042\n" + aLabel + "\nTotal 12.50\n", on(ZPL), Text},
		{"# made by hand\n" + aLabel + "\n# end\n", on(ZPL), ZPL},
		{"-----\n" + aLabel, on(ZPL), Text},
		{"// 12\n" + aLabel, on(ZPL).as(Text), Text},
		{"Order\nNote: \x1bp022 x\nTotal\n", on(ESCPOS), Text},
		{"Order\nNote: \x1bp022\n", on(ESCPOS), Text},
		{"Order\n\x1bp022", on(ESCPOS), ESCPOS},
		{"Order\nNote: \x1dv0\x00 \x00 \x00\nTotal of this long order: 12.50\n", on(ESCPOS), Text},
		{"Order\nNote: \x1bp022 x\nTotal\n", on(language.Star), Text},
		{"Order\nNote: \x1b(s3B x\nTotal\n", on(ZPL), Text},
		{"Order\n\x01\x01\x01\x01~SD30", on(ZPL, OctetStream), Text},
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

func TestLeftOutCommandsAreNoted(t *testing.T) {
	const pdf417 = "\x1b\x1dxS0\x00\x01\x02\x1b\x1dxS1\x07\x1b\x1dxD\x07\x001234567\x1b\x1dxP"
	for _, c := range []struct {
		doc            string
		hints          Hints
		pulse, command bool
	}{
		{"tea\n\x1dV\x00\x1bp0AA", on(ESCPOS), false, false},
		{"tea\n\x1dV\x00\x1bp0AA", on(ESCPOS).as(Text), false, false},
		{"tea\n\x1bd3\a", on(language.StarPRNT).as(Text), false, false},
		{"Note:\n\x1dV\x00\x1bp0AA\n", on(ESCPOS).as(Text), true, false},
		{"Note:\n\x1bp0AA\n\x1dV\x00", on(ESCPOS).as(Text), true, false},
		{"Note: hi\x1bp0AA\n\x1dV\x00", on(ESCPOS), false, true},
		{"tea \x1bp0AA thanks\n\x1dV\x00", on(ESCPOS), false, true},
		{"\x1b@tea \x1bp0AA thanks\n", on(ESCPOS).as(Text), false, false},
		{"tea\r\n\x1a", on(language.StarPRNT).as(Text), false, false},
		{"tea\n" + pdf417 + "\x1bd3", on(language.StarPRNT), false, false},
		{"tea\n\x1b\x1d#+00000\n\x00\x1bd3", on(language.StarPRNT), false, true}, // a memory switch
	} {
		c.hints.Edition = textEdition
		if got := mustRead(t, c.doc, c.hints); got.PulseInText != c.pulse || got.CommandInText != c.command {
			t.Errorf("%q: pulse %t and command %t, want %t and %t", c.doc, got.PulseInText, got.CommandInText, c.pulse, c.command)
		}
	}
}

func FuzzBlankCommands(f *testing.F) {
	f.Add("a\x1b!\x10\x14\x01\x00\x01\x1dk\x04\x1bp0AA\x00\x1d(L")
	f.Add("a\x1b*rAb\xff\xff")
	pulse := regexp.MustCompile(escposPulse)
	f.Fuzz(func(t *testing.T, receipt string) {
		all := Blanks{Pulses: true, Untrusted: true}
		BlankCommands(language.Star, []byte(receipt), all)
		got := string(BlankCommands(ESCPOS, []byte(receipt), all))
		if pulse.MatchString(got) {
			t.Errorf("%q still has a pulse: %q", receipt, got)
		}
	})
}
