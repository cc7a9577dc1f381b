package escpos

import "strings"

// maxPending limits how much of a command is kept to learn its length. Only a set of logos comes near it.
const maxPending = 1 << 20

// A Follower is a Scanner, or its equivalent for another receipt language.
type Follower interface {
	Write([]byte) (int, error)
	Known() bool
	InImage() bool
	Lines() int
	Cuts() int
	Receipts() int
	Rise() int
	Missing() int64
	Longest() int64
	Finish() (rest []byte, spoiled bool)
}

// A Scanner follows the commands of a document that is written to it. The zero Scanner is at the beginning.
type Scanner struct {
	pending []byte // the beginning of a command whose length or effect is not known yet
	skip    int64  // bytes of the current command that are still to come
	longest int64
	unknown bool
	image   bool // the current command is a raster image
	cuts    int  // that had content before them
	inked   bool // since the last cut
	lines   int
	inLine  bool // text waits for the end of its line

	size       int64 // of all data so far
	last       lastPrint
	deselected bool // ESC = has turned the printer off
	oddCuts    bool // the printer may cut more or less often than the field cuts says
}

// Write never fails.
func (s *Scanner) Write(p []byte) (int, error) {
	size := len(p)
	s.size += int64(size)
	if len(s.pending) > 0 {
		p, s.pending = append(s.pending, p...), nil
	}
	for len(p) > 0 {
		switch {
		case s.skip > 0:
			n := min(s.skip, int64(len(p)))
			s.skip, p = s.skip-n, p[n:]
		case s.deselected && !strings.HasPrefix(Select, string(p[:min(len(p), 2)])):
			p = p[1:]
		case p[0] >= ' ' || strings.IndexByte(Prefixes, p[0]) < 0:
			s.last.character(p[0], s.size-int64(len(p))+1)
			if p[0] == '\n' {
				s.lines++
			}
			s.inLine = p[0] > ' ' || s.inLine && p[0] != '\n' && p[0] != '\f'
			s.inked, p = s.inked || p[0] > ' ', p[1:]
		case s.begin(p):
		case len(p) > maxPending:
			s.unknown, p = true, nil
		default:
			s.pending, p = append(s.pending, p...), nil
		}
	}
	return size, nil
}

// measure returns the length of the command with which p begins, and whether that is a known one. short reports that the length
// depends on bytes beyond p. They are then read as zeros.
func measure(p []byte) (n int64, known, short bool) {
	n, known = Length(func(at int64) int64 {
		if at < int64(len(p)) {
			return int64(p[at])
		}
		short = true
		return 0
	})
	return n, known, short
}

// begin takes the command with which p begins, and reports whether p has enough of it.
func (s *Scanner) begin(p []byte) bool {
	const header = 9 // up to the function of GS 8 L
	n, known, short := measure(p)
	if short || int64(len(p)) < min(n, header) {
		return false
	}
	s.skip = n
	s.longest = max(s.longest, n)
	s.unknown = s.unknown || !known
	c := string(p[:min(n, header)])
	s.image = isRaster(c)
	unprinted := s.last.buffered || s.last.pageMode // content that a later feed may print
	s.last.command(c, s.size-int64(len(p))+n)
	switch c[:2] {
	case "\x1b=": // after an unknown command, these bytes may be part of an image
		s.deselected = c[2]&1 == 0 && !s.unknown
	case "\x1dV", "\x1bi", "\x1bm":
		if s.inked {
			s.cuts++
		}
		postponed := strings.HasPrefix(c, "\x1dVa") || strings.HasPrefix(c, "\x1dVb") // it cuts when later paper has passed
		s.oddCuts = s.oddCuts || !s.inked || s.inLine || unprinted || postponed
		s.inked, s.inLine = false, false
	case "\x1bd", "\x1be", "\x1bJ", "\x1bK", "\x1b\f", "\x1b@":
		s.inLine, s.lines = false, s.lines+1
	case "\x1d:", "\x1d^": // a macro may print and cut any number of times
		s.unknown = true
	default:
		s.inked = s.inked || prints(c)
		s.oddCuts = s.oddCuts || mayCut(c)
	}
	return true
}

