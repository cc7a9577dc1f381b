package encode_test

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"testing"

	"printq/printer/document"
)

// Dark gray letters change nothing that follows them: shades, colors, or an area in their own ink.
func TestAfterGrayText(t *testing.T) {
	ink := color.Gray{0x55}
	paints := []color.Color{color.Black, ink, color.Gray{0x88}, color.Gray{0x99}, color.Gray{0xaa}, color.RGBA{0xc0, 0x2a, 0x10, 0xff}}
	sheet := image.Rect(0, 0, 900, 600)
	for _, picture := range []draw.Image{image.NewGray(sheet), image.NewRGBA(sheet)} {
		fill := func(r image.Rectangle, c color.Color) {
			draw.Draw(picture, r, image.NewUniform(c), image.Point{}, draw.Src)
		}
		fill(sheet, color.White)
		for i := range 4 * 40 {
			fill(image.Rect(0, 0, 6+i%3, 24).Add(image.Pt(20+i%40*20, 10+i/40*32)), ink)
		}
		for i, c := range paints {
			fill(image.Rect(0, 0, 96, 96).Add(image.Pt(32+128*i, 384)), c)
		}
		for format, font := range map[string]string{document.PostScript: "0.3334 setgray /Letters", document.PCLXL: "\x55\xf8\x09\x63"} {
			s := setupFor(format, 300, picture)
			t.Run(testName(format, s.Color), func(t *testing.T) {
				if !bytes.Contains(write(t, s, picture), []byte(font)) {
					t.Fatal("the page has no letters in gray ink")
				}
				page, _ := printed(t, s, picture, picture)
				for i := range paints {
					x, y := 80+128*i, 432
					if got, want := pixelsOf(page).at(x, y, 1), pixelsOf(picture).at(x, y, 1); max(got-want, want-got) > 1 {
						t.Errorf("the shade %#x prints as %#x", want, got)
					}
				}
				if err := unlike(picture, page); err != nil {
					t.Error(err)
				}
			})
		}
	}
}
