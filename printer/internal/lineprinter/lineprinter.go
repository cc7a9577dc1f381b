// Package lineprinter reads plain text as a line printer does. It decodes the charset, and carries out control characters,
// escape sequences and ASA carriage control. What remains are characters with a style, tabs, line feeds and form feeds.
//
// It holds one line at a time, of at most 64 KiB. Its output decides where pages break, so a change to it needs a new
// edition of the layout (see text.Paper).
package lineprinter

import (
	"bufio"
	"bytes"
	"io"
	"strings"
	"unicode/utf8"

	"printq/internal/texts/charset"
)

// Options say how a text is to be read.
type Options struct {
	// Charset is the canonical name of the declared charset. A byte order mark overrides it. If it is empty, the text is UTF-8.
	Charset string
	// ASA says that the first character of each line moves the paper, as in Fortran.
	ASA bool
}

// A Style is how characters are printed.
type Style struct {
	Bold, Underline bool
	// Over is printed on top of each character. 0: nothing.
	Over rune
}

// maxColumns is the width of the widest line that a [Summary] tells apart from wider ones.
const maxColumns = 1000

// A Summary describes a text that has been read.
type Summary struct {
	// Charset is the one in which the text was read.
	Charset string
	// Invalid are the bytes that mean nothing in Charset. They are printed as U+FFFD.
	Invalid Count
	// BadASA are the lines that begin with something other than a supported carriage control character.
	BadASA Count
	// Collisions are the CRs that start a new line only because different characters would overprint each other.
	Collisions Count
	// Skipped counts the printer commands that were not carried out.
	Skipped int
	// Condensed says that the text asks for more than 10 characters per inch.
	Condensed bool
	// Columns is the width of the widest line. Rows is the most lines between two form feeds, up to the last printed one.
	Columns, Rows int
	// Paged says that a form feed stands between two printed lines.
	Paged bool

	widths [maxColumns + 2]int // the number of lines of each width
}

// Wider returns the number of lines with more than so many columns.
func (s *Summary) Wider(columns int) (lines int) {
	for _, n := range s.widths[min(columns, maxColumns)+1:] {
		lines += n
	}
	return lines
}

// A Count says how often something was found, and in which line first.
type Count struct{ N, Line int }

func (c *Count) add(line int) {
	if c.N++; c.N == 1 {
		c.Line = line
	}
}

// Print reads a text, and calls put with one piece of its output after another. Its errors are those of r.
func Print(r io.ReaderAt, size int64, o Options, put func(string, Style)) (*Summary, error) {
	s := &Summary{}
	head, err := io.ReadAll(io.NewSectionReader(r, 0, min(size, charset.HeadLen)))
	if err != nil {
		return nil, err
	}
	s.Charset = charset.Of(head, o.Charset)
	in := input{r, size, s.Charset}
	ends := "\n\f\u0085\u2028\u2029"
	if !hasLineFeed(in.open(&Summary{})) {
		ends += "\r"
	}
	c := carriage{summary: s, put: put, asa: o.ASA, line: 1}
	lines := bufio.NewScanner(in.open(s))
	lines.Buffer(nil, 2*maxLine)
	lines.Split(splitAfter(ends))
	for lines.Scan() {
		line := strings.TrimRight(lines.Text(), ends)
		end := string(lines.Bytes()[len(line):])
		if sign := currencySigns[s.Charset]; sign != "" {
			line = strings.ReplaceAll(line, `\`, sign)
		}
		c.print(line, end)
	}
	if c.open {
		c.endRow("")
	}
	return s, lines.Err()
}

// currencySigns are what fonts show for the byte of the backslash in some charsets.
var currencySigns = map[string]string{"shift_jis": "¥", "euc-kr": "₩"}

// An input is a text that can be read several times.
type input struct {
	r       io.ReaderAt
	size    int64
	charset string
}

// open returns the text in UTF-8, with its commands replaced as a [filter] does. The parameters of commands are bytes, so most
// charsets are decoded after the commands are gone.
func (in input) open(s *Summary) io.Reader {
	r, decoder := io.NewSectionReader(in.r, 0, in.size), charset.Decoder(in.charset)
	if charset.ExtendsASCII(in.charset) {
		return decoder.Reader(&filter{in: bufio.NewReader(r), summary: s})
	}
	return &filter{in: bufio.NewReader(decoder.Reader(r)), summary: s}
}

// hasLineFeed leaves errors to whoever reads the text next.
func hasLineFeed(r io.Reader) bool {
	for in := bufio.NewReader(r); ; {
		if c, _, err := in.ReadRune(); err != nil || c == '\n' || c == '\u0085' {
			return err != io.EOF
		}
	}
}

// maxLine is the length of the longest line in bytes. What follows becomes another one.
const maxLine = 64 << 10

// splitAfter splits a text after each of the given characters.
func splitAfter(ends string) bufio.SplitFunc {
	isEnd := func(r rune) bool { return (r < ' ' || r > '~') && strings.ContainsRune(ends, r) }
	return func(data []byte, atEOF bool) (int, []byte, error) {
		n := min(len(data), maxLine)
		if i := bytes.IndexFunc(data[:n], isEnd); i >= 0 {
			_, size := utf8.DecodeRune(data[i:])
			return i + size, data[:i+size], nil
		}
		if n == 0 || n == len(data) && !atEOF {
			return 0, nil, nil
		}
		for n < len(data) && n > maxLine-utf8.UTFMax && !utf8.RuneStart(data[n]) {
			n--
		}
		return n, data[:n], nil
	}
}
