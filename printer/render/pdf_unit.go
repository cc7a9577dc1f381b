package render

import (
	"math"
	"regexp"
	"strconv"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/requests"

	"printq/internal/texts"
)

// A page may measure in another unit than the point: its UserUnit (ISO 32000-1 §8.3.2.3). PDFium neither applies nor reports
// it, but keeps it in a copy of the page. Making the copy loads all that the page refers to, which may be the whole file.
const (
	maxUnitFile  = partSize // the largest PDF whose units are read, in bytes
	maxUnitSizes = 64       // pages of further sizes get the unit that was read last
	maxUnit      = 75_000   // as in Acrobat
)

// userUnits are the units of a PDF's pages, in points. Pages with the same numbers for their size share a unit.
type userUnits struct {
	bySize map[Size]float64 // nil: units are not read
	last   float64
	found  bool // a unit other than 1 was read
}

// openWithUnits is like openPDF, but the sizes of pages follow their UserUnit.
func openWithUnits(p pdfium.Pdfium, f file) (*pdf, error) {
	d, err := openPDF(p, f)
	if err == nil && f.Size() <= maxUnitFile {
		d.units.bySize = map[Size]float64{}
	}
	return d, err
}

// inPoints converts the size that PDFium gives for a page.
func (d *pdf) inPoints(page int, s Size) Size {
	u := &d.units
	if u.bySize == nil {
		return s
	}
	unit, known := u.bySize[s]
	if !known && len(u.bySize) < maxUnitSizes {
		saved, _ := d.saveCopies([]int{page - 1}) // the page's dictionary comes first
		u.last = userUnit(saved)
		u.bySize[s], u.found = u.last, u.found || u.last != 1
	}
	if !known {
		unit = u.last
	}
	return Size{s.Width * unit, s.Height * unit}
}

// wrongUnit reports whether the loaded page has another unit than inPoints assumes.
func (d *pdf) wrongUnit(page int) bool {
	unit := validUnit(d.content.UserUnit())
	if unit == 1 && !d.units.found { // this saves copying a page of each size
		return false
	}
	s, err := d.pdfium.FPDF_GetPageSizeByIndex(&requests.FPDF_GetPageSizeByIndex{Document: d.document, Index: page - 1})
	return err != nil || math.Abs(d.inPoints(page, Size{s.Width, s.Height}).Width/s.Width/unit-1) > 0.001
}

var unitEntry = texts.LazyRegexp(`/UserUnit ([\d.]+)( 0 R)?`)

// userUnit returns the unit in the result of saveCopies, or 1.
func userUnit(saved []byte) float64 {
	m := unitEntry().FindSubmatch(saved)
	if m != nil && m[2] != nil {
		m = regexp.MustCompile(`\n` + regexp.QuoteMeta(string(m[1])) + ` 0 obj\s*([\d.]+)`).FindSubmatch(saved)
	}
	if m == nil {
		return 1
	}
	unit, _ := strconv.ParseFloat(string(m[1]), 64) // 0 or infinite after an error
	return validUnit(unit)
}

func validUnit(unit float64) float64 {
	if unit > 0 && unit <= maxUnit {
		return unit
	}
	return 1
}
