package render

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"image"
	"io"
	"math"
)

// A resolution is the pixels per inch that an image states. It is zero if the image states none, or an absurd one.
type resolution struct{ x, y float64 }

// newResolution takes the pixels in some unit of length, and how many of these units make an inch.
func newResolution(x, y, perInch float64) resolution {
	x, y = x*perInch, y*perInch
	if min(x, y) >= 30 && max(x, y) <= 9600 {
		return resolution{x, y}
	}
	return resolution{}
}

// ofScreen reports whether the resolution is one that cameras and graphics libraries write when they know none.
func (r resolution) ofScreen() bool { return math.Round(r.x) == 72 || math.Round(r.x) == 96 }

func (r resolution) orUsual() resolution { return cmp.Or(r, resolution{300, 300}) }

func (r resolution) size(pixels image.Point) Size {
	r = r.orUsual()
	return Size{float64(pixels.X) * 72 / r.x, float64(pixels.Y) * 72 / r.y}
}

// resolutionOf returns the resolution in a PNG's pHYs chunk, or in a JPEG's JFIF header or Exif data.
func resolutionOf(photo io.ReaderAt) resolution {
	head := make([]byte, 18)
	if _, err := photo.ReadAt(head, 0); err != nil {
		return resolution{}
	}
	if bytes.HasPrefix(head, []byte("\x89PNG")) {
		return pngResolution(photo)
	}
	var jfif resolution
	if string(head[6:11]) == "JFIF\x00" {
		x, y := binary.BigEndian.Uint16(head[14:]), binary.BigEndian.Uint16(head[16:])
		jfif = newResolution(float64(x), float64(y), map[byte]float64{1: 1, 2: 2.54}[head[13]])
	}
	return cmp.Or(jfif, readExif(photo).resolution())
}

// maxChunks is how many chunks of a PNG are searched for its resolution.
const maxChunks = 64

func pngResolution(png io.ReaderAt) resolution {
	chunk, at := make([]byte, 17), int64(8) // length, type, and the data of pHYs
	number := func(i int) uint32 { return binary.BigEndian.Uint32(chunk[i:]) }
	for range maxChunks {
		if _, err := png.ReadAt(chunk, at); err != nil || string(chunk[4:8]) == "IDAT" {
			break
		}
		if perMeter := chunk[16] == 1; string(chunk[4:8]) == "pHYs" && perMeter {
			return newResolution(float64(number(8)), float64(number(12)), 0.0254)
		}
		at += 12 + int64(number(0))
	}
	return resolution{}
}
