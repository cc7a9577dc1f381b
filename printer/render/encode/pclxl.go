package encode

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"image"
	"math"
)

// pclXL writes PCL XL, the binary language of laser printers since the LaserJet 5 (HP, PCL XL Feature Reference). It uses
// protocol class 1.1 only, which all of them know.
type pclXL struct {
	Setup
	tray      tray
	paperType string
}

func newPCLXL(s Setup) (language, error) {
	tray, errTray := s.tray()
	name, errType := s.paperType()
	return pclXL{s, tray, name}, cmp.Or(errTray, errType)
}

// Operators.
const (
	xlBeginSession    = 0x41
	xlEndSession      = 0x42
	xlBeginPage       = 0x43
	xlEndPage         = 0x44
	xlOpenDataSource  = 0x48
	xlCloseDataSource = 0x49
	xlSetColorSpace   = 0x6a
	xlSetCursor       = 0x6b
	xlBeginImage      = 0xb0
	xlReadImage       = 0xb1
	xlEndImage        = 0xb2
)

// Attributes.
const (
	xlPaletteDepth         = 2
	xlColorSpace           = 3
	xlPaletteData          = 6
	xlMediaSize            = 37
	xlMediaSource          = 38
	xlMediaType            = 39
	xlOrientation          = 40
	xlCustomMediaSize      = 47
	xlCustomMediaSizeUnits = 48
	xlSimplexPageMode      = 52
	xlDuplexPageMode       = 53
	xlDuplexPageSide       = 54
	xlPoint                = 76
	xlColorDepth           = 98
	xlBlockHeight          = 99
	xlColorMapping         = 100
	xlCompressMode         = 101
	xlDestinationSize      = 103
	xlSourceHeight         = 107
	xlSourceWidth          = 108
	xlStartLine            = 109
	xlSourceType           = 136
	xlDataOrg              = 130
	xlMeasure              = 134
	xlUnitsPerMeasure      = 137
	xlErrorReport          = 143
)

// xlStream collects operators. Each follows its attributes, and an attribute follows its value.
type xlStream []byte

func (x xlStream) set(attribute byte, value ...byte) xlStream {
	return append(append(x, value...), 0xf8, attribute)
}

func (x xlStream) byte(attribute byte, v int) xlStream { return x.set(attribute, 0xc0, byte(v)) }

func (x xlStream) uint16(attribute byte, v int) xlStream {
	return x.set(attribute, 0xc1, byte(v), byte(v>>8))
}

func (x xlStream) point(attribute byte, a, b int) xlStream {
	return x.set(attribute, 0xd1, byte(a), byte(a>>8), byte(b), byte(b>>8))
}

func (x xlStream) text(attribute byte, s string) xlStream {
	return x.set(attribute, append([]byte{0xc8, 0xc0, byte(len(s))}, s...)...)
}

// data appends the data of the operator before it.
func (x xlStream) data(b []byte) xlStream { return append(x.dataLength(len(b)), b...) }

// dataLength announces that many bytes of data.
func (x xlStream) dataLength(n int) xlStream {
	return binary.LittleEndian.AppendUint32(append(x, 0xfa), uint32(n))
}

func (x xlStream) do(operator byte) xlStream { return append(x, operator) }

// header begins a session whose unit is a dot. It asks for no error reports: a printed one would be taken for a page.
func (l pclXL) header() []byte {
	x := xlStream(") HP-PCL XL;1;1\n")
	x = x.point(xlUnitsPerMeasure, l.DPI, l.DPI).byte(xlMeasure, 0).byte(xlErrorReport, 0).do(xlBeginSession)
	return x.byte(xlSourceType, 0).byte(xlDataOrg, 1).do(xlOpenDataSource)
}

func (pclXL) footer() []byte { return xlStream(nil).do(xlCloseDataSource).do(xlEndSession) }

// page sends a sheet from top to bottom, so that a page that is cut off has no gaps far above its lowest mark. It can still look
// whole: the bottom of the sheet is the side of a landscape page.
func (l pclXL) page(w *bufio.Writer, p *picture, back bool) {
	_, _ = w.Write(l.sheet(back).do(xlBeginPage))
	images := xlImages{w: w, mosaic: newMosaic(p, l.Setup, 2)}
	for i, f := range images.fonts {
		_, _ = w.Write(xlStream(nil).defineFont(i, f.glyphs, l.DPI))
	}
	height := max(1, l.DPI/2/tileSize) * tileSize // about half an inch
	if l.Plain {
		height = p.height
	}
	for top := 0; top < p.height; top += height {
		images.paintBand(image.Rect(0, top, p.width, top+height))
	}
	_ = w.WriteByte(xlEndPage)
	for i := range images.fonts { // the next page uses their names again
		_, _ = w.Write(xlStream(nil).fontName(i).do(xlRemoveFont))
	}
}

