package render

import (
	"math"
	"testing"
)

func TestChildren(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		cores  int
		memory int64
		want   int
	}{
		{1, 8 * gib, 2},
		{2, 8 * gib, 2},
		{8, 32 * gib, 8},
		{128, math.MaxInt64, 16},
		{8, 4 * gib, 3},
		{8, gib / 2, 1},
	} {
		if got := children(c.cores, c.memory); got != c.want {
			t.Errorf("%d cores and %d MiB: %d children, want %d", c.cores, c.memory>>20, got, c.want)
		}
	}
}
