package document

import "testing"

func TestLabelDots(t *testing.T) {
	for doc, want := range map[string]Dots{
		"^XA^PW812^LL1218^FDa^XZ^XA^PW400^FDb^XZ":  {812, 1218},
		"^XA^PW100^XZ^XA^JMA^MUd^pw812\r\n^FDa^XZ": {812, 0},
		"~CC++XA+LL0600,Y+FD^PW9+XZ":               {0, 600},
		"^XA^GFB,6,6,1,^PW812^FS^XZ":               {},
		"^XA^MUm^PW100^FDa^XZ":                     {},
		"^XA^MUd,200,600^PW812^FDa^XZ":             {},
		"^XA^JMB^PW406^FDa^XZ":                     {},
		"^XA^PW99999999999999999999^FDa^XZ":        {},
		"^XA^PW812^JUS^XZ":                         {},
		"N\r\nq812\r\nQ1218,24\r\nLO1,1,1,1\nP1\n": {812, 1218},
		"N\nGW0,0,1,6,\nq812\n\nP1\n":              {},
	} {
		if got := mustRead(t, doc, on().latest()); got.Label != want || got.Format != ZPL && got.Format != EPL {
			t.Errorf("%q: got %+v, want %v", doc, got, want)
		}
	}
}
