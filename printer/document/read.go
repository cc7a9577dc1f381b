package document

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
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
	// Speaks are the formats that the device reads natively; nil: not known.
	Speaks []string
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
}

// Read is like [Receive], but also uses what the sender declared and what the device speaks. store gets the bytes of body
// unchanged. Read returns [ErrUnreadable] for a document that must not be sent to the device, mostly without calling store.
func Read[S any](body io.Reader, h Hints, store func(io.Reader) (S, error)) (S, Found, error) {
	declared := declaredFormat(h.Declared)
	if h.Edition == 0 {
		stored, info, err := Receive(body, declared, store)
		return stored, Found{Info: info, Original: info.Format}, err
	}
	var none S
	source := &stickyReader{r: body}
	head, pjl, err := readHead(source)
	if err != nil {
		return none, Found{}, &ReadError{err}
	}
	d := newDetector(h)
	format, err := d.format(head, pjl)
	if err != nil {
		return none, Found{}, err
	}
	found := Found{Original: declared}
	if declared == "" {
		found.Original = Sniff(head)
	}
	payload := &trimmer{to: &Counter{scan: newScanner(h.Edition, format)}}
	if unwraps(format) {
		found.Settings, payload.skip = pjl.settings, payloadStart(format, head, pjl)
	}
	wrapped, longText := unwraps(format) && pjl.size > 0, format == Text && source.err == nil
	if wrapped || longText {
		payload.hold = maxTrailer
	}
	stored, err := store(io.TeeReader(io.MultiReader(bytes.NewReader(head), source), payload))
	if err = cmp.Or(source.failure(), err); err != nil {
		return none, Found{}, err
	}
	if wrapped {
		payload.tail = payload.tail[:len(payload.tail)-trailerLen(payload.tail)]
	}
	_, _ = payload.to.Write(payload.tail)
	found.Info = infoOf(format, payload.to)
	switch {
	case format == Text && (d.wide || MarkedUTF16(head)), !wrapped && pjl.asksForCopies():
		found.Pages, found.Units = 0, 1
	case longText && d.escapeLanguage(payload.tail) == ESCPOS: // the only command of a receipt may be the cut
		found.Info, err = Info{Format: ESCPOS, Units: 1}, d.check(ESCPOS)
	case d.raw && format == PostScript: // each page would get a copy of the prolog
		found.Units = 1
	case format == Text:
		found.Separable = payload.to.units < MaxUnits
	default:
		found.Separable = found.Pages == found.Units && slices.Contains([]string{ZPL, PostScript, PWG, URF}, format)
	}
	if err != nil {
		return none, Found{}, err
	}
	return stored, found, nil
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
