package document

import (
	"bytes"

	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
	"printq/printer/language"
)

// starEdition is the first edition that counts receipts in Star's languages.
const starEdition = 5

// drawerEdition is the first edition that takes drawer commands, and commands that ESC/POS also has, for Star's.
const drawerEdition = 6

func isStar(format string) bool { return format == language.Star || format == language.StarPRNT }

// NextCommand returns [escpos.Next], or its counterpart for one pass over a document in any other format, which is read as Star's.
func NextCommand(format string) func([]byte) (int, escpos.Effect) {
	if format == ESCPOS {
		return escpos.Next
	}
	return new(star.Scanner).Next
}

func isReceipt(format string) bool { return format == ESCPOS || isStar(format) }

// newReceiptCounter returns the counter for a receipt language.
func newReceiptCounter(format string) *receiptCounter {
	if isStar(format) {
		return &receiptCounter{new(star.Scanner)}
	}
	return &receiptCounter{new(escpos.Scanner)}
}

// hasESCPOS reports whether the scanner of a Star document has seen a command that only ESC/POS has.
func (d detector) hasESCPOS(s scanner) bool {
	c, counted := s.(*whole).count.(*receiptCounter)
	if counted && d.edition >= drawerEdition && !isStar(d.declared) {
		return c.Follower.(*star.Scanner).SeemsForeign()
	}
	return counted && c.Follower.(*star.Scanner).Foreign
}

// starLanguage returns the language of commands for a Star printer, or "". Many of Star's commands also exist in ESC/POS or PCL,
// so they are recognized only for a device that reads them. It returns Text for a text whose drawer commands must follow its rendered pages.
func (d detector) starLanguage(head []byte) string {
	if !d.speaksStar() {
		return ""
	}
	var s star.Scanner
	_, _ = s.Write(head)
	mayBeLines := s.Known() && s.Missing() == 0 && hasPrefix(head, star.Reset) && d.speaks(language.StarPRNT) && !d.speaks(ESCPOS)
	if d.edition >= drawerEdition && !s.Foreign {
		text, pulses := star.CutPulses(head)
		escape := bytes.IndexByte(head, esc)
		hasCommands := escape >= 0 && !d.speaks(ESCPOS) && !pclSequence().Match(head[escape:]) && !hasPrefix(head[escape:], ansiSequence)
		switch {
		case s.SeemsForeign(), !s.Native && bytes.HasSuffix(bytes.TrimSpace(head), []byte("\x1bi")): // a cut, but incomplete for a Star
			return ""
		case len(text) == len(head), bytes.IndexByte(text, esc) >= 0, escape >= 0 && (d.speaks(language.StarPRNT) || d.speaks(ESCPOS)):
		case s.HasLines && isLinePrinterText(text):
			return Text
		}
		mayBeLines = hasCommands || len(pulses) > 0 && len(bytes.TrimSpace(text)) == 0
	}
	switch {
	case s.Foreign, !s.Native && !mayBeLines:
		return ""
	case s.HasLines, !s.HasRows && !d.speaks(language.Star):
		return language.StarPRNT
	}
	return language.Star
}

func (d detector) speaksStar() bool { return d.speaks(language.Star) || d.speaks(language.StarPRNT) }
