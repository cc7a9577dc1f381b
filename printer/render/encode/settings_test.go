package encode_test

import (
	"bytes"
	"image"
	"testing"

	"printq/printer/document"
	"printq/printer/render/encode"
)

func TestTSPLDarknessEndsWithItsJob(t *testing.T) {
	const usual = "\r\nDENSITY 8\r\n"
	for darkness, want := range map[int]bool{0: false, 40: true, -100: true} {
		s := encode.Setup{Format: document.TSPL, DPI: 203, Width: 2540, Height: 2540, Darkness: darkness}
		_, after := s.Around()
		rendered := write(t, s, image.NewGray(image.Rect(0, 0, 203, 203)))
		if bytes.HasSuffix(after, []byte(usual)) != want || bytes.HasSuffix(rendered, []byte(usual)) != want {
			t.Errorf("darkness %d: a document ends with %q, and a rendered job with %q", darkness, after, rendered[len(rendered)-30:])
		}
	}
}
