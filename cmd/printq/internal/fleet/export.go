package fleet

import (
	"bytes"
	"encoding/csv"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"printq/http/api"
	"printq/internal/printersetting"
)

// Export writes printers as CSV that [List.Read] reads back.
func Export(w io.Writer, printers []api.Printer) error {
	var text bytes.Buffer
	out := csv.NewWriter(&text)
	write := func(name string, cell func(*printersetting.Setting) string) {
		record := []string{name}
		for _, c := range printersetting.Table {
			if !c.Transient {
				record = append(record, cell(c))
			}
		}
		_ = out.Write(record) // to memory
	}
	write(nameColumn, func(c *printersetting.Setting) string { return c.Column })
	for _, p := range printers {
		write(guard(p.Name), func(c *printersetting.Setting) string { return guard(c.Cell(&p)) })
	}
	out.Flush()
	mark := ""
	if utf8.RuneCount(text.Bytes()) < text.Len() {
		mark = "\ufeff" // without it, Excel reads UTF-8 as Windows-1252
	}
	_, err := io.WriteString(w, mark+text.String())
	return err
}

// notText matches what a spreadsheet takes for a formula, a number, a date or a truth value.
var notText = regexp.MustCompile(`(?i)^[=+\-@]|^(true|false)$` +
	`|^[$€£(]?\.?\d+([.,:/ -]+\d+){0,2}(e[+-]?\d+)? ?([%)€]|[ap]m)?$` +
	`|^\d+[ ./-]*` + month + `[ ./-]*\d*$|^` + month + `[ ./-]*\d+$`)

const month = `(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)`

// needsGuard reports whether a text would not come back as it is from a spreadsheet or from unguard.
func needsGuard(text string) bool {
	text = strings.TrimLeft(text, "'")
	return text != strings.TrimSpace(text) || notText.MatchString(text)
}

// guard puts an apostrophe before a text that needs one to stay text.
func guard(text string) string {
	if needsGuard(text) {
		return "'" + text
	}
	return text
}

// unguard returns the text of a cell, without the space around it.
func unguard(cell string) string {
	if text, ok := strings.CutPrefix(cell, "'"); ok && needsGuard(text) {
		return text
	}
	return strings.TrimSpace(cell)
}
