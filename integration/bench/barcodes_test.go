//go:build unix

package main

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"math"
	"os"
	"strings"
	"testing"

	"printq/integration/cups"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// letterA has the bars and spaces of a Code 128 in modules: start B, the letter A, the check character and stop.
var letterA = []int{2, 1, 1, 2, 1, 4, 1, 1, 1, 3, 2, 3, 1, 3, 1, 1, 2, 3, 2, 3, 3, 1, 1, 1, 2}

// scanOf returns a line across letterA with 20 dots for each module. change gives the dots that are added to an element.
func scanOf(change func(element int) int) []int {
	line := []int{200}
	for i, modules := range letterA {
		line = append(line, 20*modules+change(i))
	}
	return append(line, 200)
}

// movedEdge moves the edge between the first bar and the first space of the letter.
func movedEdge(dots int) func(int) int {
	return func(i int) int { return map[int]int{6: dots, 7: -dots}[i] }
}

func TestDecodability(t *testing.T) {
	for name, c := range map[string]struct {
		change func(int) int
		want   float64
		grade  string
	}{
		"exact":                        {movedEdge(0), 1, "A"},
		"an edge is 0.15 modules off":  {movedEdge(3), 0.7, "A"},
		"an edge is 0.2 modules off":   {movedEdge(-4), 0.6, "B"},
		"an edge is 0.3 modules off":   {movedEdge(6), 0.4, "C"},
		"an edge is 0.35 modules off":  {movedEdge(7), 0.3, "D"},
		"an edge is 0.4 modules off":   {movedEdge(8), 0.2, "F"},
		"an edge is 0.6 modules off":   {movedEdge(12), 0, "F"},
		"all bars are 0.3 modules fat": {func(i int) int { return 6 - 12*(i%2) }, 1 - 0.9/1.75, "C"},
		"the last bar is fat":          {func(i int) int { return 6 * (i / 24) }, 1 - 2*(66*11/226.0-3), "B"},
	} {
		line := scanOf(c.change)
		for _, line := range [][]int{line, reversed(line)} {
			got := decodability([][]int{{900}, line, {10, 5, 10}}, letterA)
			if math.Abs(got-c.want) > 1e-9 || grade(got) != c.grade {
				t.Errorf("%s: got %.3f (%s), want %.3f (%s)", name, got, grade(got), c.want, c.grade)
			}
		}
	}
}

// Scans that fail inside the symbol count as 0.
func TestDecodabilityIsAMean(t *testing.T) {
	lines := make([][]int, 90)
	for y := range lines {
		if y < 20 || y >= 40 {
			lines[y] = scanOf(movedEdge(0))
		}
	}
	if got := decodability(lines, letterA); got != 0.8 {
		t.Errorf("got %g, want 0.8, because two of ten scans fail", got)
	}
}

func TestQuietZonesAreGraded(t *testing.T) {
	for white, want := range map[int]bool{200: true, 190: false} { // in dots, of which a module has 20
		line := scanOf(movedEdge(0))
		line[0] = white
		for _, line := range [][]int{line, reversed(line)} {
			if got := hasQuietZones([][]int{line}, letterA); got != want {
				t.Errorf("with %d dots of white on one side: got %t", white, got)
			}
		}
	}
}

func needTools(t *testing.T, tools ...string) {
	for _, tool := range tools {
		if _, found := harness.LookPath(tool); !found {
			harness.CUPSMissing(t, tool)
		}
	}
}

// A label that no printer has touched is perfect, and the readers notice damage.
func TestReadLabel(t *testing.T) {
	testsize.NeedFull(t, "it runs Ghostscript and ZBar")
	needTools(t, "gs", "zbarimg")
	s := shape{file: "label.png", size: sideways, place: turn, images: true, dpi: 200}
	j := labelJob{codes: s.fit(labelCodes["parcel"])}
	data, err := s.make(t.Context(), j.codes)
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	label := decoded.(*image.Gray)
	check := func(want string) {
		t.Helper()
		j.readings, err = readLabel(t.Context(), label, j.codes)
		if got := strings.Join(j.faults(), "; "); err != nil || got != want || len(j.readings) != 7 {
			t.Fatalf("%d codes have the faults %q, %v; want %q", len(j.readings), got, err, want)
		}
	}
	check("")
	corner := dataMatrices(label)[j.codes[2].text].Min
	for _, dot := range []image.Point{{10, 10}, {10, 11}, {11, 10}, {11, 11}} { // one module
		label.Pix[label.PixOffset(corner.X+dot.X, corner.Y+dot.Y)] ^= 0xff
	}
	for y := range label.Rect.Dy() {
		clear(label.Pix[label.PixOffset(990, y):][:200]) // covers the last code
	}
	check("Data Matrix of 10 mil has wrong modules (1); Code 128 of 10 mil is not read")
}

// TestBarcodeBenchmark runs a small part of the benchmark.
func TestBarcodeBenchmark(t *testing.T) {
	testsize.NeedLong(t, "it runs a benchmark")
	needTools(t, "gs", "zbarimg", "lp", "lpstat")
	if _, err := cups.Find(); err != nil {
		harness.CUPSMissing(t, err.Error())
	}
	var out strings.Builder
	args := []string{"-barcodes", "-printq", harness.Program(), "-rows", "letter.pdf,200.gif", "-dir", t.TempDir()}
	if err := run(t.Context(), args, nil, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"| ZPL | 14 of 14 |", "| TSPL | 14 of 14 |", "| Brother QL | 14 of 14 |", "| CUPS, ZPL | "} {
		if !strings.Contains(out.String(), "\n"+want) {
			t.Errorf("no line begins with %q:\n%s", want, &out)
		}
	}
}
