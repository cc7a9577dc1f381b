package stream

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"printq/internal/device/dialect"
	"printq/internal/device/language"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/ending"
	"printq/queue"
)

// This file keeps what a unit leaves open from harming our own questions, or the next job.

var errEndless = errors.New("the document ends inside a command that lacks more than 1 MiB")

func (s *sending) newEnding() ending.Unit {
	switch format := s.receiptFormat(); {
	case format == language.Star && slices.Contains(s.d.speaks, "starprnt"): // the printer also prints text
		return ending.New(language.StarPRNT)
	case format != "":
		return ending.New(format)
	case s.w.Job.Frame != nil: // rendered pages are whole, and cannot be read without their frame
		return ending.New("")
	}
	return ending.New(s.w.Job.Format)
}

func (s *sending) receiptFormat() string { return s.d.receiptFormat(s.w.Job.Format) }

// receiptFormat returns the receipt language in which the printer reads a job of this format, or "".
func (d *Device) receiptFormat(format string) string {
	switch format, first := document.Canonical(format), language.Named(cmp.Or(d.speaks...)); {
	case first.Dialect == dialect.Star.Name:
		return first.Format
	case format == document.OctetStream && slices.Equal(d.speaks, []string{"escpos"}):
		return document.ESCPOS
	case dialect.Receipts[format] != nil:
		return format
	}
	return ""
}

// follow takes the next bytes of a unit, of which left more are to come. It returns an error if they must not be sent.
func (s *sending) follow(number int, p []byte, left int64) error {
	if err := s.admit(number, p); err != nil {
		return err
	}
	_, _ = s.ending.Write(p) // it never fails
	if s.answers() {
		s.laser.scan(number, p)
	}
	switch {
	case !s.ending.Endless(left):
		return nil
	case s.begun < number:
		return documentError{fmt.Errorf("%w: %w", device.ErrFormat, errEndless)}
	}
	return documentError{errEndless}
}

// fill returns what completes the unit's last command. A unit that has lost a part of its page, or has none, is not confirmed.
func (s *sending) fill() []byte {
	rest, spoiled := s.ending.Fill()
	s.noPaper = s.noPaper || spoiled
	return rest
}

// cutTorn returns the commands that cut off what an earlier attempt has left on the roll. They are part of the first unit, so they
// are sent once, whoever leads.
func (s *sending) cutTorn(number int) []byte {
	zeros, cut := s.endTornReceipt(number)
	if s.d.receipts.cut = false; s.atPort || s.d.socket { // sendZeros has sent them
		zeros = 0
	}
	return append(make([]byte, zeros), cut...)
}

// endTornReceipt returns the number of zeros and the cut that must precede a unit, if any.
func (s *sending) endTornReceipt(number int) (zeros int64, cut string) {
	j := s.w.Job
	if !j.Torn || number != j.Start+1 || s.d.receipts.cut || s.receiptFormat() == "" {
		return 0, ""
	}
	if s.answers() || !s.monitor.confirms() { // nothing has shown that the printer is outside of an image
		zeros = dialect.Padding(j.TornBytes)
	}
	return zeros, dialect.Receipts[s.receiptFormat()].CutOff
}

// newTracker returns what follows the units of a job for a label printer, or nil.
func (d *Device) newTracker(format string) *document.LabelTracker {
	if d.o.HostStatus || ending.IsLabel(format) && document.Canonical(format) != language.QL {
		t := document.NewLabelTracker(format)
		t.NoReprint = d.traits&queue.NoReprint != 0
		return t
	}
	return nil
}

// track notes that p is going to be sent, and returns it.
func (c *connection) track(p []byte) []byte {
	if c.tracker != nil {
		_, _ = c.tracker.Write(p) // it never fails
	}
	return p
}

// beginLabel returns the commands that go right before a unit.
func (c *connection) beginLabel() []byte {
	if c.tracker == nil {
		return nil
	}
	return c.tracker.Resume()
}

// endLabel returns the commands after a unit that let the printer read the next question or job. Mostly there are none.
func (s *sending) endLabel(number int) []byte {
	if s.tracker == nil {
		return nil
	}
	end := s.tracker.Close()
	if number%s.w.Job.Units == 0 {
		end = append(end, s.tracker.Restore()...)
	}
	if s.d.o.HostStatus {
		end = append(end, s.tracker.Suspend()...)
	}
	return end
}

// endLabels returns the same for an attempt that ends in the middle of a copy. Only with a socket or a port does the end of
// the connection show that.
func (d *Device) endLabels(c *connection) []byte {
	if c.tracker == nil || !d.socket && d.port == nil {
		return nil
	}
	return c.tracker.Restore()
}
