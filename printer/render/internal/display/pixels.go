package display

import (
	"encoding/binary"
	"image"
)

// Luma returns the gray of an RGB color, with PDFium's weights.
func Luma(c []byte) byte { return byte((30*uint(c[0]) + 59*uint(c[1]) + 11*uint(c[2])) / 100) }

// Ink returns the bounds of all that is not white in a picture with depth bytes for each pixel.
func Ink(pix []byte, size image.Point, stride, depth int) (ink image.Rectangle) {
	for y := range size.Y {
		if left, right := inkSpan(pix[y*stride:][:size.X*depth], 0xff); left < right {
			ink = ink.Union(image.Rect(left/depth, y, (right+depth-1)/depth, y+1))
		}
	}
	return ink
}

// Darker returns the bounds of the pixels in an area of a picture that are darker than a shade.
func Darker(picture *image.Gray, area image.Rectangle, shade byte) (ink image.Rectangle) {
	area = area.Intersect(picture.Rect)
	for y := area.Min.Y; y < area.Max.Y; y++ {
		if left, right := inkSpan(picture.Pix[picture.PixOffset(area.Min.X, y):][:area.Dx()], shade); left < right {
			ink = ink.Union(image.Rect(area.Min.X+left, y, area.Min.X+right, y+1))
		}
	}
	return ink
}

// inkSpan returns the shortest part of a line that has all its pixels that are darker than a shade.
func inkSpan(line []byte, shade byte) (left, right int) {
	left, right = NextDarker(line, 0, shade), len(line)
	for right > left && line[right-1] >= shade {
		if right >= left+8 && isWhite(line[right-8:]) {
			right -= 7
		}
		right--
	}
	return left, right
}

// NextDarker returns the index of the first pixel from i on that is darker than a shade, or len(pix). Most of a page is white, so it
// skips eight white pixels at a time.
func NextDarker(pix []byte, i int, shade byte) int {
	for i < len(pix) && pix[i] >= shade {
		if i+8 <= len(pix) && isWhite(pix[i:]) {
			i += 7
		}
		i++
	}
	return i
}

// isWhite reports whether the first eight pixels are white.
func isWhite(pix []byte) bool { return ^binary.LittleEndian.Uint64(pix) == 0 }
