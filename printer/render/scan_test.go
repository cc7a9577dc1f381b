package render_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"os"
	"testing"

	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// A fax has two pages of 100 by 50 points, with twice as many dots across as down. The left half of the first page is black, and
// the right half of the second one.
func TestFax(t *testing.T) {
	t.Parallel()
	fax, err := os.ReadFile("testdata/fax.tif")
	if err != nil {
		t.Fatal(err)
	}
	r := rendertest.Borrow(t)
	d := open(r, fax)
	if n, err := d.Pages(t.Context()); n != 2 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
	for page, black := range map[int]image.Point{1: {25, 25}, 2: {75, 25}} {
		p, err := d.Draw(t.Context(), page, render.Look{DPI: 72, Gray: true})
		if err != nil {
			t.Fatal(err)
		}
		white := image.Pt(100-black.X, black.Y)
		if p.Bounds().Size() != image.Pt(100, 50) || p.At(black.X, black.Y) != (color.Gray{}) || p.At(white.X, white.Y) != (color.Gray{255}) {
			t.Errorf("page %d: %v, %v, %v", page, p.Bounds(), p.At(black.X, black.Y), p.At(white.X, white.Y))
		}
	}
	if _, err := d.Draw(t.Context(), 3, render.Look{DPI: 72}); !errors.Is(err, failure.NoPage) {
		t.Errorf("page 3: %v", err)
	}

	// The same dots, where 0 means white.
	const zeroIs = "\x06\x01\x03\x00\x01\x00\x00\x00" // followed by 1 for black
	negative := bytes.ReplaceAll(fax, []byte(zeroIs+"\x01"), []byte(zeroIs+"\x00"))
	if p, err := open(r, negative).Draw(t.Context(), 1, render.Look{DPI: 72, Gray: true}); err != nil || p.At(25, 25) != (color.Gray{255}) || p.At(75, 25) != (color.Gray{}) {
		t.Errorf("negative: %v, %v", p, err)
	}

	endless := bytes.Clone(fax) // its first page is also the next one
	first := binary.LittleEndian.Uint32(endless[4:])
	next := first + 2 + 12*uint32(binary.LittleEndian.Uint16(endless[first:]))
	binary.LittleEndian.PutUint32(endless[next:], first)
	for name, broken := range map[string][]byte{"endless": endless, "cut": fax[:len(fax)/2]} {
		if _, err := open(r, broken).Pages(t.Context()); !errors.Is(err, failure.Damaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
