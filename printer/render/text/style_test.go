package text_test

import (
	"testing"

	"printq/printer/render/text"
)

// FuzzStyles checks that any text can be drawn at any pitch, and that bold only adds ink.
func FuzzStyles(f *testing.F) {
	for _, s := range []string{"a\ba _\bb", "田中 שלום e\u0301\r________\n", "\x1b-1محمد\tx\fy"} {
		f.Add(s, uint8(10), uint8(6))
	}
	f.Fuzz(func(t *testing.T, s string, cpi, lpi uint8) {
		paper := text.Paper{Edition: 1, Width: 100, Height: 60, CPI: float64(cpi % 41), LPI: float64(lpi % 25)}
		plain, bold := read(t, "\ufeff\x1b[0m"+s, paper), read(t, "\ufeff\x1b[1m"+s, paper)
		light, dark := plain.Draw(plain.Pages(), 72), bold.Draw(bold.Pages(), 72)
		if !inked(light).In(inked(dark)) {
			t.Errorf("plain text takes %v, and bold text %v", inked(light), inked(dark))
		}
	})
}
