package encode

import (
	"bufio"

	"printq/printer/codec/star"
)

// starReceipt writes one of Star's two languages. Each page leaves raster mode, so that a status query can follow it.
type starReceipt struct {
	Setup
	reset, cut string
	image      func(bits []byte, rowSize int) []byte
}

func newStar(s Setup) (language, error) { return starReceipt{s, "", star.RasterCut, star.Raster}, nil }

func newStarPRNT(s Setup) (language, error) {
	return starReceipt{s, star.Reset, star.Cut, star.Bands}, nil
}

func (l starReceipt) header() []byte { return []byte(l.reset) }

func (l starReceipt) footer() []byte {
	if l.Cut {
		return []byte(l.cut)
	}
	return nil
}

func (l starReceipt) page(w *bufio.Writer, p *picture, _ bool) {
	_, _ = w.WriteString(string(l.image(p.inkedLines(), (p.width+7)/8))) // Write would bypass the buffer
}
