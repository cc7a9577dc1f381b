package fpdf

import (
	"bytes"
	"strings"

	"printq/printer/render/internal/baseline"
)

// maxImages is how many different images of a page are checked.
const maxImages = 64

// These functions copy the data of an image. The second applies all filters except image codecs such as JPEG.
const rawData, decodedData = "FPDFImageObj_GetImageDataRaw", "FPDFImageObj_GetImageDataDecoded"

// anyImage reports whether a visible image of the page, or its mask, is flawed.
func (d *Document) anyImage(flawed func(object) bool) (found bool) {
	seen := map[handle]bool{}
	d.walk(imageObject, func(o object) {
		stream := d.imageStream(o.handle).at
		if found || seen[stream] || len(seen) == maxImages {
			return
		}
		if b := d.bounds(o.handle).transform(o.toPage).intersect(d.clip(&o)); b.width() > 0 && b.height() > 0 {
			seen[stream], found = true, flawed(o) || d.checkMask(o, "Mask", flawed) || d.checkMask(o, "SMask", flawed)
		}
	})
	return found
}

// unreadable checks the headers of an image, and the end of a JPEG or JPEG 2000 file.
func (d *Document) unreadable(o object) bool {
	switch filter, alone := d.lastFilter(o.handle); filter {
	case "JPXDecode": // to open it, PDFium would decode all of it
		return d.oversized(o) || d.checkData(decodedData, o.handle, lacksCodestream)
	case "LZWDecode": // likewise
		return false
	case "DCTDecode":
		height := int(d.imageStream(o.handle).get("Height").number())
		broken := func(file []byte) bool { return baseline.BrokenTables(file) || baseline.Truncated(file, height) }
		return d.oversized(o) || !d.opens(o) || d.checkData(decodedData, o.handle, broken)
	case "FlateDecode":
		return !d.opens(o) || alone && d.checkData(rawData, o.handle, lacksZlibHeader)
	}
	return !d.opens(o)
}

// checkMask applies check to an image's mask, which briefly takes the place of the image.
func (d *Document) checkMask(o object, key string, check func(object) bool) bool {
	mask, at := d.imageStream(o.handle).get(key), d.peek(o.handle+imageAt)+streamAt
	if mask.kind != streamEntry {
		return false
	}
	defer d.poke(at, d.peek(at))
	d.poke(at, mask.at)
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

// lastFilter returns the filter that yields the pixels of an image, and whether it is the only one.
func (l *library) lastFilter(image handle) (name string, alone bool) {
	filters := l.count("FPDFImageObj_GetImageFilterCount", image)
	n := l.call("FPDFImageObj_GetImageFilter", image, filters-1, l.out, outSize)
	return strings.TrimSuffix(string(l.bytes(l.out, min(n, outSize))), "\x00"), filters == 1
}

// checkData applies check to the data that a function copies out of an image. It returns false if there is no room for a copy.
func (l *library) checkData(function string, image handle, check func([]byte) bool) bool {
	n := l.call(function, image, 0, 0)
	if n > baseline.MaxBytes {
		return false
	}
	data := l.call("malloc", n+1)
	defer l.call("free", data)
	return data != 0 && l.call(function, image, data, n) == n && check(l.bytes(data, n))
}
