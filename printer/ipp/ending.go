package ipp

import (
	"bytes"
	"errors"
	"io"

	"printq/internal/escpos"
	"printq/printer/document"
	"printq/queue"
)

// A raw queue passes one job after another to a label or receipt printer, which does not know where each ends.

// maxInMemory limits the documents that are read ahead to learn their size with their ending, and the ending of a receipt.
const maxInMemory = 1 << 20

// endCommands appends what ends a command that the document leaves open. A complete document gets nothing.
func (b *documentBody) endCommands(format string) (err error) {
	if format == document.OctetStream { // which is all that a raw queue is known to read
		if format, err = b.language(); err != nil {
			return err
		}
	}
	switch document.Canonical(format) {
	case document.ZPL, document.EPL, document.TSPL:
		t := document.NewLabelTracker(format)
		b.Reader = io.MultiReader(io.TeeReader(b.Reader, t), &lateReader{content: t.Close})
	case document.ESCPOS:
		s := new(escpos.Scanner)
		b.Reader = io.MultiReader(io.TeeReader(b.Reader, s), &lateReader{content: func() (rest []byte) {
			if s.Known() && s.Missing() <= maxInMemory {
				rest, _ = s.Finish()
			}
			return rest
		}})
	default:
		return nil
	}
	if b.size < 0 || b.size > maxInMemory {
		b.size = -1
		return nil
	}
	all, err := io.ReadAll(b.Reader)
	b.Reader, b.size = bytes.NewReader(all), int64(len(all))
	return err
}

// language returns the format that the document's beginning shows; empty: none.
func (b *documentBody) language() (string, error) {
	var head bytes.Buffer
	hints := document.Hints{Edition: queue.Edition(queue.PaperVersion)}
	_, found, err := document.Read(io.TeeReader(io.LimitReader(b.Reader, document.SniffLen), &head), hints, io.ReadAll)
	if b.Reader = io.MultiReader(&head, b.Reader); !errors.As(err, new(*document.ReadError)) {
		err = nil // it may be in any format
	}
	return found.Format, err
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
