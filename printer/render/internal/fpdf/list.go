package fpdf

import (
	"image"
	"math"
	"slices"

	"printq/printer/render/internal/display"
)

// maxWork limits the objects, letters, points and items of a page together. Beyond it, pixels are the smaller description.
const maxWork = 400_000

// ListOptions say where a page goes on a side, and what the printer takes.
type ListOptions struct {
	Page, Clip  image.Rectangle
	PerSide     int // how many pages share the limits of the side
	DPI         int
	Color, JPEG bool
	Holes       []image.Rectangle // areas that PDFium renders in any case
	BandDots    func() int        // how many dots it renders at a time
}

// A lister walks the objects of a page from the bottom to the top. After each, its items and holes show what PDFium would render
// of the objects so far.
type lister struct {
	*Document
	ListOptions
	items    []display.Item
	holes    []hole
	unfilled int64 // the dots of the holes that are yet to be rendered
	objects  []handle
	clips    map[handle]clipping // by their path
	stamps   []glyphStamp        // of the current text
	room     int                 // for pixels, in bytes
	work     int
}

// A clipping is what an object may paint on. If it is hard, only PDFium knows what shows there.
type clipping struct {
	display.Clip
	hard bool
}

// List describes the completed page, or reports that it has to be rendered whole. Either way, it must be loaded again before that.
func (d *Document) List(o ListOptions) ([]display.Item, bool) {
	d.turnGlyphs()
	l := lister{Document: d, ListOptions: o, clips: map[handle]clipping{}, room: display.MaxPixels / o.PerSide}
	toSide := d.toDots(o.Page.Size()).then(upsideDown(o.Page.Dy())).then(shift(float64(o.Page.Min.X), float64(o.Page.Min.Y)))
	for i, n := handle(0), d.count("FPDFPage_CountObjects", d.page); i < n && l.spend(1); i++ {
		l.add(object{handle: d.call("FPDFPage_GetObject", d.page, i), toPage: toSide}, clipping{Clip: display.Clip{Box: o.Clip}})
	}
	if !l.spend(0) {
		l.items = nil
		l.holes = nil
		l.objects = nil
		l.work = 0
		l.room = display.MaxPixels / o.PerSide
		l.hole(o.Clip)
	}
	if !l.fillHoles() {
		return nil, false
	}
	return l.items, true
}

// spend counts work, and reports whether the list is still within its limits.
func (l *lister) spend(work int) bool {
	l.work += work
	return l.work <= maxWork && l.room >= 0 && l.err == nil
}

func (l *lister) put(it display.Item) {
	if it.Image != nil {
		l.room -= len(it.Image.Data)
	}
	if n := len(l.items); it.Clip.Path != nil && (n == 0 || l.items[n-1].Clip != it.Clip) {
		l.spend(len(*it.Clip.Path)) // it is sent again with each change of the clip
	}
	if l.spend(6) {
		l.items = append(l.items, it)
	}
}

// within reports whether a rectangle is near enough to the sheet for a list.
func (l *lister) within(r image.Rectangle) bool {
	near := l.Clip.Inset(-display.MaxOutside)
	return r.Min.In(near) && r.Max.In(near)
}

// add lists an object, whose toPage leads to the dots of the side.
func (l *lister) add(o object, c clipping) {
	l.objects = append(l.objects, o.handle)
	kind := l.kindOf(o.handle)
	if kind == textObject && l.textMode(o.handle) == invisibleText {
		return
	}
	if kind == textObject && l.fontOf(o.handle).type3 && l.strays(o.handle) {
		l.spend(maxWork) // no hole is known to hold it, and one that lies on it would skip it
		return
	}
	c = l.clipOf(o, c)
	c.hard = c.hard || !l.opaque(o.handle) || l.inLayer(o.handle)
	m := l.matrixOf(o.handle).then(o.toPage)
	if kind == formObject {
		parent := o
		c.hard = c.hard || l.formDictionary(l.peek(o.handle+formAt)).has("OC")
		for i, n := handle(0), l.count("FPDFFormObj_CountObjects", o.handle); i < n && l.spend(1); i++ {
			l.add(object{handle: l.call("FPDFFormObj_GetObject", o.handle, i), parent: &parent, toPage: m}, c)
		}
		return
	}
	if kind == textObject && !c.hard && l.text(o, c.Clip) {
		return
	}
	area := l.bounds(o.handle).transform(o.toPage).dots()
	area = area.Inset(-2 - l.overhang(o.handle, kind, m, area))
	switch clip := l.needed(c.Clip, area); {
	case !area.Overlaps(c.Box):
	case !c.hard && kind == pathObject && l.drawing(o, m, clip):
	case !c.hard && kind == imageObject && l.image(o.handle, m, clip):
	default:
		l.hole(area.Intersect(c.Box))
	}
}

