package ticket

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/queue"
)

// parse reads options such as "media=A4&landscape".
func parse(typed string) (Options, error) {
	o := Options{}
	for option := range strings.FieldsFuncSeq(typed, func(r rune) bool { return r == '&' }) {
		name, value, _ := strings.Cut(option, "=")
		if err := o.Set(name, value); err != nil {
			return nil, err
		}
	}
	return o, nil
}

func show(o Options) string {
	var parts []string
	for _, option := range o.List() {
		parts = append(parts, option.Name+"="+option.Value)
	}
	return strings.Join(parts, "&")
}

var spelled = map[string][]string{
	"media=iso_a4_210x297mm":     {"media=A4", "media=a4", "PageSize=A4", "Media= DIN A4 ", "media=ISO_A4_210x297mm"},
	"media=na_letter_8.5x11in":   {"media=Letter", "paper=US Letter"},
	"media=4x6in":                {"media=Custom.4x6in", "media=w288h432", "media=Custom.288x432", `media=4" x 6"`, "media=4 X 6 inch"},
	"media=101.6x50mm":           {"media=101,6x50mm", "media=10.16×5 cm", "media=101.6mm x 50mm"},
	"media=58mm":                 {"media=58 mm", "media=5.8cm"},
	"media=oe_2inch-label_2x1in": {"PageSize=OE_2inch-label_2x1in"},
	"media=auto":                 {"media=Auto"},
	"media=iso_a5_148x210mm&media-source=tray-2&media-type=labels": {"media=A5,Tray2,Labels", "PageSize=A5&InputSlot=Tray2&MediaType=Labels"},
	"media-source=tray-12":      {"tray=12", "media_source=Tray 12"},
	"orientation-requested=4":   {"orientation-requested=landscape", "orientation=Landscape", "landscape", "landscape=true", "landscape&portrait=false"},
	"orientation-requested=7":   {"landscape=false"},
	"page-ranges=1-2,5":         {"page-ranges=5,1-2", "pages=-2; 5", "page-ranges=1 – 2,2,5-5"},
	"page-ranges=5-2147483647":  {"page-ranges=5-", "page-ranges=5-99999999999,7"},
	"page-ranges=1-1, 3":        {"pages=1-1, 3"},
	"print-scaling=none":        {"print-scaling=None", "scale=100%"},
	"print-scaling=fit":         {"fit-to-page"},
	"sides=two-sided-long-edge": {"duplex", "Duplex=DuplexNoTumble", "sides=Two-Sided", "duplex=on"},
	"sides=one-sided":           {"Duplex=None", "duplex=false"},
	"charset=ibm850":            {"charset=CP850", "codepage=850"},
	"cpi=16.67":                 {"cpi=16,67"},
	"print-darkness=-20":        {"darkness=-20"},
	"print-speed=10160":         {"speed=4", "speed=4ips", "print-speed=101.6 mm/s"},
	"printer-resolution=600dpi": {"Resolution=600x600dpi", "resolution=600"},
	"finishings=4,5":            {"finishings=staple, punch"},
	"job-sheets=none":           {"job-sheets=none,none"},
	"raw=true":                  {"raw", "raw=1"},
}

func TestSpellings(t *testing.T) {
	for want, all := range spelled {
		for _, typed := range append(all, want) {
			if o, err := parse(typed); err != nil || show(o) != want {
				t.Errorf("%s is %s, %v; want %s", typed, show(o), err, want)
			}
		}
	}
	for _, typed := range []string{
		"page-ranges=3-1", "page-ranges=0", "page-ranges=-", "page-ranges=1 2", "number-up=-2", "number-up=17", "sides=back", "sides=",
		"cpi=NaN", "charset=klingon", "print-speed=100", "print-darkness=101", "media=a\nb", "columns=2", "finishings=4,",
	} {
		name, _, _ := strings.Cut(typed, "=")
		if o, err := parse(typed); err == nil || !strings.HasPrefix(err.Error(), name+" must ") {
			t.Errorf("%s is %v, %v", typed, o, err)
		}
	}
}

// CUPS's lp sends 0 for finishings=trim, so the error must not advise that name.
func TestFinishingsZeroAdvisesNumbers(t *testing.T) {
	for _, typed := range []string{"0", "4,0"} {
		if _, err := Find(Finishings).Normalize(typed); err == nil || !strings.Contains(err.Error(), "11 (trim)") {
			t.Errorf("%s: %v", typed, err)
		}
	}
}

func TestSpellingsAreUnambiguous(t *testing.T) {
	all := []spellings{papers}
	for i, o := range Table {
		all = append(all, o.spellings, o.flags)
		for _, name := range slices.Concat([]string{o.Name}, o.Aliases, o.Flags()) {
			if Find(name) != &Table[i] {
				t.Errorf("%s is both %s and %s", name, o.Name, Find(name).Name)
			}
		}
	}
	for _, s := range all {
		seen := map[string]bool{}
		for _, others := range s {
			for _, word := range words(others) {
				if seen[fold(word)] {
					t.Errorf("%s stands twice", word)
				}
				seen[fold(word)] = true
			}
		}
	}
	if len(Table) > queue.OptionLimit(queue.Edition(queue.Version)) {
		t.Errorf("a job cannot have all %d options", len(Table))
	}
}

