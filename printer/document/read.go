package document

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"printq/internal/texts"
)

// ErrUnreadable means that the printer would print garbage, or nothing. The error that wraps it names the cause and the remedy.
var ErrUnreadable = errors.New("the printer cannot read the document")

// Hints are what is known about a document apart from its bytes.
type Hints struct {
	// Edition is that of the job. Edition 0 looks only at Declared and at the first [SniffLen] bytes, and refuses nothing.
	Edition uint32
	// Declared is the media type as it was sent, with any parameters; "": none.
	Declared string
	// Charset is the declared character set of text, or the printer's default; "": none.
	Charset string
	// Raw asks that the device gets the bytes unchanged.
	Raw bool
	// TextOnly makes every document a text, unless it is a PDF or an image. It overrides Raw and Declared.
	TextOnly bool
	// Speaks are the formats that the device reads natively; nil: not known.
	Speaks []string
	// Framed says that the device may get PJL before the document.
	Framed bool
}

// Found is what [Read] finds out about a document.
type Found struct {
	Info
	// Original is the format that edition 0 gives. It does not depend on the device, so idempotency keys use it.
	Original string
	// Settings are those of a PJL header that printq takes off, in their order. There are none if the printer gets the header.
	Settings []Setting
	// Separable is set if each unit is one page, so that page ranges can select units.
	Separable bool
	// Portfolio is set for a PDF whose pages are only a cover for embedded files.
	Portfolio bool
	// Unfinished is set if the last label, or an EPS figure, lacks the end that makes the printer print it, or a receipt ends inside an image.
	Unfinished bool
	// Unconfirmed is set if the document is in none of the device's known languages, but may print all the same. It completes
	// the sentence "it is …". The format is then OctetStream, so the device gets the bytes unchanged.
	Unconfirmed string

	// The rest is found from edition 2 on.

	// Markup is set for HTML or XML that prints as text, although it was not declared to be text.
	Markup bool
	// PreambleSkipped is set if the device does not get what a driver has put before the document's PJL, such as a job ticket.
	PreambleSkipped bool
	// Label is the size that the first label in ZPL or EPL sets.
	Label Dots
	// Reach is the greatest origin of a text or barcode in ZPL, across and along the label.
	Reach Dots

	// Runs, from edition 4 on, has the labels or receipts of all units. It is nil if they are not known, and for ZPL with one
	// label in each format.
	Runs []Run
	// OnlyStores, from edition 4 on, is set for ZPL that stores formats, images or fonts, and prints no label.
	OnlyStores bool
	// Layered, from edition 5 on, is set for ZPL whose labels use the image of an earlier one as their background (^MCN).
	Layered bool
	// Background, from edition 7 on, is set for ZPL.
	Background BackgroundUse
	// CutsGroups, from edition 5 on, is set for ZPL that cuts or pauses after groups of labels (^PQ).
	CutsGroups bool
	// Numbered, from edition 8 on, is set if the printer counts serial numbers: ^SN and ^SF in ZPL, or a counter in EPL or TSPL.
	Numbered bool
	// RawQL, from edition 5 on, is set for Brother's raster language if the device is not known to be a Brother QL.
	RawQL bool
	// LongestCommand, from edition 5 on, is the most bytes that a command can lack if the document is cut off. It is known only
	// for labels, receipts and PCL XL in which printq understands every command. Zero means unknown.
	LongestCommand uint32
	// TextOnly says that the document was read with [Hints.TextOnly].
	TextOnly bool
	// PulseInText and CommandInText, from edition 8 on, are set for a receipt that begins with text. The first means that the receipt is
	// declared as text but has a pulse for a cash drawer, and the second that it has another command that the printer must not get.
	PulseInText, CommandInText bool
	// LabelInText, from edition 8 on, is set for a text that contains ZPL, if the device reads ZPL.
	LabelInText bool
}

