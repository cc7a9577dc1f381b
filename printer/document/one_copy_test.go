package document

import (
	"strings"
	"testing"
)

func TestCountOneCopy(t *testing.T) {
	const (
		exit                   = "\x1b%-12345X"
		quantity               = exit + "@PJL SET QTY=3\r\n@PJL ENTER LANGUAGE="
		xl, xlPage             = ") HP-PCL XL;2;0\n\x41", "\x43\xc1\x03\x00\xf8\x31\x44"
		ps, psCopies, one, two = "%!PS-Adobe-3.0\n", "/#copies 3 def\n", "%%Page: 1 1\n", "%%Page: 2 2\n"
	)
	for name, c := range map[string]struct {
		data    string
		pages   int
		uniform bool
	}{
		"PDF":                  {pdfTree("5", 5), 5, true},
		"PDF in PJL":           {quantity + "PDF\r\n" + pdfTree("5", 5) + exit, 5, true},
		"long PDF":             {quantity + "PDF\r\n" + pdfTree("2", 1) + strings.Repeat("\n", window) + "3 0 obj<</Type/Page>>endobj\n", 2, true},
		"PDF without pages":    {"%PDF-1.4\n", 0, true},
		"PCL":                  {"\x1bE\x1b&l1X\x1b&l3Xa\fb\x1bE" + exit, 2, true},
		"PCL with a cover":     {"\x1bEa\f\x1b&l3Xb", 2, false},
		"PCL with a reset":     {"\x1bE\x1b&l3Xa\x1bEb\f", 2, false},
		"two jobs":             {quantity + "PCL\r\n\x1bEa\f" + exit + "\x1bEb\f", 2, false},
		"PCL XL":               {xl + xlPage + xlPage + "\x42" + exit, 2, true},
		"PCL XL, one page":     {xl + xlPage + "\x43\x44\x42", 2, false},
		"PostScript":           {ps + psCopies + one + two, 2, true},
		"PostScript, one page": {ps + one + two + psCopies, 2, false},
	} {
		w, result := CountOneCopy()
		for _, b := range []byte(c.data) {
			w.Write([]byte{b})
		}
		if pages, uniform := result(); pages != c.pages || uniform != c.uniform {
			t.Errorf("%s: %d pages, uniform is %v", name, pages, uniform)
		}
	}
}
