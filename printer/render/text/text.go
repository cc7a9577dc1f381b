// Package text draws plain text in all scripts that people write names in.
//
// A page is a grid, as on a line printer: 80 columns and 66 rows on A4 and Letter. Latin letters take one column and
// Chinese ones two. Other scripts have letters of their own widths. Where spaces or bars make a table of the text, its
// columns begin where a terminal would show them.
//
// The fonts are part of the program, and no others are used. So the same text has the same pages on every machine. [Version]
// or [Paper.Edition] changes whenever they might not be the same.
package text

import (
	"io"
	"sort"
	"strings"

	"printq/printer/render/failure"
)

// A Document is a text that has been divided into pages. Its methods must not be called at the same time.
type Document struct {
	paper  Paper
	grid   grid
	text   string
	spans  []span // of text, in order
	rtl    bool   // tables run from right to left, as the first letter of the text
	pages  []page
	shaper *shaper
	ink    *ink
}

// maxSize is how long a text may be, in bytes. It has about 10,000 pages then.
const maxSize = 32 << 20

// Read reads a text and lays it out. A form feed ends a page. Its errors are those of r, and failure.TooLong.
func Read(r io.Reader, p Paper) (*Document, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxSize {
		return nil, failure.TooLong
	}
	d := &Document{paper: p, shaper: newShaper()}
	var grids []grid
	if p.Edition == 0 {
		d.text, grids = decode(data), p.grids()
	} else {
		s, err := d.print(data)
		if err != nil {
			return nil, err
		}
		grids = p.gridsFor(s.Columns, s.Condensed)
	}
	d.rtl = runsRTL(d.text)
	d.shaper.japanese = isJapanese(d.text)
	for i, g := range grids {
		d.grid = g
		if d.divide(i == len(grids)-1) {
			break
		}
	}
	if len(d.pages) > maxPages {
		return nil, failure.TooLong
	}
	return d, nil
}

// Pages returns the number of pages, at least 1.
func (d *Document) Pages() int { return len(d.pages) }

// Missing returns a letter that no font has, and its page. A box is drawn for it. The page is 0 if there is none.
func (d *Document) Missing() (letter rune, page int) {
	letter = d.shaper.missing
	if letter == 0 {
		return 0, 0
	}
	at := strings.IndexRune(d.text, letter)
	return letter, sort.Search(len(d.pages), func(i int) bool { return d.pages[i].offset > at })
}

// Size returns the size of a page, which is numbered from 1, in points.
func (d *Document) Size(page int) (width, height float64) {
	if d.paper.Width == 0 {
		return max(2*d.paper.MarginX+float64(d.grid.columns)*d.grid.column, d.paper.Height+1), d.paper.Height
	}
	if d.paper.Height != 0 {
		return d.paper.Width, d.paper.Height
	}
	return d.paper.Width, 2*d.paper.MarginY + float64(max(d.pages[page-1].rows, 1))*d.grid.row
}
