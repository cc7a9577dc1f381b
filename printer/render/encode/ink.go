package encode

// Text is often dark gray: web pages use it, and CMYK black renders as it. A page's most common text shade is its ink. Text in that
// shade is sent as one bit for each dot, like black text.
const (
	// maxInk is the lightest shade that counts as ink.
	maxInk = 0x60
	// inkTolerance is how much darker than the ink a dot may be.
	inkTolerance = 6
)

// commonInk returns the most common shade of dark strokes on white paper. It samples the lines of the picture.
func (p *picture) commonInk() (ink byte) {
	const sampled = 31
	var strokes [maxInk + 1]int
	size := p.pixelSize()
	for y := 0; y < p.height; y += sampled {
		line := p.span(y, 0, p.width)
		for i := 2 * size; i+size < len(line); i += size {
			// Look for the left edge of a stroke: white, then any pixel, then two pixels of the same dark gray.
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

// blacken stretches the shades of a window so that the ink becomes black. It reports false if a pixel is darker than the ink.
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
