package baseline

import (
	"bytes"
	"image"
	"image/jpeg"
)

// Gray decodes the luminance of a JPEG. It returns nil if the file is unusual or invalid, or if the image has another size.
func Gray(file []byte, size image.Point, components int) *image.Gray {
	var h header
	if _, ok := h.readOrdinary(file, components); !ok || h.size != size {
		return nil
	}
	decoded, _ := jpeg.Decode(bytes.NewReader(file)) // nil after an error
	switch m := decoded.(type) {
	case *image.Gray:
		return m
	case *image.YCbCr:
		return &image.Gray{Pix: m.Y, Stride: m.YStride, Rect: m.Rect}
	}
	return nil
}
