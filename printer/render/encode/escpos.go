package encode

import (
	"bufio"
	"bytes"
	"slices"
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
	for image := range slices.Chunk(l.bitmap(p), escPOSLines*row) {
		n := len(image) / row
		_, _ = w.Write([]byte{0x1d, 'v', '0', 0, byte(row), byte(row >> 8), byte(n), byte(n >> 8)})
		_, _ = w.Write(image)
	}
}

// bitmap returns the lines up to the last black one, but at least one.
func (escPOS) bitmap(p *picture) []byte {
	bits, row := p.bitmap(0), (p.width+7)/8
	lines := max(1, (len(bytes.TrimRight(bits, "\x00"))+row-1)/row)
	return withoutCommands(bits[:lines*row])
}

// withoutCommands changes a pixel wherever an image contains the beginning of a real-time command: DLE with EOT, ENQ or DC4.
// Printers obey these inside of images, too. One of them opens the cash drawer.
func withoutCommands(image []byte) []byte {
	for i := 1; i < len(image); i++ {
		if b := image[i]; image[i-1] == 0x10 && (b == 0x04 || b == 0x05 || b == 0x14) {
			image[i] |= 0x02
		}
	}
	return image
}
