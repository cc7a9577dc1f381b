package cli

import (
	"fmt"
	"io"
	"regexp"
	"runtime"
	"strings"
	"unicode"
	"unicode/utf8"

	"printq/internal/texts"
)

// Names of jobs and other texts come from whoever can print. On a terminal, control characters in them could hide lines,
// change the window's title or show a text in another order. They are replaced where text is shown, never in the data.

// isControl reports whether a terminal may act on r instead of showing it. This includes the marks that change the
// direction of text.
func isControl(r rune) bool {
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == '\u2028' || r == '\u2029'
}

var plainWord = regexp.MustCompile(`^[\w./:=,@-]+$`)

// ShellWord quotes a word for the shells of this system.
func ShellWord(s string) string {
	if runtime.GOOS == "windows" {
		return windowsWord(s)
	}
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

var (
	plainOnWindows = regexp.MustCompile(`^[\w./:\\][\w./:\\-]*$`)
	// activeInQuotes matches what cmd.exe or PowerShell interprets between double quotes. %C3%A4 in a URI names no variable.
	activeInQuotes = regexp.MustCompile("[$`\"“”„]|%(?i:cd|os|[a-z_][\\w()]{2,})[%:]")
	singleQuote    = regexp.MustCompile("['‘’‚‛]")
)

// windowsWord quotes a word for both cmd.exe and PowerShell. If they have no common form, it quotes for PowerShell.
func windowsWord(s string) string {
	switch {
	case plainOnWindows.MatchString(s):
		return s
	case activeInQuotes.MatchString(s):
		return "'" + singleQuote.ReplaceAllString(s, "$0$0") + "'"
	}
	backslashes := s[len(strings.TrimRight(s, `\`)):] // they would escape the closing quote
	return `"` + s + backslashes + `"`
}

// Printable returns text with a replacement character for each control character, line break and invalid byte.
func Printable(text string) string {
	return texts.Replace(text, utf8.RuneError, isControl)
}

// JSONOut returns where JSON is written. Its text stays as it is, byte for byte, except on a terminal.
func (a *App) JSONOut() io.Writer {
	if a.StdoutTerminal {
		return &jsonEscaper{w: a.Stdout}
	}
	return a.Stdout
}

// A jsonEscaper escapes the control characters that JSON allows in strings: all but those of ASCII. The values stay the
// same.
type jsonEscaper struct {
	w    io.Writer
	rest []byte // the beginning of a character
}

func (e *jsonEscaper) Write(p []byte) (int, error) {
	in := append(e.rest, p...)
	out := make([]byte, 0, len(in))
	for utf8.FullRune(in) {
		r, size := utf8.DecodeRune(in)
		switch {
		case r == utf8.RuneError && size == 1, r >= 0x7f && isControl(r):
			out = fmt.Appendf(out, `\u%04x`, r)
		default:
			out = append(out, in[:size]...)
		}
		in = in[size:]
	}
	e.rest = append([]byte(nil), in...)
	if _, err := e.w.Write(out); err != nil {
		return 0, err
	}
	return len(p), nil
}
