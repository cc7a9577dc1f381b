// Package tint makes text and codes legible that are in color or on a colored background, before a page gets the coarse halftone of a
// thermal printer.
//
// A background is an area of exactly one shade, and a mark is a thin shape of one other shade that the background encloses. A mark becomes
// black with white around it, or the reverse if it is lighter than its background. Photos and plain areas have no marks, and stay as they are.
package tint

import (
	"bytes"
	"image"
	"slices"
)

const (
	// Shades up to dark and from light on print without a halftone.
	dark, light = 0x30, 0xf0
	// A mark on a background from pale on needs the larger contrast, because a fainter one is a watermark or an ornament.
	pale, minContrast, minPaleContrast = 0xd0, 0x18, 0x40
	// noise is how far a pixel may be from the shade of its mark or background.
	noise = 0x10
	// Sizes in millimeters: the thickest stroke of a mark, and the background that is cleared around it.
	thickest, halo = 3, 3
	// maxWork limits the search for marks, in multiples of the page's area.
	maxWork = 8
)

// A page is a picture that is being cleared.
type page struct {
	*image.Gray        // as it was
	result      []byte // with the same layout
	millimeter  int    // in pixels
	visits      []int32
	visit       int32 // the number of the latest search, which its pixels have in visits
	backgrounds []bool
}

// Clear changes a picture whose bounds begin at the origin, and which has the given number of pixels in a millimeter.
func Clear(picture *image.Gray, millimeter int) {
	whitenPaper(picture)
	if !hasTint(picture) {
		return
	}
	before := *picture
	before.Pix = bytes.Clone(picture.Pix)
	p := &page{Gray: &before, result: picture.Pix, millimeter: millimeter}
	p.visits, p.backgrounds = make([]int32, len(p.Pix)), make([]bool, len(p.Pix))
	p.solidifyOnPaper()
	work := 0
	for i, shade := range p.Pix {
		if shade == 0xff || p.backgrounds[i] || !isFlat(p.Gray, i) {
			continue
		}
		area, bounds := p.fill(i, p.Rect, func(at int) bool { return p.Pix[at] == shade })
		for _, at := range area {
			p.backgrounds[at] = true
		}
		isFrame := 4*len(area) < bounds.Dx()*bounds.Dy()
		if isFrame || min(bounds.Dx(), bounds.Dy()) < 2*millimeter {
			continue
		}
		if work += bounds.Dx() * bounds.Dy(); work > maxWork*len(p.Pix) {
			return
		}
		p.clearAround(area, bounds)
	}
}

// solidifyOnPaper makes the marks on white paper solid. It skips those without a tint, and so most of a page.
func (p *page) solidifyOnPaper() {
	for i, shade := range p.Pix {
		if shade <= dark || shade >= light || p.visits[i] != 0 || !isFlat(p.Gray, i) {
			continue
		}
		shape, area := p.fill(i, p.Rect, func(at int) bool { return p.Pix[at] != 0xff })
		if ink, is := p.markOf(shape, area, 0xff); is {
			p.paint(shape, image.Rectangle{}, 0, 0xff, ink)
		}
	}
}

// whitenPaper makes the paper of a scan white, if most of the picture has about one light shade. Its noise would print as specks.
func whitenPaper(picture *image.Gray) {
	const darkest, spread, step = 0xd8, 8, 13
	var counts [0x100 + spread]int
	for i := 0; i < len(picture.Pix); i += step {
		counts[picture.Pix[i]]++
	}
	paper, near := darkest+slices.Index(counts[darkest:], slices.Max(counts[darkest:])), 0
	for _, n := range counts[paper-spread : paper+spread+1] {
		near += n
	}
	if paper == 0xff || 2*near*step < len(picture.Pix) {
		return
	}
	for i, shade := range picture.Pix {
		if int(shade) >= paper-3*noise {
			picture.Pix[i] = 0xff
		}
	}
}

// hasTint reports whether a picture has an area that would get a halftone.
func hasTint(picture *image.Gray) bool {
	for y := 1; y < picture.Rect.Dy(); y += 2 {
		for x, shade := range picture.Pix[y*picture.Stride:][:picture.Rect.Dx()] {
			if dark < shade && shade < light && isFlat(picture, y*picture.Stride+x) {
				return true
			}
		}
	}
	return false
}

// isFlat reports whether a pixel has the shade of its four neighbors.
func isFlat(p *image.Gray, i int) bool {
	shade := p.Pix[i]
	return i >= p.Stride && i+p.Stride < len(p.Pix) && p.Pix[i-1] == shade && p.Pix[i+1] == shade && p.Pix[i-p.Stride] == shade && p.Pix[i+p.Stride] == shade
}

