package queue

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Jobs end and are deleted in any order, and the index always has what a scan finds.
func TestEndedIndex(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	printers := []string{"a", "b", "c"}
	x, jobs := endedIndex{}, make([]*finished, 40)
	for range 2000 {
		if id := random.IntN(len(jobs)); jobs[id] == nil {
			jobs[id] = &finished{id: uint64(id), printer: printers[random.IntN(3)], printsAt: []string{"", "a"}[random.IntN(2)]}
			x.add(jobs[id])
		} else {
			x.remove(jobs[id])
			jobs[id] = nil
		}
		for _, key := range append(printers, "") {
			var want []uint64
			for _, f := range jobs {
				if f != nil && (key == "" || key == f.printer || key == f.printsAt) {
					want = append(want, f.id)
				}
			}
			if got, has := x[key]; !slices.Equal(got, want) || has != (want != nil) {
				t.Fatalf("%q has %v, want %v", key, got, want)
			}
		}
	}
}
