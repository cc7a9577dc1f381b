package ending

import (
	"bytes"
	"errors"
	"io"

	"printq/printer/document"
	"printq/queue"
)

// A raw queue passes one job after another to a label or receipt printer, which does not know where each ends.

// maxInMemory limits the documents that are read ahead to learn their size with their ending.
const maxInMemory = 1 << 20

// Document returns labels or receipts with their ending, and any other document unchanged. A size of -1 is unknown.
func Document(r io.Reader, size int64, format string) (_ io.Reader, _ int64, err error) {
	if format == document.OctetStream { // which is all that a raw queue is known to read
		if r, format, err = languageOf(r); err != nil {
			return r, size, err
		}
	}
	switch u := New(format); {
	case IsLabel(format):
		t := document.NewLabelTracker(format)
		r = io.MultiReader(io.TeeReader(r, t), &lateReader{content: t.Close})
	case u.Receipt != nil:
		r = io.MultiReader(io.TeeReader(r, u), &lateReader{content: func() (rest []byte) {
			if u.sure() {
				rest, _ = u.Fill()
			}
			return rest
		}})
	default:
		return r, size, nil
	}
	if size < 0 || size > maxInMemory {
		return r, -1, nil
	}
	all, err := io.ReadAll(r)
	return bytes.NewReader(all), int64(len(all)), err
}

// languageOf returns the whole document, and the format that its beginning shows; empty: none.
func languageOf(r io.Reader) (io.Reader, string, error) {
	var head bytes.Buffer
	hints := document.Hints{Edition: queue.PiecesEdition}
	_, found, err := document.Read(io.TeeReader(io.LimitReader(r, document.SniffLen), &head), hints, io.ReadAll)
	if !errors.As(err, new(*document.ReadError)) {
		err = nil // it may be in any format
	}
	return io.MultiReader(&head, r), found.Format, err
}

// A lateReader asks for its content when it is first read.
type lateReader struct {
	content func() []byte
	rest    *bytes.Reader
}

func (r *lateReader) Read(p []byte) (int, error) {
	if r.rest == nil {
		r.rest = bytes.NewReader(r.content())
	}
	return r.rest.Read(p)
}
