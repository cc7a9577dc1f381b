package fpdf

import (
	"bytes"

	"printq/printer/render/internal/baseline"
)

// maxImages is how many different images of a page are checked.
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
			seen[image.at], found = true, flawed(o) || d.checkStream(o, image.get("Mask"), flawed) || d.checkStream(o, image.get("SMask"), flawed)
		}
	})
	return found
}

// unreadable checks the headers of an image, and the end of a JPEG, JPEG 2000 or JBIG2 file.
func (d *Document) unreadable(o object) bool {
	switch filter, alone := d.lastFilter(o.handle); filter {
	case "JPXDecode": // to open it, PDFium would decode all of it
		return d.oversized(o) || d.checkData(o.handle, lacksCodestream)
	case "LZWDecode": // likewise
		return false
	case "DCTDecode":
		height := int(d.imageStream(o.handle).get("Height").number())
		broken := func(file []byte) bool { return baseline.BrokenTables(file) || baseline.Truncated(file, height) }
		return d.oversized(o) || !d.opens(o) || d.checkData(o.handle, broken)
	case "JBIG2Decode":
		return !d.opens(o) || d.lacksSegments(o)
	case "FlateDecode":
		return !d.opens(o) || alone && d.checkData(o.handle, lacksZlibHeader)
	}
	return !d.opens(o)
}

// checkStream applies check to a stream that belongs to an image, such as its mask. The stream briefly takes the place of the image.
func (d *Document) checkStream(o object, stream value, check func(object) bool) bool {
	at := d.peek(o.handle+imageAt) + streamAt
	if stream.kind != streamEntry {
		return false
	}
	defer d.poke(at, d.peek(at))
	d.poke(at, stream.at)
	return check(o)
}

// oversized reports whether a decoder may ask for more than the module's address space of 2 GiB. Such a request fails before it reaches
// the renderer's allocator, which would refuse the page.
func (d *Document) oversized(o object) bool {
	const maxPixels = 400 << 20
	image := d.imageStream(o.handle)
	return image.get("Width").number()*image.get("Height").number() > maxPixels
}

// lacksCodestream reports whether a JPEG 2000 file lacks its first markers (SOC and SIZ), or the end marker (EOC) after the header of its last
// tile (SOT). Compressed data cannot contain the last two.
func lacksCodestream(b []byte) bool {
	lastTile := bytes.LastIndex(b, []byte("\xff\x90\x00\x0a"))
	return !bytes.Contains(b, []byte("\xff\x4f\xff\x51")) || lastTile < 0 || !bytes.Contains(b[lastTile:], []byte("\xff\xd9"))
}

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
