package compose

import (
	"cmp"
	"slices"

	"printq/printer/codec/dialect"
	"printq/printer/document"
	"printq/printer/internal/ending"
	"printq/printer/language"
	"printq/queue"
)

// A unit may end inside a command, or leave the printer in another mode. This file keeps that from corrupting printq's own queries or
// the next job.

// ReceiptLanguage returns the format by whose rules a receipt printer's job of this format is scanned, or "".
func (c *Composer) ReceiptLanguage(format string) string {
	format = c.receiptFormat(format)
	if format == language.Star && slices.Contains(c.Speaks, "starprnt") { // the printer also prints text
		return language.StarPRNT
	}
	return format
}

func (c *Composer) newEnding() ending.Unit {
	switch format := c.ReceiptLanguage(c.job.Format); {
	case format != "":
		return ending.New(format)
	case c.job.Frame != nil: // rendered pages are whole, and cannot be read without their frame
		return ending.New("")
	}
	return ending.New(c.job.Format)
}

// receiptFormat returns the receipt language in which the printer reads a job of this format, or "".
func (c *Composer) receiptFormat(format string) string {
	switch format, first := document.Canonical(format), language.Named(cmp.Or(c.Speaks...)); {
	case first.Dialect == dialect.Star.Name:
		return first.Format
	case format == document.OctetStream && slices.Equal(c.Speaks, []string{"escpos"}):
		return document.ESCPOS
	case dialect.Receipts[format] != nil:
		return format
	}
	return ""
}

// endTornReceipt returns the number of zeros and the cut that must precede a unit, if any.
func (c *Composer) endTornReceipt(number int, cutOff bool) (zeros int64, cut string) {
	j := c.job
	if !j.Torn || number != j.Start+1 || cutOff || c.receiptFormat(c.job.Format) == "" {
		return 0, ""
	}
	if c.LeftOldJob || !c.Confirms { // nothing has shown that the printer is outside of an image
		zeros = dialect.Padding(j.TornBytes)
	}
	return zeros, dialect.Receipts[c.receiptFormat(c.job.Format)].CutOff
}

// newTracker returns a LabelTracker if the job is for a label printer other than a Brother QL, and nil otherwise.
func (c *Composer) newTracker(format string) *document.LabelTracker {
	if c.ZPL || ending.IsLabel(format) && document.Canonical(format) != language.QL {
		t := document.NewLabelTracker(format)
		t.NoReprint = c.Traits&queue.NoReprint != 0
		return t
	}
	return nil
}

// Track notes that p is going to be sent, and returns it.
func (c *Composer) Track(p []byte) []byte {
	if c.Labels != nil {
		_, _ = c.Labels.Write(p) // it never fails
	}
	return p
}

// beginLabel returns the commands that go right before a unit.
func (c *Composer) beginLabel() []byte {
	if c.Labels == nil {
		return nil
	}
	return c.Labels.Resume()
}

// EndLabel returns the commands after a unit that let a label printer read the next query or job. Usually none are needed.
func (c *Composer) EndLabel(number int) []byte {
	if c.Labels == nil {
		return nil
	}
	end := c.Labels.Close()
	if number%c.job.Units == 0 {
		end = append(end, c.Labels.Restore()...)
	}
	if c.ZPL {
		end = append(end, c.Labels.Suspend()...)
	}
	return end
}

// EndLabels returns the commands that restore ZPL's prefix characters at the end of a connection, in case the attempt ends in the middle
// of a copy. It returns nil if HasEnd is false, because the attempt may continue after the end of such a connection.
func (c *Composer) EndLabels() []byte {
	if c.Labels == nil || !c.HasEnd {
		return nil
	}
	return c.Labels.Restore()
}
