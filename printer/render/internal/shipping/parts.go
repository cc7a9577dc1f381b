package shipping

import (
	"cmp"
	"image"
	"slices"
)

// Parts are the parts of a page that print on labels of their own.
type Parts struct {
	// Labels are in reading order.
	Labels []Label
	// Rest is the smallest rectangle with the other ink that must not be lost. It may overlap the labels, and is empty if all other ink
	// lies beyond a cut line and has no barcode.
	Rest image.Rectangle
}

const (
	// maxLabels limits the labels on one page.
	maxLabels = 8
	// maxCaption is by how many cells the text beside a frame may enlarge its label.
	maxCaption = 20 / cellSize
)

// Find returns the labels on a page whose bounds begin at the origin, and which has the given number of pixels in a millimeter.
// It finds none if the page has no barcode that is plainly on a label.
func Find(page *image.Gray, perMillimeter float64) (parts Parts) {
	g := newGrid(page, min(max(4, int(perMillimeter*cellSize+0.5)), maxSide))
	blocks := g.blocks()
	slices.SortStableFunc(blocks, func(a, b block) int { return cmp.Compare(b.codes, a.codes) })
	if len(blocks) == 0 || len(blocks) > maxBlocks || blocks[0].codes == 0 {
		return parts
	}
	l := g.layoutOf(blocks)
	areas := l.labels()
	if len(areas) < 2 {
		if tiles := l.tiles(); tiles != nil {
			areas = tiles
		}
	}
	slices.SortFunc(areas, func(a, b image.Rectangle) int {
		if a.Max.Y <= b.Min.Y || b.Max.Y <= a.Min.Y {
			return a.Min.Y - b.Min.Y
		}
		return a.Min.X - b.Min.X
	})
	for _, area := range areas {
		parts.Labels = append(parts.Labels, g.label(page, area, blocks))
	}
	if len(areas) > 0 {
		parts.Rest = inkIn(page, g.pixels(l.rest(areas)))
	}
	return parts
}

// A layout sorts the blocks of a page into the lines that divide it, and its contents. Each list is ordered by the size of the barcodes.
type layout struct {
	grid
	contents, cuts, rules []block
}

func (g grid) layoutOf(blocks []block) layout {
	l := layout{grid: g}
	for _, b := range blocks {
		switch isLine, isDashed := g.isLine(b); {
		case !isLine:
			l.contents = append(l.contents, b)
		case isDashed:
			l.cuts = append(l.cuts, b)
		default:
			l.rules = append(l.rules, b)
		}
	}
	return l
}

// labels returns the areas of the labels that a frame or a line sets off.
func (l layout) labels() (areas []image.Rectangle) {
	for _, b := range l.contents {
		if b.codes == 0 || len(areas) == maxLabels {
			break
		}
		if slices.ContainsFunc(areas, b.Overlaps) {
			continue
		}
		if area, found := l.labelAround(b); found && !slices.ContainsFunc(areas, area.Overlaps) {
			areas = append(areas, area)
		}
	}
	return areas
}

// labelAround returns the label that contains a block with a barcode.
func (l layout) labelAround(code block) (image.Rectangle, bool) {
	inked := slices.Concat(l.contents, l.rules)
	frame := enclose(code.Rectangle, inked)
	section := inkWithin(l.between(frame, l.cuts), inked)
	if slices.ContainsFunc(inked, func(b block) bool { return b.Rectangle == frame }) && l.isLabel(frame) {
		if growth := section.Size().Sub(frame.Size()); max(growth.X, growth.Y) <= maxCaption {
			return section, true
		}
		return frame, true
	}
	if !l.isLabel(section) {
		section = inkWithin(l.between(frame, slices.Concat(l.cuts, l.rules)), l.contents)
	}
	return section, l.isLabel(section)
}

// tiles returns the labels of a page that has one in each of its halves or quarters, or leaves that part blank.
func (l layout) tiles() []image.Rectangle {
	for _, division := range []image.Point{{2, 2}, {1, 2}, {2, 1}} {
		areas := make([]image.Rectangle, division.X*division.Y)
		for _, b := range l.contents {
			middle := b.Min.Add(b.Max).Div(2)
			tile := middle.Y*division.Y/l.Dy()*division.X + middle.X*division.X/l.Dx()
			areas[tile] = areas[tile].Union(b.Rectangle)
		}
		areas = slices.DeleteFunc(areas, image.Rectangle.Empty)
		fits := len(areas) > 1
		for i, area := range areas {
			fits = fits && l.isLabel(area) && l.hasCode(area) && !slices.ContainsFunc(areas[:i], area.Overlaps)
		}
		if fits {
			return areas
		}
	}
	return nil
}

// rest returns the area of the contents outside the labels, without those that cut lines separate from all barcodes.
func (l layout) rest(labels []image.Rectangle) (rest image.Rectangle) {
	kept := map[image.Rectangle]bool{}
	for _, b := range l.contents {
		isSpeck := b.Dx()*b.Dy() == 1
		if isSpeck || slices.ContainsFunc(labels, b.Overlaps) {
			continue
		}
		section := l.between(b.Rectangle, l.cuts)
		if _, known := kept[section]; !known {
			kept[section] = slices.ContainsFunc(labels, section.Overlaps) || l.hasCode(section)
		}
		if kept[section] {
			rest = rest.Union(b.Rectangle)
		}
	}
	return rest
}

// between returns the part of the page around an area that the nearest lines bound.
func (g grid) between(area image.Rectangle, lines []block) image.Rectangle {
	part := g.Rectangle
	for _, b := range lines {
		switch isHorizontal := b.Dx() > b.Dy(); {
		case isHorizontal && b.Min.Y >= area.Max.Y:
			part.Max.Y = min(part.Max.Y, b.Min.Y)
		case isHorizontal && b.Max.Y <= area.Min.Y:
			part.Min.Y = max(part.Min.Y, b.Max.Y)
		case !isHorizontal && b.Min.X >= area.Max.X:
			part.Max.X = min(part.Max.X, b.Min.X)
		case !isHorizontal && b.Max.X <= area.Min.X:
			part.Min.X = max(part.Min.X, b.Max.X)
		}
	}
	return part
}

// inkWithin returns the area of the blocks that reach into a part of the page.
func inkWithin(part image.Rectangle, blocks []block) (area image.Rectangle) {
	for _, b := range blocks {
		if b.Overlaps(part) {
			area = area.Union(b.Rectangle)
		}
	}
	return enclose(area, blocks)
}
