package testsize

import (
	"fmt"
	"strings"
	"testing"
)

// A spy records why a test would be skipped.
type spy struct {
	testing.TB
	skipped string
}

func (s *spy) Skip(args ...any) { s.skipped = fmt.Sprint(args...) }

func TestSizes(t *testing.T) {
	for _, c := range []struct {
		full, long      string
		isQuick, isLong bool
	}{
		{"", "", true, false},
		{"0", "0", true, false},
		{"1", "", false, false},
		{"", "1", false, true},
	} {
		t.Setenv("PRINTQ_FULL", c.full)
		t.Setenv("PRINTQ_LONG", c.long)
		isFull := !c.isQuick && !testing.Short()
		if Quick() != c.isQuick || Full() != isFull || Long() != c.isLong {
			t.Errorf("%+v: got quick %t, full %t, long %t", c, Quick(), Full(), Long())
		}
		check := func(gate func(testing.TB, string), runs bool, variable string) {
			t.Helper()
			s := &spy{TB: t}
			if gate(s, "slow"); runs != (s.skipped == "") || !runs && !strings.Contains(s.skipped, variable) {
				t.Errorf("%+v: skipped with %q; want runs = %t, or the name %s", c, s.skipped, runs, variable)
			}
		}
		check(SkipQuick, !c.isQuick, "PRINTQ_FULL=1")
		check(NeedFull, isFull, "PRINTQ_FULL=1")
		check(NeedLong, c.isLong, "PRINTQ_LONG=1")
	}
}

func TestSampleFull(t *testing.T) {
	for _, c := range []struct {
		full, long string
		want       int
	}{{"", "", 3}, {"1", "", 1}, {"", "1", 3}} {
		t.Setenv("PRINTQ_FULL", c.full)
		t.Setenv("PRINTQ_LONG", c.long)
		runs := 0
		for i := range 3 {
			s := &spy{TB: t}
			if SampleFull(s, "scenario", i, 3); s.skipped == "" {
				runs++
			}
		}
		if runs != c.want {
			t.Errorf("%+v: %d variants run", c, runs)
		}
	}
}

func TestSample(t *testing.T) {
	t.Setenv("PRINTQ_LONG", "")
	for full, want := range map[string]int{"": 1, "1": 3} {
		t.Setenv("PRINTQ_FULL", full)
		chosen := map[int]bool{}
		for scenario := range 20 {
			runs := 0
			for i := range 3 {
				s := &spy{TB: t}
				if Sample(s, fmt.Sprint(scenario), i, 3); s.skipped == "" {
					runs, chosen[i] = runs+1, true
				}
			}
			if runs != want {
				t.Errorf("PRINTQ_FULL=%s: scenario %d runs %d variants, want %d", full, scenario, runs, want)
			}
		}
		if len(chosen) != 3 {
			t.Errorf("PRINTQ_FULL=%s: only the variants %v ever run", full, chosen)
		}
	}
}
