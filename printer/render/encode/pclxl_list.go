package encode

import (
	"bufio"
	"image"
	"io"
	"slices"

	"printq/printer/render/internal/display"
)

// Operators for paths.
const (
	xlSetClipReplace   = 0x62
	xlSetBrushSource   = 0x63
	xlSetClipIntersect = 0x67
	xlSetClipRectangle = 0x68
	xlSetFillMode      = 0x6e
	xlSetLineDash      = 0x70
	xlSetLineCap       = 0x71
	xlSetLineJoin      = 0x72
	xlSetPenSource     = 0x79
	xlSetPenWidth      = 0x7a
	xlCloseSubPath     = 0x84
	xlNewPath          = 0x85
	xlPaintPath        = 0x86
	xlBezierPath       = 0x93
	xlLinePath         = 0x9b
	xlRectangle        = 0xa0
)

// Attributes for paths.
const (
	xlNullBrush      = 4
	xlNullPen        = 5
	xlGrayLevel      = 9
	xlRGBColor       = 11
	xlBoundingBox    = 66
	xlDashOffset     = 67
	xlEndPoint       = 69
	xlFillMode       = 70
	xlLineCapStyle   = 71
	xlLineJoinStyle  = 72
	xlLineDashStyle  = 74
	xlPenWidth       = 75
	xlNumberOfPoints = 77
	xlSolidLine      = 78
	xlPointType      = 80
	xlClipRegion     = 83
)

// An xlSetting holds the operators that last set a part of the graphics state.
type xlSetting string

// change appends operators unless they are in effect already.
func (s *xlSetting) change(x, operators xlStream) xlStream {
	if string(*s) == string(operators) {
		return x
	}
	*s = xlSetting(operators)
	return append(x, operators...)
}

func (l pclXL) list(w *bufio.Writer, items []display.Item, back bool) {
	fonts, numbers := fontsOf(items)
	l.enclose(w, back, func(w io.Writer) {
		for i, glyphs := range fonts {
			_, _ = w.Write(xlStream(nil).defineFont(i, glyphs, l.DPI))
		}
		l.paint(w, items, numbers)
	})
	for i := range fonts { // the next page uses their names again
		_, _ = w.Write(xlStream(nil).fontName(i).do(xlRemoveFont))
	}
}

// paint keeps the default raster operation, which is source OR brush. Images therefore get a black brush. The white of a glyph is
// transparent, and that of an image is not.
func (l pclXL) paint(w io.Writer, items []display.Item, numbers glyphNumbers) {
	var x xlStream
	var ink, transparent, pen, rule xlSetting
	scratch := make(xlStream, 0, 128)
	clip := display.Clip{}
	font := -1
	for _, it := range items {
		if it.Clip != clip {
			clip, x = it.Clip, x.clip(it.Clip, l.bounds())
		}
		if it.Image != nil {
			it.Color = [3]byte{}
		}
		x = ink.change(x, scratch.ink(l.shades(it.Color), it.Pen != nil))
		x = transparent.change(x, scratch.flag(xlTxMode, len(it.Letters) > 0).do(xlSetSourceTxMode))
		inFonts, masks := numbers.split(it.Letters)
		for t := range numbers.words(inFonts) {
			if t.font != font {
				font, x = t.font, x.setFont(t.font)
			}
			x = x.print(t)
		}
		switch r, isBox := it.Path.Box(); {
		case it.Pen != nil:
			x = pen.change(x, scratch.pen(it.Pen)).trace(it.Path).do(xlPaintPath)
		case isBox:
			if r = r.Intersect(l.bounds()); !r.Empty() {
				x = x.box(r).do(xlRectangle)
			}
		case len(it.Path) > 0:
			x = rule.change(x, scratch.flag(xlFillMode, it.EvenOdd).do(xlSetFillMode)).trace(it.Path).do(xlPaintPath)
		}
		_, _ = w.Write(x)
		x = x[:0]
		for _, letter := range masks { // as in Ghostscript's driver, the brush paints the black of a transparent image
			l.image(w, maskOf(letter))
		}
		if it.Image != nil {
			l.image(w, l.samplesOf(it.Image))
		}
		if it.Image != nil || len(masks) > 0 {
			ink = "" // an image has set the color space
		}
	}
}

