package encode

import (
	"bytes"
	"image"
	"math/rand/v2"
	"testing"

	"printq/integration/testsize"
)

// naiveBits decides each pixel by itself, and always looks for a stroke.
func naiveBits(p *picture, y, left int) []byte {
	line := p.stored(y)[left:]
	above, below := p.stored(max(y-1, 0))[left:], p.stored(min(y+1, p.height-1))[left:]
	out := make([]byte, (len(line)+7)/8)
	for x, v := range line {
		before, after := line[max(x-1, 0)], line[min(x+1, len(line)-1)]
		lightest := max(before, after, above[x], below[x], v)
		black := v < cell[y%8][x%8]
		if lightest-min(before, after, above[x], below[x], v) >= edge {
			black = v < 0x80
		}
		if solid < v && v < blank && (!p.rulesOnly || lightest >= blank) {
			if is, covered := p.stroke(left+x, y); is {
				black = covered
			}
		}
		if black {
			out[x/8] |= 0x80 >> (x % 8)
		}
	}
	return out
}

// boxes returns paper with boxes and bars of many sizes, some with noise. Their shades are near those at which a decision changes.
func boxes(random *rand.Rand) *image.Gray {
	page := image.NewGray(image.Rect(0, 0, 120+random.IntN(8), 120))
	shades := []byte{0, solid, solid + 1, 0x7f, 0x80, 0xff - edge, 0xb0, faint - 1, faint, blank - 1, blank, 0xff}
	copy(page.Pix, bytes.Repeat([]byte{shades[len(shades)-1-random.IntN(3)]}, len(page.Pix)))
	for range 20 {
		corner := image.Pt(random.IntN(130)-10, random.IntN(130)-10)
		box := image.Rectangle{corner, corner.Add(image.Pt(1+random.IntN(1<<random.IntN(8)), 1+random.IntN(1<<random.IntN(8))))}.Intersect(page.Rect)
		shade, noise := shades[random.IntN(len(shades))], 1<<(3*random.IntN(3))
		for y := box.Min.Y; y < box.Max.Y; y++ {
			for x := box.Min.X; x < box.Max.X; x++ {
				page.Pix[page.PixOffset(x, y)] = shade ^ byte(random.IntN(noise))
			}
		}
	}
	return page
}

func TestHalftoneAgreesWithNaiveModel(t *testing.T) {
	testsize.SkipQuick(t, "it compares many pixels")
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 200 {
		page := boxes(random)
		p := &picture{width: page.Rect.Dx(), height: page.Rect.Dy(), depth: 1, pix: page.Pix, stride: page.Stride}
		p.thickest = []int{ruleDots, 7, 10, 11, 21}[i%5]
		p.rulesOnly = p.thickest == ruleDots
		left := random.IntN(12)
		for y := range p.height {
			if got, want := p.bits(nil, y, left), naiveBits(p, y, left); !bytes.Equal(got, want) {
				t.Fatalf("picture %d, line %d: got %x, want %x", i, y, got, want)
			}
		}
	}
}
