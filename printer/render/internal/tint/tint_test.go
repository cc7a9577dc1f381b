package tint

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"math/rand/v2"
	"testing"
)

const millimeter = 8

func paint(p *image.Gray, area image.Rectangle, shade byte) {
	draw.Draw(p, area, image.NewUniform(color.Gray{shade}), image.Point{}, draw.Src)
}

func paper() *image.Gray {
	p := image.NewGray(image.Rect(0, 0, 400, 200))
	paint(p, p.Rect, 0xff)
	return p
}

func TestMarks(t *testing.T) {
	for _, c := range []struct{ background, ink, wantAround, wantInk byte }{
		{0xd0, 0x00, 0xff, 0x00},
		{0x60, 0xff, 0x00, 0xff},
		{0x22, 0x3d, 0x22, 0xff},
		{0xff, 0x80, 0xff, 0x00},
		{0xff, 0xd8, 0xff, 0xd8}, // a watermark
	} {
		p := paper()
		paint(p, image.Rect(10, 10, 390, 190), c.background)
		paint(p, image.Rect(60, 80, 72, 120), c.ink)
		Clear(p, millimeter)
		if around, ink, far := p.GrayAt(80, 100).Y, p.GrayAt(65, 100).Y, p.GrayAt(300, 100).Y; around != c.wantAround || ink != c.wantInk || far != c.background {
			t.Errorf("%#x on %#x becomes %#x on %#x, and %#x far away", c.ink, c.background, ink, around, far)
		}
	}
}

func TestPhotosAndPlainAreasStay(t *testing.T) {
	p, random := paper(), rand.New(rand.NewPCG(1, 2))
	paint(p, image.Rect(10, 10, 50, 50), 0x80)
	for i := range 150 * 150 {
		p.Pix[(20+i/150)*p.Stride+100+i%150] = byte(0x40 + i%150/2 + random.IntN(8))
	}
	paint(p, image.Rect(150, 60, 160, 100), 0)
	before := bytes.Clone(p.Pix)
	if Clear(p, millimeter); !bytes.Equal(p.Pix, before) {
		t.Error("the picture has changed")
	}
}

func TestPaperOfAScanBecomesWhite(t *testing.T) {
	p, random := paper(), rand.New(rand.NewPCG(1, 2))
	for i := range p.Pix {
		p.Pix[i] = byte(0xe6 + random.IntN(8))
	}
	paint(p, image.Rect(60, 80, 72, 120), 0x10)
	if Clear(p, millimeter); bytes.Count(p.Pix, []byte{0xff}) != len(p.Pix)-12*40 {
		t.Error("the paper is not white, or the ink is")
	}
}