// sheet returns the attributes of BeginPage.
func (l pclXL) sheet(back bool) xlStream {
	x := xlStream(nil).byte(xlOrientation, 0)
	if paper, ok := l.paper(); ok {
		x = x.byte(xlMediaSize, paper.pclXL)
	} else {
		size := []byte{0xd5} // two 32-bit floating-point numbers
		size = binary.LittleEndian.AppendUint32(size, math.Float32bits(float32(l.Width)/100))
		size = binary.LittleEndian.AppendUint32(size, math.Float32bits(float32(l.Height)/100))
		x = x.set(xlCustomMediaSize, size...).byte(xlCustomMediaSizeUnits, 1) // millimeters
	}
	if l.Source != "" {
		x = x.byte(xlMediaSource, l.tray.pclXL)
	}
	if l.paperType != "" {
		x = x.text(xlMediaType, l.paperType)
	}
	side := 0
	if back {
		side = 1
	}
	switch l.Sides {
	case oneSided:
		x = x.byte(xlSimplexPageMode, 0)
	case shortEdge:
		x = x.byte(xlDuplexPageMode, 0).byte(xlDuplexPageSide, side)
	case longEdge:
		x = x.byte(xlDuplexPageMode, 1).byte(xlDuplexPageSide, side)
	}
	return x
}

// xlImages writes the patches of a page.
type xlImages struct {
	w *bufio.Writer
	*mosaic
	padded, packed []byte
}

// Values of attributes.
const (
	xlGray, xlRGB       = 1, 2
	xlDirect, xlIndexed = 0, 1
	xl1Bit, xl8Bit      = 0, 2
)

// paintBand paints a band's share of the patches, and then the words whose bottom is in the band. Later bands cannot cover those words.
func (s *xlImages) paintBand(band image.Rectangle) {
	for _, a := range s.patches {
		if a.Rectangle = a.Intersect(band); !a.Empty() {
			s.paint(a)
		}
	}
	for i, f := range s.fonts {
		var words []word
		for _, w := range f.words {
			if band.Min.Y < w.bottom && w.bottom <= band.Max.Y {
				words = append(words, w)
			}
		}
		if len(words) > 0 {
			_, _ = s.w.Write(xlStream(nil).print(i, words, s.ink))
		}
	}
}

func (s *xlImages) paint(a patch) {
	size := a.size()
	x, mapping, depth, length := xlStream(nil).byte(xlColorSpace, xlGray), xlDirect, xl8Bit, size.X*a.depth()
	if a.color {
		x = xlStream(nil).byte(xlColorSpace, xlRGB)
	} else if a.step == 0 {
		x = x.byte(xlPaletteDepth, xl8Bit).text(xlPaletteData, string([]byte{0xff, s.ink}))
		mapping, depth, length = xlIndexed, xl1Bit, (size.X+7)/8
	}
	x = x.do(xlSetColorSpace).point(xlPoint, a.Min.X, a.Min.Y).do(xlSetCursor)
	x = x.byte(xlColorMapping, mapping).byte(xlColorDepth, depth).uint16(xlSourceWidth, size.X).uint16(xlSourceHeight, size.Y)
	dots := size.Mul(max(a.step, 1))
	_, _ = s.w.Write(x.point(xlDestinationSize, dots.X, dots.Y).do(xlBeginImage))
	s.writeLines(a, length)
	_ = s.w.WriteByte(xlEndImage)
}

// writeLines writes lines of that many bytes in blocks. Their length is known only when they are compressed.
func (s *xlImages) writeLines(a patch, length int) {
	s.padded = append(s.padded[:0], make([]byte, (length+3)&^3)...) // to four bytes
	lines, height := a.size().Y, max(1, pageBuffer/len(s.padded))
	for y := 0; y < lines; y += height {
		n := min(height, lines-y)
		s.packed = s.packed[:0]
		for i := range n {
			copy(s.padded, s.row(a, y+i))
			s.packed = packBits.pack(s.packed, s.padded, 1)
		}
		x := xlStream(nil).uint16(xlStartLine, y).uint16(xlBlockHeight, n).byte(xlCompressMode, 1).do(xlReadImage)
		_, _ = s.w.Write(x.dataLength(len(s.packed)))
		_, _ = s.w.Write(s.packed)
	}
}
