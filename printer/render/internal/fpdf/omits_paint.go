package fpdf

import "slices"

const (
	maxSurvey  = 2_000_000 // objects and points that are examined on a page
	maxNesting = 16        // of masks and patterns
)

// A survey searches the patterns, masks and annotations of a page for parts that PDFium would render wrongly.
type survey struct {
	*Document
	paper   box
	work    int
	open    []handle // the masks and cells that are being examined
	streams map[placedStream]bool
	images  map[handle]bool // those that were checked, by object number
}

// spend adds work, and reports whether the survey may continue.
func (s *survey) spend(work int) bool {
	s.work += work
	return s.within(s.work, maxSurvey) && !s.unchecked
}

// A space says where objects are.
type space struct {
	toPage, patterns matrix // for the objects, and for their patterns and masks
	visible          box
	unshortened      bool
	content          handle // the page or form whose resources they use
}

// omitsPaint reports whether an appearance, a soft mask or a pattern has a far path, overprints or lacks a letter.
// It also checks the backdrops of masks, and the images with a named color space.
func (d *Document) omitsPaint() bool {
	s := survey{Document: d, paper: d.clip(nil), streams: map[placedStream]bool{}, images: map[handle]bool{}}
	for _, a := range d.annotations() {
		if s.annotation(a) {
			return true
		}
	}
	return d.painted && s.objects("FPDFPage_CountObjects", "FPDFPage_GetObject", d.page, space{identity, identity, s.paper, false, d.page + contentAt})
}

func (s *survey) objects(count, get string, of handle, in space) bool {
	for i, n := handle(0), s.count(count, of); i < n && s.spend(1) && s.err == nil; i++ {
		if s.object(s.call(get, of, i), in) {
			return true
		}
	}
	return false
}

func (s *survey) object(o handle, in space) bool {
	bounds := s.bounds(o).transform(in.toPage)
	if bounds.apart(in.visible) {
		return false
	}
	if mask := s.mask(o); mask != 0 {
		group := s.dictionary(mask).get("G")
		if losesBackdrop(s.dictionary(mask)) || s.stream(group, group.ownMatrix().then(s.peekMatrix(s.peek(o+stateAt)+maskMatrixAt)).then(in.patterns), in.visible) {
			return true
		}
	}
	for path := range s.clipPaths(o) {
		if !in.unshortened {
			break
		} else if s.far(path, in.toPage, in.visible, true) {
			return true
		}
	}
	if in.unshortened && s.kindOf(o) != textObject && s.spared(object{handle: o}, fillAt)|s.spared(object{handle: o}, strokeAt) != 0 {
		return true // the text below it is not known
	}
	in.visible = in.visible.intersect(bounds)
	switch s.kindOf(o) {
	case formObject:
		in.toPage = s.matrixOf(o).then(in.toPage)
		in.patterns, in.content = in.toPage, s.peek(o+formAt)
		return s.objects("FPDFFormObj_CountObjects", "FPDFFormObj_GetObject", o, in)
	case imageObject:
		return s.image(o, in)
	case textObject:
		return in.unshortened && s.lacksLetter(o, s.fontOf(o), len(s.open) == 0) || s.paint(s.pattern(o, fillAt), in)
	case pathObject:
		filled, stroked, _ := s.drawMode(o)
		if in.unshortened && s.far(s.pathOf(o), s.matrixOf(o).then(in.toPage), in.visible, filled) {
			return true
		}
		return filled && s.paint(s.pattern(o, fillAt), in) || stroked && s.paint(s.pattern(o, strokeAt), in)
	}
	return false
}

// losesBackdrop reports whether an alpha mask has a backdrop color. PDFium ignores it, and hides what other renderers show.
func losesBackdrop(mask value) bool {
	return mask.get("S").spelling() == "Alpha" && slices.ContainsFunc(mask.numbers("BC"), func(c float64) bool { return c != 0 })
}

func (s *survey) image(o handle, in space) bool {
	number := s.peek(s.imageStream(o).at + numberAt)
	if number != 0 && s.images[number] {
		return false
	}
	s.images[number] = true
	return s.lacksNamedSamples(o, in.content)
}

func (s *survey) paint(pattern handle, in space) bool {
	if pattern == 0 {
		return false
	}
	s.work += 10
	p, m := s.source(pattern), s.peekMatrix(pattern+patternMatrixAt).then(in.patterns)
	if p.get("PatternType").number() != 1 { // a shading has no cell
		return false
	}
	cell := p.bounds().transform(m)
	if s.paper.in(cell) {
		cell = s.paper
	}
	return s.stream(p, m, cell)
}
