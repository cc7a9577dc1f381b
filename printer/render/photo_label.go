package render

import (
	"image"
	"image/color"
	"math"
	"slices"

	"golang.org/x/image/draw"

	"printq/printer/render/internal/barcode"
)

// drawLabel draws the picture in gray for a label or receipt. If it is scaled, its barcodes get whole dots.
func (p *photo) drawLabel(paper Size, l Look, put sink) error {
	if p.gray == nil {
		p.gray = shades(p.Image, p.held)
	}
	size := paper.pixels(l.scale(paper))
	render := func(size image.Point, part image.Rectangle) (*image.Gray, error) {
		return resample(p.gray, size, part), nil
	}
	var page *image.Gray
	var err error
	var barcodes []image.Rectangle
	enlarged := doubles(p.gray.Rect.Max, size)
	if !enlarged {
		page, err = render(size, image.Rectangle{Max: size})
	} else {
		page = image.NewGray(image.Rectangle{Max: size})
		err = scale(p.Image, p.held, paper, l, func(band image.Image, top int, _ image.Point) error {
			draw.Draw(page, band.Bounds().Add(image.Pt(0, top)), band, image.Point{}, draw.Src)
			return nil
		})
	}
	if err == nil && l.label != nil && !dotForDot(p.gray.Rect.Max, size) {
		page, barcodes, err = align(page, l.label, render)
		if !enlarged && isBlackAndWhite(p.Image) {
			sharpenSquares(page, image.Rectangle{Max: size}.Add(l.label.Origin), p.gray, barcodes)
		}
	}
	if err != nil {
		return err
	}
	return put(page, 0, page.Rect.Size())
}

// sharpenSquares makes each gray dot black or white like its nearest pixel, where the picture consists of squares, such as the modules of
// a Data Matrix. Averaging rounds their corners, so that they run together. The dots of linear barcodes are already exact.
// The picture fills the given area of the page.
func sharpenSquares(page *image.Gray, area image.Rectangle, picture *image.Gray, barcodes []image.Rectangle) {
	dots, pixels := area.Size(), picture.Rect.Max
	side := max(2, (pixels.X+dots.X-1)/dots.X) // in pixels; a smaller square could fall between two dots
	for i, shade := range page.Pix {
		if shade <= nearBlack || shade >= nearWhite {
			continue
		}
		dot := image.Pt(i%page.Stride, i/page.Stride)
		at := dot.Sub(area.Min)
		pixel := image.Pt((2*at.X+1)*pixels.X/(2*dots.X), (2*at.Y+1)*pixels.Y/(2*dots.Y))
		around := image.Rectangle{pixel, pixel.Add(image.Pt(1, 1))}.Inset(-side).Intersect(picture.Rect)
		if !slices.ContainsFunc(barcodes, dot.In) && hasSquares(picture, around, side) {
			page.Pix[i] = picture.GrayAt(pixel.X, pixel.Y).Y >> 7 * 0xff
		}
	}
}

// hasSquares reports whether an area is black and white, and has edges that are upright or level and at least side pixels apart.
// Curves, thin lines and dithered photos have edges that are closer.
func hasSquares(picture *image.Gray, area image.Rectangle, side int) bool {
	var columns, rows uint64 // a bit is set where an edge comes before that column or row
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			shade := picture.GrayAt(x, y).Y
			if min(shade, ^shade) > 0x50 { // the noise of a JPEG is less
				return false
			}
			columns |= uint64(shade^picture.GrayAt(max(x-1, area.Min.X), y).Y) >> 7 << (x - area.Min.X)
			rows |= uint64(shade^picture.GrayAt(x, max(y-1, area.Min.Y)).Y) >> 7 << (y - area.Min.Y)
		}
	}
	for distance := 1; distance < side; distance++ {
		if columns&(columns>>distance)|rows&(rows>>distance) != 0 {
			return false
		}
	}
	return columns|rows != 0 && max(area.Dx(), area.Dy()) <= 64 // the bits of a larger area are lost
}

// dotForDot reports whether each pixel of a picture becomes one dot. The picture may be turned.
func dotForDot(pixels, dots image.Point) bool {
	return pixels == dots || pixels == image.Pt(dots.Y, dots.X)
}

