package star

import (
	"bytes"
	"strings"

	"printq/printer/codec/escpos"
)

// maxCommand limits the search for the byte that ends a command.
const maxCommand = 512

// A Scanner follows the commands of a document that is written to it. It implements escpos.Follower.
type Scanner struct {
	// RasterOnly is set by the caller for a printer that may ignore all content outside of raster mode.
	RasterOnly bool

	// Native and Foreign mean that the document has a command that only Star has, or only ESC/POS.
	Native, Foreign bool
	// HasRows and HasLines mean that it has content inside of raster mode, or outside.
	HasRows, HasLines bool
	// Discards means that it tells the printer to drop its rest after an error, and Clears that it resets the counter of ESC GS ETX.
	Discards, Clears bool

	pending          string // the beginning of a command
	skip             int64  // bytes of its data that are still to come
	longest          int64  // the size of the longest command
	unknown          bool
	counts           int  // how often the document raises the counter of ESC GS ETX
	raster, buffered bool // the printer is in raster mode, and has rows to print
	keepEnd, keepFF  bool // the end of a raster document or of its page does not cut
	inked, inLine    bool
	last             byte // the previous byte, if it was outside of a command
	suspect          bool // see SeemsForeign
	cuts, lines      int
	show             func(text string) // gets the content, with "" for an image; may be nil
}

// Write never fails.
func (s *Scanner) Write(p []byte) (int, error) {
	for i := 0; i < len(p); i++ {
		s.suspect, s.last = s.suspect || !s.Native && strings.IndexByte(foreignAfter(s.last), p[i]) >= 0, 0
		switch b := p[i]; {
		case s.skip > 0:
			n := min(s.skip, int64(len(p)-i))
			s.skip, i = s.skip-n, i+int(n)-1
		case s.pending != "", b == 0x1b, s.raster && (b == 'b' || b == 'k'):
			s.extend(s.pending + string(p[i:i+1]))
		case b == 0x10, b == 0x1d:
			s.Foreign = s.Foreign || !s.unknown
			s.unknown = true
			s.last = b
		case b == 0x1c:
			s.last = b
		case !s.raster && (b >= ' ' || b == '\n' || b == '\t'):
			if s.inLine = b != '\n'; !s.inLine {
				s.lines++
			}
			s.content(string(p[i:i+1]), b > ' ')
		}
	}
	return len(p), nil
}

// Next is like escpos.Next. It must get all parts of the document in their order.
func (s *Scanner) Next(p []byte) (size int, effect escpos.Effect) {
	s.unknown, s.inked = false, false
	for size == 0 || size < len(p) && (s.pending != "" || s.skip > 0) {
		n := int(min(max(s.skip, 1), int64(len(p)-size)))
		_, _ = s.Write(p[size : size+n])
		size += n
	}
	switch {
	case strings.IndexByte("\a\x19\x1a\x1c", p[0]) >= 0, bytes.HasPrefix(p, []byte("\x1b\a")), bytes.HasPrefix(p, []byte("\x1b*rD")):
		return size, escpos.Pulses
	case s.unknown:
		return size, escpos.Other
	case s.inked:
		return size, escpos.Prints
	}
	return size, escpos.Formats
}

// foreignAfter returns the bytes that make a common ESC/POS command of GS or FS.
func foreignAfter(b byte) string {
	switch b {
	case 0x1d:
		return "V!v(k"
	case 0x1c: // at a Star, it opens the drawer
		return ".&p"
	}
	return ""
}

// SeemsForeign is like Foreign, but also accepts weaker signs in a document that has none of Star's own commands.
func (s *Scanner) SeemsForeign() bool { return s.Foreign || s.suspect }

func (s *Scanner) content(text string, inks bool) {
	if inks {
		s.inked = true
		s.buffered = s.raster
		s.HasRows = s.HasRows || s.raster
		s.HasLines = s.HasLines || !s.raster
	}
	if s.show != nil {
		s.show(text)
	}
}

// extend takes a command as far as it has arrived.
func (s *Scanner) extend(c string) {
	switch c {
	case escGS, esc + "\x1e", esc + "*r", esc + "\x07", esc + "d2", Cut:
		s.Native = s.Native || !s.unknown
	case esc + "!", esc + "{", esc + "m", esc + "*\x00", esc + "*\x01", esc + "* ", esc + "*!", esc + "p", esc + "t": // Star has the last two only for Kanji
		s.suspect = s.suspect || !s.Native
	}
	switch f := formOf(c); {
	case f.size == 0, len(c) > maxCommand:
		s.pending, s.unknown = "", true
	case len(c) < f.size, !strings.HasSuffix(c[f.size:], f.end):
		s.pending = c
	default:
		s.pending, s.skip = "", f.dataSize(c)
		if f.image {
			s.content("", true)
		}
		s.longest = max(s.longest, int64(len(c))+s.skip)
		s.obey(c)
	}
}

