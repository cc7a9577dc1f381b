// Package labelrun decides which ZPL labels may be sent while others wait in the printer, and rewrites the output of common drivers
// so that they may.
//
// A printer processes format commands (^) in order, but control commands (~) on arrival (Zebra, KR403 Software Integrator Guide,
// "ZPL Basics"). A control command can therefore act on labels that were sent before it.
package labelrun

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"strings"

	"printq/internal/texts"
)

const (
	// prefixes lists the bytes that begin a command. DLE can replace the tilde.
	prefixes = "^~\x10"
	// maxCommand is the size of the largest command that is read, including its data.
	maxCommand = 4 << 20
	// maxHead is more than the length of any command whose parameters matter here.
	maxHead = 48
)

// A command is the text from one prefix to the next.
type command struct {
	at   int64  // offset in the document
	text []byte // valid until the next command is read
	head string // the start of text without line breaks, which a printer ignores
	name string // the prefix and two characters, in upper case
}

func (c command) end() int64 { return c.at + int64(len(c.text)) }

// eachCommand calls visit until it returns false. It returns bufio.ErrTooLong at a command that is larger than maxCommand.
func eachCommand(doc *io.SectionReader, visit func(command) bool) error {
	scan := bufio.NewScanner(doc)
	scan.Buffer(make([]byte, min(doc.Size()+1, 32<<10)), maxCommand) // most documents are one small label
	scan.Split(splitCommands)
	for c := (command{}); scan.Scan(); {
		c = command{at: c.end(), text: scan.Bytes(), head: headOf(scan.Bytes())}
		c.name = strings.ToUpper(c.head[:min(3, len(c.head))])
		if !visit(c) {
			break
		}
	}
	return scan.Err()
}

func splitCommands(data []byte, atEOF bool) (int, []byte, error) {
	skip := 1
	if len(data) > 3 && (string(data[1:4]) == "CC^" || string(data[1:4]) == "CT~") && strings.IndexByte(prefixes, data[0]) >= 0 {
		skip = 4 // the parameter is itself a prefix
	}
	if len(data) == 0 {
		return 0, nil, nil
	}
	if i := bytes.IndexAny(data[skip:], prefixes); i >= 0 {
		return skip + i, data[:skip+i], nil
	}
	if atEOF {
		return len(data), data, nil
	}
	return 0, nil, nil
}

func headOf(text []byte) string {
	head := make([]byte, 0, maxHead)
	for _, b := range bytes.TrimSpace(text) {
		if b == '\x10' {
			b = '~'
		}
		if len(head) == maxHead {
			break
		} else if b != '\r' && b != '\n' {
			head = append(head, b)
		}
	}
	return string(head)
}

// An effect says what a command can do to the labels that wait in the printer.
type effect int

const (
	inOrder effect = iota // nothing: it waits for its turn, or is not a command
	sets                  // it changes a setting on arrival, and repeating it does nothing
	stores                // it stores or erases an object on arrival
	harms                 // anything
)

var (
	// LPrint 1.1 writes ~MD for ^MD. The commands that change the syntax are accepted only with their default values.
	immediateSetting = texts.LazyRegexp(`^(~(SD|TA|JS|MD)[-0-9A-Z]{1,4}|[~^](CC\^|CT~|CD,))$`)
	// The name of each control command has two letters. The escape sequences of a Data Matrix, such as ~1 and ~d029, do not.
	controlName = texts.LazyRegexp(`^~[A-Z ]{2}`)

	storingCommands = []string{"~DB", "~DE", "~DG", "~DS", "~DT", "~DU", "~DY", "~EF", "~EG"}
)

func (c command) effect() effect {
	switch {
	case bytes.Contains(c.text, []byte("! U")), bytes.Contains(c.text, []byte("! u")), bytes.Contains(c.text, []byte("{}")): // Set-Get-Do
		return harms
	case c.name == "^JU" && c.head != "^JUS": // it restores settings in its turn, which would undo those of a later label
		return harms
	case !c.hasTilde() && c.name != "^CC" && c.name != "^CT" && c.name != "^CD":
		return inOrder
	case immediateSetting().MatchString(c.head):
		return sets
	case slices.Contains(storingCommands, c.name):
		return stores
	case !c.hasTilde(), controlName().MatchString(c.name):
		return harms
	}
	return inOrder
}

func (c command) hasTilde() bool { return strings.HasPrefix(c.name, "~") }

// obscures reports whether the printer may divide the data into commands differently from here on. That applies to binary graphics,
// and to the control characters that stand for ^XA, ^XZ, ^FS and the caret.
func (c command) obscures() bool {
	return c.name == "^GF" && !strings.HasPrefix(c.head, "^GFA") || bytes.ContainsAny(c.text, "\x02\x03\x0f\x1e")
}
