package fpdf

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image/jpeg"
	"io"
	"math"
	"strings"

	"printq/printer/render/internal/baseline"
)

// maxImages is how many different images of a page are checked before it is rendered. [Document.RenderedDamage] checks the rest.
const maxImages = 64

// anyImage reports whether a visible image of the page, or its mask, is flawed.
func (d *Document) anyImage(flawed func(object) bool) (found bool) {
	seen := map[handle]bool{}
	d.walk(imageObject, func(o object) {
		image := d.imageStream(o.handle)
		if found || seen[image.at] || len(seen) == maxImages {
			return
		}
		if b := d.bounds(o.handle).transform(o.toPage).intersect(d.clip(&o)); b.width() > 0 && b.height() > 0 {
			seen[image.at], found = true, d.checkWithMask(o, image, flawed)
		}
	})
	return found
}

// unreadable checks the headers of an image.
func (d *Document) unreadable(o object) bool {
	switch filter, alone := d.lastFilter(o.handle); filter {
	case "JPXDecode": // to open it, PDFium would decode all of it
		return d.checkData(o.handle, lacksTiles)
	case "LZWDecode": // likewise
		return false
	case "DCTDecode":
		return !d.opens(o) || d.checkData(o.handle, baseline.BrokenTables)
	case "JBIG2Decode":
		return !d.opens(o) || d.checkData(o.handle, hasJBIG2Header)
	case "FlateDecode":
		return !d.opens(o) || alone && d.checkData(o.handle, lacksZlibHeader)
	}
	return !d.opens(o)
}

// maskOf returns the mask that PDFium applies to an image.
func maskOf(image value) value {
	if soft := image.get("SMask"); soft.kind == streamEntry {
		return soft
	}
	return image.get("Mask")
}

func (d *Document) checkWithMask(o object, image value, check func(object) bool) bool {
	return d.checkStream(o, image, check) || d.checkStream(o, maskOf(image), check)
}

// checkStream applies check to a stream, which briefly takes the place of the stream of the image object o.
func (d *Document) checkStream(o object, stream value, check func(object) bool) bool {
	at := d.peek(o.handle+imageAt) + streamAt
	if stream.kind != streamEntry {
		return false
	}
	defer d.poke(at, d.peek(at))
	d.poke(at, stream.at)
	return check(o)
}

// lacksTiles reports whether a JPEG 2000 file lacks its first markers (SOC and SIZ), the header of a tile (SOT), or the end marker (EOC).
// Compressed data cannot contain the last two. PDFium's decoder leaves a missing tile blank without failing.
func lacksTiles(b []byte) bool {
	var siz struct {
		_                        uint32
		End, _, Tile, TileOrigin [2]uint32
	}
	_, b, _ = bytes.Cut(b, []byte("\xff\x4f\xff\x51"))
	if _, err := binary.Decode(b, binary.BigEndian, &siz); err != nil {
		return true
	}
	along := func(axis int) float64 {
		return math.Ceil(float64(siz.End[axis]-siz.TileOrigin[axis]) / float64(siz.Tile[axis]))
	}
	tiles := map[uint16]bool{}
	for {
		_, next, _ := bytes.Cut(b, []byte("\xff\x90\x00\x0a"))
		if len(next) < 2 {
			return float64(len(tiles)) < along(0)*along(1) || !bytes.Contains(b, []byte("\xff\xd9"))
		}
		b, tiles[binary.BigEndian.Uint16(next)] = next, true
	}
}

// truncatedJPEG reports whether a JPEG ends early. Some programs omit only the end marker, so a file without it is decoded to find out.
// If that would take too much memory, the page counts as unchecked.
func (d *Document) truncatedJPEG(file []byte) bool {
	const (
		start, end    = "\xff\xd8", "\xff\xd9"
		firstMetadata = 0xe0    // APP0
		maxPixels     = 9 << 20 // A4 at 300 dpi
	)
	_, rest, _ := bytes.Cut(file, []byte(start))
	for len(rest) >= 4 && rest[0] == 0xff && rest[1] >= firstMetadata && rest[1] != 0xff { // a thumbnail has an end marker, too
		length := 2 + int(binary.BigEndian.Uint16(rest[2:]))
		rest = rest[min(length, len(rest)):]
	}
	if bytes.Contains(rest, []byte(end)) {
		return false
	}
	config, err := jpeg.DecodeConfig(bytes.NewReader(file))
	if err != nil || !d.within(config.Width*config.Height, maxPixels) {
		return err != nil
	}
	_, err = jpeg.Decode(io.MultiReader(bytes.NewReader(file), strings.NewReader(end)))
	return err != nil && !errors.As(err, new(jpeg.UnsupportedError))
}

// hasJBIG2Header reports whether data begins like a JBIG2 file. A PDF must omit that header, or PDFium leaves the image blank without failing.
func hasJBIG2Header(b []byte) bool { return bytes.HasPrefix(b, []byte("\x97JB2")) }

func lacksZlibHeader(b []byte) bool {
	return len(b) < 2 || b[0]&15 != 8 || (int(b[0])<<8|int(b[1]))%31 != 0
}

// opens reports whether PDFium finds a size, a color space and a decoder for an image.
func (d *Document) opens(o object) bool {
	if image := d.imageStream(o.handle); o.parent != nil && image.kindAt("ColorSpace") == nameEntry {
		if name := d.peek(image.get("ColorSpace").at+valueAt) + lettersAt; string(d.bytes(name, 6)) != "Device" {
			return true // the call below does not look in the resources of a form XObject
		}
	}
	return !d.into(1, "FPDFImageObj_GetImageMetadata", o.handle, d.page) || d.word(4) != 0 // bits per pixel
}