// strays reports whether a text has a glyph that paints outside the bounds that it declares.
func (l *lister) strays(text handle) bool {
	f := l.fontOf(text)
	return slices.ContainsFunc(l.codes(text), func(code uint32) bool {
		if f.bounded[code] {
			return false
		}
		f.bounded[code] = true
		return l.spend(20) && l.glyphs.strays(f.handle, code)
	})
}

// overhang returns by how many dots an object may exceed its bounds: with a substitute for a glyph, a wide outline or a pointed corner.
func (l *lister) overhang(o, kind handle, m matrix, area image.Rectangle) int {
	var by float64
	switch _, stroked, _ := l.drawMode(o); {
	case kind == textObject && l.fontOf(o).type3: // its size says nothing
		return min(area.Dx(), area.Dy())
	case kind == textObject:
		by = math.Abs(l.scalar("FPDFTextObj_GetFontSize", o))
		if l.textMode(o) != fillText {
			by = max(by, l.scalar("FPDFPageObj_GetStrokeWidth", o))
		}
	case stroked:
		by = l.scalar("FPDFPageObj_GetStrokeWidth", o)
		if l.vertexCount(l.pathOf(o)) > 2 {
			by *= max(1, l.miterLimit(o)/2)
		}
	}
	return toDot(math.Abs(by) * max(math.Hypot(m[0], m[2]), math.Hypot(m[1], m[3])))
}

// needed returns the clip of the page in place of one that cuts nothing off an area. Each change of the clip costs bytes.
func (l *lister) needed(c display.Clip, area image.Rectangle) display.Clip {
	if c.Path == nil && area.In(c.Box) {
		c.Box = l.Clip
	}
	return c
}

// clipOf adds the clipping paths of an object. The fill rule makes no difference for one convex figure.
func (l *lister) clipOf(o object, c clipping) clipping {
	c.hard = c.hard || l.clippedByText(o.handle)
	for clip := range l.clipPaths(o.handle) {
		if !l.spend(1) {
			break
		}
		one, known := l.clips[clip]
		if !known {
			figures := l.figures(clip, o.toPage)
			one.Box, one.hard = boundsOf(l.vertices(clip, o.toPage)).dots(), len(figures) != 1
			if !one.hard && !figures[0].isBox() {
				path, ok := l.rounded(figures)
				one.Path, one.hard = &path, !ok || !figures[0].convex() || thin(figures)
			}
			l.clips[clip] = one
		}
		c.Box, c.hard = c.Box.Intersect(one.Box), c.hard || one.hard
		if one.Path != nil {
			c.Path, c.hard = one.Path, c.hard || c.Path != nil && !slices.Equal(*c.Path, *one.Path)
		}
	}
	return c
}

// paint is like solid, but an object without a color has that of its form XObject.
func (l *lister) paint(o *object, which handle) ([3]byte, bool) {
	return l.solid(l.colorOwner(o, which), which)
}

// colorOwner returns an object, or the form XObject whose color it inherits.
func (l *library) colorOwner(o *object, paint handle) handle {
	for o.parent != nil && l.colorKind(o.handle, paint) == noColor {
		o = o.parent
	}
	return o.handle
}

func (l *lister) text(o object, c display.Clip) bool {
	color, ok := l.paint(&o, fillAt)
	if !ok {
		return false
	}
	var ink image.Rectangle
	l.stamps, ink, ok = l.appendStamps(l.stamps[:0], o.handle, o.toPage, color, true)
	if !l.spend(len(l.stamps)) || !ok {
		return false
	}
	c = l.needed(c, ink)
	for _, s := range l.stamps {
		if !s.at.Overlaps(c.Box) {
			continue
		}
		letter, n := display.Letter{Glyph: s.dots, At: s.at.Min.Sub(s.ink.Min)}, len(l.items)-1
		if n >= 0 && l.items[n].Letters != nil && l.items[n].Clip == c && l.items[n].Color == color && !l.endsInHole() {
			l.items[n].Letters = append(l.items[n].Letters, letter)
		} else {
			l.put(display.Item{Clip: c, Color: color, Letters: []display.Letter{letter}})
		}
	}
	return true
}
