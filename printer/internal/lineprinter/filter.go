package lineprinter

import (
	"bufio"
	"bytes"
	"regexp"
	"strings"
)

// A filter removes printer commands from a text. The only control characters that it returns are BS, HT, LF, FF, CR and the
// switches below.
type filter struct {
	in      *bufio.Reader
	summary *Summary
	pending string // the rest of what stands for the last command
	err     error
}

// Switches stand for the commands that change the style.
const (
	boldOn       = "\x01"
	boldOff      = "\x02"
	underlineOn  = "\x03"
	underlineOff = "\x04"
	plain        = boldOff + underlineOff
)

const (
	shiftOut = 0x0e // double width
	shiftIn  = 0x0f // condensed
	escape   = 0x1b
	group    = 0x1d // begins commands of ESC/POS
	del      = 0x7f
)

// maxCommand is the length of the longest command, without the data of images and fonts.
const maxCommand = 256

func (f *filter) Read(p []byte) (n int, err error) {
	for n < len(p) && f.err == nil {
		if f.pending != "" {
			p[n], f.pending = f.pending[0], f.pending[1:]
			n++
			continue
		}
		var b byte
		switch b, f.err = f.in.ReadByte(); {
		case b == '\v':
			f.pending = "\n"
		case b >= ' ' && b != del, '\b' <= b && b <= '\r':
			p[n] = b
			n++
		case b == shiftIn:
			f.summary.Condensed = true
		case b == shiftOut, b == group:
			f.summary.Skipped++
		case b == escape:
			next, _ := f.in.Peek(maxCommand) // the next read meets the error again
			c := parse(next)
			_, f.err = f.in.Discard(c.length)
			f.pending, f.summary.Condensed = c.text, f.summary.Condensed || c.condensed
			if c.skipped {
				f.summary.Skipped++
			}
		}
	}
	return n, f.err
}

// A command is an escape sequence.
type command struct {
	length    int    // in bytes, without the ESC
	text      string // what stands for it
	condensed bool
	skipped   bool // it would have changed the page
}

var (
	// ECMA-48: a control sequence, or a string such as a hyperlink.
	ansiCommand = regexp.MustCompile(`^(?:\[[0-?]*[ -/]*[@-~]|\]\d+;[^\a\x1b\n]*(?:\a|\x1b\\))`)
	// PCL 5: a command with parameters, and a reset before it, which would mean bold in ESC/P.
	pclCommand = regexp.MustCompile(`^(?:E\x1b)?(?:[&*()][a-z](?:[-+\d.]*[a-z])*[-+\d.]*|[()]\d+|%-12345)[@-Z]`)
)

// parse returns the command that follows an ESC.
func parse(b []byte) command {
	if m := ansiCommand.Find(b); m != nil {
		return ansi(string(m))
	}
	if m := pclCommand.Find(b); m != nil {
		return command{length: len(m), skipped: true}
	}
	return escp(b)
}

// ansi returns a command for a terminal. Colors are left out on purpose.
func ansi(s string) command {
	c := command{length: len(s)}
	list, isStyle := strings.CutSuffix(s[1:], "m")
	if !isStyle {
		c.skipped = s[0] == '[' && !strings.HasSuffix(s, "K") // K clears the rest of the line
		return c
	}
	for i, values := 0, strings.Split(list, ";"); i < len(values); i++ {
		switch strings.TrimLeft(values[i], "0") {
		case "":
			c.text += plain
		case "1":
			c.text += boldOn
		case "22":
			c.text += boldOff
		case "4":
			c.text += underlineOn
		case "24":
			c.text += underlineOff
		case "9": // crossed out
			c.skipped = true
		case "38", "48", "58": // followed by 5;INDEX or 2;R;G;B
			if i += 2; i < len(values) && values[i-1] == "2" {
				i += 2
			}
		}
	}
	return c
}

// escp returns a command of Epson's ESC/P.
func escp(b []byte) command {
	var head [4]byte
	copy(head[:], b)
	c, n := command{length: escpLength(head, b)}, head[1]
	choose := func(on bool, yes, no string) string {
		if on {
			return yes
		}
		return no
	}
	switch head[0] {
	case '@':
		c.text = plain
	case 'E', 'G':
		c.text = choose(n != 0, boldOn, boldOff) // ESC/POS has a parameter here
	case 'F', 'H':
		c.text = boldOff
	case '-':
		c.text = choose(n&3 != 0, underlineOn, underlineOff)
	case '!':
		c.text = choose(n&0x18 != 0, boldOn, boldOff) + choose(n&0x80 != 0, underlineOn, underlineOff)
		c.condensed, c.skipped = n&0x05 != 0, n&0x62 != 0
	case shiftIn, 'M', 'g':
		c.condensed = true
	case '$', '\\', 'f': // moves the head: keep the fields apart
		c.text, c.skipped = " ", true
	case 'J', 'd': // moves the paper
		c.text, c.skipped = "\n", true
	case 'P', '2', '5', '6', '8', '9', '<', 'O', 'T', 'U', 'k', 's', 'x': // defaults, print quality and mechanics
	case 'W', 'w', 'p', 'R', 'a':
		c.skipped = n != 0 && n != '0'
	case '(':
		c.skipped = n != 'B' || c.length > 2
	default:
		c.skipped = true
	}
	return c
}

// escpLength returns the length of the command at the beginning of b. head has its first bytes, padded with zeros.
func escpLength(head [4]byte, b []byte) int {
	is := func(names string) bool { return strings.IndexByte(names, head[0]) >= 0 }
	count := func(at int) int { return int(head[at]) + int(head[at+1])<<8 }
	switch {
	case is("\t\n\f\r\x1b"), head[0] > del: // a stray ESC
		return 0
	case is("C") && head[1] == 0, is("$\\?cef"):
		return 3
	case is("\x19 !%+-/3ACIJNQRSUWadijklmpqrstwx"):
		return 2
	case is("X"), is(":") && head[1] == 0:
		return 4
	case is("BD"): // tab stops
		return max(1, bytes.IndexByte(b[:min(len(b), 34)], 0)+1)
	case is("KLYZ") && head[2] < ' ': // images
		return 3 + count(1)
	case is("*") && head[3] < ' ':
		return 4 + count(2)*max(1, 3*int(head[1]>>5)) // 8, 24 or 48 dots in a column
	case is("(") && head[3] == 0 && len(b) >= 4:
		return 4 + count(2)
	case is("("): // selects a character set on a terminal
		return 2
	}
	return 1
}
