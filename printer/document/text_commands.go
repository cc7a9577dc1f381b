package document

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"printq/internal/texts"
	"printq/printer/codec/escpos"
)

// A document that begins with text may contain what a customer has typed, so its later commands are not trusted.

// textEdition is the first edition in which the beginning of a document decides whether its commands count.
const textEdition = 8

const (
	// printableCommands begin a label in ZPL, or change a setting in ZPL, in Zebra's SGD or in PJL.
	printableCommands = `(?i:\^XA|~(?:C[CDT]|J[ABR]|SD\d|TA[-\d]))|! U1 setvar|@PJL`
	// lastingPCL asks for copies, or makes a macro or a font permanent.
	lastingPCL = `\x1b(?:&l|&f|\*c)(?:[-+\d.]*[a-z])*(?:0*(?:[2-9]|[1-9]\d+)[Xx]|5[Ff])`
	// escposPulse opens a cash drawer.
	escposPulse = `\x1bp[\x00\x0101]|\x10\x14\x01`
	// endOfFile is Ctrl-Z, with which programs from DOS end a text. A Star takes it for a pulse to its second drawer.
	endOfFile = "\x1a"
)

var (
	// HarmfulCommand matches the commands with which a text would print labels, change a printer's settings or open a cash drawer.
	HarmfulCommand = texts.LazyRegexp(printableCommands + `|` + lastingPCL + `|` + escposPulse)

	leadingCommand = texts.LazyRegexp(`^(?:` + printableCommands + `)`)
	// cutAndPulse is how a till ends a sale, in ESC/POS or at a Star.
	cutAndPulse = texts.LazyRegexp(`(?s)(?:\x1dV[AB]?.|\x1b[im]|\x1bd.)(?:(?:` + escposPulse + `)..?|(?:\x1b\a..?)?[\a\x19\x1a\x1c])$`)
	// hiddenCommand also matches the commands of ESC/POS that switch the printer off or change its setup.
	hiddenCommand = texts.LazyRegexp(`^(?:` + escposPulse + `|\x10\x14\x02|\x1d\(E)`)
)

// BeginsWithText reports whether a document begins with a visible character that does not begin ZPL or PJL.
func BeginsWithText(head []byte) bool {
	head = bytes.TrimLeft(bytes.TrimPrefix(head, []byte(utf8Mark)), "\x00\t\n\v\f\r ")
	return len(head) > 0 && head[0] > ' ' && !leadingCommand().Match(head)
}

// distrusts reports whether the commands in a document must not decide its format.
func (d detector) distrusts(head []byte) bool {
	return d.edition >= textEdition && !d.raw && BeginsWithText(head)
}

// quotesCommand reports whether head is a text whose commands must not reach the printer. format is the result of escapeLanguage.
func (d detector) quotesCommand(format string, head []byte) bool {
	switch {
	case !d.distrusts(head):
		return false
	case format != "" && !d.maySpeak(format) && !d.senses(): // a document for another printer ends with a command, such as a cut
		return isLinePrinterText(head) && bytes.LastIndexByte(head, '\n') > bytes.LastIndexAny(head, escpos.Prefixes)
	case format == ESCPOS && d.speaks(ESCPOS):
		return d.onlyQuotesESCPOS(head)
	case isReceipt(format): // see BlankCommands
		return false
	}
	line, _, _ := bytes.Cut(head, []byte("\n"))
	isLine := utf8.Valid(line) && !slices.ContainsFunc(line, func(b byte) bool { return b < ' ' && b != '\t' && b != '\r' })
	mayBeBinary := format == "" && d.declared != Text && !isLine
	return !mayBeBinary && HarmfulCommand().Match(head)
}

// onlyQuotesESCPOS reports whether a text has no command that would count, or ends inside an image that would swallow its rest.
// Such a text is rendered and cut like any other.
func (d detector) onlyQuotesESCPOS(head []byte) bool {
	var s escpos.Scanner
	_, _ = s.Write(head)
	kept := BlankCommands(ESCPOS, head, Blanks{Pulses: d.refusesPulses(head), Untrusted: true})
	return len(head) < window && (s.InImage() && isLinePrinterText(head) || !bytes.ContainsAny(kept, escpos.Prefixes))
}

// refusesPulses reports whether a document that begins with text, and ends with end, may not open a drawer at all. Browsers declare a
// till's receipt as text, too.
func (d detector) refusesPulses(end []byte) bool {
	return d.declared == Text && !endsSale(end)
}

func endsSale(receipt []byte) bool { return cutAndPulse().Match(receipt[max(0, len(receipt)-16):]) }

// noteBlanks notes the commands that a document will lose because it begins with text. Only its head and its tail are searched.
func (d detector) noteBlanks(f *Found, head, tail []byte) {
	if d.allText || !d.distrusts(head) {
		return
	}
	f.LabelInText = f.Format == Text && d.speaks(ZPL) && bytes.Contains(head, []byte("^XA"))
	forReceipts := isReceipt(f.Format) || f.Format == Text && d.speaksStar() && !d.wide && !isUTF16(head[:min(len(head), SniffLen)])
	if !forReceipts {
		return
	}
	loses := func(part []byte, b Blanks) bool {
		part = bytes.TrimSuffix(part, []byte(endOfFile))
		return !bytes.Equal(part, BlankCommands(f.Format, part, b))
	}
	f.PulseInText = d.refusesPulses(slices.Concat(head, tail)) && (loses(head, Blanks{Pulses: true}) || loses(tail, Blanks{Pulses: true}))
	f.CommandInText = !f.PulseInText && isReceipt(f.Format) && loses(head, Blanks{Untrusted: true})
}

// Blanks says which commands [BlankCommands] removes.
type Blanks struct {
	// Pulses removes all pulses for a cash drawer.
	Pulses bool
	// Untrusted removes the pulses in and between printed lines, and all commands that may affect more than the receipt.
	Untrusted bool
}

// BlankCommands returns a copy of a receipt in which commands are overwritten with NUL, which printers ignore. The receipt's size and
// units therefore stay the same.
func BlankCommands(format string, receipt []byte, b Blanks) []byte {
	receipt = bytes.Clone(receipt)
	next := NextCommand(format)
	hasEndMark := b.Untrusted && BeginsWithText(receipt) && !endsSale(receipt)
	var printed, inLine bool
	var unsure bool     // a byte that looks like a Star's pulse may be the data of an unknown command
	var pulses [][]byte // those since the last printed content
	for rest := receipt; len(rest) > 0; {
		size, effect := next(rest)
		for format == ESCPOS && b.Untrusted && breakHidden(rest, size) {
			size, effect = next(rest)
		}
		inLine = inLine && (effect != escpos.Formats || rest[0] == ' ') || effect == escpos.Prints && size == 1
		switch {
		case effect == escpos.Other && b.Untrusted, effect == escpos.Pulses && (b.Pulses && !(unsure && printed) || b.Untrusted && inLine):
			clear(rest[:size])
		case hasEndMark && string(rest) == endOfFile:
			clear(rest)
		case effect == escpos.Other:
			unsure = format != ESCPOS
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

// breakHidden spoils each hiddenCommand that begins inside the command at the start of p, and reports whether there were any.
// A printer executes real-time commands even there, and reads the data of a command that it rejects as further commands.
func breakHidden(p []byte, size int) (found bool) {
	for i := 1; i < size; i++ {
		if (p[i] == dle || p[i] == esc || p[i] == gs) && hiddenCommand().Match(p[i:]) {
			p[i], found = 0, true
		}
	}
	return found
}
