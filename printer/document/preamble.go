package document

import (
	"bytes"
	"slices"

	"printq/internal/texts"
	"printq/printer/codec/pjl"
)

// A preamble is what some drivers put before their PJL, for the printers of one maker. Any other printer takes it for text, and so
// does one that has already been sent PJL.

// maxPreamble is the length of the longest preamble.
const maxPreamble = 32 << 10

// preambles are told by how they begin and end.
var preambles = [...]struct{ begins, ends string }{
	{"<", ">"},               // a job ticket in XML, such as Xerox's XPIF
	{"%XRXbegin", "XRXend"},  // Xerox's older ticket
	{"!R!", "EXIT;"},         // Kyocera's PRESCRIBE
	{"\x1b\x01@EJL", "@EJL"}, // Epson's job language
}

// preambleLen returns the length of the preamble with which head begins, or 0. PJL, PostScript or a PDF follows it.
func preambleLen(head []byte) int {
	head = head[:min(len(head), maxPreamble+len(pjl.UEL))]
	rest := bytes.TrimLeft(bytes.TrimPrefix(head, []byte(utf8Mark)), pjlPadding)
	for _, p := range preambles {
		if !hasPrefix(rest, p.begins) {
			continue
		}
		end := len(rest)
		for _, next := range []string{pjl.UEL, "%!PS-Adobe-", "%PDF-1.", "%PDF-2."} {
			if at := bytes.Index(rest[:end], []byte(next)); at >= 0 {
				end = at
			}
		}
		// A web page may quote PostScript or a PDF, but not with an exit sequence.
		if end < len(rest) && bytes.HasSuffix(bytes.TrimRight(rest[:end], pjlPadding), []byte(p.ends)) &&
			(rest[end] == esc || p.begins != "<" || bytes.Contains(rest[:end], []byte("</xpif>"))) {
			return len(head) - len(rest) + end
		}
	}
	return 0
}

// parseHeaderEdition is like parseHeader. From edition 2 on, the header may contain a preamble.
func parseHeaderEdition(edition uint32, head []byte) header {
	before := parseHeader(head)
	if edition < 2 || before.language != "" {
		return before
	}
	n := preambleLen(head[before.size:])
	if n == 0 {
		return before
	}
	h := parseHeader(head[before.size+n:])
	h.size += before.size + n
	if len(head) < window && len(bytes.TrimLeft(head[h.size:], pjlPadding)) == 0 { // it is the document, and PJL ends it
		return before
	}
	h.exits, h.settings = h.exits || before.exits, slices.Concat(before.settings, h.settings)
	if before.size == 0 {
		h.preamble = head[:n]
	}
	return h
}

// dropsPreamble reports whether a device does not get the preamble of a document. With framed, it gets PJL first.
func dropsPreamble(format string, framed bool) bool {
	return unwraps(format) || framed && slices.Contains([]string{PostScript, PCL, PCLXL, OctetStream}, format)
}

// HasPreamble reports whether a document of that edition begins with a driver's preamble, before which nothing must be put.
func HasPreamble(edition uint32, head []byte) bool { return edition >= 2 && preambleLen(head) > 0 }

var (
	ticketCopies = texts.LazyRegexp(`(?:<copies\b[^>]*>|%XRXcopyCount:)\s*0*(?:[2-9]|[1-9]\d)`)
	// ticketWaits matches a PIN, or a time other than no-hold.
	ticketWaits = texts.LazyRegexp(`<job-password[\s>]|<job-hold-until[^>]*>\s*(?:night|[^n\s<])`)
)
