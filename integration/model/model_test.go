package model

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"printq/integration/testsize"
)

var (
	full = flag.Bool("full", false, "search the larger bounds, too: minutes, and some GB")
	most = flag.Int("states", 3_000_000, "the states after which a search is cut off")
)

// TestMain relaxes the garbage collector, because a search keeps nearly all that it allocates.
func TestMain(m *testing.M) {
	flag.Parse()
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(3 << 30)
	os.Exit(m.Run())
}

// TestRules checks that the rules hold in every state within the bounds. With -v it reports the number of states.
func TestRules(t *testing.T) {
	for _, c := range slices.Concat(fencedSearches, restoreSearches, forgetfulSearches, poolSearches, blindSearches, countedSearches, spoolerSearches, spoolerAheadSearches, unmixedSearches, routeSearches, outageSearches, policySearches, backupSearches, aheadSearches, bufferSearches, siteSearches, runSearches, followSearches, togetherSearches) {
		t.Run(c.name, func(t *testing.T) {
			if strings.HasPrefix(c.name, "larger") && !*full {
				t.Skip("with -full")
			}
			t.Parallel()
			c.states = *most
			if testsize.Quick() {
				c.states = 100
			} else if !testsize.Full() {
				c.states = 300
			} else if !testsize.Long() && !*full {
				c.states = min(c.states, 5000)
			}
			r := newModel(c.bounds, none).search()
			t.Logf("%-48s %v", c.name, r)
			if r.fault != "" {
				t.Errorf("found %q", r.fault)
			}
			if r.stuck > 0 {
				t.Errorf("inv 14: from %d states the jobs cannot end; one of them:", r.stuck)
			}
			if !r.capped && (r.asked != 1<<len(c.facts)-1 || r.least > 0) {
				t.Errorf("not everything happened: facts %b, %d faults are left", r.asked, r.least)
			}
			if !r.capped && (r.ahead < c.ahead || (c.mechanism != unbuffered || c.site && c.window > 1) && r.buffered <= max(c.ahead, 1)) {
				t.Errorf("at most %d jobs were ahead, and %d sheets in a buffer", r.ahead, r.buffered)
			}
			for _, line := range r.trace {
				t.Log("  ", line)
			}
		})
	}
}
