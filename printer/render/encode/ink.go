package encode

// Much text is not quite black: style sheets like a dark gray, and so is the black of CMYK. The text of a page is sent as one bit for
// each dot all the same, and painted in its own shade.
const (
	// maxInk is the lightest shade that counts as ink.
	maxInk = 0x60
	// inkTolerance is how much darker than the ink a dot may be.
	inkTolerance = 6
)

// commonInk returns the gray with which most dark strokes on paper are drawn. It looks at some lines only.
func (p *picture) commonInk() (ink byte) {
	const sampled = 31
	var strokes [maxInk + 1]int
	size := p.pixelSize()
	for y := 0; y < p.height; y += sampled {
		line := p.span(y, 0, p.width)
		for i := 2 * size; i+size < len(line); i += size {
			// A stroke begins with paper, at most one pixel of its edge, and two of its own shade.
			if v := line[i]; v <= maxInk && line[i-2*size] == 0xff && line[i+size] == v && (size == 1 || !hasColor(line[i:i+size])) {
				strokes[v]++
			}
		}
	}
	for v, n := range strokes {
		if n > strokes[ink] {
			ink = byte(v)
		}
	}
	return ink
}

// blacken changes a window as if its ink were black. It fails if a part of it is darker than the ink.
func (w *window) blacken(ink byte) bool {
	if ink == 0 {
		return true
	}
	factor := (0xff<<16 + 0xfe - int(ink)) / (0xff - int(ink)) // rounded up, so that paper stays white
	for i, v := range w {
		above := int(v) - int(ink)
		if above < -inkTolerance {
			return false
		}
		w[i] = byte(max(above, 0) * factor >> 16)
	}
	return true
}
