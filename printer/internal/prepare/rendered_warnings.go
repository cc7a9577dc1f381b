package prepare

import (
	"fmt"
	"slices"

	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// warningLeftOut is the code of the warning that a part of a page may be missing.
const warningLeftOut = ticket.Content + "left-out"

// FromRendering returns the warnings of a job that only rendering a page can reveal.
func FromRendering(w *queue.Work) []ticket.Warning {
	codes := []string{warningLeftOut, queue.MisprintPicture, queue.MisprintTooFine, queue.MisprintTooSmall}
	return slices.DeleteFunc(slices.Clone(w.Warnings), func(x ticket.Warning) bool { return !slices.Contains(codes, x.Code) })
}

// renderedWarnings returns the warnings about the pages that were rendered so far.
func (r *Reader) renderedWarnings(q *Request) (warnings []ticket.Warning) {
	if r.drawn == nil || q.Work.Edition == 0 {
		return nil
	}
	warn := func(code, option, format string, args ...any) {
		warnings = append(warnings, ticket.Warning{Option: option, Code: code, Message: fmt.Sprintf(format, args...)})
	}
	f, file := r.drawn.Flaws(), "image"
	if document.Canonical(q.Work.Format) == document.PDF {
		file = "PDF"
	}
	switch {
	case f.Picture != 0:
		warn(queue.MisprintPicture, "", "a picture on page %d is damaged, so all or part of it is missing: get the %s again, or save it with another program", f.Picture, file)
	case f.Incomplete != 0:
		warn(warningLeftOut, "", "a part of page %d may not print correctly, because a font, color, line, stamp or overprinting cannot be rendered or could not be checked: "+
			"check the printout, or save the %s again with another program", f.Incomplete, file)
	case f.Cropped != 0:
		warn(warningLeftOut, ticket.Crop, "crop=label leaves out text or a barcode on page %d: to print all of it, leave that option out", f.Cropped)
	}
	option, orCrop, orFit := "", "", " (print-scaling=fit enlarges a page that is smaller than the paper)"
	if f.HasLabel {
		option, orCrop, orFit = ticket.Crop, "submit it again with crop=label to print only its shipping label, or ", ""
	}
	if f.TooSmall != 0 {
		warn(queue.MisprintTooSmall, option, "page %d is too small to read at %d%% of its size: %sprint it on larger paper", f.TooSmall, f.Percent, orCrop)
	} else if f.TooFine != 0 {
		const twoDots = 2 * 25.4 // millimeters at 1 dpi
		warn(queue.MisprintTooFine, option, "a barcode on page %d is too fine to scan at %d dpi, and has no room to grow: "+
			"%sprint it larger, so that its narrowest bar is %.2f mm wide%s, or use a printer with a higher resolution",
			f.TooFine, q.Drawing.DPI, orCrop, twoDots/float64(q.Drawing.DPI), orFit)
	}
	return warnings
}
