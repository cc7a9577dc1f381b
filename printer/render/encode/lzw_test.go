package encode

import (
	"bytes"
	"io"
	"math/rand/v2"
	"testing"

	tiff "golang.org/x/image/tiff/lzw"
)

// TIFF has the same codes as PostScript. Its decoder reads streams that end at each width of a code, and after a full table.
func TestLZW(t *testing.T) {
	noise := make([]byte, 4200)
	rand.NewChaCha8([32]byte{}).Read(noise)
	samples := [][]byte{make([]byte, 1<<20), bytes.Repeat(noise[:7], 1<<16), bytes.Repeat(noise, 9)}
	for n := range noise {
		samples = append(samples, noise[:n])
	}
	var z lzw
	for _, want := range samples {
		half := len(want) / 2
		packed := z.end(z.add(z.add(z.begin(nil), want[:half]), want[half:]))
		if got, err := io.ReadAll(tiff.NewReader(bytes.NewReader(packed), tiff.MSB, 8)); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%d bytes differ: %v", len(want), err)
		}
	}
}
