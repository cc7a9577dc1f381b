package encode

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"io"
	"math"
)

// pclXL writes PCL XL, the binary language of laser printers since the LaserJet 5 (HP, PCL XL Feature Reference). It uses
// protocol class 1.1 only, which all of them know, unless Setup.JPEG or Setup.Stored is set.
type pclXL struct {
	Setup
	tray      tray
	paperType string
}

func newPCLXL(s Setup) (lister, error) {
	tray, errTray := s.tray()
	name, errType := s.paperType()
	if s.Plain {
		s.JPEG, s.Stored = false, false
	}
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
	xlSetPageOrigin   = 0x75
	xlSetPageRotation = 0x76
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
	xlPageAngle            = 41
	xlPageOrigin           = 42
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

// flag sets an attribute to 1 or 0.
func (x xlStream) flag(attribute byte, on bool) xlStream {
	if on {
		return x.byte(attribute, 1)
	}
	return x.byte(attribute, 0)
}

// numbers appends numbers of 16 bits without a tag.
func (x xlStream) numbers(all ...int) xlStream {
	for _, n := range all {
		x = append(x, byte(n), byte(n>>8))
	}
	return x
}

func (x xlStream) point(attribute byte, a, b int) xlStream {
	if a < 0 || b < 0 {
		return append(x, 0xd3).numbers(a, b).set(attribute)
	}
	return append(x, 0xd1).numbers(a, b).set(attribute)
}

func (x xlStream) text(attribute byte, s string) xlStream {
	return append(append(x, 0xc8, 0xc0, byte(len(s))), s...).set(attribute)
}

// data appends the data of the operator before it.
func (x xlStream) data(b []byte) xlStream { return append(x.dataLength(len(b)), b...) }

// dataLength announces that many bytes of data.
func (x xlStream) dataLength(n int) xlStream {
	return binary.LittleEndian.AppendUint32(append(x, 0xfa), uint32(n))
}

func (x xlStream) do(operator byte) xlStream { return append(x, operator) }

// The first line of a stream names its protocol class.
const xlClass1, xlClass2 = ") HP-PCL XL;1;1\n", ") HP-PCL XL;2;0\n"

// header begins a session whose unit is a dot. It asks for no error reports: a printed one would be taken for a page.
func (l pclXL) header() []byte {
	x := xlStream(xlClass1)
	if l.JPEG || l.Stored {
		x = xlStream(xlClass2)
	}
	x = x.point(xlUnitsPerMeasure, l.DPI, l.DPI).byte(xlMeasure, 0).byte(xlErrorReport, 0).do(xlBeginSession)
	return x.byte(xlSourceType, 0).byte(xlDataOrg, 1).do(xlOpenDataSource)
}

func (pclXL) footer() []byte { return xlStream(nil).do(xlCloseDataSource).do(xlEndSession) }

func (l pclXL) page(w *bufio.Writer, p *picture, back bool) {
	l.enclose(w, back, func(w io.Writer) { l.image(w, p.samples(l.Plain)) })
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
	switch l.Sides {
	case oneSided:
		x = x.byte(xlSimplexPageMode, 0)
	case shortEdge:
		x = x.byte(xlDuplexPageMode, 0).flag(xlDuplexPageSide, back)
	case longEdge:
		x = x.byte(xlDuplexPageMode, 1).flag(xlDuplexPageSide, back)
	}
	return x
}

// Values of attributes.
const (
	xlGray, xlRGB       = 1, 2
	xlDirect, xlIndexed = 0, 1
	xl1Bit, xl8Bit      = 0, 2
	xlRuns, xlJPEG      = 1, 2
)

// image paints an image. To turn it, it turns the coordinates and then turns them back.
func (l pclXL) image(w io.Writer, m *samples) {
	x := xlStream(nil).byte(xlColorSpace, xlGray)
	mapping := xlDirect
	depth := xl8Bit
	switch m.bits {
	case 24:
		x = xlStream(nil).byte(xlColorSpace, xlRGB)
		if l.Plain {
			break
		}
		if palette := m.index(); palette != nil { // runs are of bytes, so RGB has none
			x = append(x.byte(xlPaletteDepth, xl8Bit), 0xc8, 0xc1).numbers(len(palette)).set(xlPaletteData, palette...)
			mapping = xlIndexed
		}
	case 1:
		x = x.byte(xlPaletteDepth, xl8Bit).text(xlPaletteData, "\x00\xff")
		mapping = xlIndexed
		depth = xl1Bit
	}
	at, size := m.upright()
	x, end := x.do(xlSetColorSpace), xlStream{xlEndImage}
	if m.Turns != 0 {
		x = x.point(xlPageOrigin, at.X, at.Y).do(xlSetPageOrigin).turn(m.Turns)
		end = end.turn(4-m.Turns).point(xlPageOrigin, -at.X, -at.Y).do(xlSetPageOrigin)
		at.X, at.Y = 0, 0
	}
	x = x.point(xlPoint, at.X, at.Y).do(xlSetCursor)
	x = x.byte(xlColorMapping, mapping).byte(xlColorDepth, depth).uint16(xlSourceWidth, m.Size.X).uint16(xlSourceHeight, m.Size.Y)
	_, _ = w.Write(x.point(xlDestinationSize, size.X, size.Y).do(xlBeginImage))
	if m.JPEG {
		xlBlock(w, 0, m.Size.Y, xlJPEG, m.Data)
	} else {
		xlLines(w, m)
	}
	_, _ = w.Write(end)
}

// turn turns the coordinates clockwise by 1 to 3 quarters.
func (x xlStream) turn(quarters int) xlStream {
	return append(x, 0xc3).numbers([...]int{1: -90, 180, 90}[quarters]).set(xlPageAngle).do(xlSetPageRotation)
}

// xlLines writes the lines of an image in blocks, because their length is known only when they are compressed.
func xlLines(w io.Writer, m *samples) {
	var packed []byte
	padded := make([]byte, (m.Size.X*m.bits+31)/32*4)
	for y, height := 0, max(1, pageBuffer/len(padded)); y < m.Size.Y; y += height {
		n := min(height, m.Size.Y-y)
		packed = packed[:0]
		for i := range n {
			copy(padded, m.line(y+i))
			packed = packBits.pack(packed, padded, 1)
		}
		xlBlock(w, y, n, xlRuns, packed)
	}
}

func xlBlock(w io.Writer, top, lines, compression int, data []byte) {
	x := xlStream(nil).uint16(xlStartLine, top).uint16(xlBlockHeight, lines).byte(xlCompressMode, compression).do(xlReadImage)
	_, _ = w.Write(x.dataLength(len(data)))
	_, _ = w.Write(data)
}
