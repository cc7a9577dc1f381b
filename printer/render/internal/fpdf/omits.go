package fpdf

import (
	"math"
	"slices"
)

const (
	// minBlank is how many different characters of a font must be blank before they are taken for more than spaces.
	minBlank = 3
	// maxTrials is how many texts of a page are rendered alone, and trialSize their largest width and height in dots.
	maxTrials, trialSize = 4096, 512
)

// Omits reports whether Render leaves out something of the completed page: the style of a line annotation, a shape or text in an
// invalid color, an unreadable content stream or resource, a letter, or all text in a Type 3 font.
// A far path that could not be shortened counts, too, as do a stamp without an appearance and text below an overprinting object.
// It also reports true if a check stopped at a limit.
func (d *Document) Omits() bool {
	return d.flawed || d.omitsContent() || d.omitsPath() || d.omitsText() || d.omitsPaint() ||
		d.overprintHidesText() || d.unchecked
}

// LacksImage reports whether the completed page has an image whose headers cannot be read.
func (d *Document) LacksImage() bool { return d.anyImage(d.unreadable) }

// Unchecked reports whether a check of the page has stopped at a limit.
func (d *Document) Unchecked() bool { return d.unchecked }

// within reports whether a check may continue with an amount of work. If not, the page gets the warning.
func (d *Document) within(amount, limit int) bool {
	d.unchecked = d.unchecked || amount > limit
	return amount <= limit
}

func (d *Document) omitsPath() (omits bool) {
	d.walk(pathObject, func(o object) {
		filled, stroked, _ := d.drawMode(o.handle)
		omits = omits || filled && d.colorless(o.handle, fillAt) || stroked && d.colorless(o.handle, strokeAt)
	})
	return omits
}

func (d *Document) omitsText() (omits bool) {
	seen, texts := map[*font]bool{}, map[*font][]handle{}
	d.walk(textObject, func(o object) {
		f, colorless := d.fontOf(o.handle), d.colorless(o.handle, fillAt)
		if f.type3 && !seen[f] {
			seen[f], omits = true, omits || d.damagedGlyphs(f.handle)
		}
		omits = omits || f.type3 && d.farGlyphs(o) || d.lacksLetter(o.handle, f, true)
		switch {
		case !colorless && !f.type3:
		case d.textMode(o.handle) != fillText, d.color(o.handle)[3] == 0:
		case colorless:
			omits = true
		default:
			texts[f] = append(texts[f], o.handle)
		}
	})
	trials := 0
	mayPaint := func(text handle) bool {
		trials++
		return !d.within(trials, maxTrials) || d.paints(text)
	}
	for _, inFont := range texts {
		omits = omits || d.moreThanSpaces(inFont) && !slices.ContainsFunc(inFont, mayPaint)
	}
	return omits
}

// moreThanSpaces reports whether texts have at least minBlank different characters, or too many to read.
func (d *Document) moreThanSpaces(texts []handle) bool {
	seen := map[uint32]bool{}
	return slices.ContainsFunc(texts, func(text handle) bool {
		codes := d.codes(text)
		for _, code := range codes {
			seen[code] = true
		}
		return codes == nil || len(seen) >= minBlank
	})
}

// paints reports whether a text leaves a mark when it is rendered alone.
func (d *Document) paints(text handle) bool {
	b := d.bounds(text)
	if b.width() <= 0 || b.height() <= 0 {
		return false
	}
	zoom := trialSize / max(b.width(), b.height(), 8*min(b.width(), b.height()))
	bitmap := d.call("FPDFTextObj_GetRenderedBitmap", d.document, d.page, text, math.Float32bits(float32(zoom)))
	if bitmap == 0 {
		return true // it is not known
	}
	defer d.call("FPDFBitmap_Destroy", bitmap)
	size := d.call("FPDFBitmap_GetStride", bitmap) * d.call("FPDFBitmap_GetHeight", bitmap)
	return slices.ContainsFunc(d.bytes(d.call("FPDFBitmap_GetBuffer", bitmap), size), func(b byte) bool { return b != 0 })
}