// shades returns a picture in gray, upright and on white paper.
func shades(picture image.Image, held position) *image.Gray {
	bounds := picture.Bounds()
	if m, is := picture.(*image.YCbCr); is {
		picture = &image.Gray{Pix: m.Y, Stride: m.YStride, Rect: bounds}
	}
	gray, isGray := picture.(*image.Gray)
	if !isGray {
		gray = image.NewGray(bounds)
	}
	if indexed, is := picture.(*image.Paletted); is {
		var table [256]byte
		for i, c := range indexed.Palette {
			table[i] = shadeOnWhite(color.RGBAModel.Convert(c).(color.RGBA))
		}
		for i, index := range indexed.Pix {
			gray.Pix[i] = table[index]
		}
	} else if !isGray {
		line := image.NewRGBA(image.Rect(0, 0, bounds.Dx(), 1))
		for y := range bounds.Dy() {
			draw.Draw(line, line.Rect, picture, image.Pt(0, y), draw.Src)
			for x := range bounds.Dx() {
				c := line.Pix[4*x:][:4]
				gray.Pix[y*gray.Stride+x] = shadeOnWhite(color.RGBA{c[0], c[1], c[2], c[3]})
			}
		}
	}
	if held <= 1 {
		return gray
	}
	size := bounds.Size()
	if held.sideways() {
		size = image.Pt(size.Y, size.X)
	}
	upright := image.NewGray(image.Rectangle{Max: size})
	draw.NearestNeighbor.Transform(upright, held.upright(bounds.Size(), size), gray, bounds, draw.Src, nil)
	return upright
}

// shadeOnWhite has the weights of [color.GrayModel].
func shadeOnWhite(c color.RGBA) byte {
	return byte((19595*uint32(c.R)+38470*uint32(c.G)+7471*uint32(c.B)+1<<15)>>16) + ^c.A
}

// resample returns a part of a picture that is scaled to a size. It has the result of [draw.BiLinear], but is several times faster
// than its Transform, and needs none of the memory of its Scale.
func resample(picture *image.Gray, size image.Point, part image.Rectangle) *image.Gray {
	result := image.NewGray(image.Rectangle{Max: part.Size()})
	columns := taps(picture.Rect.Dx(), size.X, part.Min.X, part.Max.X)
	left, last := columns[0].first, columns[len(columns)-1]
	line := make([]float64, last.first+len(last.weights)-left)
	for y, row := range taps(picture.Rect.Dy(), size.Y, part.Min.Y, part.Max.Y) {
		clear(line)
		for i, weight := range row.weights {
			for x, shade := range picture.Pix[(row.first+i)*picture.Stride+left:][:len(line)] {
				line[x] += weight * float64(shade)
			}
		}
		for x, column := range columns {
			sum := 0.0
			for i, weight := range column.weights {
				sum += weight * line[column.first-left+i]
			}
			result.Pix[y*result.Stride+x] = byte(int(sum*0x101+0.5) >> 8)
		}
	}
	return result
}

// A tap says how much each pixel of a row or column, from the first on, adds to one dot.
type tap struct {
	first   int
	weights []float64
}

// taps returns the taps of the dots from begin to before end, when so many pixels are scaled to so many dots.
func taps(pixels, dots, begin, end int) (all []tap) {
	step := float64(pixels) / float64(dots)
	reach := max(1, step)
	for dot := begin; dot < end; dot++ {
		middle := (float64(dot)+0.5)*step - 0.5
		t, sum := tap{first: max(0, int(math.Floor(middle-reach))+1)}, 0.0
		for pixel := t.first; pixel < pixels && float64(pixel) < middle+reach; pixel++ {
			weight := reach - math.Abs(float64(pixel)-middle)
			t.weights, sum = append(t.weights, weight), sum+weight
		}
		for i := range t.weights {
			t.weights[i] /= sum
		}
		all = append(all, t)
	}
	return all
}

// withQuietZones returns a picture that is scaled to a label. If it is a bare barcode, it gets the blank space that it needs.
func (p *photo) withQuietZones(c content) content {
	if !fits(p.Bounds().Size(), 1, maxBand) {
		return c
	}
	if p.gray == nil {
		p.gray = shades(p.Image, p.held)
	}
	if quiet := barcode.Quiet(p.gray, inkOf(p.gray)); !quiet.In(p.gray.Rect) {
		c.box = boxOf(quiet.Union(p.gray.Rect), float64(p.gray.Rect.Dx())/c.Width)
	}
	return c
}
