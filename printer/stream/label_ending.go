package stream

import (
	"slices"

	"printq/printer/document"
	"printq/queue"
)

// newTracker returns what follows the units of a job for a label printer, or nil.
func (d *Device) newTracker(format string) *document.LabelTracker {
	if d.o.HostStatus || slices.Contains([]string{document.ZPL, document.EPL, document.TSPL}, document.Canonical(format)) {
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
