package node

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"printq/log"
	"printq/queue"
)

// A documentReader reads a document from the log entries that hold it.
type documentReader struct {
	*io.SectionReader // adds Read, Seek and Size to ReadAt

	log     *log.Log
	extents []queue.Extent
	starts  []int64 // where each extent begins in the document
}

func newDocumentReader(lg *log.Log, extents []queue.Extent) *documentReader {
	d := &documentReader{log: lg, extents: extents, starts: make([]int64, len(extents))}
	var size int64
	for i, e := range extents {
		d.starts[i] = size
		size += int64(e.Length)
	}
	d.SectionReader = io.NewSectionReader(d, 0, size)
	return d
}

// ReadAt may be called from several goroutines at once.
func (d *documentReader) ReadAt(p []byte, off int64) (n int, err error) {
	if off < 0 {
		return 0, errors.New("negative offset in a document")
	}
	i, found := slices.BinarySearch(d.starts, off)
	if !found {
		i--
	}
	for ; n < len(p) && i >= 0 && i < len(d.extents); i++ {
		e := d.extents[i]
		skip := off + int64(n) - d.starts[i]
		part := p[n:min(len(p), n+int(int64(e.Length)-skip))]
		got, err := d.log.ReadAt(e.Index, part, int64(e.Offset)+skip)
		n += got
		if err != nil {
			return n, fmt.Errorf("read document in entry %d: %w", e.Index, err)
		}
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

func (d *documentReader) Close() error { return nil }
