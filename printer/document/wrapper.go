package document

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/codec/pjl"
)

const (
	// window is how much of a document, after its PJL header, decides its format.
	window = 64 << 10
	// maxHeader and maxTrailer limit the PJL before and after a document.
	maxHeader  = 1 << 20
	maxTrailer = 4 << 10
	// maxSettings limits the variables that a header sets. Drivers set up to about 200.
	maxSettings = 1024
	// maxJunk is how much may precede a PDF, such as an HTTP header or a script's warnings.
	maxJunk = 8 << 10
)

// A Setting is a variable that a PJL header sets. Name and Value are in upper case.
type Setting struct{ Name, Value string }

// A header is the PJL before a document.
type header struct {
	size     int    // 0: there is none
	language string // that it enters, in upper case
	exits    bool   // it has an exit sequence, which a text about PJL does not
	settings []Setting
	preamble []byte // with which the document begins; it is part of size
}

// readHead reads the PJL header of a document and the window after it.
func readHead(edition uint32, r io.Reader, space []byte) (head []byte, h header, err error) {
	buffer := bytes.NewBuffer(space[:0])
	for err == nil && buffer.Len() < h.size+window && h.size <= maxHeader {
		_, err = io.CopyN(buffer, r, window)
		h = parseHeaderEdition(edition, buffer.Bytes())
	}
	if err == io.EOF {
		err = nil
	}
	return buffer.Bytes(), h, err
}

// pjlPadding may stand between commands. Some drivers begin with thousands of NULs.
const pjlPadding = "\x00\x04 \t\r\n"

func parseHeader(head []byte) (h header) {
	for rest := bytes.TrimPrefix(head, []byte(pclReset)); h.language == ""; h.size = len(head) - len(rest) {
		var exit bool
		if rest, exit = bytes.CutPrefix(bytes.TrimLeft(rest, pjlPadding), []byte(pjl.UEL)); exit {
			h.exits = true
			continue
		}
		if !hasPrefix(rest, pjl.Prefix) {
			break
		}
		var line []byte
		line, rest, _ = bytes.Cut(rest, []byte("\n"))
		switch c, _ := pjl.ParseCommand(string(line)); c.Name {
		case "ENTER":
			h.language = strings.ToUpper(c.Value("LANGUAGE"))
		case "SET":
			for name, value := range c.Options {
				if len(h.settings) <= maxSettings {
					h.settings = append(h.settings, Setting{name, strings.ToUpper(value)})
				}
			}
		}
	}
	return h
}

func (h header) asksForCopies() bool {
	return h.preamble != nil && ticketCopies().Match(h.preamble) || slices.ContainsFunc(h.settings, func(s Setting) bool {
		return (s.Name == "COPIES" || s.Name == "QTY") && strings.TrimLeft(s.Value, "0") != "1"
	})
}

// unwraps reports whether printq takes a document of this format out of its PJL, because it may have to render it.
func unwraps(format string) bool {
	return slices.Contains([]string{PDF, JPEG, PNG, GIF, TIFF, PWG, URF}, format)
}

// pdfBeginning is a PDF up to its first object, which a text that mentions PDF does not have.
var pdfBeginning = texts.LazyRegexp(`%PDF-\d\.\d[^\r\n]{0,32}[\r\n]\s*(?:%[^\r\n]*\s+)*\d+\s+\d+\s+obj`)

// headerlessPDF is a PDF that has only comments before its first object.
var headerlessPDF = texts.LazyRegexp(`^\s*(?:%[^\r\n]*\s+)*\d+\s+\d+\s+obj\s*<<`)

// pdfStart returns where a PDF begins in head, or -1.
func pdfStart(head []byte) int {
	if !bytes.Contains(head, []byte("%PDF")) {
		return -1
	}
	if at := pdfBeginning().FindIndex(head[:min(len(head), maxJunk+SniffLen)]); at != nil {
		return at[0]
	}
	return -1
}

// payloadStart returns where a document that is unwrapped begins.
func payloadStart(format string, head []byte, h header) int {
	if format != PDF || hasPrefix(head[h.size:], "%PDF-") {
		return h.size
	}
	return h.size + max(pdfStart(head[h.size:]), 0)
}

// trailerLen returns the length of the PJL with which tail ends.
func trailerLen(tail []byte) int {
	for {
		at := bytes.Index(tail, []byte(pjl.UEL))
		if at < 0 {
			return 0
		}
		trailer := tail[at:]
		tail = bytes.TrimPrefix(trailer[parseHeader(trailer).size:], []byte(pclReset))
		if len(bytes.TrimLeft(tail, pjlPadding)) == 0 {
			return len(trailer)
		}
	}
}

// Payload returns the part of a PDF, an image or a raster that is the document proper: without the PJL around it, and without
// junk before a PDF. For other formats it returns all of doc. It does not apply to jobs of edition 0.
//
// With framed, the device gets PJL before the document. From edition 2 on, a document in a printer's language then loses its
// driver's preamble.
func Payload(edition uint32, format string, framed bool, doc io.ReaderAt, size int64) (Section, error) {
	if format = Canonical(format); !unwraps(format) && (edition < 2 || !dropsPreamble(format, framed)) {
		return Section{Len: size}, nil
	}
	head, h, err := readHead(edition, io.NewSectionReader(doc, 0, size), nil)
	if err != nil {
		return Section{}, fmt.Errorf("read the document's header: %w", err)
	}
	if n := int64(len(h.preamble)); !unwraps(format) {
		return Section{n, size - n}, nil
	}
	start := int64(payloadStart(format, head, h))
	if h.size == 0 {
		return Section{start, size - start}, nil
	}
	tail := make([]byte, min(maxTrailer, size-start))
	if n, err := doc.ReadAt(tail, size-int64(len(tail))); n < len(tail) {
		return Section{}, fmt.Errorf("read the document's trailer: %w", err)
	}
	return Section{start, size - start - int64(trailerLen(tail))}, nil
}

// A trimmer passes on what is written to it, except for the first skip bytes and the last hold bytes.
type trimmer struct {
	to         *Counter
	skip, hold int
	tail       []byte // what is held back
}

func (t *trimmer) Write(p []byte) (int, error) {
	n, skipped := len(p), min(len(p), t.skip)
	t.skip, p = t.skip-skipped, p[skipped:]
	excess := max(len(t.tail)+len(p)-t.hold, 0)
	old := min(excess, len(t.tail))
	_, _ = t.to.Write(t.tail[:old])
	_, _ = t.to.Write(p[:excess-old])
	t.tail = append(t.tail[old:], p[excess-old:]...)
	return n, nil
}

func hasPrefix(p []byte, prefix string) bool { return bytes.HasPrefix(p, []byte(prefix)) }
