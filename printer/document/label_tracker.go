package document

import (
	"bytes"

	"printq/printer/language"
)

// maxPadding limits the zeros that complete binary data. Few label printers have more memory for a download.
const maxPadding = 8 << 20

// A LabelTracker follows what a label printer is sent. Such a printer does not know where a job ends, so the next job
// would continue a command that a document has left open.
type LabelTracker struct {
	// Batches has an element for each format of ZPL that makes labels, and Formats counts all formats. The
	// caller may reset both.
	Batches []Quantity
	Formats int
	// First, which the caller may set, means that no label is ahead of the next write. If that write begins by clearing the background,
	// Formats leaves that format out, because it has left the printer's buffer before any label begins.
	First bool
	// Foreign, after Close, means that a document that is not known to be ZPL has a print command of EPL, TSPL or CPCL.
	Foreign bool
	// Feeds, after Close, means that a command of ZPL may feed blank labels or print a report, which Batches leaves out. The caller may reset it.
	Feeds bool
	// Stores means that a command writes to flash memory. The printer may read nothing for seconds meanwhile.
	Stores bool
	// Erases means that a command of TSPL empties the printer's RAM, or moves its files to flash memory.
	Erases bool
	// LineLabels, after Close, is the sum of the quantities in EPL or TSPL.
	LineLabels int64
	// LineInches, after Close, is the length of those of them whose size is given in TSPL.
	LineInches float64
	// NoReprint is the printer's setting, as in Quantity. It outlasts a job, so the caller may set it first.
	NoReprint bool

	format    string
	zpl       *labelScanner
	zplLabels int64
	lines     *lineCounter
	suspended *zplSyntax // the document's, while the printer has the default
}

// NewLabelTracker returns a LabelTracker for the units of a job in the given format.
func NewLabelTracker(format string) *LabelTracker {
	t := &LabelTracker{format: Canonical(format), lines: newLineCounter(Canonical(format))}
	t.zpl = NewQuantityScanner(func(q Quantity) {
		q.NoReprint = t.NoReprint
		t.zplLabels += int64(q.Labels)
		t.Batches = append(t.Batches[:min(len(t.Batches), MaxUnits)], q)
	}).scan
	observe := t.zpl.observe
	t.zpl.observe = func(name string, parameters []byte) {
		observe(name, parameters)
		switch name {
		case "XA":
			t.Formats++
		case "JZ":
			t.NoReprint = noReprint(t.NoReprint, parameters)
		default:
			t.noteFeed(name)
			t.Stores = t.Stores || zplStores(name, parameters)
		}
	}
	t.lines.observe = func(line []byte) {
		t.Stores = t.Stores || t.lines.flash().Match(line)
		t.Erases = t.Erases || t.lines.erase != nil && t.lines.erase().Match(line)
	}
	return t
}

// zplStores reports whether a command saves the settings, or stores or deletes an object on a drive other than the RAM, R:.
func zplStores(command string, parameters []byte) bool {
	switch command {
	case "JU":
		return len(parameters) > 0 && upper(parameters[0]) == 'S'
	case "DB", "DE", "DF", "DG", "DS", "DT", "DU", "DY", "ID", "IS":
		return len(parameters) > 1 && parameters[1] == ':' && upper(parameters[0]) != 'R'
	}
	return false
}

func (t *LabelTracker) noteFeed(command string) {
	switch command {
	case "JC", "JG", "JL", "PF", "PH", "WC", "WD", "WL", "WQ":
		t.Feeds = true
	}
}

// Write never fails.
func (t *LabelTracker) Write(p []byte) (int, error) {
	if t.First && t.format == ZPL && bytes.HasPrefix(p, []byte(clearBackground)) {
		t.Formats--
	}
	t.First = t.First && len(p) == 0
	if t.format == ZPL || language.Of(t.format).Paper != language.Labels {
		t.zpl.write(p, func(Span) {})
	}
	if t.format != ZPL {
		t.lines.write(p)
	}
	return len(p), nil
}

// HasLabel reports whether a complete label has been written.
func (t *LabelTracker) HasLabel() bool { return t.zpl.count > 0 || t.lines.anyPrint }

// Count returns how many labels have been written, including copies. It returns 0 if t is nil.
func (t *LabelTracker) Count() int64 {
	if t == nil {
		return 0
	}
	return t.zplLabels + t.lines.labels
}

// Prints returns how many print commands of EPL or TSPL have been written.
// certain is false if the count may be wrong, for example because the document stores a program or form.
func (t *LabelTracker) Prints() (n int, certain bool) {
	if t.lines == nil {
		return 0, false
	}
	return t.lines.prints, !t.lines.unknown
}

// Close returns what ends the open command or format, and takes it as sent. That is nothing after a complete unit. An open
// format of ZPL is discarded, since it may lack fields.
func (t *LabelTracker) Close() (end []byte) {
	switch z := t.zpl; {
	case lineSyntaxes[t.format] != nil:
		end = t.lines.close()
	case t.format == ZPL:
		if len(z.command) >= 3 { // the scanner reports a command only when the next one begins
			t.noteFeed(string([]byte{upper(z.command[1]), upper(z.command[2])}))
		}
		if !z.unfinished() {
			z.skip, z.inFormat = 0, false
		}
		end = make([]byte, min(z.skip, maxPadding))
		if z.changing() {
			end = append(end, map[byte]byte{'C': z.caret, 'T': z.tilde, 'D': z.comma}[z.command[2]])
		}
		if z.inFormat {
			end = append(end, z.tilde, 'J', 'X', '\r', '\n')
		}
		z.skip = 0
		z.command = nil
		z.inFormat = false
		z.draws = false
		z.stores = false
	default:
		t.lines.endLine()
	}
	t.Foreign = t.lines.anyPrint
	t.LineLabels = t.lines.labels
	t.LineInches = t.lines.inches
	return end
}

// Restore returns the commands that undo a document's changes to the prefix characters, and takes them as sent. A document
// without labels is meant to set up the printer, so its changes stay.
func (t *LabelTracker) Restore() []byte {
	if t.format != ZPL || t.zpl.count == 0 {
		return nil
	}
	t.suspended = nil
	return t.change(newZPLScanner().zplSyntax)
}

// Suspend is like Restore, but only for the tilde, without which the printer answers no question.
func (t *LabelTracker) Suspend() []byte {
	if t.zpl.tilde == '~' {
		return nil
	}
	t.suspended = new(t.zpl.zplSyntax)
	to := t.zpl.zplSyntax
	to.tilde = '~'
	if to.caret == '~' || to.comma == '~' {
		to = newZPLScanner().zplSyntax
	}
	return t.change(to)
}

// Resume undoes Suspend before the next unit.
func (t *LabelTracker) Resume() []byte {
	to := t.suspended
	t.suspended = nil
	if to == nil {
		return nil
	}
	return t.change(*to)
}

func (t *LabelTracker) change(to zplSyntax) []byte {
	commands := t.zpl.changeTo(to)
	t.zpl.zplSyntax = to
	return commands
}
