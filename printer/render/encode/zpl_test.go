package encode_test

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"image"
	"io"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/render/encode"
)

// A shipping label has more bytes than a graphic field may have. Its bands must fit together.
func TestZPLBands(t *testing.T) {
	for _, dpi := range []int{203, 300} {
		label := image.NewGray(image.Rect(0, 0, 4*dpi, 6*dpi))
		for i := range label.Pix {
			if i%1009 > 500 {
				label.Pix[i] = 0xff
			}
		}
		s := scanner{t, write(t, encode.Setup{Format: document.ZPL, DPI: dpi, Width: 10160, Height: 15240}, label)}
		s.scan("^XA", "^LH0,0^PMN")
		for y := 0; y < 6*dpi; {
			var top, sent, size, row int
			var text string
			s.scan("^FO0,%d^GFA,%d,%d,%d,", ":Z64:", &top, &sent, &size, &row)
			s.scan("%s", ":", &text)
			s.scan("%X", "^FS", new(int))
			z, err := zlib.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
			if err != nil {
				t.Fatal(err)
			}
			bits, err := io.ReadAll(z)
			if err != nil || top != y || sent != size || len(bits) != size || size > 99_999 {
				t.Fatalf("line %d: a field at %d has %d bytes and says %d, %d: %v", y, top, len(bits), sent, size, err)
			}
			for band := (&scanner{t, bits}); len(band.rest) > 0; y++ {
				if !bytes.HasPrefix(band.bits(row, 1, 1).Pix, label.Pix[y*label.Stride:][:label.Stride]) {
					t.Fatalf("line %d differs", y)
				}
			}
		}
		s.expect("^XZ")
	}
}
