package fpdf

import (
	"bytes"
	"cmp"
	"io"
	"math"

	"github.com/klauspost/compress/flate"

	"printq/printer/render/internal/baseline"
)

// LacksSamples reports whether the page has an uncompressed, Flate, LZW, fax or JPEG image with less data than its size requires. PDFium paints
// the rest white, gray or black. Unlike [Document.Omits], this decompresses the images.
func (d *Document) LacksSamples() bool { return d.anyImage(d.lacksSamples) }

func (d *Document) lacksSamples(o object) bool {
	image := d.imageStream(o.handle)
	size := image.get("Height").number() * rowBytes(image.get("Width").number(), d.bitsPerPixel(image))
	switch filter, _ := d.lastFilter(o.handle); filter {
	case "FlateDecode": // PDFium would hold all of it in memory, which it does not need to for rendering
		size += d.predictorBytes(o.handle, size)
		return d.checkData(o.handle, func(data []byte) bool { return !inflatesTo(data, int64(size)) })
	case "DCTDecode":
		height := int(image.get("Height").number())
		return d.checkData(o.handle, func(file []byte) bool { return baseline.Damaged(file, height) })
	case "CCITTFaxDecode":
		return d.lacksFaxRows(o)
	case "", "LZWDecode", "ASCII85Decode", "ASCIIHexDecode":
		return float64(d.call(decodedData, o.handle, 0, 0)) < size
	}
	return false // PDFium does not open a RunLength image that is too short
}

func rowBytes(pixels, bitsPerPixel float64) float64 { return math.Ceil(pixels * bitsPerPixel / 8) }

func (d *Document) bitsPerPixel(image value) float64 {
	if image.mayBeTrue("ImageMask") || !image.has("ColorSpace") {
		return 1
	}
	return image.get("BitsPerComponent").number() * d.componentCount(image.get("ColorSpace"))
}

// componentCount returns the number of components of a color space, or 1 if the space is only the name of a resource.
func (d *Document) componentCount(space value) float64 {
	switch cmp.Or(space.spelling(), d.element(space, 0).spelling()) {
	case "DeviceRGB", "CalRGB", "Lab":
		return 3
	case "DeviceCMYK":
		return 4
	case "ICCBased":
		return d.element(space, 1).get("N").number()
	case "DeviceN":
		return float64(len(d.colorants(space)))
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

// inflatesTo reports whether a zlib stream yields at least size bytes. Like PDFium, it ignores the checksum.
func inflatesTo(data []byte, size int64) bool {
	if lacksZlibHeader(data) {
		return false
	}
	_, err := io.CopyN(io.Discard, flate.NewReader(bytes.NewReader(data[2:])), size)
	return err == nil
}
