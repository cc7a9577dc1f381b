package render

import (
	"bytes"
	"image"
	"slices"

	"printq/printer/render/encode"
	"printq/printer/render/internal/display"
	"printq/printer/render/text"
)

// ListFile returns the first page of a small document at its own size, as a list and rendered. It gets a sixteenth of the limits.
func (s *Stamper) ListFile(data []byte, setup encode.Setup) (items []display.Item, rendered image.Image, err error) {
	file := &source{size: int64(len(data))}
	for i, part := range slices.Collect(slices.Chunk(data, blockSize)) {
		file.blocks[i] = block{int64(i + 1), part}
	}
	paper := text.A4
	paper.Height, paper.Edition = 2*paper.MarginY+40, 1
	if err := s.engine.open(file, "", paper); err != nil {
		return nil, nil, err
	}
	size, err := s.engine.pages.size(1)
	if err != nil {
		return nil, nil, err
	}
	page := image.Rectangle{Max: size.pixels(float64(setup.DPI) / 72)}
	items, _ = s.engine.pages.list(1, place{page: page, clip: page}, Sheet{Setup: setup, PerSide: 16})
	l := Look{Fit: longSide(page.Max), Gray: !setup.Color}
	c := canvas{size: page.Max, depth: l.depth(), pix: bytes.Repeat([]byte{0xff}, page.Dx()*page.Dy()*l.depth())}
	err = s.engine.pages.draw(1, l, func(band image.Image, top int, _ image.Point) error {
		c.put(band, image.Pt(0, top), page)
		return nil
	})
	return items, c.image(), err
}
