package encode

import (
	"bufio"
	"image"
	"slices"

	"printq/printer/codec/ql"
)

// brotherQL writes the raster language of Brother's QL printers. A picture is centered on the roll, and cropped to the printable area.
type brotherQL struct{ ql.Printer }

func newQL(s Setup) (language, error) {
	return brotherQL{ql.Parse(s.QL).OrUsualRoll()}, nil
}

func (brotherQL) header() []byte { return nil }
func (brotherQL) footer() []byte { return nil }

func (l brotherQL) page(w *bufio.Writer, p *picture, _ bool) {
	bits := p.bitmap(0)
	row := (p.width + 7) / 8
	bounds := image.Rect(0, 0, p.width, p.height)
	label := l.Label(bounds.Max, func(x, y int) bool {
		return image.Pt(x, y).In(bounds) && bits[y*row+x/8]&(0x80>>(x%8)) != 0
	})
	for part := range slices.Chunk(label, pageBuffer) {
		_, _ = w.Write(part)
	}
}
