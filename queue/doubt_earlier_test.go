package queue

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"printq/queue/queuepb"
)

func TestEarlierDoubtsAreKept(t *testing.T) {
	for _, policy := range []string{"reprint", "skip"} {
		for version, want := range map[uint32][]Range{paperVersion: nil, ownerVersion: {{3, 4}, {40, 40}}} {
			w := newWorldAt(t, version)
			w.blindPrinter(&queuepb.PrinterSettings{InDoubt: policy}, 1)
			w.submit("p", 100, 1)
			for _, page := range []uint32{3, 4, 40, 80} {
				w.breakAt(1, page)
			}
			w.finish(1)
			if g := ProgressOf(w.job(1)); !slices.Equal(g.Earlier, want) || g.InDoubt() != "page 80 of 100" {
				t.Errorf("%s in version %d: %s after %v, want page 80 after %v", policy, version, g.InDoubt(), g.Earlier, want)
			}
			logged := slices.ContainsFunc(w.lines, func(line string) bool {
				return strings.Contains(line, `"state":"completed"`) && strings.Contains(line, `,"earlier":[{"first":3,"last":4},{"first":40,"last":40}],`)
			})
			if logged != (want != nil) {
				t.Errorf("%s in version %d: the line of the job's end names earlier doubts: %t", policy, version, logged)
			}
		}
	}
}

func TestEarlierDoubtsLoseNoPiece(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var ranges []*queuepb.PieceRange
		firsts := rapid.SliceOfN(rapid.Uint32Range(1, 500), 3*maxEarlier, 4*maxEarlier).Draw(t, "firsts")
		for _, n := range firsts {
			ranges = withRange(ranges, n, n+n%7)
		}
		for _, n := range firsts {
			if !slices.ContainsFunc(ranges, func(r *queuepb.PieceRange) bool { return r.First <= n && n+n%7 <= r.Last }) {
				t.Fatalf("%v lacks %d to %d", ranges, n, n+n%7)
			}
		}
		for i := 1; i < len(ranges); i++ {
			if i >= maxEarlier || ranges[i].First <= ranges[i-1].Last+1 {
				t.Fatalf("too many ranges, or two that touch: %v", ranges)
			}
		}
	})
}
