// Package pjl implements the part of HP's Printer Job Language that a spooler needs: it writes commands and reads what
// the printer answers ("Printer Job Language Technical Reference Manual", chapters 4 to 7 and appendix D).
//
// PJL is a layer around a printer's page description languages. Commands are lines that begin with @PJL. After ENTER
// LANGUAGE the data belongs to that language, until the sequence [UEL] returns to PJL. A printer that can answer does
// so on the same connection, also unasked ("unsolicited status").
//
// The package is a codec: it has no connection and no clock. Many printers speak PJL badly, so the [Reader] skips what
// it does not understand, keeps at most [maxLine] bytes of a line and [maxLines] lines of a message, and fails only if
// the underlying reader fails. A name or option cannot break out of the command that it is part of.
package pjl

import (
	"fmt"
	"strings"
)

// UEL is the Universal Exit Language sequence. It ends the data of any language and returns to PJL.
const UEL = "\x1b%-12345X"

const (
	// maxName is the most bytes of a quoted string that are written. Printers keep at least that many (chapter 5, JOB).
	maxName = 80
	newline = "\r\n"
)

// Commands are PJL commands to be sent to a printer. Each method appends one and returns the result. The zero value is
// empty.
type Commands []byte

// Begin returns to PJL from whatever language the printer is in.
func Begin() Commands { return Commands(UEL + "@PJL" + newline) }

// Line appends a command as it is. It must not contain anything that a client sent.
func (c Commands) Line(command string) Commands { return append(c, "@PJL "+command+newline...) }

// Echo asks the printer to return a text. The answers to all commands before it arrive first.
func (c Commands) Echo(text string) Commands { return c.Line("ECHO " + sanitize(text)) }

// Info asks for a category of information, such as ID, STATUS or PAGECOUNT.
func (c Commands) Info(category string) Commands { return c.Line("INFO " + category) }

// Job begins a job. The pages before start are processed without being printed (non-printing mode); 0 prints all pages.
func (c Commands) Job(name string, start int) Commands {
	command := fmt.Sprintf("JOB NAME=\"%s\"", sanitize(name))
	if start > 1 {
		command += fmt.Sprintf(" START=%d", start)
	}
	return c.Line(command)
}

// EndJob ends a job (EOJ).
func (c Commands) EndJob(name string) Commands {
	return c.Line(fmt.Sprintf("EOJ NAME=\"%s\"", sanitize(name)))
}

// UnsolicitedStatus asks the printer to report finished pages, jobs and changes of its own state from now on.
func (c Commands) UnsolicitedStatus() Commands {
	// One command each, because a printer ignores a command of which it does not know a part.
	return c.Line("USTATUS DEVICE = ON").Line("USTATUS JOB = ON").Line("USTATUS PAGE = ON")
}

// UnsolicitedStatusOff ends what UnsolicitedStatus began.
func (c Commands) UnsolicitedStatusOff() Commands { return c.Line("USTATUSOFF") }

// Set sets an environment variable until the end of the job. It does nothing unless both are plain words of letters and
// digits.
func (c Commands) Set(variable, value string) Commands {
	if !isWord(variable) || !isWord(value) {
		return c
	}
	return c.Line("SET " + variable + " = " + value)
}

// EnterLanguage gives the data that follows to a language. If it is empty, the printer has to recognize the language.
func (c Commands) EnterLanguage(language string) Commands {
	if language == "" {
		return c
	}
	return c.Line("ENTER LANGUAGE = " + language)
}

// sanitize makes a text safe to stand between quotes.
func sanitize(text string) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case r == '"':
			return '\''
		case r < ' ' || r > '~':
			return '.'
		}
		return r
	}, text)
	return text[:min(len(text), maxName)]
}

func isWord(word string) bool {
	return word != "" && len(word) <= maxName && strings.IndexFunc(word, func(r rune) bool {
		return !(r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' || r >= '0' && r <= '9')
	}) < 0
}
