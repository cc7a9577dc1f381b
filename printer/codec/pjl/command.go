package pjl

import (
	"strings"
	"unicode"
)

// This file parses the PJL commands that senders put around a document (HP, Printer Job Language Technical Reference).

// Prefix begins every command.
const Prefix = "@PJL"

// A Command is one line of PJL.
type Command struct {
	Name string // in upper case; empty if the line has only the prefix
	Rest string // what follows the name
}

// ParseCommand returns the command on a line, or false if the line is not PJL.
func ParseCommand(line string) (Command, bool) {
	text, ok := strings.CutPrefix(line, Prefix)
	if !ok {
		return Command{}, false
	}
	name, rest := cutWord(strings.TrimSpace(text))
	return Command{strings.ToUpper(name), strings.TrimSpace(rest)}, true
}

// Options yields the names, in upper case, and the values of a list such as NAME = "value" OTHER=x. Spaces and quotes are
// optional. A modifier before a name, such as LPARM:PCL, is left out.
func (c Command) Options(yield func(name, value string) bool) {
	for rest := c.Rest; ; {
		key, after, found := strings.Cut(rest, "=")
		if !found {
			return
		}
		var value string
		after = strings.TrimSpace(after)
		if quoted, ok := strings.CutPrefix(after, `"`); ok {
			value, rest, _ = strings.Cut(quoted, `"`)
		} else {
			value, rest = cutWord(after)
		}
		if words := strings.Fields(key); len(words) > 0 && !yield(strings.ToUpper(words[len(words)-1]), value) {
			return
		}
	}
}

// Value returns the value of the first option with that name, or "".
func (c Command) Value(name string) string {
	for n, value := range c.Options {
		if n == name {
			return value
		}
	}
	return ""
}

func cutWord(text string) (word, rest string) {
	if i := strings.IndexFunc(text, unicode.IsSpace); i >= 0 {
		return text[:i], text[i:]
	}
	return text, ""
}
