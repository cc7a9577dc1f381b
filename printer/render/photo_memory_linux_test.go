package render_test

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// A child has room for the largest picture, for a full list of its pixels, and for turning and encoding that list.
func TestLargestPicture(t *testing.T) {
	if notRacing(t); !testsize.Long() {
		t.Skip("set PRINTQ_LONG")
	}
	m := image.NewNRGBA(image.Rect(0, 0, 8400, 6000))
	for i := range len(m.Pix) / 4 {
		*(*[4]byte)(m.Pix[4*i:]) = [4]byte{byte(i & 4 * 63), byte(i % 8400), byte(i / 8400), 0xff}
	}
	var file bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&file, m); err != nil {
		t.Fatal(err)
	}
	s := a4(600, 1)
	s.Format, s.Color, s.Margin = document.PCLXL, true, 423
	if err := open(rendertest.New(t, render.Options{}), file.Bytes()).Print(t.Context(), s, io.Discard); err != nil {
		t.Error(err)
	}
}
