package raster

import (
	"bytes"
	"fmt"
	"io"
)

// maxBlank is the largest width and height of a blank page, in pixels.
const maxBlank = 1 << 17

// Blank reads the header of the next page, and returns a white page with that header, encoded. No more pages can be read
// afterwards.
func (d *Reader) Blank() ([]byte, error) {
	var page bytes.Buffer
	l, err := d.header(io.TeeReader(d.r, &page))
	if err != nil {
		return nil, fmt.Errorf("read the header of a raster page: %w", err)
	}
	if l.width > maxBlank || l.height > maxBlank {
		return nil, ErrTooLarge
	}
	white := bytes.Repeat([]byte{l.coding.blank}, (l.coding.bits+7)/8)
	for lines := l.height; lines > 0; lines -= 256 {
		page.WriteByte(byte(min(lines, 256) - 1))
		for pixels := (l.width*l.coding.bits + 7) / 8 / len(white); pixels > 0; pixels -= 128 {
			page.WriteByte(byte(min(pixels, 128) - 1))
			page.Write(white)
		}
	}
	return page.Bytes(), nil
}
