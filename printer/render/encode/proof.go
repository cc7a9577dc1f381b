package encode

import "image"

// Proof changes the picture of a sheet into what Page makes the printer print: black and white dots, unless the language knows
// shades. It returns how many lines come out, which for a receipt are those up to the last black one.
func (e *Encoder) Proof(i image.Image) (lines int, err error) {
	p, err := newPicture(i, e.setup)
	if err != nil {
		return i.Bounds().Dy(), err
	}
	switch e.language.(type) {
	case pclXL, *postScript:
		newMosaic(p, e.setup, noFonts).proof()
	}
	if Color(e.setup.Format) {
		return p.height, nil
	}
	var bits []byte
	left := 0
	switch l := e.language.(type) {
	case escPOS:
		bits = l.bitmap(p)
	case pcl:
		left = l.left()
		bits = p.bitmap(left)
	default:
		bits = p.bitmap(0)
	}
	row := (p.width - left + 7) / 8
	for y := range len(bits) / row {
		line := p.stored(y)
		for x := range line {
			line[x] = 0xff
			if dot := x - left; dot >= 0 && bits[y*row+dot/8]&(0x80>>(dot%8)) != 0 {
				line[x] = 0
			}
		}
	}
	return len(bits) / row, nil
}

// proof changes the picture into what its patches show.
func (m *mosaic) proof() {
	size := m.pixelSize()
	for i, t := range m.tiles {
		for r, y := m.area(i), 0; t.black != nil && y < r.Dy(); y++ {
			line := m.span(r.Min.Y+y, r.Min.X, r.Max.X)
			for x := range r.Dx() {
				for c := range m.depth {
					line[x*size+c] = (byte(t.black[y]>>(tileSize-1-x)&1) - 1) | m.ink
				}
			}
		}
	}
	for _, a := range m.patches {
		var row []byte
		for y := 0; a.step > 1 && y < a.Dy(); y++ {
			if y%a.step == 0 {
				row = m.row(a, y/a.step)
			}
			line, depth := m.span(a.Min.Y+y, a.Min.X, a.Max.X), a.depth()
			for x := range a.Dx() {
				for c := range m.depth {
					line[x*size+c] = row[x/a.step*depth+min(c, depth-1)]
				}
			}
		}
	}
}

// bitmap returns the bits of all lines.
func (p *picture) bitmap(left int) []byte {
	all := make([]byte, 0, (p.width-left+7)/8*p.height)
	var line []byte
	for y := range p.height {
		line = p.bits(line, y, left)
		all = append(all, line...)
	}
	return all
}
