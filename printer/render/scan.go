package render

import (
	"cmp"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"

	"golang.org/x/image/tiff"

	"printq/printer/document"
	"printq/printer/render/failure"
)

// A scan is an open TIFF, as scanners and fax servers write it. Each of its pictures is a page.
type scan struct {
	source *source
	order  binary.ByteOrder
	pages  []scanned

	incomplete int // the first decoded page in which fax rows were replaced; 0: none
}

type scanned struct {
	directory uint32 // where the file describes it
	dpi       [2]float64
	held      position
	lossy     bool // it is compressed as a JPEG
	inverted  bool // it is compressed as in a fax, but 0 is black. Both decoders take 0 for white.
}

func openScan(s *source) (*scan, error) {
	d := &scan{source: s, order: binary.LittleEndian}
	head := make([]byte, 8)
	if _, err := s.ReadAt(head, 0); err != nil {
		return nil, failure.Damaged
	}
	if head[0] == 'M' {
		d.order = binary.BigEndian
	}
	for at, seen := d.order.Uint32(head[4:]), 0; at != 0; seen++ {
		next, err := d.describe(at)
		if err != nil || seen == document.MaxUnits { // such a file has no end
			return nil, failure.Damaged
		}
		at = next
	}
	if len(d.pages) == 0 {
		return nil, failure.Damaged
	}
	return d, nil
}

// describe adds the page that a directory describes, and returns where the next directory is, or 0.
func (d *scan) describe(at uint32) (next uint32, err error) {
	t, next, err := readDirectory(d.source, d.order, at)
	if err != nil || t.long(subfileTag)&1 == 1 { // a small copy of another page
		return next, err
	}
	dpi := func(tag uint16) float64 {
		dots := t.fraction(tag)
		if dots < 1 {
			dots = 72
		}
		if t.short(unitTag) == perCentimeter {
			return dots * 2.54
		}
		return dots
	}
	compression := t.short(compressionTag)
	d.pages = append(d.pages, scanned{
		directory: at, dpi: [2]float64{dpi(xResolutionTag), dpi(yResolutionTag)}, held: position(t.short(orientationTag)),
		lossy: compression == jpegCompression, inverted: 2 <= compression && compression <= 4 && t.short(photometricTag) == blackIsZero,
	})
	return next, nil
}

func (d *scan) count() int { return len(d.pages) }
func (d *scan) close()     {}

func (*scan) resolution() (resolution, bool) { return resolution{}, false }

func (d *scan) size(page int) (Size, error) {
	if page < 1 || page > len(d.pages) {
		return Size{}, failure.NoPage
	}
	dir, err := d.directory(page)
	if err != nil {
		return Size{}, failure.Damaged
	}
	config, err := dir.config()
	if err != nil {
		return Size{}, scanFailure(err)
	}
	if !canHold(config) {
		return Size{}, failure.TooLarge
	}
	p := d.pages[page-1]
	size := Size{float64(config.Width) * 72 / p.dpi[0], float64(config.Height) * 72 / p.dpi[1]}
	if p.held.sideways() {
		size.Width, size.Height = size.Height, size.Width
	}
	return size, nil
}

func (d *scan) draw(page int, l Look, put sink) error {
	size, err := d.size(page)
	if err != nil {
		return err
	}
	picture, err := d.decode(page)
	if err != nil {
		return err
	}
	return scale(picture, d.pages[page-1].held, size, l, put)
}

func (d *scan) decode(page int) (image.Image, error) {
	if _, err := d.size(page); err != nil {
		return nil, err
	}
	dir, err := d.directory(page)
	if err != nil {
		return nil, failure.Damaged
	}
	dir.lostRows = func() { d.incomplete = cmp.Or(d.incomplete, page) }
	picture, err := dir.decode()
	if err != nil {
		return nil, scanFailure(err)
	}
	if gray, is := picture.(*image.Gray); is && d.pages[page-1].inverted {
		invert(gray)
	}
	return picture, nil
}

func invert(gray *image.Gray) {
	for i := range gray.Pix {
		gray.Pix[i] ^= 0xff
	}
}

func scanFailure(err error) error {
	if code, is := errors.AsType[failure.Code](err); is {
		return code
	}
	if errors.As(err, new(tiff.UnsupportedError)) || errors.As(err, new(jpeg.UnsupportedError)) {
		return failure.Unknown
	}
	return failure.Damaged
}
