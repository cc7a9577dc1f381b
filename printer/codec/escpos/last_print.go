package escpos

import "strings"

// A lastPrint finds the last command of a document that prints, feeds or cuts. Its methods take the offset at which their data ends.
type lastPrint struct {
	end      int64 // of that command; 0: there is none, or no query can follow it
	buffered bool  // later content waits for a print command
	pageMode bool  // after ESC L, only FF and ESC FF print
	shared   bool  // ESC = has selected a customer display, which would show a query as text
}

func (l *lastPrint) character(b byte, end int64) {
	if b == '\n' && !l.pageMode || b == '\f' && l.pageMode {
		l.pageMode = false
		l.printed(end)
	}
	l.buffered = l.buffered || b > ' '
}

// command takes the beginning of a command.
func (l *lastPrint) command(c string, end int64) {
	switch c[:2] {
	case "\x1b=":
		l.shared = c != Select
	case "\x1bL", "\x1bS", Reset:
		l.pageMode = c == "\x1bL"
	case "\x1dV", "\x1bi", "\x1bm":
		l.printed(end)
	case "\x1bd", "\x1be", "\x1bJ", "\x1bK":
		if !l.pageMode && (l.buffered || c[2] > 0) {
			l.printed(end)
		}
	case "\x1b\f":
		if l.pageMode {
			l.printed(end)
		}
	case "\x1b*", "\x1dc": // they are part of a line
		l.buffered = true
	default:
		switch {
		case strings.HasPrefix(c, "\x1d(H"): // the answer to the document's own query may replace an earlier one
			l.end = 0
		case !prints(c):
		case l.pageMode, l.buffered:
			l.buffered = true
		default:
			l.printed(end)
		}
	}
}

func (l *lastPrint) printed(end int64) {
	l.end, l.buffered = end, false
	if l.shared {
		l.end = 0
	}
}
