package snmp

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"printq/integration/outside"
)

func TestLevels(t *testing.T) {
	const none, impressions = 0, 7
	for _, c := range []struct{ level, capacity, unit, want int }{
		{6000, 24000, impressions, 25},
		{9, -2, unitPercent, 9},
		{0, -2, unitPercent, 0},
		{9, 24000, unitPercent, 9},
		{6000, 24000, unitPercent, 25},
		{-3, 100, unitPercent, -1},
		{9, -2, none, 9},
		{9, 0, unitUnknown, 9},
		{0, -2, none, -1},
		{900, -2, none, -1},
		{9, -2, impressions, -1},
		{ricohUsedUp, 100, none, 0},
	} {
		m := mib{suppliesType + ".1.1": 3, suppliesMaxCapacity + ".1.1": c.capacity, suppliesLevel + ".1.1": c.level}
		if c.unit != none {
			m[suppliesSupplyUnit+".1.1"] = c.unit
		}
		if got := m.poll(t).Supplies; len(got) != 1 || int(got[0].Level) != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestNames(t *testing.T) {
	for _, c := range []struct {
		charset    int // 0: the printer names none
		sent, want string
	}{
		{4, "Beh\xe4lter", "Behälter"},
		{0, "Beh\xe4lter", "Behälter"},
		{4, "Behälter\x00\xff", "Behälter"},
		{106, "Behälter \xe2\x82", "Behälter "},
		{hpRoman8, "Beh\xcclter \xff", "Behälter  "},
		{17, "\x83\x67\x83\x69\x81\x5b", "トナー"},
		{2024, "\x83\x67\x83\x69\x81\x5b\x00", "トナー"},
		{2251, "\xd2\xee\xed\xe5\xf0", "Тонер"},
		{1013, "\x30\xc8\x30\xca\x30\xfc", "トナー"},
		{1013, "\x04\x22\x04\x3e\x04\x3d", "Тон"},
		{1000, "\x00I\x00n\x00k\x00", "Ink"},
		{1014, "I\x00n\x00k\x00\x00\x00", "Ink"},
		{1015, "\xff\xfeI\x00n\x00k\x00", "Ink"},
		{1018, "\x00\x00\x00O\x00\x00\x00K", "OK"},
		{1019, "O\x00\x00\x00K\x00\x00\x00", "OK"},
	} {
		m := mib{suppliesType + ".1.1": 3, suppliesDescription + ".1.1": []byte(c.sent), suppliesLevel + ".1.1": 1}
		if c.charset != 0 {
			m[prtGeneralCurrentLocalization+".1"] = 2
			m[prtLocalizationCharacterSet+".1.1"], m[prtLocalizationCharacterSet+".1.2"] = 3, c.charset
		}
		if got := m.poll(t).Supplies; len(got) != 1 || got[0].Name != c.want {
			t.Errorf("%d, %q: %v, want %q", c.charset, c.sent, got, c.want)
		}
	}
}

// readRecording returns the integers and strings of a file of snmpsim, whose lines are OID|TYPE|VALUE.
func readRecording(t *testing.T, path string) mib {
	text, err := os.ReadFile(path)
	m := mib{}
	for line := range strings.Lines(string(text)) {
		oid, rest, _ := strings.Cut("."+strings.TrimRight(line, "\r\n"), "|")
		switch kind, value, _ := strings.Cut(rest, "|"); {
		case err != nil:
		case kind == "2":
			m[oid], err = strconv.Atoi(value)
		case kind == "4":
			m[oid] = []byte(value)
		case kind == "4x":
			m[oid], err = hex.DecodeString(value)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// TestRecordedPrinters replays what LibreNMS has recorded of real printers. All of them could print.
func TestRecordedPrinters(t *testing.T) {
	want := map[string]string{ // reasons and levels
		"brother":                "[] [-1 96]",
		"brother_hl5370dw":       "[] [-1 -1 69]",
		"canonprinter_tm":        "[] [80 100 60 80 70 90]",
		"epson":                  "[] [1 1 1 1]",
		"jetdirect_m252dw":       "[] [63 63 88 36]",
		"konica_c250i":           "[] [76 78 77 86 -1]",
		"ricoh_mpc2503":          "[] [80 100 30 30 20]",
		"samsungprinter_m4080fx": "[media-low-warning] [88 75 85 96 100 91 91]",
		"sharp":                  "[toner-low-warning] [55 19 40 34 100 81 81 81 95 91 91 91 74 -1]",
	}
	paths, _ := filepath.Glob(filepath.Join(outside.Path(t, "printers/snmp"), "*.snmprec"))
	if len(paths) != len(want) {
		t.Errorf("there are %d recordings, want %d", len(paths), len(want))
	}
	for _, path := range paths {
		name, c := strings.TrimSuffix(filepath.Base(path), ".snmprec"), readRecording(t, path).poll(t)
		var levels []int32
		for _, s := range c.Supplies {
			levels = append(levels, s.Level)
			script := unicode.Latin
			if name == "ricoh_mpc2503" {
				script = unicode.Han
			}
			if first, _ := utf8.DecodeRuneInString(s.Name); !unicode.Is(script, first) || strings.ContainsRune(s.Name, utf8.RuneError) {
				t.Errorf("%s has a supply %q", name, s.Name)
			}
		}
		if got := fmt.Sprint(c.Reasons, levels); got != want[name] {
			t.Errorf("%s: %s, want %s", name, got, want[name])
		}
	}
}
