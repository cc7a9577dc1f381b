package ipp

import (
	"strings"
	"testing"
	"testing/iotest"
)

func TestWithCRLF(t *testing.T) {
	for text, want := range map[string]string{
		"a\r\rb\r\fc\r":  "a\r\n\r\nb\r\fc\r\n",
		"a\r_\nb\r_":     "a\r_\r\nb\r_",
		"\x1b*b1W\r":     "\x1b*b1W\r",
		"\na\n\nb\r\n":   "\r\na\r\n\r\nb\r\n",
		"a\n\x1b*b1W\n":  "a\r\n\x1b*b1W\n",
		"\xff\xfe\n\x00": "\xff\xfe\n\x00",
	} {
		for size, wantSize := range map[int]int{len(text): len(want), -1: -1, maxConverted + 1: -1} {
			r, got, err := withCRLF(strings.NewReader(text), int64(size))
			if err == nil {
				err = iotest.TestReader(r, []byte(want))
			}
			if err != nil || got != int64(wantSize) {
				t.Errorf("%q of size %d: size %d, %v", text, size, got, err)
			}
		}
	}
}

func TestNeedsCRLF(t *testing.T) {
	for model, want := range map[string]bool{"HP LaserJet M605": true, "printq": false, "printq - Ward 4": false} {
		if c := (capabilities{group: group{name("printer-make-and-model", model)}}); c.needsCRLF() != want {
			t.Errorf("%s: want %t", model, want)
		}
	}
}
