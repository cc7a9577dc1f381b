package fpdf

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"hash/adler32"
	"io"
	"math"
	"slices"

	"github.com/klauspost/compress/flate"

	"printq/printer/render/internal/baseline"
)

// maxJPEGPixels keeps a decoder within the module's address space of 2 GiB. A larger request fails before it reaches the renderer's
// allocator, which would refuse the page.
const maxJPEGPixels = 400 << 20

// LacksSamples reports whether the page has a truncated image. PDFium's decoders do not fail, but paint what is missing white, gray
// or black. Unlike [Document.Omits], this decompresses the images.
func (d *Document) LacksSamples() bool { return d.anyImage(d.damaged) }

// damaged is like lacksSamples, but remembers the images that are intact.
func (d *Document) damaged(o object) bool {
	number := d.peek(d.imageStream(o.handle).at + numberAt)
	if number == 0 || !d.intact[number] {
		d.intact[number] = !d.lacksSamples(o)
	}
	return !d.intact[number]
}

func (d *Document) lacksSamples(o object) bool {
	image := d.imageStream(o.handle)
	width, height := image.get("Width").number(), image.get("Height").number()
	size := height * rowBytes(width, d.bitsPerPixel(image))
	filter, alone := d.lastFilter(o.handle)
	if !alone && d.element(image.get("Filter"), 0).spelling() == "FlateDecode" && !inflate(io.Discard, image.rawData(), 0) {
		return true
	}
	switch filter {
	case "JPXDecode":
		return d.checkData(o.handle, lacksTiles)
	case "RunLengthDecode", "RL": // the decoder fails if data is missing
		return false
	case "FlateDecode", "Fl": // PDFium would hold all of it in memory, which it does not need to for rendering
		size += d.predictorBytes(o.handle, size)
		return d.checkData(o.handle, func(data []byte) bool { return !inflate(io.Discard, data, int64(size)) })
	case "DCTDecode", "DCT":
		// Unusable tables stop PDFium's decoder before the first line, but the image still gets a bitmap in the cache.
		broken := func(file []byte) bool { return baseline.BrokenTables(file) || d.truncatedJPEG(file) }
		return width*height > maxJPEGPixels || d.checkData(o.handle, broken)
	case "CCITTFaxDecode", "CCF", "JBIG2Decode": // only a decoder can tell where the rows end
		return false
	}
	return float64(d.call(decodedData, o.handle, 0, 0)) < size
}

// colorSpaceName returns the name of the resource that is an image's color space, or "" if the image defines the space itself.
func (d *Document) colorSpaceName(o handle) string {
	image := d.imageStream(o)
	space := image.get("ColorSpace")
	if space.length() == 1 {
		space = d.element(space, 0)
	}
	if slices.Contains([]string{"DeviceGray", "DeviceRGB", "DeviceCMYK", "G", "RGB", "CMYK"}, space.spelling()) || image.mayBeTrue("ImageMask") {
		return ""
	}
	return space.spelling()
}

// lacksNamedSamples checks an image whose color space is a resource. content is the page or form that has the image. Like PDFium, it
// uses the resources of a form only for an inline image.
func (d *Document) lacksNamedSamples(o, content handle) bool {
	image, name := d.imageStream(o), d.colorSpaceName(o)
	if name == "" {
		return false
	}
	find := func(content handle) value {
		return d.dictionary(d.peek(content + resourcesAt)).get("ColorSpace").get(name)
	}
	space := find(content)
	if space.kind == noEntry || d.peek(image.at+numberAt) != 0 {
		space = find(d.page + contentAt)
	}
	if space.kind == noEntry {
		return true
	}
	entry := image.node("ColorSpace") + entryAt // the definition briefly takes the place of the name
	defer d.poke(entry, d.peek(entry))
	d.poke(entry, space.at)
	return d.lacksSamples(object{handle: o})
}

func rowBytes(pixels, bitsPerPixel float64) float64 { return math.Ceil(pixels * bitsPerPixel / 8) }

func (d *Document) bitsPerPixel(image value) float64 {
	if image.mayBeTrue("ImageMask") || !image.has("ColorSpace") {
		return 1
	}
	return image.get("BitsPerComponent").number() * d.componentCount(image.get("ColorSpace"))
}

// componentCount returns the number of components of a color space, or 1 if the space is only the name of a resource.
// lacksNamedSamples checks those images again.
func (d *Document) componentCount(space value) float64 {
	family := cmp.Or(space.spelling(), d.element(space, 0).spelling())
	switch family {
	case "ICCBased":
		return d.element(space, 1).get("N").number()
	case "DeviceN":
		return float64(len(d.colorants(space)))
	}
	return familyComponents(family)
}

func familyComponents(family string) float64 {
	switch family {
	case "DeviceRGB", "RGB", "CalRGB", "Lab":
		return 3
	case "DeviceCMYK", "CMYK":
		return 4
	}
	return 1
}

// predictorBytes returns the overhead of a PNG predictor, which is one byte per row. size is the length of the samples in bytes.
func (d *Document) predictorBytes(image handle, size float64) float64 {
	const firstPNG = 10
	parameters := d.lastParameters(image)
	get := func(key string, fallback float64) float64 {
		return max(1, cmp.Or(parameters.get(key).number(), fallback))
	}
	if get("Predictor", 1) < firstPNG {
		return 0
	}
	return math.Ceil(size / rowBytes(get("Columns", 1), get("Colors", 1)*get("BitsPerComponent", 8)))
}

// inflate decompresses a zlib stream, and reports whether it yields at least size bytes and has the right checksum.
// Some programs omit the end of the stream, or write zero as its checksum.
func inflate(to io.Writer, data []byte, size int64) bool {
	if lacksZlibHeader(data) {
		return false
	}
	rest, sum := bytes.NewBuffer(data[2:]), adler32.New()
	n, err := io.CopyN(io.MultiWriter(sum, to), flate.NewReader(rest), size+maxCopy)
	if errors.Is(err, io.EOF) && rest.Len() >= adler32.Size {
		stated := binary.BigEndian.Uint32(rest.Bytes())
		return n >= size && (stated == 0 || stated == sum.Sum32())
	}
	return n == size && (size > 0 || errors.Is(err, io.EOF)) || n > size && errors.Is(err, io.EOF)
}