// Read passes a document to store as it arrives, and returns what store returned together with a description. store gets the
// bytes of body unchanged. If body ends with an error other than io.EOF, Read returns a [ReadError] whatever store returned.
//
// Read returns [ErrUnreadable] for a document that must not be sent to the device, mostly without calling store.
func Read[S any](body io.Reader, h Hints, store func(io.Reader) (S, error)) (S, Found, error) {
	declared := declaredFormat(h.Declared)
	if h.Edition == 0 {
		stored, info, err := receive(body, declared, store)
		return stored, Found{Info: info, Original: info.Format}, err
	}
	var none S
	source := &stickyReader{r: body}
	space := headSpaces.Get().(*[headSpace]byte)
	head, pjl, err := readHead(h.Edition, source, space[:])
	if err != nil {
		return none, Found{}, &ReadError{err}
	}
	d := newDetector(h)
	if h.TextOnly && !d.isPicture(head[pjl.size:]) {
		pjl, d.allText = header{}, true
	}
	format, unconfirmed, err := d.format(head, pjl)
	if err != nil {
		return none, Found{}, err
	}
	found := Found{Original: declared, Unconfirmed: unconfirmed, PreambleSkipped: d.skipsPreamble(format, pjl), TextOnly: h.TextOnly}
	found.RawQL = h.Edition >= layersEdition && !h.TextOnly && d.isRawQL(head)
	if declared == "" {
		found.Original = Sniff(head)
	}
	counted, skip := format, len(pjl.preamble)
	switch {
	case unwraps(format):
		found.Settings, skip = pjl.settings, payloadStart(format, head, pjl)
	case h.Edition >= 2 && (format == PCL || format == PCLXL) && isXL(head[pjl.size:]): // some clients declare both as PCL
		counted, skip = PCLXL, pjl.size
	}
	payload := &trimmer{to: &Counter{scan: newScanner(h.Edition, counted)}, skip: skip}
	mayEndWithPulse := format == Text || isReceipt(format) && d.distrusts(head)
	if unwraps(format) && pjl.size > 0 || mayEndWithPulse && len(head) >= window || lineSyntaxes[format] != nil || isFigure(head) {
		payload.hold = maxTrailer
	}
	stored, err := store(io.TeeReader(io.MultiReader(bytes.NewReader(head), source), payload))
	if err = cmp.Or(source.failure(), err); err == nil {
		found.Info, found.Separable, err = d.finish(format, pjl, payload.to, payload.tail)
		found.noteFlaws(payload.to.scan, head, payload.tail)
		d.noteBlanks(&found, head, payload.tail)
		if h.Edition >= 2 {
			found.Label = labelSize(found.Format, payload.to.scan, head)
			found.Markup = found.Format == Text && d.declared != Text && markupOf(head) != noMarkup
		}
		if l, ok := payload.to.scan.(*labelScanner); ok && h.Edition >= piecesEdition {
			found.Reach = l.size.reach
			found.OnlyStores = l.count == 0 && (l.loads || len(l.command) > 2 && l.command[1] == 'D') // the last command has no end
			if h.Edition >= layersEdition {
				found.Layered, found.CutsGroups = l.layered, l.cutsGroups
			}
			if h.Edition >= inheritEdition {
				found.Background = BackgroundUse{Keeps: l.keeps, Clears: l.clears, Tolerates: l.tolerates || l.count == 0}
			}
		}
		found.Numbered = h.Edition >= serialEdition && isNumbered(payload.to.scan)
		if h.Edition >= layersEdition {
			found.LongestCommand = longestCommand(payload.to.scan)
		}
		if h.Edition >= piecesEdition && !pjl.asksForCopies() {
			found.Runs = runsOf(found.Info, payload.to.scan)
		}
	}
	if err != nil {
		return none, Found{}, err
	}
	headSpaces.Put(space) // not after an error, when store may still be reading
	return stored, found, nil
}

// headSpaces hold the heads of small documents, which would otherwise be most of a submit's garbage.
var headSpaces = sync.Pool{New: func() any { return new([headSpace]byte) }}

