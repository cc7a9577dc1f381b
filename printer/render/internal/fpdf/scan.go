package fpdf

import (
	"image"
	"math"

	"printq/printer/render/internal/baseline"
	"printq/printer/render/internal/picture"
)

// A decodedJPEG is the last result of grayJPEG.
type decodedJPEG struct {
	number handle // of the image's stream; 0: it is inline
	pixels image.Gray
}

// grayJPEG returns the luminance of an image that is an ordinary JPEG, or else nil. Package image/jpeg decodes that faster than
// PDFium does in WebAssembly. components is the result of deviceComponents. The caller must not change the pixels.
func (d *Document) grayJPEG(o handle, size image.Point, components int) *image.Gray {
	stream, last := d.imageStream(o), &d.lastJPEG
	if filter, _ := d.lastFilter(o); filter != "DCTDecode" || components == 0 || !keepsSamples(stream, components) ||
		int64(size.X)*int64(size.Y) > maxDecoded {
		return nil
	}
	number := d.peek(stream.at + numberAt)
	refused := func(file []byte) bool {
		m := baseline.Gray(file, size, components)
		if m != nil {
			*last = decodedJPEG{number, *m}
		}
		return m == nil
	}
	if (number == 0 || number != last.number) && d.checkData(o, refused) {
		return nil
	}
	return &last.pixels
}

// MayBeScan reports whether it is worth loading a page for BlankOutside. It returns true if the page has not been completed before.
func (d *Document) MayBeScan(page int) bool { return d.byPage[page] == nil || !d.byPage[page].noScan }

// BlankOutside reports whether the loaded page, if it were rendered at the given size, would certainly have no dot darker than paper
// outside an area. It can tell that only for a scan: a page that shows one JPEG, with several pixels for each dot.
func (d *Document) BlankOutside(size image.Point, area image.Rectangle, paper byte) bool {
	const slackDots, slackShades = 2, 2 // for PDFium's rounding
	o := d.onlyImage()
	if o == 0 || !d.opaque(o) || isMasked(d.imageStream(o)) {
		return false
	}
	for range d.annotations() {
		return false
	}
	m, pixels := d.matrixOf(o).then(d.toDots(size)).then(upsideDown(size.Y)), d.pixelSize(o)
	// PDFium stretches the image to whole dots.
	perDot := min(float64(pixels.X)/(math.Hypot(m[0], m[1])+slackDots), float64(pixels.Y)/(math.Hypot(m[2], m[3])+slackDots))
	most := max(float64(pixels.X)/math.Hypot(m[0], m[1]), float64(pixels.Y)/math.Hypot(m[2], m[3]))
	if _, upright := placeOf(m); !upright || perDot < 2 || most > 1.01*perDot || !d.into(1, "FPDFImageObj_GetImageMetadata", o, d.page) {
		return false
	}
	gray := d.grayJPEG(o, pixels, d.deviceComponents(o, d.word(4), d.word(5)))
	toPixels := m.inverse().then(scale(float64(pixels.X), float64(pixels.Y))).then(upsideDown(pixels.Y))
	area = area.Inset(slackDots)
	inside := box{float64(area.Min.X), float64(area.Min.Y), float64(area.Max.X), float64(area.Max.Y)}.transform(toPixels).dots()
	return gray != nil && picture.BlankOutside(gray, inside, most, paper+slackShades)
}

// onlyImage returns the image of a page whose content shows nothing else, or 0.
func (d *Document) onlyImage() (only handle) {
	for i := range d.count("FPDFPage_CountObjects", d.page) {
		switch o := d.call("FPDFPage_GetObject", d.page, i); {
		case d.kindOf(o) == textObject && d.textMode(o) == invisibleText: // from character recognition
		case d.kindOf(o) == imageObject && only == 0:
			only = o
		default:
			return 0
		}
	}
	return only
}
