package ticket

import (
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for _, c := range []struct{ list, flag, lpd, defaults, offers string }{ // | separates the options
		{"", "", "", "", ""},
		{"pages=1,3-5,copies=2", "pages=1,3-5|copies=2", "pages=1,3-5|copies=2", "pages=1,3-5|copies=2", "pages=1,3-5|copies=2"},
		{"media=A4,landscape", "media=A4|landscape", "media=A4|landscape", "media=A4|landscape", "media=A4,landscape"},
		{"media=A4 landscape", "media=A4 landscape", "media=A4|landscape", "media=A4|landscape", "media=A4,landscape"},
		{"media=A4,Tray2", "media=A4,Tray2", "media=A4|Tray2", "media=A4,Tray2", "media=A4,Tray2"},
		{"tray=Tray 2", "tray=Tray 2", "tray=Tray,2", "tray=Tray 2", "tray=Tray 2"},
		{`a="b c;d=\"" e=f`, `a="b c;d=\"" e=f`, `a="b|c;d=\""|e=f`, `a="b c;d=\""|e=f`, `a="b c;d=\""|e=f`},
		{"media=A4;copies=2", "media=A4;copies=2", "media=A4;copies=2", "media=A4|copies=2", "media=A4|copies=2"},
		{"media = A4", "media = A4", "media|=|A4", "media=A4", "media=A4"},
		{"media=A4,,copies=2", "media=A4,|copies=2", "media=A4|copies=2", "media=A4|copies=2", "media=A4|copies=2"},
		{`"pages=1,3",copies=2`, "pages=1,3|copies=2", `"pages=1|3"|copies=2`, `"pages=1,3"|copies=2`, `"pages=1,3"|copies=2`},
		{"landscape,2", "landscape,2", "landscape,2", "landscape|2", "landscape|2"},
		{"media=,A4", "media=,A4", "media=|A4", "media=|A4", "media=|A4"},
		{"2,copies=2", "2|copies=2", "2|copies=2", "2|copies=2", "2|copies=2"},
	} {
		for _, n := range []struct {
			name     string
			notation Notation
			want     string
		}{{"flag", FlagList, c.flag}, {"LPD", LPDList, c.lpd}, {"defaults", DefaultsList, c.defaults}, {"offers", OffersList, c.offers}} {
			if got := strings.Join(n.notation.Split(c.list), "|"); got != n.want {
				t.Errorf("%s %q: got %q, want %q", n.name, c.list, got, n.want)
			}
		}
	}
}
