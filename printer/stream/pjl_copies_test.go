package stream

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
)

func TestCopyTotals(t *testing.T) {
	const xl = "\xc1\x03\x00\xf8\x31\x44"
	for _, c := range []struct {
		data         string
		named, pages int
		complete     bool
	}{
		{xl, 4, 4, false},
		{xl, 4, 5, false},
		{xl, 4, 6, true},
		{xl, 4, 9, false},
		{xl, 4, 12, true},
		{xl, 6, 6, true},
		{xl, 0, 4, false},
		{"/#copies 3 def", 1, 2, false},
		{"@PJL SET QTY=3\n", 4, 6, false},
		{"\x1b&l3X\x1b&l2X", 2, 4, false},
	} {
		own := ownCopies{named: c.named}
		own.scan(device.Job{Format: document.OctetStream, Units: 1, Copies: 1}, []byte(c.data))
		if got := own.proves(c.pages) || own.fits(c.pages); got != c.complete {
			t.Errorf("%q, %d pages at the end of the job and %d in all: complete is %v", c.data, c.named, c.pages, got)
		}
	}
}
