package baseline

import (
	"image"
	"image/jpeg"
	"strings"
	"testing"
)

func TestGray(t *testing.T) {
	for name, file := range valid() {
		decoded, err := jpeg.Decode(strings.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		want, size := decoded.(*image.YCbCr), decoded.Bounds().Size()
		for components, file := range map[int][]byte{3: []byte(file), 1: Clean([]byte(file), 3, false).Data} {
			got := Gray(file, size, components)
			if got == nil || Gray(file, size.Add(image.Pt(0, 1)), components) != nil {
				t.Fatalf("%s: refused, or accepted with the wrong size", name)
			}
			for i := range size.X * size.Y {
				x, y := i%size.X, i/size.X
				if a, b := got.GrayAt(x, y).Y, want.YCbCrAt(x, y).Y; a != b {
					t.Fatalf("%s, %d components: %d at %d,%d, want %d", name, components, a, x, y, b)
				}
			}
		}
	}
}

func TestGrayRefusesTruncatedFile(t *testing.T) {
	head, scan := noise(16, 16)
	if Gray([]byte(head+scan[:len(scan)/2]+eoi), image.Pt(16, 16), 3) != nil {
		t.Error("accepted")
	}
}
