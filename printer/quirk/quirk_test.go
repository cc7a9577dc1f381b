package quirk

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"printq/printer/language"
)

// examples are names of models and drivers, each with a language and the options that it gets.
var examples = []struct{ name, speaks, want string }{
	{"Samsung CLX-6260 600dpi", "pclxl", "pjl=oneway"},
	{"Brother HL-L5100DN BR-Script3", "ps", ""},
	{"Lexmark MS821", "ps", "jpeg=on"},
	{"ZDesigner ZT410-300dpi ZPL", "zpl", "dpi=300"},
	{"Zebra Technologies ZTC ZM400-200dpi ZPL", "zpl", "dpi=203"},
	{"ZDesigner 110Xi4 600 dpi", "zpl", "dpi=600"},
	{"Zebra Technologies ZTC GX430t", "zpl", "dpi=300"},
	{"ZDesigner GK420d (EPL)", "epl", "dpi=203"},
	{"Zebra ZPL Label Printer", "zpl", ""},
	{"EPSON TM-U220", "escpos", "images=columns&dpi=80&media=63.5mm"},
	{"EPSON TM-U220 (180dpi)", "escpos", "dpi=80&images=columns&media=63.5mm"},
	{"Wincor Nixdorf TH230+", "escpos", "images=columns&dpi=203"},
	{"EPSON TM-T81", "escpos", "dpi=180"},
	{"EPSON TM-T88V Receipt", "escpos", "dpi=180"},
	{"EPSON TM-T70II", "escpos", "dpi=180"},
	{"EPSON TM-T70II(203dpi) Receipt", "escpos", "dpi=203"},
	{"EPSON TM-T20II", "escpos", "dpi=203"},
	{"EPSON TM-T20III", "escpos", "dpi=203"},
	{"EPSON TM-m10", "escpos", "dpi=203&media=58mm"},
	{"CITIZEN CT-S651", "escpos", "dpi=203"},
	{"POS-58", "escpos", "dpi=203&media=58mm"},
	{"SII RP-F10", "escpos", "dpi=203"},
	{"Star MCP21 (STR-001)", "starprnt", "dpi=203&media=58mm"},
	{"Star TSP143IV (STR-001)", "starprnt", "dpi=203"},
	{"Star TSP143IIILAN (STR_T-001)", "star", "dpi=203"},
	{"Star TSP743II (STR_T-001)", "star", "dpi=203"},
	{"Acme Till", "escpos", "dpi=180"},
}

// Queries returns those of the examples, for a test that needs the driver, which imports this package.
func Queries() (queries []string) {
	for _, e := range examples {
		queries = append(queries, strings.TrimSuffix("?speaks="+e.speaks+"&"+e.want, "&"))
	}
	return queries
}

func TestOptions(t *testing.T) {
	untested := slices.Clone(table)
	for _, e := range examples {
		for _, address := range []string{"socket://printer.invalid", "lpd://printer.invalid/lp"} {
			base := address + "?speaks=" + e.speaks
			got, _ := Apply(base, e.name, e.speaks)
			if got != strings.TrimSuffix(base+"&"+e.want, "&") {
				t.Errorf("%s gets %s, want %s", e.name, got, e.want)
			}
		}
		untested = slices.DeleteFunc(untested, func(r row) bool { return r.fits(e.name, e.speaks) })
	}
	for _, r := range untested {
		t.Errorf("the row for %s has no example", r.models)
	}
}

func TestKnownOptionsStay(t *testing.T) {
	const device = "socket://h?dpi=203"
	if got, notes := Apply(device, "Acme 300dpi", "escpos"); got != device || notes != nil {
		t.Errorf("got %s and %q", got, notes)
	}
}

func TestNarrowModeIsMentioned(t *testing.T) {
	for _, name := range []string{"EPSON TM-T20II", "EPSON TM-P80"} {
		if _, notes := Apply("socket://h", name, "escpos"); len(notes) != 1 || !strings.Contains(notes[0], "media=68mm") {
			t.Errorf("%s: %q", name, notes)
		}
	}
}

func TestRollLanguage(t *testing.T) {
	for name, want := range map[string]string{
		"ZDesigner GK420d": "zpl", "ZDesigner GK420d (EPL)": "epl", "EPSON TM-T88V Receipt": "escpos", "Generic ESC/POS": "escpos", "Acme ZPL/EPL": "zpl",
		"Star TSP100 Cutter (TSP143)": "star", "Star TSP100IV": "starprnt", "Star MCP31": "starprnt", "Star TSP654 (ESC/POS)": "escpos", "Star SP742": "", "Star TSP1000": "",
		"ZDesigner LP 2844": "", "EPSON TM-C3500": "", "Epson ESC/P 9-pin": "", "EPSON EPL-6200": "", "HP Universal Printing PCL 6": "", "": "",
	} {
		if got := RollLanguage(name); got != want {
			t.Errorf("%s speaks %q, want %q", name, got, want)
		}
	}
}

var rewrite = flag.Bool("rewrite", false, "rewrite the table in the manual")

func TestManual(t *testing.T) {
	const file, header = "../../docs/internals/quirks.md", "| language | models | what is recorded | in printq | source |\n|---|---|---|---|---|\n"
	manual, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	want, _, _ := strings.Cut(string(manual), header)
	want += header
	for _, r := range table {
		var titles []string
		for _, keyword := range r.speaks {
			titles = append(titles, language.Named(keyword).Title)
		}
		handling := r.handling
		if r.options != nil {
			handling = strings.TrimSpace("`" + strings.Join(r.options, "&") + "` " + handling)
		}
		cells := []string{strings.Join(titles, ", "), r.models, r.fact, handling, r.source}
		if slices.Contains(cells, "") || slices.Contains(titles, "") {
			t.Errorf("a row is incomplete: %q", cells)
		}
		want += fmt.Sprintf("| %s |\n", strings.Join(cells, " | "))
	}
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != string(manual) {
		t.Errorf("%s is out of date: run go test ./printer/quirk -rewrite", file)
	}
}
