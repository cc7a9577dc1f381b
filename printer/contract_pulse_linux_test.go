package printer

import (
	"slices"
	"testing"
	"time"
)

// A pulse in the document has the deadline of the option cash-drawer, also while the receipt waits for paper.
func TestContractOwnPulseIsNotLate(t *testing.T) {
	t.Parallel()
	for _, p := range defaultPrinters {
		pulse := map[string]string{"receipts": "\x1bp0AA", "star": "\a"}[p.name]
		if p.sheet += pulse; pulse == "" {
			continue
		}
		for _, way := range []string{direct, atShop} {
			t.Run(p.name+"/"+way, func(t *testing.T) {
				atStation(t, p, way, 1, func(s *station) {
					for _, c := range []struct {
						empty   time.Duration
						drawers []int
					}{{0, []int{1}}, {10 * time.Second, []int{1, 1}}, {time.Minute, []int{1, 1}}, {0, []int{1, 1, 1}}} {
						if c.empty > 0 {
							s.zebra.PaperOut()
							time.AfterFunc(c.empty, s.zebra.PaperIn)
							time.Sleep(time.Second)
						}
						s.printSome(1)
						if got := s.zebra.Drawers(); !slices.Equal(got, c.drawers) || len(s.paper()) != len(s.sizes) {
							t.Fatalf("after %v without paper: drawers %v, want %v; sheets %v", c.empty, got, c.drawers, s.paper())
						}
					}
				})
			})
		}
	}
}
