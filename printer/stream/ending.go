package stream

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"printq/internal/escpos"
	"printq/printer/device"
	"printq/printer/document"
)

// A printer takes what a command lacks from whatever comes next: our own questions, or the next job. So a unit that ends inside
// a command is filled up with zeros, which are white in an image.

const (
	// maxFill is the most zeros that follow a unit. As an image, they are almost 2 m of a receipt.
	maxFill = 1 << 20
	// maxParameters is the most that follow ESC/POS with unknown commands, where a length may have been misread.
	maxParameters = 8
)

var errEndless = errors.New("the document ends inside a command that lacks more than 1 MiB")

// An ending follows the commands of a unit.
type ending struct {
	commands io.Writer
	missing  func() int64
	receipt  *escpos.Scanner // nil: the unit is in another language
}

func (s *sending) newEnding() (e ending) {
	switch {
	case s.sendsReceipts():
		r := new(escpos.Scanner)
		return ending{r, r.Missing, r}
	case s.w.Job.Frame == nil:
		e.commands, e.missing = document.OpenPayload(s.w.Job.Format)
	default: // rendered pages are whole, and cannot be read without their frame
		e.commands, e.missing = document.OpenPayload("")
	}
	return e
}

func (s *sending) sendsReceipts() bool {
	format := document.Canonical(s.w.Job.Format)
	return format == document.ESCPOS || format == document.OctetStream && slices.Equal(s.d.speaks, []string{"escpos"})
}

// follow takes the next bytes of a unit, of which left more are to come. It returns an error if they must not be sent.
func (s *sending) follow(number int, p []byte, left int64) error {
	_, _ = s.ending.commands.Write(p) // it never fails
	switch r := s.ending.receipt; {
	case r == nil || !r.Known() || r.Missing() <= left+maxFill:
		return nil
	case s.begun < number:
		return documentError{fmt.Errorf("%w: %w", device.ErrFormat, errEndless)}
	}
	return documentError{errEndless}
}

// fill returns what completes the unit's last command. A unit that has lost a part of its page, or has none, is not confirmed.
func (s *sending) fill() []byte {
	switch r, n := s.ending.receipt, s.ending.missing(); {
	case n > maxFill, r != nil && !r.Known() && n > maxParameters:
		return nil
	case r == nil:
		s.noPaper = s.noPaper || n > 0
		return make([]byte, n)
	default:
		rest, torn := r.Finish()
		s.noPaper = s.noPaper || torn || r.Receipts() == 0
		return rest
	}
}

// cutTorn returns the commands that cut off what an earlier attempt has left on the roll. They are part of the first unit, so they
// are sent once, whoever leads.
func (s *sending) cutTorn(number int) []byte {
	j, cut := s.w.Job, s.d.cut
	if s.d.cut = false; !j.Torn || number != j.Start+1 || cut || !s.sendsReceipts() {
		return nil
	}
	var zeros []byte
	if s.monitor == nil || !s.monitor.confirms() { // nothing has shown that the printer is outside of an image
		zeros = make([]byte, blindPadding)
	}
	return append(zeros, escpos.Reset+escpos.Cut...)
}
