package render

import (
	"image"
	"image/color"
	_ "image/gif" // the formats that openPhoto reads
	_ "image/jpeg"
	_ "image/png"
	"io"

	"golang.org/x/image/draw"

	"printq/printer/render/failure"
)

// A photo is an open PNG, the first frame of a GIF, or a JPEG that PDFium does not draw. It has one page.
type photo struct {
	image.Image
	held   position // of the camera
	stated resolution
	lossy  bool        // it is a JPEG
	onRoll bool        // it is drawn for a label or receipt
	gray   *image.Gray // the result of shades, once it is needed
}

func openPhoto(s *source) (*photo, error) {
	_, _ = s.Seek(0, io.SeekStart)
	config, _, err := image.DecodeConfig(s)
	if err != nil {
		return nil, failure.Damaged
	}
	if !canHold(config) {
		return nil, failure.TooLarge
	}
	held := positionOf(s)
	_, _ = s.Seek(0, io.SeekStart)
	picture, format, err := image.Decode(s)
	if err != nil {
		return nil, failure.Damaged
	}
	if frame, is := picture.(*image.Paletted); is { // that of a GIF may begin anywhere
		frame.Rect = frame.Rect.Sub(frame.Rect.Min)
	}
	if picture.Bounds().Empty() {
		return nil, failure.Damaged
	}
	return &photo{Image: picture, held: held, stated: resolutionOf(s), lossy: format == "jpeg"}, nil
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

func (*photo) count() int { return 1 }

func (p *photo) size(int) (Size, error) {
	size := p.stated.size(p.Bounds().Size())
	if p.held.sideways() {
		size.Width, size.Height = size.Height, size.Width
	}
	return size, nil
}

func (p *photo) resolution() (resolution, bool) { return p.stated, true }

func (p *photo) draw(_ int, l Look, put sink) error {
	size, _ := p.size(1)
	if p.onRoll && l.Gray && fits(p.Bounds().Size(), 1, maxBand) && fits(size.pixels(l.scale(size)), 1, maxBand) {
		return p.drawLabel(size, l, put)
	}
	return scale(p.Image, p.held, size, l, put)
}

func (*photo) close() {}

// stripHeight is how many lines of a picture are scaled at a time. To scale all of a photo at once takes hundreds of megabytes.
const stripHeight = 64

// scale draws a picture upright on white paper, as a page of the given size.
func scale(picture image.Image, held position, page Size, l Look, put sink) error {
	size := page.pixels(l.scale(page))
	if !fits(size, l.depth(), maxMemory) {
		return failure.TooLarge
	}
	upright := held.upright(picture.Bounds().Size(), size)
	var interpolator draw.Interpolator = draw.BiLinear
	if doubles(picture.Bounds().Size(), size) && isBlackAndWhite(picture) {
		interpolator = draw.NearestNeighbor // blurred bars would get ragged edges from the halftone
	}
	strip := image.NewRGBA(image.Rect(0, 0, size.X, stripHeight))
	var band draw.Image = strip
	if l.Gray {
		band = image.NewGray(strip.Rect)
	}
	for top := 0; top < size.Y; top += stripHeight {
		draw.Draw(strip, strip.Rect, image.White, image.Point{}, draw.Src)
		place := upright
		place[5] -= float64(top)
		interpolator.Transform(strip, place, picture, picture.Bounds(), draw.Over, nil)
		if l.Gray {
			draw.Draw(band, strip.Rect, strip, image.Point{}, draw.Src)
		}
		if err := put(band, top, size); err != nil {
			return err
		}
	}
	return nil
}

// doubles reports whether a picture is enlarged to at least twice its size.
func doubles(from, to image.Point) bool { return to.X+to.Y >= 2*(from.X+from.Y) }

// isBlackAndWhite reports whether most of a picture has no shades. The caption of a barcode may have some.
func isBlackAndWhite(picture image.Image) bool {
	const samples = 64 // in each direction
	size, shaded := picture.Bounds().Size(), 0
	for i := range samples * samples {
		r, g, b, a := picture.At(i%samples*size.X/samples, i/samples*size.Y/samples).RGBA()
		if onPaper := ((r+g+b)/3 + 0xffff - a) >> 8; nearBlack < onPaper && onPaper < nearWhite {
			shaded++
		}
	}
	return shaded < samples*samples/20
}
