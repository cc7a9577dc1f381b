package document

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"printq/printer/language"
)

func TestStarDocuments(t *testing.T) {
	const raster, isESCPOS = "\x1b*rAb\x03\x00\x1dV\x00\x1b*rB", "it is ESC/POS; send Star"
	long := strings.Repeat("1 coffee\n", 20_000)
	for doc, want := range map[string][2]string{ // at a TSP100, and at an mC-Print
		raster + raster:                      {language.Star + " [{1 2", "it is Star raster"},
		"\x1b@\x1b\x1da\x01tea\n\x1bd3":      {"set speaks=star,starprnt", language.StarPRNT + " [{1 1"},
		long + "\x1bd3":                      {"it is StarPRNT", language.StarPRNT},
		"\x1b@tea\n\x1bd\x02":                {isESCPOS, language.StarPRNT},
		"\x1b\x07\x14\x14\x07":               {language.Star, language.StarPRNT},
		"\x1b@tea\n\x1dVB\x00":               {isESCPOS, isESCPOS},
		"\x1b@\x1b!\x10tea\n":                {isESCPOS, isESCPOS},
		"\x1b@tea\n\x1bi":                    {isESCPOS, isESCPOS},
		"\x1b@" + long + "\x1dVB\x00":        {isESCPOS, isESCPOS},
		"\x1dv0\x00\x02\x00\x01\x00\x1b\x1d": {isESCPOS, isESCPOS},
		"tea\n":                              {Text, Text},
	} {
		for i, format := range []string{language.Star, language.StarPRNT} {
			_, found, err := Read(strings.NewReader(doc), Hints{Edition: starEdition, Speaks: []string{format, OctetStream}}, io.ReadAll)
			if got := fmt.Sprintln(found.Format, found.Runs, err); !strings.Contains(got, want[i]) || want[i] == isESCPOS && strings.Contains(got, rawRemedy) {
				t.Errorf("%.40q for %s: got %s, want %s", doc, format, got, want[i])
			}
		}
	}
}

func TestStarUnlessESCPOS(t *testing.T) {
	const raster, lines, notLines = language.Star, language.StarPRNT, "it is StarPRNT"
	drawer, text := [3]string{raster, raster, lines}, [3]string{Text, Text, Text}
	ticket, textOrTicket := [3]string{notLines, lines, lines}, [3]string{Text, lines, lines}
	foreign := [3]string{"it is ESC/POS", "it is ESC/POS", "it is ESC/POS"}
	long := strings.Repeat("1 coffee\n", 20_000)
	for doc, want := range map[string][3]string{ // at a TSP100, a TSP650 and an mC-Print
		"\a": drawer, "\x19": drawer, "\x1a": drawer, "\x1c": drawer, "\a\r\n": drawer, "\x1b@\a": drawer, "\x1b@\x1c": drawer, "\x1b\a\x0b7\a": drawer,

		"tea\n": text, "tea\n\a": text, "tea\n\x1c": text, "\x1cWelcome\n": text, "tea\n\x1a\n": text, long + "\a": text,
		"\x1b[1mtea\x1b[0m\n": text, "01234\x1d10AB\n": text,
		"tea\n\x1b\a\x0b7\a": textOrTicket, "\x1b@tea\n\a": textOrTicket, long + "\x1b\a\x0b7\a": textOrTicket,

		"Hello\n\v\v\x1bd\x02\x1b@": ticket, "TABLE 4\r\n\x1bd0": ticket, "\x1bEtea\x1bF\n\x1bd1\a": ticket, "tea\n\x1b\x1cp\x01\x00": ticket,
		"\x1bi\x01\x01tea\n\x1b?\n\x00": ticket, "\x1bK\x04\x00\x1b!\x1dV\n\x1bd\x00": ticket, long + "\x1bd\x03": ticket,

		"tea\n\x1dV\x00": foreign, "\x1b@\x1b!\x10tea\n": foreign, "\x1b@tea\n\x1bi": foreign, "tea\n\x1bm": foreign, "\x1bp\x00\x19\xfa": foreign,
		"\x1bt\x0012 teas\n": foreign, "\x1b@\x1c.tea\n": foreign, "\x1b3\x18\x1b*!\x01\x00abc\n": foreign, "\x1b2\x1d!\x11tea\n": foreign,
		"\x10\x14\x01\x00\x01": foreign, "\x1b2" + long + "\x1dVB\x00": {notLines, foreign[1], foreign[2]},

		"\x1bE\x1b&l0Otea\f": {"it is PCL", "it is PCL", "it is PCL"},
	} {
		for i, speaks := range [][]string{{raster}, {raster, lines}, {lines}} {
			_, found, err := Read(strings.NewReader(doc), Hints{Edition: drawerEdition, Speaks: append(speaks, OctetStream)}, io.ReadAll)
			refused := err != nil && strings.Contains(err.Error(), want[i]) && (want[i] == "it is PCL" || strings.Contains(err.Error(), "change the printer type to Star"))
			if found.Format != want[i] && !refused {
				t.Errorf("%.40q for %s: got %q, %v; want %s", doc, speaks, found.Format, err, want[i])
			}
		}
	}
}

// In a pool with other receipt printers, only Star's own commands decide.
func TestStarInMixedPool(t *testing.T) {
	for doc, want := range map[string]string{"\a": language.StarPRNT, "\x1b@": ESCPOS, "tea\n\x1bd\x02": ESCPOS, "tea\n\a": Text} {
		_, found, err := Read(strings.NewReader(doc), Hints{Edition: drawerEdition, Speaks: []string{ESCPOS, language.StarPRNT}}, io.ReadAll)
		if found.Format != want {
			t.Errorf("%q: got %q, %v; want %s", doc, found.Format, err, want)
		}
	}
}
