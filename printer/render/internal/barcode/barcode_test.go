package barcode

import (
	"bytes"
	"image"
	"image/draw"
	"strings"
	"testing"
)

// striped returns a page of 300 by 60 dots with bars and spaces whose widths are the digits, and its probe.
func striped(digits string, left, module float64) (*image.Gray, Probe) {
	fine := bytes.Repeat([]byte{0xff}, 300*Zoom)
	for i, digit := range []byte(digits) {
		right := left + float64(digit%16)*module
		if i%2 == 0 {
			clear(fine[min(int(left*Zoom), len(fine)):min(int(right*Zoom), len(fine))])
		}
		left = right
	}
	page := image.NewGray(image.Rect(0, 0, 300, 60))
	draw.Draw(page, page.Rect, image.White, image.Point{}, draw.Src)
	for i := 10 * 300; i < 50*300; i++ {
		page.Pix[i] = fine[i%300*Zoom+Zoom/2]
	}
	return page, func(line image.Rectangle) []byte { return bytes.Clone(fine[line.Min.X*Zoom : line.Max.X*Zoom]) }
}

var example = strings.Repeat("211232", 9) + "1" // 100 modules

func TestAlign(t *testing.T) {
	for _, c := range []struct {
		name, digits                       string
		left, module, wantLeft, wantModule float64
	}{
		{"shrinks around its middle", example, 40, 2.2, 50, 2},
		{"grows around its middle", example, 60, 1.8, 50, 2},
		{"grows away from the edge", example, 22, 1.8, 20, 2},
		{"has no room to grow", example, 10, 2.8, 10, 2.8},
		{"would change too much", example, 70, 1.5, 70, 1.5},
		{"a ruler", strings.Repeat("13", 25), 40, 2.2, 40, 2.2},
		{"wide bars of 2.5 modules", strings.Repeat("225225", 5) + strings.Repeat("52", 5), 40, 1.1, 40, 1.1},
	} {
		page, probe := striped(c.digits, c.left, c.module)
		Align(page, probe)
		if want, _ := striped(c.digits, c.wantLeft, c.wantModule); !bytes.Equal(page.Pix, want.Pix) {
			t.Errorf("%s: %v", c.name, edges(page.Pix[30*300:31*300], 0))
		}
	}
}

func TestProbeOfOtherBars(t *testing.T) {
	page, _ := striped(example, 40, 2.2)
	_, probe := striped(strings.Replace(example, "2112", "24", 1), 40, 2.2)
	before := bytes.Clone(page.Pix)
	if Align(page, probe); !bytes.Equal(page.Pix, before) {
		t.Error("the page has changed")
	}
}

// Whatever the bars are, none is lost or added.
func FuzzAlign(f *testing.F) {
	f.Add(example, uint8(40), uint8(50))
	f.Add(example+"9"+example, uint8(0), uint8(10))
	f.Fuzz(func(t *testing.T, digits string, left, module uint8) {
		page, probe := striped(digits, float64(left), 1+float64(module)/64)
		bars := func() int { return bytes.Count(append([]byte{0xff}, page.Pix[30*300:31*300]...), []byte{0xff, 0}) }
		before := bars()
		if Align(page, probe); bars() != before {
			t.Errorf("%d bars have become %d", before, bars())
		}
	})
}
