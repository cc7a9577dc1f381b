package fpdf

import (
	"math"
	"slices"
)

// PDFium limits x and y to 32,000 dots, each on its own, which turns a line that ends beyond. So such paths are shortened first.
const (
	// safeOutside is how many points a path may leave an A4 page before it meets that limit at 600 dpi.
	safeOutside = 3000
	// maxPieces limits the lines and curves that are examined to shorten the paths of a page.
	maxPieces = 500_000
)

// A shortener trims paths that reach far beyond the paper. Two boxes surround the paper: a path stays the same within inner, and
// ends at outer.
type shortener struct {
	*Document
	paper, inner, outer box
	pieces              int
	clips               map[handle]bool // the paths that were seen
	patterns            map[handle]bool // likewise
	needed              bool

	fromPage     matrix
	result       []vertex // on the page
	period, lost float64  // of the dashes, and by how much the figure has become shorter, in the space of the path
}

// shortenPaths shortens the paths and the clips of the page, and the steps of its patterns.
func (d *Document) shortenPaths() {
	if d.compact {
		return
	}
	s := shortener{Document: d, paper: d.clip(nil), clips: map[handle]bool{}, patterns: map[handle]bool{}}
	d.walk(anyObject, func(o object) { s.visit(o.handle, o.toPage) })
	d.compact = !s.needed
}

// beyond returns the paper with a margin that is a share of its longer side.
func (s *shortener) beyond(share float64) box {
	return s.paper.grown(share * max(s.paper.width(), s.paper.height()))
}

func (s *shortener) visit(o handle, toPage matrix) {
	kind := s.kindOf(o)
	if kind == pathObject {
		s.visitPath(o, toPage)
	}
	if s.mask(o) != 0 || kind == imageObject && s.colorSpaceName(o) != "" {
		s.painted = true
	}
	for _, paint := range [...]handle{fillAt, strokeAt} {
		if p := s.pattern(o, paint); p != 0 && !s.patterns[p] {
			s.patterns[p], s.painted = true, true
			s.keepPitch(p, toPage)
		}
	}
	for path := range s.clipPaths(o) {
		if !s.clips[path] {
			s.clips[path] = true
			s.shorten(path, toPage, true, nil)
		}
	}
}

func (s *shortener) visitPath(o handle, toPage matrix) {
	filled, stroked, _ := s.drawMode(o)
	path, m := s.pathOf(o), s.matrixOf(o).then(toPage)
	if !s.bounds(o).transform(toPage).in(s.beyond(0.5)) {
		var p *pen
		if stroked {
			p = s.ownPen(o)
		}
		if s.peek(path+ownersAt) > 1 { // it is a clip, too
			filled, s.clips[path] = true, true
		}
		s.shorten(path, m, filled, p)
	}
	if stroked && math.Hypot(m[0], m[1]) > 2*math.Hypot(m[2], m[3]) {
		s.transpose(o, path)
	}
}

// transpose swaps the axes of a stroke whose space is much wider than high. PDFium applies its limit with both axes at the scale of
// the first, so even a point on the paper may be beyond it.
func (s *shortener) transpose(o, path handle) {
	var divide func(curve []point, times int) // PDFium will flatten it at the smaller scale
	divide = func(curve []point, times int) {
		s.pieces++
		if times > 0 {
			first, second := halves(curve)
			divide(first, times-1)
			divide(second, times-1)
			return
		}
		for _, p := range curve[1:] {
			s.result = append(s.result, vertex{point: p, kind: curveVertex})
		}
	}
	s.needed, s.result = true, s.result[:0]
	for i, all := 0, s.vertices(path, identity); i < len(all) && s.pieces <= maxPieces; i++ {
		if i > 0 && all[i].kind == curveVertex && i+2 < len(all) {
			divide([]point{all[i-1].point, all[i].point, all[i+1].point, all[i+2].point}, 4)
			i, s.result = i+2, s.result[:len(s.result)-1]
		}
		s.result = append(s.result, all[i])
	}
	if s.pieces > maxPieces || s.peek(path+ownersAt) > 1 {
		s.flawed = true
		return
	}
	for i, v := range s.result {
		s.result[i].point = point{v.y, v.x}
	}
	s.setVertices(path, s.result)
	s.setMatrix(o, matrix{0, 1, 1, 0}.then(s.matrixOf(o)))
}

// ownPen returns the width, the miter limit and the period of a stroke in its own space. An unknown period is infinite.
func (s *shortener) ownPen(o handle) *pen {
	p := &pen{width: math.Abs(s.scalar("FPDFPageObj_GetStrokeWidth", o)), miterLimit: s.miterLimit(o)}
	n := s.count("FPDFPageObj_GetDashCount", o)
	if n > outSize/4 {
		p.period = math.Inf(1)
		return p
	}
	s.call("FPDFPageObj_GetDashArray", o, s.out, n)
	for i := range n + n%2 { // PDFium repeats an odd last dash as a gap, and gives an empty one a length
		dash := max(0, s.float(min(i, n-1)))
		if dash == 0 && min(i, n-1)%2 == 0 {
			dash = 0.1
		}
		p.period += dash
	}
	return p
}

