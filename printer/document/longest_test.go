package document

import (
	"io"
	"strings"
	"testing"

	"printq/printer/language"
)

func TestLongestCommand(t *testing.T) {
	image := strings.Repeat("x", 200)
	for _, c := range []struct {
		format, data string
		want         uint32
	}{
		{ZPL, "^XA^GFA,2,2,1,FFFF^FS^XZ", 1},
		{ZPL, "^XA^GFB,200,200,10," + image + "^FS^GFB,2,2,1,ab^FS^XZ", 200},
		{EPL, "N\nGW0,0,10,20," + image + "\nP1\n", 200},
		{TSPL, "CLS\r\nBITMAP 0,0,10,20,0," + image + "\r\nPRINT 1\r\n", 200},
		{TSPL, "CLS\r\nBITMAP 0,0,10,20,3,200," + image + "\r\nPRINT 1\r\n", 0},
		{ESCPOS, "\x1b@\x1dv0\x00\x0a\x00\x14\x00" + image + "\x1dV\x00", 208},
		{ESCPOS, "\x1b@\x1b\x01" + image + "\x1dV\x00", 0},
		{language.Star, "\x1b*rAb\xc8\x00" + image + "\x1b*rB", 203},
		{PCLXL, ") HP-PCL XL;2;0\n\x41\x43\xfb\xc8" + image + "\x44\x42\x1b%-12345X\n", 201},
	} {
		for edition, want := range map[uint32]uint32{layersEdition - 1: 0, layersEdition: c.want} {
			_, found, err := Read(strings.NewReader(strings.Repeat(c.data, 3)), Hints{Edition: edition, Declared: c.format}, io.ReadAll)
			if err != nil || found.LongestCommand != want {
				t.Errorf("edition %d, %.30q: got %d, %v; want %d", edition, c.data, found.LongestCommand, err, want)
			}
		}
	}
}
