package ticket

import (
	"strings"
	"testing"

	"printq/printer/document"
)

func TestLabelSize(t *testing.T) {
	parcel := func(dpi int) Stock { return Stock{"4x6in", 10160, 15240, dpi} }
	for _, c := range []struct {
		width, length int
		stock         Stock
		want          string
	}{
		{1200, 1800, parcel(203), "made for 300 dpi, and prints at 148 % of its size on 4x6in at 203 dpi: make it for 203 dpi"},
		{812, 1218, parcel(300), "made for 203 dpi, and prints at 68 %"},
		{2400, 0, parcel(300), "made for 600 dpi"},
		{0, 1800, parcel(203), "made for 300 dpi"},
		{832, 200, parcel(300), "made for 203 dpi"},
		{1248, 300, Stock{"50x25mm", 5000, 2500, 203}, "made for 300 dpi"},
		{1218, 812, parcel(203), "152 mm wide"},
		{812, 1624, parcel(203), "203 mm long"},
		{812, 1218, parcel(203), ""},
		{832, 1242, parcel(203), ""},
		{1200, 1800, parcel(300), ""},
		{400, 200, parcel(203), ""},
		{812, 1800, parcel(300), ""},
		{832, 200, Stock{"70x25mm", 7000, 2500, 203}, ""},
		{832, 0, Stock{"70x25mm", 7000, 2500, 203}, ""},
		{812, 9000, Stock{"102mm", 10200, 0, 203}, ""},
		{1200, 1800, Stock{"", 10400, 0, 203}, ""},
	} {
		got := LabelSize(document.Dots{Width: c.width, Length: c.length}, c.stock)
		if len(got) != min(len(c.want), 1) || c.want != "" && !strings.Contains(got[0].Message, c.want) {
			t.Errorf("%d by %d on %v: got %v, want %q", c.width, c.length, c.stock, got, c.want)
		}
	}
}

func TestLabelsWithCopiesOfTheirOwn(t *testing.T) {
	for _, c := range []struct {
		format       string
		several, one []string
	}{
		{document.ZPL, []string{"^PQ3^XZ", "^pq10,0,1,Y"}, []string{"^PQ1,0,3,Y", "^PQ01", "^FDPQ3"}},
		{document.EPL, []string{"N\nP3\n", "N\r\nP1,2\r\n", "N\nP12"}, []string{"N\nP1\n", "N\nP1,1\n", "N\nA1,1,0,1,1,1,N,\"P3\"\n", "N\nGW0,0,1,4,\nP3\xff\n"}},
		{document.TSPL, []string{"CLS\r\nPRINT 3\r\n", "CLS\nprint 1, 10\n"}, []string{"CLS\r\nPRINT 1,1\r\n", "CLS\nREM PRINT 3\n"}},
	} {
		for i, doc := range append(c.several, c.one...) {
			if got := MultipliedCopies(3, c.format, []byte(doc)); (got != nil) != (i < len(c.several)) || MultipliedCopies(1, c.format, []byte(doc)) != nil {
				t.Errorf("%q: got %v", doc, got)
			}
		}
	}
}
