package printer

import (
	"bufio"
	"context"
	"errors"
	"io"
	"unicode/utf8"

	"printq/internal/ticket"
	"printq/queue"
)

// printsAsIs reports whether a text comes out right on a printer that reads text itself.
func printsAsIs(d Document, _ *queue.Work) bool { return isASCII(d) }

// textWarnings returns what may surprise the sender of a text that is rendered. op has the job with its sheets.
func (r *documentReader) textWarnings(context.Context, *Operation) ([]ticket.Warning, error) {
	return nil, nil
}

// isASCII reports whether a document has only characters that every device knows.
func isASCII(d Document) bool {
	r := bufio.NewReader(io.NewSectionReader(d, 0, d.Size()))
	for {
		b, err := r.ReadByte()
		if err != nil || b >= utf8.RuneSelf {
			return errors.Is(err, io.EOF)
		}
	}
}
