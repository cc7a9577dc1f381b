package language

import (
	"slices"
	"strings"
	"testing"
)

func TestRowsAreCompleteAndDistinct(t *testing.T) {
	for _, l := range Table {
		if l.Title == "" || l.Extension == "" || l.Paper == "" || l.DPI == 0 || l.Roll() != (l.Width > 0) || (l.Rank > 0) != (l.Commands != nil) {
			t.Errorf("incomplete row: %+v", l)
		}
		for _, name := range append([]string{l.Keyword, l.Title}, l.Typed...) {
			if got := Of(Named(name).Format).Keyword; got != l.Keyword {
				t.Errorf("%q leads to %q, want %q", name, got, l.Keyword)
			}
		}
	}
	for _, k := range Kinds {
		if l := Named(k.Language); l.Keyword != k.Language || k.Asked && l.Dialect == "" {
			t.Errorf("kind %s does not fit its language %+v", k.Name, l)
		}
	}
}

// Stored URIs have these spellings.
func TestSpellingsStayValid(t *testing.T) {
	for want, names := range map[string]string{
		"pcl": "PCL,pcl5,PCL 5c,pcl5e", "pclxl": "PCL-XL,pcl6,pxl", "ps": "ps,PostScript,postscript3,ps3", "pdf": "pdf",
		"zpl": "zpl,zpl2,ZPL II", "epl": "epl,epl2", "tspl": "tspl,tspl2", "escpos": "ESC/POS,esc_pos", "": ",pcl3,pjl",
	} {
		for name := range strings.SplitSeq(names, ",") {
			if got := Named(name).Keyword; got != want {
				t.Errorf("%q is %q, want %q", name, got, want)
			}
		}
	}
}

func TestListed(t *testing.T) {
	got := Listed([]string{"ESCPOS", "PDF", "EPL2", "ZPL", "TSPL", "KPDL", "PCL6EMULATION"})
	if want := []string{"pclxl", "pcl", "ps", "tspl", "zpl", "epl", "escpos"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
