package encode

// cell has the thresholds of a halftone: a pixel that is darker than its threshold is black. In each cell grow two dots, diagonal
// to each other. At 600 dpi this gives 106 lines of dots per inch, which is usual for laser printers: they do not print single
// pixels reliably.
var cell = [8][8]byte{
	{230, 182, 62, 22, 30, 86, 222, 254},
	{174, 134, 118, 70, 78, 126, 158, 166},
	{38, 102, 150, 206, 198, 142, 110, 46},
	{6, 94, 214, 246, 238, 190, 54, 14},
	{26, 82, 218, 250, 226, 178, 58, 18},
	{74, 122, 154, 162, 170, 130, 114, 66},
	{194, 138, 106, 42, 34, 98, 146, 202},
	{234, 186, 50, 10, 2, 90, 210, 242},
}

// edge is the contrast between neighbors at which a pixel belongs to an edge and not to an area.
const edge = 96

// bits returns line y of a gray picture, from the pixel left on, with a bit for each pixel: 1 is black. Areas become a halftone. At
// edges a pixel is black if more than half of it is covered, so that text stays sharp and barcodes can be read. Thin gray
// strokes may become black. The result uses the memory of out if there is enough.
func (p *picture) bits(out []byte, y, left int) []byte {
	line := p.stored(y)[left:]
	above, below := p.stored(max(y-1, 0))[left:], p.stored(min(y+1, p.height-1))[left:]
	out = append(out[:0], make([]byte, (len(line)+7)/8)...)
	for x, v := range line {
		if v == 0xff {
			continue
		}
		black := v < cell[y%8][x%8]
		if black != (v < 0x80) {
			before, after := line[max(x-1, 0)], line[min(x+1, len(line)-1)]
			if max(before, after, above[x], below[x], v)-min(before, after, above[x], below[x], v) >= edge {
				black = !black
			}
		}
		// A rule has paper beside each of its pixels. Testing that first keeps photos fast.
		if solid < v && v < blank && (!p.rulesOnly || max(line[max(x-1, 0)], line[min(x+1, len(line)-1)], above[x], below[x]) >= blank) {
			if is, covered := p.stroke(left+x, y); is {
				black = covered
			}
		}
		if black {
			out[x/8] |= 0x80 >> (x % 8)
		}
	}
	return out
}