// fill returns the pixels within some bounds that are connected to the first one and belong to the same shape, and their own bounds.
func (p *page) fill(first int, within image.Rectangle, belongs func(at int) bool) (shape []int, bounds image.Rectangle) {
	p.visit++
	p.visits[first], shape = p.visit, []int{first}
	for n := 0; n < len(shape); n++ {
		at := image.Pt(shape[n]%p.Stride, shape[n]/p.Stride)
		bounds = bounds.Union(image.Rect(at.X, at.Y, at.X+1, at.Y+1))
		for _, step := range [...]image.Point{{-1, 0}, {1, 0}, {0, -1}, {0, 1}} {
			next := shape[n] + step.Y*p.Stride + step.X
			if at.Add(step).In(within) && p.visits[next] != p.visit && belongs(next) {
				p.visits[next], shape = p.visit, append(shape, next)
			}
		}
	}
	return shape, bounds
}

// clearAround makes the marks on a background solid. The background must be the result of the latest fill.
func (p *page) clearAround(background []int, bounds image.Rectangle) {
	own, shade := p.visit, p.Pix[background[0]]
	var cleared bool
	for y := bounds.Min.Y; y < bounds.Max.Y; y++ {
		for i := y*p.Stride + bounds.Min.X; i < y*p.Stride+bounds.Max.X; i++ {
			if p.visits[i] >= own {
				continue
			}
			shape, area := p.fill(i, bounds, func(at int) bool { return p.visits[at] != own })
			if ink, is := p.markOf(shape, area, shade); is && area.In(bounds.Inset(1)) {
				p.paint(shape, area.Inset(-halo*p.millimeter).Intersect(bounds), own, shade, ink)
				cleared = true
			}
		}
	}
	if cleared && dark < shade && shade < light {
		p.dropSlivers(background, own, shade)
	}
}

// markOf returns the shade of a shape on a background, if the shape is a mark.
func (p *page) markOf(shape []int, area image.Rectangle, background byte) (ink byte, is bool) {
	ink = background
	for _, at := range shape {
		if distance(p.Pix[at], background) > distance(ink, background) {
			ink = p.Pix[at]
		}
	}
	contrast := distance(ink, background)
	if contrast < minContrast || background >= pale && contrast < minPaleContrast || !area.In(p.Rect.Inset(1)) {
		return ink, false
	}
	var inked, outline, blurred int
	for _, at := range shape {
		shade := p.Pix[at]
		lightest, darkest := shade, shade
		for _, step := range [...]int{-1, 1, -p.Stride, p.Stride} {
			lightest, darkest = max(lightest, p.Pix[at+step]), min(darkest, p.Pix[at+step])
			if 2*distance(shade, background) > contrast && 2*distance(p.Pix[at+step], background) <= contrast {
				outline++
			}
		}
		if 2*distance(shade, background) > contrast {
			inked++
		}
		if min(distance(shade, ink), distance(shade, background)) > noise && 4*distance(lightest, darkest) < contrast {
			blurred++
		}
	}
	thickness := 2 * inked / max(1, outline)
	if isRectangle := 10*inked > 9*area.Dx()*area.Dy(); isRectangle {
		thickness = min(area.Dx(), area.Dy())
	}
	return ink, thickness <= thickest*p.millimeter && 20*blurred <= len(shape)
}

// paint makes a mark solid, and clears those pixels around it that the fill of its background has visited.
func (p *page) paint(mark []int, around image.Rectangle, visit int32, background, ink byte) {
	paper := byte(0xff)
	if ink > background {
		paper = 0
	}
	for _, at := range mark {
		p.result[at] = paper
		if distance(p.Pix[at], ink) < distance(p.Pix[at], background) {
			p.result[at] = ^paper
		}
	}
	for y := around.Min.Y; y < around.Max.Y && dark < background && background < light; y++ {
		for at := y*p.Stride + around.Min.X; at < y*p.Stride+around.Max.X; at++ {
			if p.visits[at] == visit {
				p.result[at] = paper
			}
		}
	}
}

// dropSlivers clears the remains of a background that are too narrow for a halftone. They would print as specks or lines.
func (p *page) dropSlivers(background []int, visit int32, shade byte) {
	remains := func(at int) bool { return 0 <= at && at < len(p.Pix) && p.visits[at] == visit && p.result[at] == shade }
	for _, step := range [...]int{p.Stride, -p.Stride, 1, -1} {
		for _, from := range background {
			if remains(from) || !remains(from+step) {
				continue
			}
			n := 1
			for n <= halo*p.millimeter && remains(from+n*step) {
				n++
			}
			for i := 1; n <= halo*p.millimeter && i < n; i++ {
				p.result[from+i*step] = p.result[from]
			}
		}
	}
}

func distance(a, b byte) int { return int(max(a, b) - min(a, b)) }
