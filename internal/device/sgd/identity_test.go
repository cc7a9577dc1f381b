package sgd

import "testing"

func TestFindIdentity(t *testing.T) {
	const status = "\x02030,0,0,1245,000,0,0,0,000,0,0,0\x03\r\n"
	for said, want := range map[string]Identity{
		"\x02ZD421-300dpi,V93.21.07Z,12,8176KB\x03\r\n":  {"ZD421-300dpi", "V93.21.07Z", 300},
		status + "\x02ZM400,SP53-004131A, 8 ,9984KB\x03": {"ZM400", "SP53-004131A", 203},
		"\x02ZD421,V1,7,1KB\x03":                         {"ZD421", "V1", 0},
		status:                                           {},
		"ZD421,V1,8,1KB":                                 {},
	} {
		if got, ok := FindIdentity(said); got != want || ok != (want != Identity{}) {
			t.Errorf("%q: got %+v, %v", said, got, ok)
		}
	}
}
