package stream

import (
	"cmp"
	"io"
)

// Check returns the error that sending a document would give because of its format, without asking the printer.
func (d *Device) Check(format string, document io.Reader) error {
	start, err := io.ReadAll(io.LimitReader(document, maxWholeUnit))
	return cmp.Or(err, d.checkFormat(format), d.checkText(format, start))
}
