package document

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"printq/internal/device/escpos"
	"printq/internal/device/star"
)

// A document that begins with text may contain what a customer has typed, so its later commands are not trusted.

// textEdition is the first edition in which the beginning of a document decides whether its commands count.
const textEdition = 8

// BeginsWithText reports whether a document begins with a visible character that does not begin ZPL or PJL.
func BeginsWithText(head []byte) bool {
	head = bytes.TrimLeft(bytes.TrimPrefix(head, []byte(utf8Mark)), "\x00\t\n\v\f\r ")
	return len(head) > 0 && head[0] > ' ' && !slices.ContainsFunc(textCommands, func(c string) bool { return hasPrefix(head, c) })
}

var (
	// escposPulses open a cash drawer.
	escposPulses = []string{"\x1bp\x00", "\x1bp\x01", "\x1bp0", "\x1bp1", "\x10\x14\x01"}
	// textCommands begin a label in ZPL, change a setting in Zebra's SGD or in PJL, or open a cash drawer.
	textCommands = append([]string{"^XA", "^xa", "^Xa", "^xA", "! U1 setvar", "@PJL"}, escposPulses...)
	// hiddenCommands also switch the printer off, or change its setup.
	hiddenCommands = append([]string{"\x10\x14\x02", "\x1d(E"}, escposPulses...)
)

// HasCommand reports whether a printer that gets a text unchanged may print a label, change a setting or open a cash drawer.
func HasCommand(text []byte) bool {
	return slices.ContainsFunc(textCommands, func(c string) bool { return bytes.Contains(text, []byte(c)) })
}

// distrusts reports whether the commands in a document must not decide its format.
func (d detector) distrusts(head []byte) bool {
	return d.edition >= textEdition && !d.raw && BeginsWithText(head)
}

// quotesCommand reports whether head is a text with a command that must not reach the printer. format is the result of escapeLanguage.
// Receipts are left to [BlankCommands].
func (d detector) quotesCommand(format string, head []byte) bool {
	if isReceipt(format) || !d.distrusts(head) || !HasCommand(head) {
		return false
	}
	line, _, _ := bytes.Cut(head, []byte("\n"))
	isLine := utf8.Valid(line) && !slices.ContainsFunc(line, func(b byte) bool { return b < ' ' && b != '\t' && b != '\r' })
	return format != "" || d.declared == Text || isLine // otherwise it may be binary data
}

// declaresPulseAsText reports whether a document that begins with head and ends with tail is declared as text, but has a pulse.
func (d detector) declaresPulseAsText(format string, head, tail []byte) bool {
	if d.declared != Text || d.allText || !d.distrusts(head) || !isReceipt(format) && (format != Text || !d.speaksStar()) {
		return false
	}
	hasPulse := func(part []byte) bool {
		return !bytes.Equal(part, BlankCommands(format, bytes.Clone(part), Blanks{Pulses: true}))
	}
	return hasPulse(head) || hasPulse(tail)
}

// Blanks says which commands [BlankCommands] removes.
type Blanks struct {
	// Pulses removes all pulses for a cash drawer.
	Pulses bool
	// Untrusted removes the pulses between printed lines, and all commands that may affect more than the receipt.
	Untrusted bool
}

// BlankCommands overwrites commands in a receipt with NUL, which printers ignore, and returns the receipt. Any format other than ESC/POS
// is read as Star's.
func BlankCommands(format string, receipt []byte, b Blanks) []byte {
	next := new(star.Scanner).Next
	if format == ESCPOS {
		next = escpos.Next
	}
	var printed, lost bool // lost: the data of an unknown Star command may look like pulses, which have only one byte
	var pulses [][]byte    // since the last printed content
	for rest := receipt; len(rest) > 0; {
		size, effect := next(rest)
		for format == ESCPOS && b.Untrusted && breakHidden(rest, size) {
			size, effect = next(rest)
		}
		switch {
		case effect == escpos.Other && b.Untrusted, effect == escpos.Pulses && b.Pulses && !(lost && printed):
			clear(rest[:size])
		case effect == escpos.Other:
			lost = format != ESCPOS
		case effect == escpos.Pulses && printed:
			pulses = append(pulses, rest[:size])
		case effect == escpos.Prints:
			clearIf(b.Untrusted, pulses)
			printed, pulses = true, nil
		}
		rest = rest[size:]
	}
	clearIf(b.Pulses, pulses)
	return receipt
}

func clearIf(wanted bool, commands [][]byte) {
	for i := 0; wanted && i < len(commands); i++ {
		clear(commands[i])
	}
}

// breakHidden spoils the hiddenCommands that begin inside the command at the start of p, and reports whether there were any.
// A printer executes real-time commands even there, and reads the data of a command that it rejects as further commands.
func breakHidden(p []byte, size int) (found bool) {
	for i := 1; i < size; i++ {
		if p[i] < ' ' && slices.ContainsFunc(hiddenCommands, func(c string) bool { return p[i] == c[0] && hasPrefix(p[i:], c) }) {
			p[i], found = 0, true
		}
	}
	return found
}
