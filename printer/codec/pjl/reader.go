package pjl

import (
	"bufio"
	"io"
	"strings"
)

// Limits of what is kept of a message. The rest is read and dropped.
const (
	maxLine  = 512
	maxLines = 128
)

// A Message is an answer or an unsolicited status: a line that begins with @PJL and the lines after it, up to a form
// feed ("Response Syntax", chapter 7).
type Message struct {
	// Head is the first line without "@PJL ", with single spaces between its words.
	Head  string
	Lines []string
}

// A Reader reads messages and drops what is between them.
type Reader struct {
	from *bufio.Reader
	// next is the head of the next message, if it was read before a form feed had ended the last one. Some models send
	// none.
	next string
}

// NewReader returns a Reader of what a printer sends.
func NewReader(from io.Reader) *Reader { return &Reader{from: bufio.NewReaderSize(from, maxLine)} }

const prefix = "@PJL "

// Next returns the next message. Its error is that of the underlying reader; an incomplete message is dropped.
func (r *Reader) Next() (Message, error) {
	m := Message{Head: r.next}
	r.next = ""
	for m.Head == "" {
		line, _, err := r.line()
		if err != nil {
			return Message{}, err
		}
		m.Head = head(line)
	}
	for !m.complete() {
		line, formFeed, err := r.line()
		if err != nil {
			return Message{}, err
		}
		if r.next = head(line); r.next != "" {
			return m, nil
		}
		if line != "" && len(m.Lines) < maxLines {
			m.Lines = append(m.Lines, line)
		}
		if formFeed {
			return m, nil
		}
	}
	return m, nil
}

// complete reports whether nothing more can belong to the message. Then Next does not wait for the form feed, which
// some models leave out.
func (m Message) complete() bool {
	last := ""
	if len(m.Lines) > 0 {
		last = m.Lines[len(m.Lines)-1]
	}
	switch {
	case strings.HasPrefix(m.Head, "ECHO "):
		return true
	case m.Head == "USTATUS PAGE", m.Head == "INFO PAGECOUNT":
		return last != ""
	case m.Head == "INFO STATUS", m.Head == "USTATUS DEVICE":
		return strings.HasPrefix(last, "ONLINE")
	}
	return last == "?" || last == `"?"`
}

// head returns what follows @PJL in a line, or the empty string. Garbage may stand before it, such as the rest of an
// answer to another host.
func head(line string) string {
	at := strings.LastIndex(line, prefix)
	if at < 0 {
		return ""
	}
	return strings.Join(strings.Fields(line[at+len(prefix):]), " ")
}

// line reads up to a line feed or form feed. It keeps the end of a line that is too long, because a head may follow the
// garbage.
func (r *Reader) line() (text string, formFeed bool, err error) {
	var kept []byte
	for {
		b, err := r.from.ReadByte()
		if err != nil {
			return "", false, err
		}
		if b == '\n' || b == '\f' {
			return strings.TrimSpace(string(kept)), b == '\f', nil
		}
		if len(kept) == 2*maxLine {
			kept = kept[:copy(kept, kept[maxLine:])]
		}
		kept = append(kept, b)
	}
}
