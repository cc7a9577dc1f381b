package compose

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
)

func TestTallestImageIsFilledUp(t *testing.T) {
	const tallest = 104 * 65535 // on a roll of 112 mm
	for _, size := range []int64{tallest, 1 << 40} {
		var c Composer
		c.BeginWindow(device.Job{Format: document.ESCPOS, Torn: true, TornBytes: size}, 0)
		if header, _ := c.Header(1, nil, nil, nil, 0, false); len(header) < tallest || len(header) > 2*tallest {
			t.Errorf("%d bytes follow a document of %d", len(header), size)
		}
	}
}