// prints reports whether the command that begins with c prints an image, a code or a test page.
func prints(c string) bool {
	is := func(name string, at int, functions string) bool {
		return strings.HasPrefix(c, name) && at < len(c) && strings.IndexByte(functions, c[at]) >= 0
	}
	const graphics = "\x022EU" // from the print buffer, from NV memory, and downloaded ones
	return is("\x1d", 1, "vQk/c") || is("\x1b", 1, "*") || is("\x1c", 1, "p") || is("\x1d(", 2, "AQ") ||
		is("\x1d(k", 6, "Q") || is("\x1d(L", 6, graphics) || is("\x1d8L", 8, graphics)
}

// mayCut reports whether c begins a test page, a setup command that can restart the printer, or a command that controls the cutter.
func mayCut(c string) bool {
	return strings.HasPrefix(c, "\x1d(") && strings.IndexByte("AEV", c[2]) >= 0
}

// isRaster reports whether c begins GS v 0, or the function of GS ( L or GS 8 L that takes a raster image.
func isRaster(c string) bool {
	is := func(name string, at int) bool {
		return strings.HasPrefix(c, name) && at < len(c) && strings.HasPrefix(c[at:], "0p")
	}
	return is("\x1d(L", 5) || is("\x1d8L", 7) || len(c) > 3 && c[:3] == "\x1dv0" && c[3]&^'3' == 0
}

// InImage reports whether the data ends inside a raster image. Its header is too long to be a misread unknown command.
func (s *Scanner) InImage() bool { return s.image && s.skip > 0 }

// Known reports whether all commands were understood. If not, the other results are guesses.
func (s *Scanner) Known() bool { return !s.unknown }

// Tail returns how many bytes follow the last command that prints, feeds or cuts. AskProcessed belongs before them.
// ok is false if no such place is known for certain.
func (s *Scanner) Tail() (n int64, ok bool) {
	return s.size - s.last.end, s.last.end > 0 && !s.last.buffered && !s.unknown && s.Missing() == 0
}

// Cuts returns the number of cuts with content before them.
func (s *Scanner) Cuts() int { return s.cuts }

// Receipts returns Cuts, and one more if there is content after the last cut.
func (s *Scanner) Receipts() int {
	if s.inked {
		return s.cuts + 1
	}
	return s.cuts
}

// Rise returns by how much the document raises the printer's count of cuts. It returns 0 unless that count shows that all of the
// document has printed: every command must be known, and only blank feeds may follow the last cut.
func (s *Scanner) Rise() int {
	if _, ok := s.Tail(); !ok || s.oddCuts || s.inked {
		return 0
	}
	return s.cuts
}

// Lines returns about how many lines the document prints.
func (s *Scanner) Lines() int { return s.lines }

// Longest returns the size of the longest command so far.
func (s *Scanner) Longest() int64 { return s.longest }

// Missing returns how many zeros would complete the last command.
func (s *Scanner) Missing() int64 {
	if len(s.pending) == 0 {
		return s.skip
	}
	n, _, _ := measure(s.pending)
	return max(n-int64(len(s.pending)), 1)
}

// Finish returns what must follow a document that ends inside a command: the Missing bytes, which the caller has to limit, and a
// cut if the receipt has lost its own. A last line of text gets the line feed without which it would not print. It returns nothing
// for any other document.
func (s *Scanner) Finish() (rest []byte, torn bool) {
	if rest = make([]byte, s.Missing()); len(rest) == 0 && s.inLine && !s.unknown {
		s.inLine = false
		return []byte{'\n'}, false
	} else if len(rest) == 0 {
		return nil, false
	}
	if string(s.pending) == "\x1b=" { // 0 would make the printer ignore all further data
		rest[0] = 1
	}
	_, _ = s.Write(rest)
	if s.inked {
		return append(rest, "\n"+Cut...), true // a printer cuts only at the beginning of a line
	}
	return rest, false
}
