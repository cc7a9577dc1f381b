package render

import (
	"image"
	"image/color"
	_ "image/jpeg" // a format that openPhoto reads
	_ "image/png"  // another one
	"io"

	"golang.org/x/image/draw"

	"printq/printer/render/failure"
)

// A photo is an open PNG, or a JPEG that is not a streamedPhoto. It has one page.
type photo struct {
	image.Image
	held position // of the camera
}

func openPhoto(s *source) (photo, error) {
	_, _ = s.Seek(0, io.SeekStart)
	config, _, err := image.DecodeConfig(s)
	if err != nil {
		return photo{}, failure.Damaged
	}
	if !canHold(config) {
		return photo{}, failure.TooLarge
	}
	held := positionOf(s)
	_, _ = s.Seek(0, io.SeekStart)
	picture, _, err := image.Decode(s)
	if err != nil {
		return photo{}, failure.Damaged
	}
	return photo{picture, held}, nil
}

// canHold reports whether there is enough memory for all pixels of a picture.
func canHold(picture image.Config) bool {
	depth := 8 // bytes for each pixel
	switch _, indexed := picture.ColorModel.(color.Palette); {
	case indexed, picture.ColorModel == color.GrayModel:
		depth = 1
	case picture.ColorModel == color.RGBAModel, picture.ColorModel == color.NRGBAModel:
		depth = 4
	}
	return picture.Width*picture.Height*depth <= maxMemory/2
}

func (photo) count() int { return 1 }

func (p photo) size(int) (Size, error) {
	size := p.Bounds().Size()
	if p.held.sideways() {
		size.X, size.Y = size.Y, size.X
	}
	return Size{float64(size.X) * pixel, float64(size.Y) * pixel}, nil
}

// pixel is the size of a photo's pixel, in points: there are 300 in an inch. What files say about it has no meaning, as a rule.
const pixel = 72.0 / 300

func (p photo) draw(_ int, l Look, put sink) error {
	size, _ := p.size(1)
	return scale(p.Image, p.held, size, l, put)
}

func (photo) close() {}

// stripHeight is how many lines of a picture are scaled at a time. To scale all of a photo at once takes hundreds of megabytes.
const stripHeight = 64

// scale draws a picture upright on white paper, as a page of the given size.
func scale(picture image.Image, held position, page Size, l Look, put sink) error {
	size := page.pixels(l.scale(page))
	if !fits(size, l.depth(), maxMemory) {
		return failure.TooLarge
	}
	upright := held.upright(picture.Bounds().Size(), size)
	strip := image.NewRGBA(image.Rect(0, 0, size.X, stripHeight))
	var band draw.Image = strip
	if l.Gray {
		band = image.NewGray(strip.Rect)
	}
	for top := 0; top < size.Y; top += stripHeight {
		draw.Draw(strip, strip.Rect, image.White, image.Point{}, draw.Src)
		place := upright
		place[5] -= float64(top)
		draw.BiLinear.Transform(strip, place, picture, picture.Bounds(), draw.Over, nil)
		if l.Gray {
			draw.Draw(band, strip.Rect, strip, image.Point{}, draw.Src)
		}
		if err := put(band, top, size); err != nil {
			return err
		}
	}
	return nil
}
