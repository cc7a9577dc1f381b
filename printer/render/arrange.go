package render

import (
	"image"
	"math"
	"strings"

	"printq/printer/codec/ql"
	"printq/printer/language"
)

// An arrangement says where pages go on one side of a sheet, in dots. The side is drawn upright, as people read it, and then
// turned to the way in which it runs through the printer.
type arrangement struct {
	size   image.Point
	places []place
	turns  int // quarter turns, clockwise
}

// A place is where a page goes.
type place struct {
	page   image.Rectangle   // may reach beyond the paper
	clip   image.Rectangle   // what may be printed of it
	scale  float64           // dots per point
	hidden []image.Rectangle // the parts of the page that do not print, from its top left corner
	inset  bool              // the page has given way to the margins of a Brother QL
}

// IPP's values of orientation-requested.
const (
	portrait         = "3"
	landscape        = "4"
	reverseLandscape = "5"
	reversePortrait  = "6"
)

// arrange places pages on one side.
func (s Sheet) arrange(pages []content) arrangement {
	sheet, margin := s.frame()
	if len(pages) == 0 {
		return arrangement{size: sheet}
	}
	columns, rows, across := s.grid(sheet, pages[0])
	if s.Cover != 0 {
		columns, rows, across = s.fold()
	}
	a := arrangement{size: sheet, turns: s.turns(across)}
	if across {
		a.size, margin = image.Pt(sheet.Y, sheet.X), image.Pt(margin.Y, margin.X)
	}
	paper := image.Rectangle{Max: a.size}
	printable := paper.Inset(s.dots(s.Margin))
	if s.QL != "" {
		printable = image.Rectangle{margin, a.size.Sub(margin)}
	}
	for i, c := range pages {
		column, row := s.position(i, columns, rows)
		cell := cellOf(printable, column, row, columns, rows)
		a.places = append(a.places, s.place(c, cell, paper, across))
	}
	return a
}

// frame returns the size of the sheet in dots, and the margins of a Brother QL. There, the size is rounded so that opposite margins
// are equal, and the printable area stays in place when the side is turned.
func (s Sheet) frame() (sheet, margin image.Point) {
	sheet = image.Pt(s.dots(s.Width), s.dots(s.Height))
	if s.QL == "" {
		return sheet, margin
	}
	area := ql.Parse(s.QL).Roll.Area(sheet)
	return area.Max.Add(area.Min), area.Min
}

// actual returns the dots per point of a page at full size.
func (s Sheet) actual() float64 { return float64(s.DPI) / 72 }

// dots converts hundredths of a millimeter.
func (s Sheet) dots(length int) int { return language.Dots(length, s.DPI) }

// turns returns how many quarter turns a side takes. across says that either the side or the sheet is wider than high, not both.
func (s Sheet) turns(across bool) int {
	turns := 0
	if across {
		turns = 3 // anticlockwise (RFC 8011 §5.2.10)
	}
	if s.Orientation == reverseLandscape || s.Orientation == reversePortrait {
		turns = (turns + 2) % 4
	}
	return turns
}

// allowedWays returns whether a side may be turned across the sheet: false, true or both.
func (s Sheet) allowedWays(first content) []bool {
	switch {
	case s.ways != nil:
		return s.ways
	case s.landscape(), s.portrait():
		return []bool{s.landscape() != (s.Width > s.Height)}
	case s.TopLeft, s.Roll() && s.takes(first, false) && s.keepsSize(first, false):
		return []bool{false}
	}
	return []bool{false, true}
}

// grid returns the columns and rows in which the pages are largest, and whether the side is turned across the sheet.
func (s Sheet) grid(sheet image.Point, page content) (columns, rows int, across bool) {
	best := -1.0
	for _, w := range s.allowedWays(page) {
		width, height := float64(sheet.X), float64(sheet.Y)
		if w {
			width, height = height, width
		}
		for c := 1; c <= s.PerSide; c++ {
			r := (s.PerSide + c - 1) / c
			if scale := min(width/float64(c)/page.Width, height/float64(r)/page.Height); scale > best*1.001 {
				best = scale
				columns = c
				rows = r
				across = w
			}
		}
	}
	return columns, rows, across
}

