package prepare

import (
	"bufio"
	"context"
	"io"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
	"printq/queue"
)

// printableCommand matches the commands that need no control character: those of ZPL, the print commands of EPL and TSPL, and the
// beginnings of CPCL, Zebra's SGD, PJL and PostScript.
var printableCommand = texts.LazyRegexp(`(?i:\^XA|~[A-Z]{2})|(?:^|[\r\n\f])\s*(?:P(?:RINT +)?\d[\d, ]*[\r\n]|! +[\dU]|@PJL|%!|%PDF-)`)

// handleCommands deals with the printer commands in a text or a receipt. With the option text-only, no command may reach the printer.
// The renderer skips commands, so only a text that is sent unrendered has to change.
func (r *Reader) handleCommands(ctx context.Context, q *Request) error {
	switch {
	case language.Of(q.Work.Format).Paper == language.Receipts:
		return r.blankCommands(ctx, q)
	case !ticket.Options(q.Work.Options).Asks(ticket.TextOnly):
		if q.rendering().Format == "" && !q.Target.Stores && !q.Target.RawText && r.quotesCommand(q.Work) {
			return device.ErrLanguage
		}
		return r.cutPulses(q)
	case q.Work.Format != document.Text, q.rendering().Format != "", q.Target.Stores:
		return nil
	}
	r.document = withoutControls{r.document}
	if !q.Target.RawText && r.contains(printableCommand) {
		return device.ErrLanguage // the printer may execute the command
	}
	return nil
}

// distrusts reports whether the document begins with text, so that its commands may come from a customer.
func (r *Reader) distrusts(w *queue.Work) bool {
	if w.Edition < queue.TextEdition || ticket.Options(w.Options).Asks(ticket.Raw) {
		return false
	}
	head := make([]byte, min(r.document.Size(), document.SniffLen))
	n, _ := r.document.ReadAt(head, 0) // reading the unit reports the error
	return document.BeginsWithText(head[:n])
}

// quotesCommand reports whether the document is a text with a command that a printer may execute, so that it must be rendered.
func (r *Reader) quotesCommand(w *queue.Work) bool {
	return w.Format == document.Text && r.distrusts(w) && r.contains(document.HarmfulCommand)
}

// contains reports whether the document has a match.
func (r *Reader) contains(pattern texts.Regexp) bool {
	return pattern().MatchReader(bufio.NewReader(io.NewSectionReader(r.document, 0, r.document.Size())))
}

// withoutControls is a text that has spaces instead of its control characters, and instead of the character after each ESC.
// Tabs, line ends and form feeds stay, so the text has the same units.
type withoutControls struct{ Document }

func (d withoutControls) ReadAt(p []byte, off int64) (int, error) {
	var previous [1]byte
	if off > 0 {
		if n, err := d.Document.ReadAt(previous[:], off-1); n == 0 {
			return 0, err
		}
	}
	n, err := d.Document.ReadAt(p, off)
	for i, b := range p[:n] {
		isLayout := b == '\t' || b == '\n' || b == '\f' || b == '\r'
		if !isLayout && (b < ' ' || previous[0] == '\x1b') {
			p[i] = ' '
		}
		previous[0] = b
	}
	return n, err
}
