package sim

import (
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/testsize"
)

// TestCorpus runs plans that once failed.
func TestCorpus(t *testing.T) {
	files, err := filepath.Glob("testdata/corpus/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("no corpus: %v", err)
	}
	for i, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			testsize.Sample(t, "corpus", i, 4)
			p, err := ReadPlan(file)
			if err != nil {
				t.Fatal(err)
			}
			if r := run(t, p, Mutant{}); r.Violation != nil {
				t.Errorf("%v\nreplay: go test ./integration/sim -run Seeds -plan %s -transcript /tmp/plan.txt", r.Violation, file)
			}
		})
	}
}

// TestDeterministic checks that the same plan gives the same run.
func TestDeterministic(t *testing.T) {
	last := uint64(5)
	if testsize.Quick() {
		last = 1
	}
	for seed := uint64(1); seed <= last; seed++ {
		p := PlanOf(seed).WithDefect()
		a := run(t, p, Mutant{})
		p.Transcript = true
		b, c := run(t, p, Mutant{}), run(t, p, Mutant{})
		if a.Hash != b.Hash || b.Hash != c.Hash || string(b.Transcript) != string(c.Transcript) {
			t.Errorf("seed %d: hashes %016x, %016x, %016x; transcripts equal: %v", seed, a.Hash, b.Hash, c.Hash, string(b.Transcript) == string(c.Transcript))
		}
	}
}

// TestShrink checks that a plan that was made smaller still fails, and has at most half of the steps.
func TestShrink(t *testing.T) {
	testsize.SkipQuick(t, "it runs a plan many times")
	var p Plan
	var v *Violation
	m := Mutant{}.with(unfenced)
	for seed := uint64(1); v == nil && seed <= 20; seed++ {
		p = PlanOf(seed, DelayFrames, DuplicateFrames)
		v = run(t, p, m).Violation
	}
	if v == nil {
		t.Fatal("a device without a fence does not fail")
	}
	small := Shrink(p, v.Invariant, violates(t, m)).Compact()
	if w := run(t, small, m).Violation; w == nil || w.Invariant != v.Invariant || len(small.Steps) > len(p.Steps)/2 {
		t.Errorf("%d of %d steps are left: %v", len(small.Steps), len(p.Steps), w)
	}
}

func violates(t *testing.T, m Mutant) func(Plan) (int, bool) {
	return func(p Plan) (int, bool) {
		v := run(t, p, m).Violation
		if v == nil {
			return 0, false
		}
		return v.Invariant, true
	}
}
