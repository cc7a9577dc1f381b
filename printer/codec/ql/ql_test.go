package ql

import (
	"fmt"
	"image"
	"strings"
	"testing"
)

func TestFor(t *testing.T) {
	for _, c := range []struct {
		loaded        string
		width, length int
		want          string
	}{
		{"QL-700 62x29", 2900, 6200, "62x29mm labels (6200,2900)"},
		{"QL-700 62x29", 2794, 8890, "29x90mm labels (2900,9000)"},
		{"QL-700 62x29", 6200, 0, "62mm continuous tape (6200,0)"},
		{"QL-700 62x29", 8000, 6200, "62mm continuous tape (6200,8000)"},
		{"QL-800 62x0 red=true", 6200, 2900, "62mm black-and-red tape (6200,2900)"},
		{"QL-1100 62x0", 10160, 15240, "102x152mm labels (10200,15200)"},
		{"QL-1100 104x164", 10160, 15240, "103x164mm labels (10300,16400)"},
		{"QL-1100 104x164", 15000, 10000, "103x164mm labels (10300,16400)"},
		{"QL-1100 102x153", 10000, 15000, "102x152mm labels (10200,15200)"},
		{"QL-1100 104x0", 10160, 15240, "103mm continuous tape (10300,15240)"},
		{"QL-1100 104x0", 10160, 0, "103mm continuous tape (10300,0)"},
		{"QL-1100 104x164", 10160, 5080, "102x51mm labels (10200,5100)"},
		{"QL-1100 102x153", 10300, 16400, "103x164mm labels (10300,16400)"},
		{"QL-700 24x24", 2300, 2300, "23x23mm labels (2300,2300)"},
		{"QL-700 54x29", 5200, 2900, "52x29mm labels (5200,2900)"},
		{"QL-700 62x100", 6000, 8600, "60x86mm labels (6000,8600)"},
		{"QL-700 62x0", 10160, 15240, ""},
		{"QL-700 62x0", 6200, 200000, ""},
		{"QL-700 62x0", 6200, 300, ""},
		{"", 0, 0, ""},
	} {
		got := ""
		if p, label := Parse(c.loaded).For(c.width, c.length); label.X > 0 {
			got = fmt.Sprint(p.Roll, label)
		}
		if got != c.want {
			t.Errorf("%d x %d at %s: got %q, want %q", c.width, c.length, c.loaded, got, c.want)
		}
	}
}

func TestRollsFitTheirHeads(t *testing.T) {
	for _, m := range models {
		for _, s := range sizes {
			p := Printer{m.name, s.roll()}
			if row, shift := p.head(); p.takes(s) && shift+s.offset+s.dots > 8*row || p.Roll.size() != s || Parse(p.String()) != p {
				t.Errorf("%v does not fit %+v", p, s)
			}
		}
	}
}

func TestHeader(t *testing.T) {
	for printer, want := range map[string]string{
		"QL-500 62x29":         "1b697a4e0b3e1d0f0100000000" + "1b69640000" + "67005a000f",
		"QL-500 12x12":         "1b697a4e0b0c0c5e0000000000" + "1b69642300",
		"QL-800 62x0 red=true": "1b6961011b692100" + "1b697a4e0a3e00960000000000" + "1b694d401b6941011b694b09" + "1b69642300" + "77015a000f",
	} {
		label := Parse(printer).Label(image.Pt(732, 100), func(int, int) bool { return true })
		if got := fmt.Sprintf("%x", label[:len(want)/2]); got != want {
			t.Errorf("%s begins with %s, want %s", printer, got, want)
		}
	}
}

func TestLabelFitsItsRoll(t *testing.T) {
	for _, roll := range []Roll{{Width: 12, Length: 12}, {Width: 62, Red: true}, {Width: 104, Length: 164}} {
		s := Scanner{Loaded: roll}
		s.Scan(Printer{"QL-1100", roll}.Label(image.Pt(732, 100), func(int, int) bool { return true }))
		if s.Labels != 1 || s.Finish() != nil || s.Needed != (Roll{}) {
			t.Errorf("%v: %+v", roll, s)
		}
	}
}

// Each document has two labels, with the commands in the order in which that program writes them.
func TestScannerReadsOtherPrograms(t *testing.T) {
	const (
		info  = "\x1biz\xce\x0a\x3e\x00\x02\x00\x00\x00\x00\x00"
		rows  = "Zg\x00\x02\xa7\x1a"
		label = info + "\x1biM\x40\x1biA\x01\x1biK\x08\x1bid\x23\x00M\x02" + rows
	)
	twice := func(label string) string { return label + "\x0c" + label + "\x1a" }
	for program, data := range map[string]string{
		"brother_ql":    rasterMode + Reset + rasterMode + strings.Repeat("\x1biS"+label+"\x1a", 2),
		"thermal-label": rasterMode + Reset + twice(rasterMode+"\x1biS"+label),
		"LPrint":        Reset + "\x1biS" + rasterMode + "\x1biD\x03" + twice(info+uncompressed+rows+"\x1biM\x40"),
		"a driver":      Reset + twice(rasterMode+notify+"\x1biUJ\x00\x0c"+strings.Repeat("?", 12)+label) + "\x1bia\xff",
		"a long job ID": Reset + twice("\x1biUJ\x00\x14"+strings.Repeat("?", 20)+label),
		"the QL-700's":  Reset + twice(rasterMode+strings.Replace(label, "M\x02", "\x1biJ\x01", 1)),
		"a baud rate":   Reset + "\x1biB\x80\x04" + twice(label),
	} {
		s := Scanner{Loaded: Roll{Width: 62}}
		pages := s.Scan([]byte(data))
		if err := s.Finish(); err != nil || len(pages) != 2 || s.Needed != (Roll{}) {
			t.Errorf("%s: %d labels for %v: %v", program, len(pages), s.Needed, err)
		}
		for _, p := range pages {
			if !strings.HasPrefix(data[p.Off:][:p.Len], rows) || argument(p.various, 0) != autoCut {
				t.Errorf("%s: got %+v", program, p)
			}
			if before, _ := Parse("QL-700").Around(p); strings.Contains(string(before), "\x1biJ\x01") != strings.Contains(data, "\x1biJ") {
				t.Errorf("%s: label %d begins with %q", program, p.Number, before)
			}
		}
	}
}

func FuzzScanner(f *testing.F) {
	f.Add([]byte("\x00\x1b@\x1biz\x4e\x0b\x3e\x1d\x01\x00\x00\x00\x00\x00g\x00\x02\x1a\x0c\x1a\x1biUJ"), uint8(20))
	f.Fuzz(func(t *testing.T, data []byte, at uint8) {
		var whole, parts Scanner
		pages := whole.Scan(data)
		first := parts.Scan(data[:min(int(at), len(data))])
		second := parts.Scan(data[min(int(at), len(data)):])
		if fmt.Sprint(whole, pages) != fmt.Sprint(parts, append(first, second...)) {
			t.Errorf("at once: %+v; in two parts: %+v", whole, parts)
		}
	})
}