// shorten rewrites one path if it needs that, or notes that it cannot. The pen is nil unless it is stroked.
func (s *shortener) shorten(path handle, m matrix, filled bool, p *pen) {
	all := s.vertices(path, m)
	bounds, reach := boundsOf(all), 0.0
	s.period = 0
	if p != nil {
		s.period, reach = p.period, p.width/2*min(max(2, p.miterLimit), 10)*max(math.Hypot(m[0], m[2]), math.Hypot(m[1], m[3]))
	}
	s.inner, s.outer = s.beyond(0.1).grown(reach), s.beyond(0.2).grown(reach)
	if bounds.in(s.beyond(0.5)) || bounds.apart(s.inner) || m[0]*m[3] == m[1]*m[2] {
		return
	}
	s.needed = true
	s.fromPage = m.inverse()
	s.result = s.result[:0]
	ok, safe := true, s.paper.grown(max(safeOutside, s.paper.width()/2, s.paper.height()/2))
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].kind != moveVertex {
			n++
		}
		ok, all = s.figure(all[:n], filled, p != nil) && ok, all[n:]
	}
	after := boundsOf(s.result)
	for i, v := range s.result {
		s.result[i].point = s.fromPage.apply(v.point)
	}
	if ok && s.pieces <= maxPieces && after.in(safe) {
		s.setVertices(path, s.result)
	} else if !bounds.in(safe) {
		s.flawed = true
	}
}

// figure adds a connected part of a path, and reports whether it still paints the same.
func (s *shortener) figure(f []vertex, filled, stroked bool) bool {
	s.result, s.lost = append(s.result, vertex{s.outer.clamp(f[0].point), moveVertex, f[0].closes}), 0
	for i := 1; i < len(f); i++ {
		if f[i].kind == curveVertex && i+2 < len(f) {
			s.add(f[i-1].point, f[i].point, f[i+1].point, f[i+2].point)
			i += 2
		} else {
			s.add(f[i-1].point, f[i].point)
		}
		s.result[len(s.result)-1].closes = f[i].closes
	}
	first, last := f[0].point, f[len(f)-1].point
	if !filled || first == last || s.simple([]point{last, first}) {
		return true
	}
	s.add(last, first)
	return !stroked // this side bounds the fill, but must have no stroke
}

// simple reports whether the points of a line or a curve can just be moved to the outer box.
func (s *shortener) simple(piece []point) bool {
	b := figure{points: piece}.bounds()
	return b.in(s.outer) || b.apart(s.inner) || len(piece) == 2 && s.period == 0 && min(b.width(), b.height()) == 0
}

// add adds a line or a curve, which it halves until the pieces are simple.
func (s *shortener) add(piece ...point) {
	const longest = 1e15 // beyond it, halving is too inexact to end soon
	b, at := figure{points: piece}.bounds(), s.result[len(s.result)-1].point
	switch s.pieces++; {
	case s.pieces > maxPieces:
	case b.in(s.outer) && !b.apart(s.inner):
		if s.lost != 0 { // a detour away from the paper keeps the dashes in their places
			away := at.minus(s.paper.clamp(at))
			by := (s.lost - s.period*math.Floor(s.lost/s.period)) / 2 / s.length([]point{{}, away}, 0)
			s.result, s.lost = append(s.result, vertex{point: point{at.x + by*away.x, at.y + by*away.y}}, vertex{point: at}), 0
		}
		kind := lineVertex
		if len(piece) > 2 {
			kind = curveVertex
		}
		for _, p := range piece[1:] {
			s.result = append(s.result, vertex{point: p, kind: kind})
		}
	case s.simple(piece):
		to := s.outer.clamp(piece[len(piece)-1])
		s.result = append(s.result, vertex{point: to})
		if s.period > 0 {
			s.lost += s.length(piece, 7) - s.length([]point{at, to}, 0)
		}
	case b.width()+b.height() < longest*s.paper.width():
		first, second := halves(piece)
		s.add(first...)
		s.add(second...)
	default:
		s.pieces += maxPieces
	}
}

// length measures a line, or a curve that it halves so many times, in the space of the path.
func (s *shortener) length(piece []point, times int) float64 {
	s.pieces++
	if len(piece) == 2 || times == 0 {
		return s.fromPage.apply(piece[0]).minus(s.fromPage.apply(piece[len(piece)-1])).length()
	}
	first, second := halves(piece)
	return s.length(first, times-1) + s.length(second, times-1)
}

// halves divides a line or a Bézier curve.
func halves(piece []point) (first, second []point) {
	first, second = make([]point, len(piece)), slices.Clone(piece)
	for i := range piece {
		first[i] = second[0]
		for j := range len(piece) - 1 - i {
			second[j] = point{(second[j].x + second[j+1].x) / 2, (second[j].y + second[j+1].y) / 2}
		}
	}
	return first, second
}
