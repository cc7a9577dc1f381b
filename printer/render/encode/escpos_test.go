package encode_test

import (
	"bytes"
	"encoding/hex"
	"image"
	"testing"

	"printq/printer/document"
)

func inColumns(t *testing.T, dpi, width, height int, black func(x, y int) bool) []byte {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		if !black(i%width, i/width) {
			picture.Pix[i] = 0xff
		}
	}
	s := setupFor(document.ESCPOS, dpi, picture)
	s.Columns = true
	return write(t, s, picture)
}

// The bands are those that npm's @node-escpos/core 0.6.0 writes for the same picture.
func TestColumns(t *testing.T) {
	for dpi, bands := range map[int]string{
		80: "1b2a000b00ff244992244992244992240a1b2a000b00ff922449922449922449920a" +
			"1b2a000b00ff499224499224499224490a1b2a000b00c0004080004080004080000a",
		203: "1b2a210b00ffffff2492494924929249242492494924929249242492494924929249242492490a" +
			"1b2a210b00c000000000004000008000000000004000008000000000004000008000000000000a",
	} {
		got := hex.EncodeToString(inColumns(t, dpi, 11, 26, func(x, y int) bool { return x == 0 || (x+y)%3 == 0 }))
		if want := "1b401b3310" + bands + "1b321b6405"; got != want {
			t.Errorf("%d dpi: got\n%s, want\n%s", dpi, got, want)
		}
	}
}

// These dots would be DLE DC4, which opens the cash drawer.
func TestColumnsWithoutCommands(t *testing.T) {
	got := inColumns(t, 80, 2, 8, func(x, y int) bool { return y == 3 || x == 1 && y == 5 })
	if !bytes.Contains(got, []byte("\x02\x00\x10\x16\n")) {
		t.Errorf("got %q", got)
	}
}
