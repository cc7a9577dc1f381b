// Package ending completes data that ends inside a command. A printer takes what a command lacks from whatever comes next: our own
// questions, or the next job. So the command is filled up with zeros, which are white in an image. Complete data gets nothing.
package ending

import (
	"io"

	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
	"printq/printer/document"
	"printq/printer/language"
)

const (
	// MaxFill is the most zeros that follow a unit. As an image, they are almost 2 m of a receipt.
	MaxFill = 1 << 20
	// MaxParameters is the most that follow ESC/POS with unknown commands, where a length may have been misread.
	MaxParameters = 8
)

// A Unit follows the commands that are written to it. Write never fails.
type Unit struct {
	io.Writer
	Receipt escpos.Follower // nil: the unit is in another language
	missing func() int64
}

// New returns a Unit for a format. Only receipts, PCL 5 and PCL XL are followed.
func New(format string) (u Unit) {
	switch canonical := document.Canonical(format); canonical {
	case language.Star, language.StarPRNT:
		r := &star.Scanner{RasterOnly: canonical == language.Star}
		return Unit{r, r, r.Missing}
	case document.ESCPOS:
		r := new(escpos.Scanner)
		return Unit{r, r, r.Missing}
	}
	u.Writer, u.missing = document.OpenPayload(format)
	return u
}

// sure reports whether the length of a receipt's last command can be trusted.
func (u Unit) sure() bool { return u.Receipt.Known() || u.Receipt.InImage() }

// Endless reports whether a receipt surely lacks more than MaxFill, even after left more bytes.
func (u Unit) Endless(left int64) bool {
	return u.Receipt != nil && u.sure() && u.missing() > left+MaxFill
}

// Fill returns what completes the last command, and whether the unit has lost a part of its page, or has none.
func (u Unit) Fill() (rest []byte, spoiled bool) {
	switch r, n := u.Receipt, u.missing(); {
	case n > MaxFill, r != nil && !u.sure() && n > MaxParameters:
		return nil, false
	case r == nil:
		return make([]byte, n), n > 0
	default:
		rest, torn := r.Finish()
		return rest, torn || r.Receipts() == 0
	}
}

// maxCounted is the size of the largest unit that Rise reads. The unit waits while it is read.
const maxCounted = 1 << 20

// Rise returns by how much a unit in a receipt language raises the printer's counter. It returns 0 if the counter cannot confirm the unit.
func Rise(format string, unit io.Reader, size int64) int {
	u := New(format)
	if u.Receipt == nil || size > maxCounted {
		return 0
	}
	if _, err := io.Copy(u, unit); err != nil {
		return 0
	}
	if _, spoiled := u.Fill(); spoiled {
		return 0
	}
	return u.Receipt.Rise()
}

// IsLabel reports whether a format is ended by a document.LabelTracker, whose state outlasts a unit.
func IsLabel(format string) bool {
	return language.Of(document.Canonical(format)).Paper == language.Labels
}