func (s *Scanner) obey(c string) {
	name := c[:min(len(c), 4)]
	keeps := c[len(name):] == "1\x00" || c[len(name):] == "2\x00"
	switch {
	case c == enterRaster && !s.raster:
		s.raster = true
		s.keepEnd = false
		s.keepFF = false
		s.inLine = false
	case name == "\x1b*rE":
		s.keepEnd = keeps
	case name == "\x1b*rF":
		s.keepFF = keeps
	case c == quitRaster:
		s.endPage(s.buffered && !s.keepEnd)
		s.raster = false
	case c[:2] == "\x1b\x0c":
		s.endPage(c[2] == 0 && !s.keepFF || c[2] == 4 && !s.keepEnd)
	case c[:2] == "\x1bd":
		s.endPage(true)
	case name == endCounter+"\x01":
		s.counts++
	case name == endCounter+"\x02":
		s.Clears = true
	case name == endCounter+"\x03":
		s.Discards = true
	}
}

func (s *Scanner) endPage(cuts bool) {
	s.buffered, s.inLine = false, false
	if cuts {
		s.cuts, s.inked = s.Receipts(), false
	}
}

func (s *Scanner) Known() bool    { return !s.unknown }
func (s *Scanner) InImage() bool  { return s.skip > 0 && !s.unknown }
func (s *Scanner) Cuts() int      { return s.cuts }
func (s *Scanner) Lines() int     { return s.lines }
func (s *Scanner) Longest() int64 { return s.longest }
func (s *Scanner) Missing() int64 { rest, data := s.lacks(); return int64(len(rest)) + data }

func (s *Scanner) Receipts() int {
	if s.inked {
		return s.cuts + 1
	}
	return s.cuts
}

// MaxRise is the largest result of Rise. A driver leaves that much room in the counter before it knows the document.
const MaxRise = 4

// Rise returns by how much the printer's counter rises: by one for each ESC GS ETX 1 in the document, and by one for the query after
// the document. It returns 0 if that count would not show that the document has printed.
func (s *Scanner) Rise() int {
	rise := s.counts + 1
	mayCountMore := s.counts > 0 && s.unknown // an unknown command can hide further queries from the scanner
	if rise > MaxRise || mayCountMore || s.Clears || s.Discards {
		return 0
	}
	return rise
}

// lacks returns the parameters that complete the last command, and the size of the data that must follow them.
func (s *Scanner) lacks() (parameters []byte, data int64) {
	after := *s
	for after.pending != "" {
		next := "\x00"
		if f := formOf(after.pending); len(after.pending) >= f.size {
			next = f.end
		}
		parameters = append(parameters, next...)
		after.extend(after.pending + next)
	}
	return parameters, after.skip
}

// Finish returns what must follow the document so that all of it prints, and the printer reads commands again.
// spoiled reports that the receipt may lack a part. What ESC/POS has printed is cut off like a torn receipt.
func (s *Scanner) Finish() (rest []byte, spoiled bool) {
	rest, data := s.lacks()
	rest = append(rest, make([]byte, data)...)
	_, _ = s.Write(rest)
	torn, end := (len(rest) > 0 || s.SeemsForeign()) && s.inked, ""
	switch {
	case s.raster && torn && (s.keepEnd || !s.buffered): // leaving raster mode would not cut
		end = quitRaster + RasterCut
	case s.raster:
		end = quitRaster
	case torn && s.RasterOnly:
		end = RasterCut
	case torn:
		end = "\n" + Cut
	case s.inLine && !s.unknown:
		end = "\n"
	}
	return append(rest, end...), torn || s.Foreign || s.RasterOnly && s.HasLines
}

// ReceiptText is like escpos.ReceiptText, but treats barcodes as images.
func ReceiptText(document []byte, receipt int, imageMark string) (text []byte, receipts int) {
	var s Scanner
	s.show = func(content string) {
		if s.cuts == receipt-1 && content != "" {
			text = append(text, content...)
		} else if s.cuts == receipt-1 {
			text = append(bytes.TrimSuffix(bytes.TrimRight(text, "\n"), []byte("\n"+imageMark)), "\n"+imageMark+"\n"...)
		}
	}
	_, _ = s.Write(document)
	return bytes.Trim(text, "\n"), s.Receipts()
}