// A stored value survives a trip through IPP, and the queue selects the same pages as Ranges.
func FuzzSet(f *testing.F) {
	for _, all := range spelled {
		f.Add(all[0])
	}
	f.Fuzz(func(t *testing.T, typed string) {
		o, _ := parse(typed)
		for name, value := range o {
			sent := Typed(Attribute(name, value).Values)
			if len(sent) > maxValue || strings.Contains(value, ",") && !Find(name).Several {
				continue
			}
			if again, err := Find(name).Normalize(sent); again != value && (name != PageRanges || !slices.Equal(parseRanges(again), parseRanges(value))) {
				t.Errorf("%s=%q comes back as %q, %v", name, value, again, err)
			}
		}
		if r := parseRanges(o[PageRanges]); r != nil {
			sheets := queue.NewSheets(20, func(name string) string { return Options{PageRanges: o[PageRanges]}[name] })
			for page := 1; page <= 20; page++ {
				if r.Has(page) != (sheets.Page(sheets.With(page)) == page) {
					t.Errorf("%v and the queue differ about page %d", r, page)
				}
			}
		}
	})
}

func TestFromPJL(t *testing.T) {
	var settings []document.Setting
	for _, s := range words("BINDING=SHORTEDGE DUPLEX=ON QTY=3 COPIES=1 PAPER=LEGAL MEDIASOURCE=TRAY2 RENDERMODE=GRAYSCALE USERNAME=X ECONOMODE=OFF ORIENTATION=PORTRAIT HOLDKEY=1234") {
		name, value, _ := strings.Cut(s, "=")
		settings = append(settings, document.Setting{Name: name, Value: value})
	}
	o, copies, warnings := FromPJL(settings, document.PDF)
	if want := "media=na_legal_8.5x14in&media-source=tray-2&print-color-mode=monochrome&sides=two-sided-short-edge"; show(o) != want || copies != 3 {
		t.Errorf("%d copies with %s, want 3 with %s", copies, show(o), want)
	}
	if len(warnings) != 1 || !strings.HasSuffix(warnings[0].Message, "ignored: HOLDKEY") {
		t.Errorf("the warnings are %v", warnings)
	}
}

func TestAssign(t *testing.T) {
	laser := Device{
		Reads: []string{document.PDF, document.PostScript, document.Text}, Renders: true,
		Carries: func(_, name, _ string) bool { return name == Sides },
	}
	for _, c := range []struct {
		option string
		doc    Document
		route  Route
		actor  Actor
	}{
		{"duplex", Document{Format: document.PDF, Edition: 1}, PassThrough, Printer},
		{"duplex", Document{Format: document.Text, Edition: 1}, Render, Printer},
		{"duplex", Document{Format: document.Text}, PassThrough, Nobody},
		{"duplex", Document{Format: document.PostScript, Edition: 1, Split: true}, PassThrough, Nobody},
		{"number-up=2", Document{Format: document.PDF, Edition: 1}, Render, Printq},
		{"number-up=2", Document{Format: document.Text, Edition: 1, Route: PassThrough}, PassThrough, Nobody},
		{"pages=2", Document{Format: document.PostScript, Edition: 1, Separable: true}, PassThrough, Printq},
		{"finishings=staple", Document{Format: document.PDF, Edition: 1}, PassThrough, Nobody},
		{"cpi=12", Document{Format: document.PNG, Edition: 1}, Render, Nobody},
		{"charset=cp850", Document{Format: document.PDF, Edition: 1}, PassThrough, Moot},
	} {
		o, _ := parse(c.option)
		a := Assign(o, c.doc, laser)
		if a.Route != c.route || a.By[o.List()[0].Name] != c.actor || (a.Warnings != nil) != (c.actor == Nobody) {
			t.Errorf("%s for %+v: %+v, want route %d and actor %d", c.option, c.doc, a, c.route, c.actor)
		}
	}
}

var rewrite = flag.Bool("rewrite", false, "rewrite the table in the manual")

func TestManual(t *testing.T) {
	const file, header = "../../docs/reference/options.md", "| option | meaning | values | default | other names |\n|---|---|---|---|---|\n"
	var rows []string
	for _, o := range Table {
		others := slices.Compact(slices.Concat(o.Aliases, o.Flags()))
		usual := strings.Join(o.Neutral[:min(1, len(o.Neutral))], "")
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s | %s | %s |", o.Name, o.Help, o.Takes, usual, strings.Join(others, ", ")))
	}
	manual, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(manual), header)
	_, after, _ := strings.Cut(rest, "\n\n")
	if want := before + header + strings.Join(rows, "\n") + "\n\n" + after; *rewrite {
		err = os.WriteFile(file, []byte(want), 0o644)
	} else if want != string(manual) {
		t.Errorf("%s is out of date: run go test ./printer/ticket -rewrite", file)
	}
	if err != nil {
		t.Fatal(err)
	}
}
