package paper

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"slices"
)

// xlOrientation is the first attribute of a page.
var xlOrientation = []byte("\xc0\x00\xf8\x28")

// Attributes of PCL XL.
const (
	xlColorSpace, xlPaletteData, xlPoint = 3, 6, 76
	xlGrayLevel, xlTxMode                = 9, 45
	xlColorDepth, xlDestinationSize      = 98, 103
	xlSourceWidth, xlStartLine           = 108, 109
	xlCharCode, xlFontName               = 162, 168
	xlTextData, xlXSpacingData           = 171, 175
)

// An xlPage follows the operators of one page of PCL XL. Of RGB it keeps green.
type xlPage struct {
	attributes  [256][]byte // the last value of each
	lines       [][]byte
	chars       map[string][]byte // by the name of the font and the code
	brush       byte              // a shade, at first black. As in GhostPCL, SetColorSpace does not reset it
	transparent bool              // white in an image or a character leaves the page as it is
}

func xlPicture(sheet []byte) (*image.Gray, error) {
	p := xlPage{chars: map[string][]byte{}}
	var value []byte
	var operator byte
	rest := sheet[bytes.Index(sheet, xlOrientation):]
	take := func(n int) []byte { // zeros after the end of an incomplete sheet
		taken := append(slices.Clip(rest[:min(n, len(rest))]), make([]byte, max(0, min(n, 4)-len(rest)))...)
		rest = rest[min(n, len(rest)):]
		return taken
	}
	for len(rest) > 0 {
		switch tag := take(1)[0]; tag {
		case 0xc0, 0xc1, 0xd1, 0xd5:
			value = take(map[byte]int{0xc0: 1, 0xc1: 2, 0xd1: 4, 0xd5: 8}[tag])
		case 0xc8, 0xc9: // arrays of one and of two bytes
			value = take(int(take(2)[1]) * int(tag-0xc7))
		case 0xf8:
			p.attributes[take(1)[0]] = value
		case 0xfa:
			data := take(int(binary.LittleEndian.Uint32(take(4))))
			if operator == 0xb1 { // ReadImage
				p.readImage(unpack(data))
			} else if operator == 0x53 { // ReadChar
				p.chars[p.char(p.attributes[xlCharCode][0])] = data
			}
		case 0x63: // SetBrushSource
			p.brush = p.attributes[xlGrayLevel][0]
		case 0x7c: // SetSourceTxMode
			p.transparent = p.attributes[xlTxMode][0] == 1
		case 0xa8:
			p.text()
		case 0x43, 0x4f, 0x50, 0x51, 0x52, 0x53, 0x54, 0x6a, 0x6b, 0x6f, 0xb0, 0xb1, 0xb2:
			operator = tag
		case 0x44: // EndPage
			rest = nil
		default:
			return nil, fmt.Errorf("PCL XL has the unknown tag %#x", tag)
		}
	}
	return pictureOf(p.lines), nil
}

// number returns one of the numbers of an attribute.
func (p *xlPage) number(attribute byte, i int) int {
	return int(binary.LittleEndian.Uint16(append(slices.Clip(p.attributes[attribute]), 0)[2*i:]))
}

// paint applies the default raster operation, 252: source OR brush. So only a black brush leaves an image unchanged. SetROP, which
// would choose another, is an unknown tag here.
func (p *xlPage) paint(dot *byte, source byte) {
	if source != 0xff || !p.transparent {
		*dot = source | p.brush
	}
}

func (p *xlPage) readImage(data []byte) {
	width, bits := p.number(xlSourceWidth, 0), 8
	if p.number(xlColorSpace, 0) == 2 {
		bits = 24
	} else if p.number(xlColorDepth, 0) == 0 {
		bits = 1
	}
	step := p.number(xlDestinationSize, 0) / width
	left, y := p.number(xlPoint, 0), p.number(xlPoint, 1)+step*p.number(xlStartLine, 0)
	for length := (width*bits + 31) / 32 * 4; len(data) >= length; data = data[length:] {
		for range step {
			line := p.line(y, left+width*step)[left:]
			for x := range width * step {
				if i := x / step; bits == 1 {
					p.paint(&line[x], p.attributes[xlPaletteData][data[i/8]>>(7-i%8)&1])
				} else {
					p.paint(&line[x], data[i*bits/8+bits/24])
				}
			}
			y++
		}
	}
}

func (p *xlPage) char(code byte) string { return fmt.Sprint(p.attributes[xlFontName], code) }

// text prints bitmap characters whose origin is their top left corner.
func (p *xlPage) text() {
	left, top := p.number(xlPoint, 0), p.number(xlPoint, 1)
	for i, code := range p.attributes[xlTextData] {
		char := p.chars[p.char(code)]
		width, y := int(binary.BigEndian.Uint16(char[6:])), top
		for bits := range slices.Chunk(char[10:], (width+7)/8) {
			line := p.line(y, left+width)[left:]
			for x, v := range fromBits(bits)[:width] {
				p.paint(&line[x], v)
			}
			y++
		}
		left += p.number(xlXSpacingData, i)
	}
}

// line returns a line of at least that width.
func (p *xlPage) line(y, width int) []byte {
	p.lines = append(p.lines, make([][]byte, max(0, y+1-len(p.lines)))...)
	p.lines[y] = append(p.lines[y], bytes.Repeat([]byte{0xff}, max(0, width-len(p.lines[y])))...)
	return p.lines[y]
}
