package ticket

import (
	"fmt"
	"math"

	"printq/printer/document"
	"printq/queue"
)

// A Stock is what a label printer is loaded with.
type Stock struct {
	Media string
	// Width and Length are in hundredths of a millimeter. Length is 0 for a continuous roll.
	Width, Length int
	DPI           int
}

const (
	// sizeTolerance is by how much a label's dots may differ from the size of its stock: designs leave out margins, or add the gap.
	sizeTolerance = 0.08
	// overhang is by how much a label must be larger than its stock to be reported without a likely resolution.
	overhang = 1.15
	// headWidth is that of most label printers, in hundredths of a millimeter. Many labels state it instead of their own width.
	headWidth = 10400
)

// LabelSize warns of a label in the printer's language whose size in dots contradicts the stock. The printer cannot scale it.
func LabelSize(label document.Dots, s Stock) []Warning {
	if label == (document.Dots{}) || s.Media == "" || s.Width == 0 || s.DPI == 0 {
		return nil
	}
	if dpi := s.likelyDPI(label); dpi != 0 {
		return []Warning{{Code: Flaw + "label-size", Message: fmt.Sprintf(
			"the label seems to be made for %d dpi, and prints at %d %% of its size on %s at %d dpi: make it for %[4]d dpi, or correct the device's dpi and media",
			dpi, (100*dpi+s.DPI/2)/s.DPI, s.Media, s.DPI)}}
	}
	dots := label.Length
	size := s.Length
	way := "long"
	if share(label.Width, s.Width, s.DPI) > overhang && !fits(label.Width, headWidth, s.DPI) {
		dots = label.Width
		size = s.Width
		way = "wide"
	}
	if share(dots, size, s.DPI) <= overhang {
		return nil
	}
	return []Warning{{Code: Flaw + "label-size", Message: fmt.Sprintf(
		"the label is %.0f mm %s at %d dpi, and does not fit on %s: make it for that size, or correct the device's dpi and media",
		float64(dots)*25.4/float64(s.DPI), way, s.DPI, s.Media)}}
}

// OffLabel warns of ZPL with a field that begins beyond the stock. reach is the greatest origin of a field. Many printers center narrow
// labels, so a field may be anywhere under the print head.
func OffLabel(reach document.Dots, s Stock) []Warning {
	const edge = 1.03 // labels of 100 x 150 mm and of 4 x 6 in are taken for each other
	if s.Media == "" || s.DPI == 0 || max(share(reach.Width, max(s.Width, headWidth), s.DPI), share(reach.Length, s.Length, s.DPI)) <= edge {
		return nil
	}
	millimeters := func(dots int) float64 { return float64(dots) * 25.4 / float64(s.DPI) }
	return []Warning{{Code: queue.MisprintOffLabel, Message: fmt.Sprintf(
		"the label's fields reach %.0f mm across and %.0f mm down at %d dpi, so some are missing on %s: make the label for that size, or correct the printer's paper size",
		millimeters(reach.Width), millimeters(reach.Length), s.DPI, s.Media)}}
}

// likelyDPI returns the resolution at which a label would fill the stock, or 0 if that may be the printer's own.
func (s Stock) likelyDPI(label document.Dots) int {
	sideways := fits(label.Width, s.Length, s.DPI) && fits(label.Length, s.Width, s.DPI)
	if sideways || fits(label.Width, s.Width, s.DPI) || fits(label.Length, s.Length, s.DPI) {
		return 0
	}
	// Printers ignore the length on labels with gaps, so it is often wrong, and the width counts for more.
	usable := label.Width != 0 && !fits(label.Width, headWidth, s.DPI)
	for _, dpi := range []int{203, 300, 600} {
		wide, long := fits(label.Width, s.Width, dpi), fits(label.Length, s.Length, dpi)
		if wide && usable || long && (wide || label.Width == 0 || fits(label.Width, headWidth, dpi)) {
			return dpi
		}
	}
	return 0
}

// share returns which part of a size so many dots cover, or 0 if either is not known.
func share(dots, size, dpi int) float64 {
	if size == 0 {
		return 0
	}
	return float64(dots) * 2540 / float64(dpi) / float64(size)
}

func fits(dots, size, dpi int) bool { return math.Abs(share(dots, size, dpi)-1) <= sizeTolerance }
