package render

import (
	"cmp"
	"image"
	"math"
	"slices"

	"printq/printer/codec/ql"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/render/internal/barcode"
)

func points(hundredths int) float64 { return float64(hundredths) * 72 / 2540 }
func hundredths(points float64) int { return max(1, int(math.Round(points*2540/72))) }

const millimeter = 72 / 25.4 // points

// within reports whether a page's side fits that of the paper. Paper sizes are rounded: a band of 1 in is sold as 25 mm.
func within(side, paper float64) bool { return side <= max(paper*1.01, paper+millimeter/2) }

func (s Sheet) receipt() bool { return language.Of(s.Format).Paper == language.Receipts }

// automatic reports whether the job leaves scaling to printq.
func (s Sheet) automatic() bool { return s.Scaling == "" || s.Scaling == "auto" }

func (s Sheet) landscape() bool {
	return s.Orientation == landscape || s.Orientation == reverseLandscape
}

func (s Sheet) portrait() bool { return s.Orientation == portrait || s.Orientation == reversePortrait }

// takes reports whether a content fits on the paper at full size, upright or turned across it.
func (s Sheet) takes(c content, across bool) bool {
	if across {
		c.Width, c.Height = c.Height, c.Width
	}
	fits := func(side float64, paper int) bool {
		if c.cropped {
			return int(math.Round(side*s.actual())) <= s.dots(paper-2*s.Margin)
		}
		return within(side, points(paper))
	}
	return fits(c.Width, s.Width) && (s.Height == 0 || fits(c.Height, s.Height))
}

// holds reports whether a content fits on the paper at full size in one way or the other.
func (s Sheet) holds(c content) bool { return s.takes(c, false) || !s.receipt() && s.takes(c, true) }

// settle returns the sheet with what depends on its first page: the size of the paper, and whether pages may be scaled.
func (e *engine) settle(s Sheet) (Sheet, []content, error) {
	if s.receipt() { // its line has whole bytes: 72 mm are 576 dots at 203 dpi, and 512 at 180
		s.Width = hundredths(float64(max(8, (s.dots(s.Width)+4)&^7)) / s.actual())
	}
	if len(s.Pages) == 0 {
		return s, nil, nil
	}
	model := cmp.Or(s.Cover, cmp.Or(s.Pages...), e.pages.count()) // a blank sheet is the back of the last page
	first, err := e.measure(s, model)
	if err != nil {
		return s, nil, err
	}
	s.cover = first
	contents := slices.Repeat([]content{first}, len(s.Pages))
	for i, page := range s.Pages {
		if page == 0 || page == model {
			continue
		}
		if contents[i], err = e.measure(s, page); err != nil {
			return s, nil, err
		}
	}
	reoriented := s.landscape() && first.Width < first.Height || s.portrait() && first.Width > first.Height
	onRoll := first.clear.Width > 0 || s.FitsLabels && s.Roll() // the preference is not meant for labels and receipts
	if s.automatic() && !reoriented && !onRoll && s.PerSide == 1 && e.forbidsScaling() {
		s.Scaling, s.forbidden = "none", true
	}
	switch _, isImage := e.pages.resolution(); {
	case s.Height == 0:
		if first.lengthwise, err = e.needsTurn(s, model, first); err != nil {
			return s, nil, err
		}
		cut := s.cut(first)
		if s.MaxHeight == 0 || cut.Height <= s.MaxHeight {
			cut.Width, err = e.widthForBarcodes(cut, s.Width, model, first)
			return cut, contents, err
		}
		s.Width, s.Height = cut.Width, s.MaxHeight // the page would run over the end of the label
		return e.settle(s)
	case s.Mixed && !isImage:
		s.Setup = s.Holding(hundredths(first.page.Width), hundredths(first.page.Height))
	}
	return s, contents, nil
}

// quietZone is the blank space around cropped content on a label without a size. Barcodes need it.
const quietZone = 3 * millimeter

