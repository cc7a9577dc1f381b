package interop

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/printer/render/rendertest"
)

// A size is a paper size, with its names in IPP and in PPD files.
type size struct {
	ipp, ppd      string
	width, height float64 // in mm
}

var (
	a4          = size{"iso_a4_210x297mm", "A4", 210, 297}
	letter      = size{"na_letter_8.5x11in", "Letter", 215.9, 279.4}
	parcelLabel = size{"", "", 100, 50} // no client asks for it
)

// A side is what one side of a sheet shows, and how the printer was told to print it. Lengths are in whole millimeters.
type side struct {
	paper, ink  string // such as 210x297
	tray, sides string // IPP's keywords
}

func millimeters(width, height float64) string { return fmt.Sprintf("%.0fx%.0f", width, height) }

// barWidths are those of the black bar on each page of a test document, in mm. So a bar tells its page and its scale.
var barWidths = []float64{60, 40}

const barHeight = 20

// barsPDF returns the test document on paper of that size.
func barsPDF(s size) []byte {
	const points = 72 / 25.4
	objects := []string{"<</Type/Catalog/Pages 2 0 R>>", "<</Type/Pages/Kids[3 0 R 5 0 R]/Count 2>>"}
	for _, width := range barWidths {
		bar := fmt.Sprintf("%.2f %.2f %.2f %.2f re f", 15*points, 15*points, width*points, barHeight*points)
		objects = append(objects,
			fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 %.2f %.2f]/Resources<<>>/Contents %d 0 R>>", s.width*points, s.height*points, len(objects)+2),
			fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(bar), bar))
	}
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

// measure returns the size of a page's picture, and that of its ink.
func measure(t *testing.T, page emulator.Page, dpi float64) (picture, ink string) {
	t.Helper()
	p, err := paper.Picture(page.Data)
	if err != nil {
		t.Fatal(err)
	}
	dot, bar := 25.4/dpi, rendertest.Ink(p)
	return millimeters(float64(p.Rect.Dx())*dot, float64(p.Rect.Dy())*dot), millimeters(float64(bar.Dx())*dot, float64(bar.Dy())*dot)
}

var zplSize = regexp.MustCompile(`(?s)\^PW(\d+).*\^LL(\d+)`)

// zplSides reads the labels of a printer with 203 dpi.
func zplSides(t *testing.T, pages []emulator.Page) (sides []side) {
	t.Helper()
	for _, page := range pages {
		var s side
		if m := zplSize.FindSubmatch(page.Data); m != nil {
			width, _ := strconv.ParseFloat(string(m[1]), 64)
			length, _ := strconv.ParseFloat(string(m[2]), 64)
			s.paper = millimeters(math.Round(width/8), math.Round(length/8))
		}
		_, s.ink = measure(t, page, 203)
		sides = append(sides, s)
	}
	return sides
}

// pclPageControl matches the commands for the size (A), the source (H) and the sides (S) of the paper.
var pclPageControl = regexp.MustCompile(`\x1b&l(\d+)([AaHhSs])`)

// pclSides reads the pages of a PCL 5 printer. A setting lasts until the next reset.
func pclSides(t *testing.T, pages []emulator.Page) (sides []side) {
	t.Helper()
	meanings := map[string]string{ // HP, PCL 5 Printer Language Technical Reference, chapter 5
		"26A": "210x297", "2A": "216x279",
		"4H": "tray-1", "1H": "tray-2", "5H": "tray-3",
		"0S": oneSided, "1S": twoSided,
	}
	var s side
	settings := map[string]*string{"A": &s.paper, "H": &s.tray, "S": &s.sides}
	for i, page := range pages {
		setup, _, _ := bytes.Cut(page.Data, []byte(pclStart))
		if i == 0 || page.Job != pages[i-1].Job || bytes.Contains(setup, []byte("\x1bE")) {
			s = side{sides: oneSided}
		}
		for _, m := range pclPageControl.FindAllSubmatch(setup, -1) {
			letter := string(bytes.ToUpper(m[2]))
			command := string(m[1]) + letter
			*settings[letter] = cmp.Or(meanings[command], command)
		}
		_, s.ink = measure(t, page, officeDPI)
		sides = append(sides, s)
	}
	return sides
}

// rasterSides reads the pages of an IPP printer.
func rasterSides(t *testing.T, p *emulator.IPP, pages []emulator.Page) (sides []side) {
	t.Helper()
	for _, page := range pages {
		ticket := p.Ticket(page)
		s := side{sides: cmp.Or(keywordIn(ticket, "sides"), oneSided), tray: keywordIn(ticket, "media-source")}
		s.paper, s.ink = measure(t, page, officeDPI)
		sides = append(sides, s)
	}
	return sides
}

// keywordIn returns the value of an attribute, which may also be a member of a collection.
func keywordIn(attributes goipp.Attributes, name string) string {
	if i := slices.IndexFunc(attributes, func(a goipp.Attribute) bool { return a.Name == name }); i >= 0 {
		return attributes[i].Values.String()
	}
	for _, a := range attributes {
		if members, ok := a.Values[0].V.(goipp.Collection); ok {
			if value := keywordIn(goipp.Attributes(members), name); value != "" {
				return value
			}
		}
	}
	return ""
}
