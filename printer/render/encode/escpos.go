package encode

import (
	"bufio"
	"bytes"
	"slices"

	"printq/printer/codec/escpos"
)

// escPOS writes ESC/POS, the language of receipt printers (Epson, ESC/POS Command Reference). The paper comes from a roll, and a
// page ends with its last black line.
type escPOS struct{ Setup }

func newESCPOS(s Setup) (language, error) { return escPOS{s}, nil }

func (escPOS) header() []byte { return []byte("\x1b@") } // reset

// footer moves the last line out of the printer.
func (l escPOS) footer() []byte {
	if l.Cut {
		return []byte("\x1dVB\x00") // feeds to the cutter and cuts
	}
	return []byte("\x1bd\x05") // five lines, to the edge where paper is torn off
}

// escPOSLines is the largest number of lines in an image that all printers take.
const escPOSLines = 255

func (l escPOS) page(w *bufio.Writer, p *picture, _ bool) {
	row := (p.width + 7) / 8
	if l.Columns {
		l.writeColumns(w, l.bitmap(p), p.width)
		return
	}
	for image := range slices.Chunk(l.bitmap(p), escPOSLines*row) {
		n := len(image) / row
		_, _ = w.Write([]byte{0x1d, 'v', '0', 0, byte(row), byte(row >> 8), byte(n), byte(n >> 8)})
		_, _ = w.Write(image)
	}
}

// maxImpactDPI separates impact printers, whose heads print 8 dots at a time, from thermal ones, which take 24.
const maxImpactDPI = 100

// writeColumns writes a bitmap in bands, each of which is a line of text to the printer. An impact printer gets single density, because
// it cannot print adjacent dots in double density.
func (l escPOS) writeColumns(w *bufio.Writer, bits []byte, width int) {
	mode := byte(33)
	depth := 3 // the bytes of a column
	row := (width + 7) / 8
	if l.DPI <= maxImpactDPI {
		mode, depth = 0, 1
	}
	// A line spacing of 16 is 8 dots on an impact printer. A thermal printer feeds at least the height of the band.
	_, _ = w.WriteString("\x1b3\x10")
	columns := make([]byte, width*depth)
	for band := range slices.Chunk(bits, 8*depth*row) {
		clear(columns)
		for y := range len(band) / row {
			for x := range width {
				columns[x*depth+y/8] |= (band[y*row+x/8] << (x % 8) & 0x80) >> (y % 8)
			}
		}
		_, _ = w.Write([]byte{0x1b, '*', mode, byte(width), byte(width >> 8)})
		_, _ = w.Write(escpos.WithoutCommands(columns))
		_ = w.WriteByte('\n')
	}
	_, _ = w.WriteString("\x1b2") // the default spacing
}

// inkedLines returns the bitmap up to the last black line, but at least one line.
func (p *picture) inkedLines() []byte {
	bits, row := p.bitmap(0), (p.width+7)/8
	lines := max(1, (len(bytes.TrimRight(bits, "\x00"))+row-1)/row)
	return bits[:lines*row]
}

func (l escPOS) bitmap(p *picture) []byte {
	if l.Columns { // the printer gets these dots in other bytes
		return p.inkedLines()
	}
	return escpos.WithoutCommands(p.inkedLines())
}
