package render_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"sync/atomic"
	"testing"

	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
)

type meteredFile struct {
	io.ReaderAt
	read atomic.Int64
}

func (f *meteredFile) ReadAt(p []byte, offset int64) (int, error) {
	f.read.Add(int64(len(p)))
	return f.ReaderAt.ReadAt(p, offset)
}

// The document is larger than a renderer's cache. Each page has its own height.
func TestRasterBackwards(t *testing.T) {
	t.Parallel()
	const pages, width, shortest = 40, 128, 2000
	line := append([]byte{0, 257 - width}, make([]byte, width)...)
	data := binary.BigEndian.AppendUint32([]byte(raster.AppleSync), pages)
	for page := range pages {
		header := [32]byte{0: 8, 15: width, 23: 72}
		binary.BigEndian.PutUint32(header[16:], uint32(shortest+page))
		data = append(append(data, header[:]...), bytes.Repeat(line, shortest+page)...)
	}
	file := &meteredFile{ReaderAt: bytes.NewReader(data)}
	d := rendertest.Borrow(t).Document(file, int64(len(data)))
	for page := pages; page > 0; page-- {
		if size, err := d.Size(t.Context(), page); err != nil || int(size.Height) != shortest+page-1 {
			t.Fatalf("page %d: %v, %v", page, size, err)
		}
	}
	if times := file.read.Load() / int64(len(data)); times > 6 {
		t.Errorf("the document was read %d times", times)
	}
}