const headSpace = 4 << 10

// finish describes a document of which count has seen all but the tail.
func (d detector) finish(format string, pjl header, count *Counter, tail []byte) (info Info, separable bool, err error) {
	if unwraps(format) {
		tail = tail[:len(tail)-trailerLen(tail)]
	}
	_, _ = count.Write(tail)
	info = infoOf(format, count)
	if s, ok := count.scan.(*qlScanner); ok {
		return d.finishQL(info, s)
	}
	switch {
	case format == Text && (d.wide || count.scan.broken()), languages[format] != "" && (pjl.asksForCopies() || pjl.size > len(pjl.preamble) && !pjl.exits):
		info.Pages, info.Units = 0, 1
	case format == Text && !d.allText && isReceipt(d.escapeLanguage(tail)): // the only command of a long receipt may be the cut
		info = Info{Format: d.escapeLanguage(tail), Units: 1}
		err = d.check(info.Format)
	case isStar(format) && !d.raw && d.hasESCPOS(count.scan): // despite its declared type, or its beginning
		info, err = Info{Format: ESCPOS, Units: 1}, d.check(ESCPOS)
	case format == Text:
		separable = count.units < MaxUnits
	case format == PDF && pjl.size > 0 && count.scan.(*whole).count.(*pdfCounter).headers > 1: // only one of them would print
		err = unreadable("its PJL contains several PDFs; send each as a job of its own; %s", rawRemedy)
	case format == PostScript && d.raw, pjl.preamble != nil && !unwraps(format): // each page would get a copy of what precedes the first
		info.Units = 1
	default:
		separable = info.Pages == info.Units && slices.Contains([]string{ZPL, PostScript, PWG, URF}, format)
	}
	return info, separable, err
}

// openPrintCommand is the end of a document in EPL or TSPL whose last print command has no line end.
var openPrintCommand = texts.LazyRegexp(`[\r\n] *P(?:RINT +)?\d+(?:, *\d+)? *$`)

// isFigure reports whether a document is Encapsulated PostScript, which is made to be placed on the page of another.
func isFigure(head []byte) bool {
	return bytes.HasPrefix(head, []byte("%!PS-Adobe-")) && bytes.Contains(head[:min(len(head), 24)], []byte(" EPSF"))
}

// noteFlaws notes what will not come out of a document that begins with head and ends with tail.
func (f *Found) noteFlaws(s scanner, head, tail []byte) {
	switch f.Format {
	case PostScript:
		f.Unfinished = isFigure(head) && !bytes.Contains(head, []byte("showpage")) && !bytes.Contains(tail, []byte("showpage"))
	case PDF:
		f.Portfolio = s.(*whole).count.(*pdfCounter).portfolio
	case ZPL:
		f.Unfinished = s.(*labelScanner).unfinished()
	}
	if w, ok := s.(*whole); ok && isReceipt(f.Format) {
		c, ok := w.count.(*receiptCounter)
		f.Unfinished = ok && c.InImage()
	}
	if lineSyntaxes[f.Format] != nil {
		f.Unfinished = openPrintCommand().Match(tail[max(0, len(tail)-64):])
		if c, ok := s.(*whole).count.(*lineCounter); ok {
			inText := !c.unknown && bytes.Count(c.line, []byte{'"'})%2 == 1
			c.endLine()
			f.Unfinished = f.Unfinished || inText || c.skip > 0 || c.storing
		}
	}
}

// declaredFormat returns the format that a media type names, or "". curl sends a form's type unless it is told another.
func declaredFormat(mediaType string) string {
	format := Canonical(mediaType)
	if format == OctetStream || format == "application/x-www-form-urlencoded" || len(format) > 255 || !strings.Contains(format, "/") ||
		strings.ContainsFunc(format, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return ""
	}
	return format
}

func unreadable(cause string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrUnreadable, fmt.Sprintf(cause, args...))
}
