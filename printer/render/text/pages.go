package text

import (
	"iter"
	"strings"
	"unicode/utf8"
)

// A page begins in the line at an offset in the text, after skip rows of it.
type page struct{ offset, skip, rows int }

// maxPages is how many pages a text may have.
const maxPages = 100_000

// divide finds the pages. Unless lines and pages may be broken, it returns false as soon as one does not fit. It stops after
// maxPages.
func (d *Document) divide(mayBreak bool) bool {
	d.pages = []page{{}}
	p := &d.pages[0]
	for offset := 0; offset < len(d.text) && len(d.pages) <= maxPages; {
		line, next, feed := lineAt(d.text, offset)
		for i := range d.count(line) {
			full := p.rows == d.grid.rows
			if (full || i > 0) && !mayBreak {
				return false
			}
			if full && d.paper.Cut {
				break
			}
			if full {
				d.pages = append(d.pages, page{offset: offset, skip: i})
				p = &d.pages[len(d.pages)-1]
			}
			p.rows++
		}
		offset = next
		if feed && next < len(d.text) {
			d.pages = append(d.pages, page{offset: next})
			p = &d.pages[len(d.pages)-1]
		}
	}
	return true
}

// maxLine is the length of the longest line in bytes. What follows becomes another one.
const maxLine = 64 << 10

// lineAt returns the line at an offset with its line feed, and where the next one begins. feed reports whether that is on a
// new page.
func lineAt(text string, offset int) (line string, next int, feed bool) {
	line = text[offset:min(len(text), offset+maxLine)]
	if i := strings.IndexAny(line, "\n\f"); i >= 0 {
		if line[i] == '\f' {
			return line[:i], offset + i + 1, true
		}
		return line[:i+1], offset + i + 1, false
	}
	for offset+len(line) < len(text) && !utf8.RuneStart(text[offset+len(line)]) {
		line = line[:len(line)-1]
	}
	return line, offset + len(line), false
}

// count returns the number of rows that a line takes.
func (d *Document) count(line string) int {
	if text := strings.TrimSuffix(line, "\n"); len(text) <= d.grid.columns && isLatin(text) {
		return min(len(line), 1)
	}
	return len(d.rows(line))
}

// isLatin reports whether each character surely takes one column.
func isLatin(line string) bool {
	for i := range len(line) {
		if line[i] >= 0x7f || line[i] == '\t' {
			return false
		}
	}
	return true
}

// rows lays out a line. One without a line feed may have no rows.
func (d *Document) rows(text string) [][]placed {
	if text == "" {
		return nil
	}
	l := &line{shaper: d.shaper, text: []rune(strings.TrimRight(text, " \t\n")), rtl: d.rtl}
	if !isTable(l.text) {
		l.rtl = runsRTL(text)
	}
	l.levels = levels(l.text, l.rtl)
	return l.rows(d.grid.columns * column)
}

// rowsOf yields the rows of a page, each with the styles of its line.
func (d *Document) rowsOf(p page) iter.Seq2[[]placed, []style] {
	return func(yield func([]placed, []style) bool) {
		for left, offset := p.rows, p.offset; left > 0; {
			line, next, _ := lineAt(d.text, offset)
			rows, styles := d.rows(line)[p.skip:], d.styles(line, offset)
			for _, row := range rows[:min(left, len(rows))] {
				if !yield(row, styles) {
					return
				}
				left--
			}
			offset, p.skip = next, 0
		}
	}
}
