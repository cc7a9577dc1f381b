package render

import (
	"context"
	"encoding/json"
	"errors"
	"image"
	"io"
	"math"
	"slices"

	"printq/printer/render/encode"
)

// A Misfit is a page that does not come out whole and at full size, although the job did not ask for that.
type Misfit struct {
	Page int
	Size Size
	// Percent is the size at which the page prints. If it is 100, some of its ink is cut off.
	Percent int
	// InkFits says that the page's ink alone would fit at full size, and Turned that the whole page would if it were rotated.
	InkFits, Turned bool
	// OffPaper says that the page is cut off because it is larger than the paper, and the PDF forbids scaling.
	OffPaper bool
}

const (
	// maxInspected is the number of page sizes that Misfits looks at. Each may cost a rendering at a low resolution.
	maxInspected = 6
	// noticeable is the percentage below which a page counts as scaled down.
	noticeable = 98
)

// Misfits returns what goes wrong if s.Pages are printed on as many sheets like s as they need. Of the pages that have the same
// size, it looks only at the first that is not blank.
func (d *Document) Misfits(ctx context.Context, s Sheet) (misfits []Misfit, err error) {
	if s.PerSide > 1 || s.Scaling == "fill" {
		return nil, nil
	}
	s.Mode.Inspect = true
	err = d.examine(ctx, s, &misfits)
	return misfits, err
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
			m, err := e.misfit(s)
			if err == errBlank {
				continue
			} else if err != nil {
				return err
			}
			seen[kind], misfits = true, append(misfits, m)
		}
	}
	return json.NewEncoder(w).Encode(slices.DeleteFunc(misfits, func(m Misfit) bool { return m == Misfit{} }))
}

var errBlank = errors.New("the page is blank")

// percent returns the size at which a content prints if it has a side to itself.
func (s Sheet) percent(c content) int {
	return int(math.Round(100 * s.arrange([]content{c}).places[0].scale / s.actual()))
}

// misfit checks the size of the last page of a sheet. The result is zero if all is well.
func (e *engine) misfit(paper Sheet) (Misfit, error) {
	s, contents, err := e.settle(paper)
	if err != nil {
		return Misfit{}, err
	}
	if paper.Height != 0 || s.Height == s.MaxHeight {
		paper = s
	}
	last := len(contents) - 1
	c, p := contents[last], s.arrange(contents[last:]).places[0]
	m := Misfit{Page: s.Pages[last], Size: c.page, Percent: int(math.Round(100 * p.scale / s.actual())), Turned: paper.holds(c)}
	_, isImage := e.pages.resolution()
	expected := !s.automatic() || s.Uncropped && s.FitsLabels && s.Roll() || c.sizeless || isImage && !s.Roll() // nobody prints a photo to scale
	scaled := m.Percent < noticeable && !expected
	if c.clear.Width > 0 { // the rest of the page is cut off on purpose
		cutOff := m.Percent == 100 && !c.dots(p.scale).Add(p.page.Min).In(p.clip.Inset(-2))
		fitsWell := !scaled || s.Roll() && m.Percent >= leastWhole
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
	if err == nil && ink.Width == 0 {
		return Misfit{}, errBlank
	}
	if err != nil || !scaled && ink.dots(p.scale).Add(p.page.Min).In(visible) {
		return Misfit{}, err
	}
	m.OffPaper = s.forbidden && !paper.holds(c)
	c.box, c.cropped = ink, true
	m.InkFits = !s.Crop && !s.Label && paper.holds(c)
	return m, nil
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