// ink selects a color for either the pen or the brush. It sets both, because printers differ in whether SetColorSpace resets them.
func (x xlStream) ink(shades []byte, pen bool) xlStream {
	if len(shades) == 1 {
		x = x.byte(xlColorSpace, xlGray).do(xlSetColorSpace).byte(xlGrayLevel, int(shades[0]))
	} else {
		x = x.byte(xlColorSpace, xlRGB).do(xlSetColorSpace).text(xlRGBColor, string(shades))
	}
	if pen {
		return x.do(xlSetPenSource).byte(xlNullBrush, 0).do(xlSetBrushSource)
	}
	return x.do(xlSetBrushSource).byte(xlNullPen, 0).do(xlSetPenSource)
}

func (x xlStream) pen(p *display.Pen) xlStream {
	if len(p.Dashes) == 0 {
		x = x.byte(xlSolidLine, 0)
	} else {
		x = append(x, 0xc9, 0xc0, byte(len(p.Dashes))).numbers(p.Dashes...).set(xlLineDashStyle).uint16(xlDashOffset, p.Phase)
	}
	x = x.do(xlSetLineDash).uint16(xlPenWidth, p.Width).do(xlSetPenWidth)
	return x.byte(xlLineCapStyle, p.Cap).do(xlSetLineCap).byte(xlLineJoinStyle, p.Join).do(xlSetLineJoin)
}

// box sets BoundingBox to a rectangle on the sheet.
func (x xlStream) box(r image.Rectangle) xlStream {
	return append(x, 0xe1).numbers(r.Min.X, r.Min.Y, r.Max.X, r.Max.Y).set(xlBoundingBox)
}

// clip replaces the clipping region. It avoids SetClipIntersect where it can, because Ghostscript's driver never sends that.
func (x xlStream) clip(c display.Clip, sheet image.Rectangle) xlStream {
	const interior = 0
	if c == (display.Clip{}) {
		c.Box = sheet
	}
	outside := func(s display.Step) bool {
		return s.Op != display.Close && !s.In(image.Rectangle{c.Box.Min, c.Box.Max.Add(image.Pt(1, 1))})
	}
	if c.Path != nil && !slices.ContainsFunc(*c.Path, outside) {
		return x.trace(*c.Path).byte(xlClipRegion, interior).do(xlSetClipReplace)
	}
	x = x.box(c.Box.Intersect(sheet)).byte(xlClipRegion, interior).do(xlSetClipRectangle)
	if c.Path != nil {
		x = x.trace(*c.Path).byte(xlClipRegion, interior).do(xlSetClipIntersect)
	}
	return x
}

// trace replaces the current path.
func (x xlStream) trace(path display.Path) xlStream {
	const maxPoints, signed16 = 3 * 12, 3 // Ghostscript's driver sends fewer than 40 points with an operator
	for x = x.do(xlNewPath); len(path) > 0; {
		s, n := path[0], 1
		for (s.Op == display.Line || s.Op == display.Curve) && n < min(len(path), maxPoints) && path[n].Op == s.Op {
			n++
		}
		switch {
		case s.Op == display.Close:
			x = x.do(xlCloseSubPath)
		case s.Op == display.Move:
			x = x.point(xlPoint, s.X, s.Y).do(xlSetCursor)
		case n == 1:
			x = x.point(xlEndPoint, s.X, s.Y).do(xlLinePath)
		default:
			operator := [...]byte{display.Line: xlLinePath, display.Curve: xlBezierPath}[s.Op]
			x = append(x.byte(xlNumberOfPoints, n).byte(xlPointType, signed16).do(operator), 0xfb, byte(4*n))
			for _, s := range path[:n] {
				x = x.numbers(s.X, s.Y)
			}
		}
		path = path[n:]
	}
	return x
}
