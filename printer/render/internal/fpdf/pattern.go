package fpdf

import (
	"math"
	"slices"
)

// pattern returns the pattern with which an object is filled (fillAt) or stroked (strokeAt), or 0.
func (l *library) pattern(object, paint handle) handle {
	if colors := l.peek(object + colorsAt); l.err == nil && colors != 0 && l.colorKind(object, paint) == patternColor {
		if color := l.peek(colors + paint - patternBefore); color != 0 {
			return l.peek(color)
		}
	}
	return 0
}

// source returns the dictionary or the stream that defines a pattern. Objects of one kind begin with the same word.
func (d *Document) source(pattern handle) value {
	at := d.peek(pattern + sourceAt)
	if d.peek(at) == d.peek(d.peek(d.document+catalogAt)) {
		return d.dictionary(at)
	}
	return value{d.library, at, streamEntry}
}

// keepPitch keeps a grid to scale. If a tiling pattern's steps equal its box, PDFium rounds them up to whole dots. With slightly
// shorter steps it rounds the position of each tile instead.
func (d *Document) keepPitch(pattern handle, toPage matrix) {
	const (
		finest = 2.0    // points; smaller tiles make a tint, which uneven steps would streak
		hair   = 0.0002 // points; more than PDFium's rounding errors, which would open seams
	)
	p, m := d.source(pattern), d.peekMatrix(pattern+patternMatrixAt).then(toPage)
	x, y := p.get("XStep"), p.get("YStep")
	cell := box{0, 0, math.Abs(x.number()), math.Abs(y.number())}
	width, height := cell.right*math.Hypot(m[0], m[1]), cell.top*math.Hypot(m[2], m[3])
	if !(max(width, height) >= finest && min(width, height) >= finest/10) || p.bounds() != cell {
		return
	}
	if d.hasBackground(p, cell) {
		d.flawed = d.flawed || isGraphPaper(width) && isGraphPaper(height)
		return
	}
	shorten := func(step value, length float64) {
		d.poke(step.at+valueAt, math.Float32bits(float32(step.number()*(1-hair/length))))
		d.poke(step.at+valueAt+4, fraction)
	}
	shorten(x, width)
	shorten(y, height)
}

// isGraphPaper reports whether a step in points is one that people measure with: 1, 2, 5 or 10 mm.
func isGraphPaper(step float64) bool {
	return slices.ContainsFunc([]float64{1, 2, 5, 10}, func(mm float64) bool { return math.Abs(step*25.4/72/mm-1) < 0.005 })
}

// hasBackground reports whether one object may cover a cell. Tiles that are placed on their own overlap by up to a dot, so that
// object would hide a thin line at the edge of the next tile.
func (d *Document) hasBackground(pattern value, cell box) bool {
	const rectangleVertices = 5
	cell = cell.grown(-min(cell.width(), cell.height()) / 10)
	return pattern.kind == streamEntry && d.parsed(pattern, func(a handle) (found bool) {
		d.walkIn(a)(anyObject, func(o object) {
			kind := d.kindOf(o.handle)
			filled, _, _ := d.drawMode(o.handle)
			solid := kind == imageObject || kind == shadingObject || filled && d.vertexCount(d.pathOf(o.handle)) <= rectangleVertices
			found = found || solid && cell.in(d.bounds(o.handle).transform(o.toPage))
		})
		return found
	})
}

// parsed lets examine read the objects of a content stream. The API offers that only for annotations, so the stream becomes the
// appearance of a temporary one. The stream's Matrix is not applied.
func (d *Document) parsed(v value, examine func(annotation handle) bool) bool {
	scratch := d.newScratch(0)
	defer scratch.discard()
	a := d.call("FPDFPage_CreateAnnot", scratch.page, stamp)
	if a == 0 {
		return false
	}
	defer d.call("FPDFPage_CloseAnnot", a)
	d.setAppearance(a, box{0, 0, 1, 1}, []byte("n"))
	node := d.dictionary(d.peek(a + dictionaryAt)).get("AP").node("N")
	if node == 0 {
		return false
	}
	defer d.poke(node+entryAt, d.peek(node+entryAt))
	d.poke(node+entryAt, v.at)
	d.poke(a+annotationPageAt, d.page)
	return examine(a)
}
