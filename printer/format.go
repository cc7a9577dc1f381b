package printer

import (
	"fmt"
	"slices"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/collate"
	"printq/queue"
)

// drawing returns how pages of a job are drawn for the device, or nil if the device reads the document itself.
func (c *Core) drawing(w *queue.Work) *device.Drawing {
	s := c.session.state
	if s.Drawing.Format == "" || !draws(w.Format) || c.readsItself(w) {
		return nil
	}
	d := s.Drawing.For(w.Options)
	for _, dpi := range s.Options.Resolutions {
		if asked := w.Options["printer-resolution"]; asked == fmt.Sprintf("%ddpi", dpi) || asked == fmt.Sprintf("%dx%[1]ddpi", dpi) {
			d.DPI = dpi
		}
	}
	return &d
}

// readsItself reports whether the device prints the job correctly from the document's own format.
func (c *Core) readsItself(w *queue.Work) bool {
	format := document.Canonical(w.Format)
	listed := slices.ContainsFunc(c.session.state.Formats, func(f string) bool { return document.Canonical(f) == format })
	switch {
	case !listed, w.Layout != "", slices.Contains(c.rejected[:], w.Job):
		return false
	case format == document.PDF, format == document.JPEG, format == document.PNG:
		return c.arranges(w, "number-up", "print-scaling", "orientation-requested")
	case w.Sheets != nil: // only from a PDF can sheets be extracted
		return false
	case !w.CanPlan, format == document.Text: // it has begun as it is, or countPages decides
		return true
	case collate.IsRaster(format): // the client has scaled and rotated its pages
		return c.arranges(w, "number-up", "page-ranges")
	}
	return c.arranges(w, "number-up", "page-ranges", "print-scaling", "orientation-requested")
}

// neutral are the options that ask for no change.
var neutral = []string{"number-up=1", "print-scaling=auto", "orientation-requested=7"}

// arranges reports whether the device carries out the job's values of these options.
func (c *Core) arranges(w *queue.Work, names ...string) bool {
	s := c.session.state
	return s.Drawing.Arranges || !slices.ContainsFunc(names, func(name string) bool {
		option := name + "=" + w.Options[name]
		return w.Options[name] != "" && !slices.Contains(neutral, option) &&
			!slices.Contains(s.Options.Arrangements, option) && !slices.Contains(s.Options.Arrangements, name)
	})
}

// fallBack is called when the device has rejected the document of an operation. It reports whether the same units can be
// rendered instead, and they are from then on.
func (c *Core) fallBack(op *Operation) bool {
	format := document.Canonical(op.Work.Format)
	sameUnits := op.Work.Sheets != nil || format == document.JPEG || format == document.PNG
	if op.Drawing != nil || c.session.state.Drawing.Format == "" || !sameUnits {
		return false
	}
	copy(c.rejected[1:], c.rejected[:])
	c.rejected[0] = op.Work.Job
	return true
}
