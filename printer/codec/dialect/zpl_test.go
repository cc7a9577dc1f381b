package dialect

import (
	"io"
	"strings"
	"testing"
)

func TestZPLIdentity(t *testing.T) {
	type identity struct {
		model, firmware string
		dpi             int
	}
	const status = "\x02030,0,0,1245,000,0,0,0,000,0,0,0\x03\r\n"
	for said, want := range map[string]identity{
		"\x02ZD421-300dpi,V93.21.07Z,12,8176KB\x03\r\n":  {"ZD421-300dpi", "V93.21.07Z", 300},
		status + "\x02ZM400,SP53-004131A, 8 ,9984KB\x03": {"ZM400", "SP53-004131A", 203},
		"\x02ZD421,V1,7,1KB\x03":                         {"ZD421", "V1", 0},
		status:                                           {},
		"ZD421,V1,8,1KB":                                 {},
	} {
		model, firmware := ZPL.Identity(said)
		f := ZPL.Survey(io.Discard, strings.NewReader(strings.TrimPrefix(said, status))) // a survey sends no ~HS
		if got := (identity{model, firmware, f.DPI}); got != want || f.Answers != (want != identity{}) {
			t.Errorf("%q: got %+v, %v", said, got, f.Answers)
		}
	}
}
