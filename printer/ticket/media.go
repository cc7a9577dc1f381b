package ticket

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"printq/internal/texts"
)

// papers are the names of PWG 5101.1 with what people, PPD files and PJL call them. The name in PPD files comes first.
var papers = spellings{
	"iso_a0_841x1189mm":        "A0",
	"iso_a1_594x841mm":         "A1",
	"iso_a2_420x594mm":         "A2",
	"iso_a3_297x420mm":         "A3 iso-a3 DIN-A3",
	"iso_a4_210x297mm":         "A4 iso-a4 DIN-A4",
	"iso_a5_148x210mm":         "A5 iso-a5 DIN-A5",
	"iso_a6_105x148mm":         "A6 iso-a6 DIN-A6",
	"iso_a7_74x105mm":          "A7",
	"iso_b5_176x250mm":         "ISOB5 EnvB5 EnvISOB5",
	"iso_c4_229x324mm":         "EnvC4 C4",
	"iso_c5_162x229mm":         "EnvC5 C5",
	"iso_c6_114x162mm":         "EnvC6 C6",
	"iso_dl_110x220mm":         "EnvDL DL",
	"jis_b4_257x364mm":         "B4 JISB4",
	"jis_b5_182x257mm":         "B5 JISB5",
	"jpn_hagaki_100x148mm":     "Postcard Hagaki JPOST",
	"na_letter_8.5x11in":       "Letter US-Letter na-letter",
	"na_legal_8.5x14in":        "Legal US-Legal na-legal",
	"na_executive_7.25x10.5in": "Executive",
	"na_ledger_11x17in":        "Tabloid Ledger 11x17",
	"na_invoice_5.5x8.5in":     "Statement HalfLetter",
	"na_foolscap_8.5x13in":     "FanFoldGermanLegal Foolscap",
	"na_number-10_4.125x9.5in": "Env10 Com10",
	"na_monarch_3.875x7.5in":   "EnvMonarch Monarch",
	"na_index-3x5_3x5in":       "3x5",
	"na_index-4x6_4x6in":       "4x6",
	"na_5x7_5x7in":             "5x7",
	"auto":                     "auto",
}

var (
	// A size or a width with a unit: 4x6in, 100 x 50 mm, Custom.10x15cm, 4"x6", 58mm.
	sizePattern = texts.LazyRegexp(`^(?:custom\.)?([\d.,]+)(?:(mm|cm|in|)x([\d.,]+))?(mm|cm|in)$`)
	// A size in points, as in PPD files: w288h432, Custom.288x432.
	pointsPattern = texts.LazyRegexp(`^(?:w|custom\.)([\d.]+)[hx]([\d.]+)(?:pt)?$`)
	sizeSigns     = strings.NewReplacer(" ", "", "×", "x", `"`, "in", "inches", "in", "inch", "in")
)

// media also takes names that are no sizes, because IPP printers may know them.
func media(typed string) string { return cmp.Or(knownMedia(typed), keyword(typed)) }

// IsMedia reports whether a value of media means something to printq itself.
func IsMedia(value string) bool { return knownMedia(value) != "" }

func knownMedia(typed string) string {
	plain := strings.ToLower(typed)
	if !strings.Contains(plain, "_") { // the words in a printer's own name for a size stay
		plain = sizeSigns.Replace(plain)
	}
	if _, _, ok := MediaSize(plain); ok {
		return keyword(plain)
	}
	if m := pointsPattern().FindStringSubmatch(plain); m != nil {
		return formatSize("in", 1./72, m[1], m[2])
	}
	switch m := sizePattern().FindStringSubmatch(plain); {
	case m == nil || m[2] != "" && m[2] != m[4]:
		return papers.find(typed)
	case m[4] == "cm":
		return formatSize("mm", 10, m[1], m[3])
	default:
		return formatSize(m[4], 1, m[1], m[3])
	}
}

// formatSize returns a size, or a width if the height is empty. It returns "" if no paper can have it.
func formatSize(unit string, factor float64, width, height string) string {
	x, y := formatNumber(number(width)*factor), formatNumber(number(cmp.Or(height, width))*factor)
	if _, _, ok := MediaSize(x + "x" + y + unit); !ok {
		return ""
	}
	if height == "" {
		return x + unit
	}
	return x + "x" + y + unit
}

// MediaSize parses a stored size such as 4x6in or iso_a4_210x297mm (PWG 5101.1 §5). The result is in hundredths of a
// millimeter, and less than 100 m.
func MediaSize(name string) (width, height int, ok bool) {
	last := name[strings.LastIndex(name, "_")+1:]
	size, unit := strings.TrimSuffix(last, "mm"), 100.0
	if size == last {
		size, unit = strings.TrimSuffix(last, "in"), 2540
	}
	x, y, both := strings.Cut(size, "x")
	w, err := strconv.ParseFloat(x, 64)
	h, err2 := strconv.ParseFloat(y, 64)
	w, h = w*unit, h*unit
	if size == last || !both || err != nil || err2 != nil || !(w > 0 && w < 1e7 && h > 0 && h < 1e7) {
		return 0, 0, false
	}
	return int(math.Round(w)), int(math.Round(h)), true
}

// RollWidth parses a stored width such as 58mm, in hundredths of a millimeter.
func RollWidth(name string) (width int, ok bool) {
	_, width, ok = MediaSize("1x" + name)
	return width, ok && !strings.Contains(name, "_")
}

// SameSize reports whether two stored sizes differ by less than a millimeter, as they do when inches are rounded.
func SameSize(a, b string) bool {
	ax, ay, okA := MediaSize(a)
	bx, by, okB := MediaSize(b)
	return okA && okB && max(ax-bx, bx-ax, ay-by, by-ay) < 100
}

// MediaName returns the name in PWG 5101.1 for a size in hundredths of a millimeter.
func MediaName(width, height int) string {
	size := formatNumber(float64(width)/100) + "x" + formatNumber(float64(height)/100) + "mm"
	for name := range papers {
		if SameSize(name, size) {
			return name
		}
	}
	return "custom_" + size + "_" + size
}

// PageSize returns what a PPD file calls a stored size: A4, or 100x50mm. It is a spelling of the same size.
func PageSize(name string) string {
	if names := words(papers[name]); len(names) > 0 {
		return names[0]
	}
	width, height, _ := MediaSize(name)
	unit, hundredths := "mm", 100.0
	if strings.HasSuffix(name, "in") {
		unit, hundredths = "in", 2540
	}
	return formatNumber(float64(width)/hundredths) + "x" + formatNumber(float64(height)/hundredths) + unit
}
