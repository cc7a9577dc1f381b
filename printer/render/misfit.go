package render

import (
	"bytes"
	"context"
	"encoding/json"
	"image"
	"io"
	"math"
	"slices"

	"printq/printer/render/encode"
	"printq/printer/render/failure"
)

// A Misfit is a page that does not come out whole and at full size, although the job did not ask for that.
type Misfit struct {
	Page int
	Size Size
	// Percent is the size at which the page prints. If it is 100, some of its ink is cut off.
	Percent int
	// InkFits says that the page's ink alone would fit at full size, and Turned that the whole page would if it were rotated.
	InkFits, Turned bool
	// InkPercent is the size at which the page would print if it were cropped to its ink.
	InkPercent int
	// LabelPercent is the size at which a shipping label on the page would print by itself, or 0 if there is none.
	LabelPercent int
	// LeavesCode says that only the page's label prints, and that the rest has a barcode. Percent is then 0.
	LeavesCode bool
}

const (
	// maxInspected is the number of page sizes that Misfits looks at. Each may cost a rendering at a low resolution.
	maxInspected = 6
	// noticeable is the percentage below which a page counts as scaled down.
	noticeable = 98
	// noticeableForLabel replaces noticeable for a shipping label that was found on a page, and prints on a roll. Such a label is meant
	// to print as large as fits, and bars that become too fine have their own warning. A label of 210 mm gets 72% on 4 x 6 in.
	noticeableForLabel = 65
)

// Misfits returns what goes wrong if s.Pages are printed on as many sheets like s as they need. Of the pages that have the same
// size, it looks only at the first.
func (d *Document) Misfits(ctx context.Context, s Sheet) (misfits []Misfit, err error) {
	if s.PerSide > 1 || s.Scaling == "fill" {
		return nil, nil
	}
	s.Mode.Inspect = true
	var b bytes.Buffer
	if err := d.Print(ctx, s, &b); err != nil {
		return nil, err
	}
	if b.Len() > maxLine || json.Unmarshal(b.Bytes(), &misfits) != nil {
		return nil, failure.Broken
	}
	return misfits, nil
}

// inspect writes the result of Misfits.
func (e *engine) inspect(s Sheet, w io.Writer) error {
	pages := s.Pages
	if _, is := e.pages.(*rasterDocument); is { // size decodes the whole page
		pages = pages[:min(1, len(pages))]
	}
	var misfits []Misfit
	seen := map[[2]image.Point]bool{}
	var front image.Point
	for i, page := range pages {
		size, err := e.pages.size(page)
		if err != nil {
			return err
		}
		if s.Mixed && s.Backs && i%2 == 1 { // the front decides on the paper
			s.Pages = pages[i-1 : i+1]
		} else {
			s.Pages, front = pages[i:i+1], size.pixels(1)
		}
		if kind := [2]image.Point{front, size.pixels(1)}; !seen[kind] && len(seen) < maxInspected {
			seen[kind] = true
			m, err := e.misfits(s)
			if err != nil {
				return err
			}
			misfits = append(misfits, m...)
		}
	}
	return json.NewEncoder(w).Encode(slices.DeleteFunc(misfits, func(m Misfit) bool { return m == Misfit{} }))
}

// misfits inspects the last page of a sheet.
func (e *engine) misfits(paper Sheet) ([]Misfit, error) {
	s, contents, err := e.settle(paper)
	if err != nil {
		return nil, err
	}
	m, err := e.misfit(paper, s, contents)
	if last := len(contents) - 1; contents[last].leavesCode {
		return []Misfit{m, {Page: s.Pages[last], Size: contents[last].page, LeavesCode: true}}, err
	}
	return []Misfit{m}, err
}

// percent returns the size at which a content prints if it has a side to itself.
func (s Sheet) percent(c content) int {
	return int(math.Round(100 * s.arrange([]content{c}).places[0].scale / s.actual()))
}

// misfit checks the size of the last page of a sheet. s is the paper once it is settled. The result is zero if all is well.
func (e *engine) misfit(paper, s Sheet, contents []content) (Misfit, error) {
	if paper.Height != 0 || s.Height == s.MaxHeight {
		paper = s
	}
	last := len(contents) - 1
	c, p := contents[last], s.arrange(contents[last:]).places[0]
	m := Misfit{Page: s.Pages[last], Size: c.page, Percent: int(math.Round(100 * p.scale / s.actual())), Turned: paper.holds(c)}
	_, isImage := e.pages.resolution()
	expected := !s.automatic() || c.sizeless || isImage && !s.Roll() // nobody prints a photo to scale
	scaled := m.Percent < noticeable && !expected
	if c.clear.Width > 0 { // the rest of the page is cut off on purpose
		cutOff := m.Percent == 100 && !c.dots(p.scale).Add(p.page.Min).In(p.clip.Inset(-2))
		fitsWell := !scaled || s.Roll() && m.Percent >= noticeableForLabel
		if fitsWell && !cutOff {
			return Misfit{}, nil
		}
		return m, nil
	}
	visible := p.clip.Inset(-s.dots(70)) // ink is measured to a point
	if p.inset || !scaled && (m.Percent != 100 || p.page.In(visible) || e.blankOutside(s, m.Page, c.page, visible.Sub(p.page.Min), p.scale)) {
		return Misfit{}, nil
	}
	ink, err := e.ink(s, m.Page, c.page)
	if err != nil || ink.Width == 0 || !scaled && ink.dots(p.scale).Add(p.page.Min).In(visible) {
		return Misfit{}, err
	}
	c.box, c.cropped = ink, true
	m.InkFits = !s.Crop && !s.Label && paper.holds(c)
	m.InkPercent = s.percent(c)
	if !scaled || m.InkFits || s.Label || !s.Roll() || s.receipt() {
		return m, nil
	}
	label, err := e.findLabel(s, m.Page, whole(c.page))
	if label.cropped {
		if paper.Height == 0 {
			label.lengthwise, err = e.needsTurn(paper, m.Page, label)
			s = paper.cut(label)
		}
		m.LabelPercent = min(100, s.percent(s.fitLabel(label)))
	}
	return m, err
}

// blankOutside reports whether [engine.ink] would certainly find no ink outside an area of a page, which is in dots at the given scale.
// That saves decoding the first page of a scan twice.
func (e *engine) blankOutside(s Sheet, page int, size Size, area image.Rectangle, scale float64) bool {
	d, is := e.pages.(*pdf)
	if !is || s.inkScale(size) != 1 || !d.content.MayBeScan(page) {
		return false
	}
	if encoder, err := encode.New(s.Setup); err != nil || !encoder.Lists() || s.Color || s.JPEG { // nothing else would reuse the pixels
		return false
	}
	if missing, err := d.load(page); err != nil || missing.Page != 0 {
		return false
	}
	inPoints := func(p image.Point) image.Point { return image.Pt(int(float64(p.X)/scale), int(float64(p.Y)/scale)) }
	return d.content.BlankOutside(size.pixels(1), image.Rectangle{inPoints(area.Min), inPoints(area.Max)}.Inset(2), nearWhite)
}