// cut returns the sheet that a page takes from a roll.
func (s Sheet) cut(c content) Sheet {
	w, h, roll, across := c.Width, c.Height, points(s.Width), s.turnsOnRoll(c)
	if across {
		w, h = h, w
	}
	// Labels may be narrower than the print head, so only receipts are enlarged.
	enlarge := s.receipt() && (s.Scaling == "fit" || s.Scaling == "fill")
	line := roll
	if s.QL != "" { // the width of its tape is known
		sheet, margin := s.frame()
		line, enlarge = float64(sheet.X-2*margin.X)/s.actual(), s.Scaling == "fit" || s.Scaling == "fill"
	}
	if s.Scaling != "none" && (c.sizeless || enlarge || !s.takes(c, across)) {
		w, h = line, h*line/w
	}
	if s.QL != "" {
		w, h = roll, min(h+2*ql.FeedRows/s.actual(), points(ql.MaxLength))
	} else if s.receipt() {
		w = roll
	} else if c.cropped {
		w, h = w+2*quietZone, h+2*quietZone
	}
	s.Width, s.Height = hundredths(min(w, roll)), hundredths(max(h, 1/s.actual()))
	if s.PerSide == 1 {
		s.ways = []bool{across}
	}
	return s
}

// turnsOnRoll reports whether the lines of a page run along a roll. Receipts are upright unless the job says otherwise.
func (s Sheet) turnsOnRoll(c content) bool {
	if s.landscape() {
		return !s.takes(c, false) || c.Width < c.Height
	}
	return c.lengthwise || s.mayTurn() && !s.takes(c, false) && s.takes(c, true)
}

// mayTurn reports whether printq chooses the way in which a page lies on a roll.
func (s Sheet) mayTurn() bool { return !s.receipt() && !s.portrait() && !s.landscape() && !s.TopLeft }

// maxTurned is the greatest ratio of width to height at which a page is turned for its barcodes. It allows a label of 4 by 8 inches.
// A narrow strip would become a banner.
const maxTurned = 2.1

// needsTurn reports whether a page has a barcode that is too fine if the page is scaled to the width of a roll, and larger if the page is turned.
func (e *engine) needsTurn(s Sheet, page int, c content) (bool, error) {
	allowed := s.TurnsForBarcodes && s.Roll() && s.mayTurn() && s.PerSide == 1
	scaled := c.sizeless || !s.holds(c)
	wide := c.Height < c.Width && c.Width <= maxTurned*c.Height
	if !allowed || !scaled || !wide {
		return false, nil
	}
	upright := s.cut(c).arrange([]content{c}).places[0]
	c.lengthwise = true
	turned := s.cut(c).arrange([]content{c}).places[0]
	if turned.scale <= upright.scale {
		return false, nil
	}
	label, err := e.tryBarcodes(s, page, turned)
	return label.TooFineAt(upright.scale / turned.scale), err
}

// widthForBarcodes returns the width of a sheet that was cut from a roll, or that of the roll if a barcode needs room to grow.
// If only the width of the print head is known, the paper may end with the page.
func (e *engine) widthForBarcodes(cut Sheet, roll, page int, c content) (int, error) {
	if cut.Width == roll || !cut.fitsLabels() || quirk.IsHeadWidth(float64(roll)/100) {
		return cut.Width, nil
	}
	label, err := e.tryBarcodes(cut, page, cut.arrange([]content{c}).places[0])
	if label.TooFine {
		return roll, err
	}
	return cut.Width, err
}

// tryBarcodes draws a page only to learn whether its barcodes are too fine.
func (e *engine) tryBarcodes(s Sheet, page int, p place) (*barcode.Label, error) {
	look := Look{Fit: longSide(p.page.Size()), Gray: true, label: s.labelAt(p)}
	return look.label, e.pages.draw(page, look, func(image.Image, int, image.Point) error { return nil })
}
