package text_test

import (
	"testing"

	"printq/printer/render/text"
)

// FuzzStyles checks that any text can be drawn at any pitch.
func FuzzStyles(f *testing.F) {
	for _, s := range []string{"a\ba _\bb", "田中 שלום e\u0301\r________\n", "\x1b-1محمد\tx\fy"} {
		f.Add(s, uint8(10), uint8(6))
	}
	f.Fuzz(func(t *testing.T, s string, cpi, lpi uint8) {
		paper := text.Paper{Edition: 1, Width: 100, Height: 60, CPI: float64(cpi % 41), LPI: float64(lpi % 25)}
		d := read(t, s, paper)
		if p := d.Draw(d.Pages(), 72); p.Rect.Dx() != 100 || p.Rect.Dy() != 60 {
			t.Errorf("the last page is %v", p.Rect)
		}
	})
}
