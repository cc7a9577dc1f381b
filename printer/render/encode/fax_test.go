package encode

import (
	"bytes"
	"io"
	"math/rand/v2"
	"testing"

	"golang.org/x/image/ccitt"
)

// Another decoder reads runs of every length, and edges that move, appear and vanish.
func TestFax(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var f fax
	for _, width := range []int{1, 7, 32, 33, 200, 5500} {
		const height = 1200
		var want []byte
		line := make([]byte, (width+31)/32*4)
		f.begin(width)
		for range height {
			if random.IntN(2) == 0 {
				clear(line)
			}
			for range random.IntN(5) {
				from := random.IntN(width)
				for x, to := from, from+random.IntN(1+width>>random.IntN(8)); x <= min(to, width-1); x++ {
					line[x/8] ^= 0x80 >> (x % 8)
				}
			}
			f.add(line)
			want = append(want, line[:(width+7)/8]...)
		}
		got, err := io.ReadAll(ccitt.NewReader(bytes.NewReader(f.end()), ccitt.MSB, ccitt.Group4, width, height, &ccitt.Options{Invert: true}))
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("lines of %d dots differ: %v", width, err)
		}
	}
}
