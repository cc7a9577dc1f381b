package picture

import (
	"bytes"
	"image"
	"image/jpeg"

	"printq/printer/render/internal/baseline"
	"printq/printer/render/internal/display"
)

const (
	// maxRun is the size in bytes from which an image takes no more strips.
	maxRun = 2 << 20
	// pieceWidth divides a strip that has sharp shades, so that one word does not keep all of it at the full resolution.
	pieceWidth = 512
	// A size may be off by one part in slack: such a reduction is not worth its loss, and estimates allow for that much.
	slack = 16
	// quality is that of JPEG images.
	quality = 88
)

// A cutter cuts a picture into strips, and makes an image of each run of strips that have the same format.
type cutter struct {
	Place
	all   Pixels
	area  image.Rectangle // that all fills
	items []display.Item
	run   display.Image
	last  format // of run
	// coarse says that the pixels are so large that JPEG would show around sharp edges.
	coarse bool
}

// A format says how a strip is sent. The zero format is that of a white strip.
type format struct {
	size         image.Point
	lines        int // before it was reduced
	depth        int
	lossy, sharp bool
}

// cut returns the images, of which the white ones have no pixels. It fails if there is too little room.
func (c *cutter) cut() ([]display.Item, bool) {
	size := c.all.Size
	var piece strip
	buffer := make([]byte, 0, (min(stripHeight, size.Y)+2*reach)*size.X*c.all.Depth)
	for top := 0; top < size.Y && c.Room >= 0; top += stripHeight {
		r := image.Rect(0, top, size.X, min(top+stripHeight, size.Y))
		s := strip{c.all.appendLines(buffer, top-reach, r.Max.Y+reach), size.X, c.all.Depth}
		// Pieces of a stretched picture would be rounded to other dots than the strip above them.
		if f := c.format(&s, r); !f.sharp || size.X <= pieceWidth || size.X != c.area.Dx() {
			c.add(s, r, f)
			continue
		}
		for ; r.Min.X < size.X; r.Min.X += pieceWidth {
			r.Max.X = min(r.Min.X+pieceWidth, size.X)
			piece = s.columns(r.Min.X, r.Max.X, piece.pix[:0])
			f := c.format(&piece, r)
			c.add(piece, r, f)
		}
	}
	c.flush()
	return c.items, c.Room >= 0
}

// add adds the strip with the pixels r.
func (c *cutter) add(s strip, r image.Rectangle, f format) {
	box := stretch(r, c.all.Size, c.area.Size()).Add(c.area.Min)
	if f != c.last || box.Min.X != c.run.Box.Min.X || box.Max.X != c.run.Box.Max.X || len(c.run.Data) >= maxRun {
		c.flush()
		c.last, c.run = f, display.Image{Size: image.Pt(f.size.X, 0), Depth: f.depth, Data: c.run.Data[:0]}
	}
	c.run.Box = c.run.Box.Union(box)
	if f.depth > 0 {
		c.run.Data = s.pixels().reduced(f.size).appendLines(c.run.Data, 0, f.size.Y)
		c.run.Size.Y += f.size.Y
		c.Room -= f.size.X * f.size.Y * f.depth
	}
}

func (c *cutter) flush() {
	if !c.run.Box.Empty() {
		c.items = append(c.items, display.Item{Image: pack(c.run, c.last.lossy)})
	}
}

// format decides on the strip with the pixels r, and drops the colors and shades that it does not need. It leaves room for the rest of
// the picture as a photo.
func (c *cutter) format(s *strip, r image.Rectangle) format {
	white := s.count(0xff)
	full := r.Size()
	if white == len(s.own()) {
		return format{}
	}
	// The dark parts of a color photo stay RGB, for which printers mix other toners than for gray.
	if mostlyWhite := white > len(s.own())/2; s.depth == 3 && (c.last.depth != 3 || mostlyWhite) {
		s.dropColor()
	}
	f := format{size: c.at(photoPPI, full), lines: full.Y, depth: s.depth, lossy: c.JPEG}
	roomy := f.size == full || len(s.own())+c.restAsPhoto(r) <= c.Room
	if roomy && s.depth == 1 && (s.count(0xff)+s.count(0) == len(s.own()) || c.isNearlyDotForDot() && s.threshold()) {
		f.size, f.lossy = full, false
	} else if sharp, smooth := s.detail(roomy && f.size != full); sharp {
		f.size, f.sharp = full, true
	} else if smooth {
		f.size = c.at(SmoothPPI, full)
	}
	if f.lossy && c.coarse {
		sharp, _ := s.detail(true)
		f.lossy = !sharp
	}
	return f
}

// restAsPhoto returns the bytes that the picture needs after the pixels r, at the resolution of a photo.
func (c *cutter) restAsPhoto(r image.Rectangle) int {
	pixels := c.all.Size
	lines := pixels.Y - r.Max.Y
	if r.Max.X < pixels.X { // other pieces of this strip follow
		lines += r.Dy()
	}
	rest := c.at(photoPPI, image.Pt(pixels.X, lines+lines/slack))
	return min(rest.X*rest.Y, pixels.X*lines) * c.all.Depth
}

// isNearlyDotForDot reports whether the picture has at least nine pixels for ten dots of a fine printer. Gray edges can then be
// rounded to black and white.
func (c *cutter) isNearlyDotForDot() bool {
	pixels, dots := c.all.Size, c.area.Size()
	return c.DPI >= photoPPI && 10*pixels.X >= 9*dots.X && 10*pixels.Y >= 9*dots.Y
}

// at returns what is left of so many pixels at a resolution. A picture that is only a little finer keeps them all.
func (c *cutter) at(ppi int, size image.Point) image.Point {
	reduce := func(n, pixels, dots int) int {
		if want := share(dots, ppi, c.DPI); want < pixels-pixels/slack {
			return max(1, share(n, want, pixels))
		}
		return n
	}
	return image.Pt(reduce(size.X, c.all.Size.X, c.area.Dx()), reduce(size.Y, c.all.Size.Y, c.area.Dy()))
}

// pack returns an image that has its own data. It is a JPEG if that is allowed and smaller.
func pack(m display.Image, lossy bool) *display.Image {
	if lossy {
		bounds := image.Rectangle{Max: m.Size}
		var source image.Image = &image.Gray{Pix: m.Data, Stride: m.Size.X, Rect: bounds}
		if m.Depth == 3 {
			rgba := image.NewRGBA(bounds)
			for i := range len(m.Data) / 3 {
				*(*[4]byte)(rgba.Pix[4*i:]) = [4]byte{m.Data[3*i], m.Data[3*i+1], m.Data[3*i+2], 0xff}
			}
			source = rgba
		}
		var file bytes.Buffer
		_ = jpeg.Encode(&file, source, &jpeg.Options{Quality: quality}) // Clean refuses what is incomplete
		if packed := baseline.Clean(file.Bytes(), m.Depth, true); packed != nil && len(packed.Data) < len(m.Data) {
			packed.Box = m.Box
			return packed
		}
	}
	m.Data = bytes.Clone(m.Data)
	return &m
}