// fold is grid for a booklet. The fold halves the long edges of the sheet. It is at the left of portrait pages, and at the top
// of landscape pages.
func (s Sheet) fold() (columns, rows int, across bool) {
	if s.cover.Width > s.cover.Height {
		return 1, 2, s.Width > s.Height
	}
	return 2, 1, s.Width <= s.Height
}

// position returns the cell of a side's page, all counted from 0. A direction names first the way in which pages follow each
// other, and then that of their lines (PWG 5100.3).
func (s Sheet) position(page, columns, rows int) (column, row int) {
	column, row = page%columns, page/columns
	if strings.HasPrefix(s.Direction, "tobottom") || strings.HasPrefix(s.Direction, "totop") {
		column, row = page/rows, page%rows
	}
	if strings.Contains(s.Direction, "toleft") {
		column = columns - 1 - column
	}
	if strings.Contains(s.Direction, "totop") {
		row = rows - 1 - row
	}
	return column, row
}

func cellOf(area image.Rectangle, column, row, columns, rows int) image.Rectangle {
	x := func(c int) int { return area.Min.X + area.Dx()*c/columns }
	y := func(r int) int { return area.Min.Y + area.Dy()*r/rows }
	return image.Rect(x(column), y(row), x(column+1), y(row+1))
}

// keepsSize reports whether a page prints at full size.
func (s Sheet) keepsSize(c content, across bool) bool {
	if s.PerSide > 1 || s.Scaling == "fit" || s.Scaling == "fill" {
		return false
	}
	return s.Scaling == "none" || !c.sizeless && s.takes(c, across)
}

// maxEnlarged limits how far a small part of a page is enlarged, in dots of the whole page, which has to be rendered.
const maxEnlarged = 96 << 20

// place returns where a page goes. It keeps its proportions, and is aligned with the cell. A whole page at full size has
// margins of its own, and is aligned with the paper.
func (s Sheet) place(c content, cell, paper image.Rectangle, across bool) place {
	byWidth, byHeight := float64(cell.Dx())/c.Width, float64(cell.Dy())/c.Height
	p := place{clip: cell, scale: min(byWidth, byHeight)}
	switch {
	case s.Scaling == "fill":
		p.scale = max(byWidth, byHeight)
	case s.keepsSize(c, across):
		p.scale = s.actual()
		if !c.cropped {
			cell = paper
		}
	}
	if c.cropped && p.scale > s.actual() {
		p.scale = max(s.actual(), min(p.scale, math.Sqrt(maxEnlarged/c.page.Width/c.page.Height)))
	}
	shown := c.dots(p.scale)
	at := cell.Min.Sub(shown.Min)
	if !s.TopLeft {
		at = at.Add(cell.Size().Sub(shown.Size()).Div(2))
	}
	p.page = image.Rectangle{Max: c.page.pixels(p.scale)}.Add(at)
	if c.clear.Width > 0 {
		p.clip = p.clip.Intersect(c.clear.dots(p.scale).Add(at))
	}
	for _, area := range c.hidden {
		p.hidden = append(p.hidden, area.dots(p.scale).Inset(-1))
	}
	const rounding = 1 // dot
	losesInk := c.ink.Width > 0 && !c.ink.dots(p.scale).Add(at).In(p.clip.Inset(-rounding))
	if losesInk && s.Scaling != "none" && s.keepsSize(c, across) {
		p.moveInto(c, p.clip.Inset(rounding))
	}
	return p
}

// moveInto shrinks and moves a page no more than it takes to bring all its ink into an area. Barcodes stay as large as possible.
func (p *place) moveInto(c content, area image.Rectangle) {
	p.scale, p.inset = min(p.scale, float64(area.Dx())/c.ink.Width, float64(area.Dy())/c.ink.Height), true
	size, ink := c.page.pixels(p.scale), c.ink.dots(p.scale)
	at := p.page.Min.Add(p.page.Size().Sub(size).Div(2))
	least := area.Min.Sub(ink.Min)
	most := area.Max.Sub(ink.Max)
	p.page = image.Rectangle{Max: size}.Add(image.Pt(max(least.X, min(at.X, most.X)), max(least.Y, min(at.Y, most.Y))))
}

// dots returns where a box is in a picture of its page.
func (b box) dots(scale float64) image.Rectangle {
	return image.Rectangle{Max: b.pixels(scale)}.Add(image.Pt(int(math.Round(b.x*scale)), int(math.Round(b.y*scale))))
}
