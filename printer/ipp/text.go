package ipp

import (
	"bufio"
	"bytes"
	"io"
	"strings"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/ending"
	"printq/printer/internal/setting"
)

// maxConverted limits the texts that are converted in memory, so that their size is known.
const maxConverted = 1 << 20

// lookAhead is how far a text is searched for LF before CR counts as its line end.
const lookAhead = 64 << 10

// needsCRLF implements device.Choices.NeedsCRLF. CUPS and printq lay text out themselves. A raw CUPS queue does not, but the formats
// that it lists say nothing about its printer, so rendering could print garbage.
func (c *capabilities) needsCRLF() bool {
	product, _, _ := strings.Cut(c.text("printer-make-and-model"), " - ")
	return !c.isCUPS() && product != "printq"
}

// prepare turns a document into what the printer gets. A text that cannot be rendered gets the line ends of RFC 2046 §4.1.1.
func (c *capabilities) prepare(body *documentBody, j device.Job) (err error) {
	isText := document.Canonical(j.Format) == document.Text && !setting.Raw(j.Options)
	if isText && c.needsCRLF() && c.language().format == "" {
		body.Reader, body.size, err = withCRLF(body.Reader, body.size)
	} else {
		body.Reader, body.size, err = ending.Document(body.Reader, body.size, j.Format)
	}
	return err
}

// withCRLF converts the line ends of a text to CR LF. It also returns the new size, or -1 if that is unknown.
func withCRLF(text io.Reader, size int64) (io.Reader, int64, error) {
	r := &crlfReader{text: bufio.NewReaderSize(text, lookAhead)}
	if size < 0 || size > maxConverted {
		return r, -1, nil
	}
	all, err := io.ReadAll(r)
	return bytes.NewReader(all), int64(len(all)), err
}

type crlfReader struct {
	text     *bufio.Reader
	previous byte
	binary   bool // a printer command or UTF-16 has begun, in which the byte LF may be data
	lineEnd  byte // LF, or CR in a text without LF; 0: not known yet
}

func (r *crlfReader) Read(p []byte) (int, error) {
	for n := range p {
		if feed, err := r.lacksLF(); err != nil {
			return n, err
		} else if feed {
			p[n], r.previous = '\n', '\n'
			continue
		}
		b, err := r.text.ReadByte()
		if err != nil {
			return n, err
		}
		r.binary = r.binary || b == 0 || b == 0x1b || b == 0xff
		if b == '\n' && r.previous != '\r' && !r.binary {
			_ = r.text.UnreadByte() // cannot fail after ReadByte
			b = '\r'
		}
		p[n], r.previous = b, b
	}
	return len(p), nil
}

// lacksLF reports whether the previous byte is a CR that ends a line by itself. In a text with LF, it overprints the line instead.
func (r *crlfReader) lacksLF() (bool, error) {
	if r.previous != '\r' || r.binary || r.lineEnd == '\n' {
		return false, nil
	}
	next, err := r.text.Peek(1)
	if r.lineEnd == 0 {
		if err == nil && next[0] != '\n' {
			next, err = r.text.Peek(lookAhead)
		}
		r.lineEnd = '\r'
		if bytes.Contains(next, []byte("\n")) {
			r.lineEnd = '\n'
		}
	}
	if err != nil && err != io.EOF {
		return false, err
	}
	return r.lineEnd == '\r' && (len(next) == 0 || next[0] != '\n' && next[0] != '\f'), nil
}
