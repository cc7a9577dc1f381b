package printer

import (
	"fmt"
	"slices"

	"printq/internal/ticket"
	"printq/printer/document"
	"printq/queue"
)

// The inspection of a PDF has a time limit, so a page may turn out to be incomplete only when it is rendered. Its unit is held back
// until the log has the warning, because the next leader does not render a page again once it has printed.

const warningLeftOut = ticket.Content + "left-out"

func leftOutWarning(w *queue.Work, page int) ticket.Warning {
	file := "PDF"
	if format := document.Canonical(w.Format); format == document.JPEG || format == document.TIFF {
		file = "image"
	}
	return ticket.Warning{Code: warningLeftOut, Message: fmt.Sprintf(
		"a part of page %d may not print correctly, because an image, font, color, line, stamp or overprinting cannot be rendered or could not be checked: "+
			"check the printout, or save the %s again with another program", page, file)}
}

func warnsOfLeftOut(warnings []ticket.Warning) bool {
	return slices.ContainsFunc(warnings, func(w ticket.Warning) bool { return w.Code == warningLeftOut })
}

// withLeftOut adds the job's warning about an incomplete page to the warnings of an inspection that has not reached that page.
func (c *Core) withLeftOut(w *queue.Work, inspected []ticket.Warning) []ticket.Warning {
	if warnsOfLeftOut(inspected) || w.CanPlan && c.drawing(w) == nil {
		return inspected
	}
	return slices.Concat(inspected, withCode(w, warningLeftOut))
}
