package sim

import (
	"flag"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"

	"printq/integration/testsize"
)

var (
	seeds      = flag.String("seeds", "", "START:COUNT: run these seeds")
	transcript = flag.String("transcript", "", "write the run's transcript to this file (one seed)")
	drop       = flag.String("drop", "", "leave out these steps of the plan, by number, separated by commas (one seed)")
	planFile   = flag.String("plan", "", "run the plan in this file instead of a seed's")
	keep       = flag.String("keep", "", "write the plan, without the dropped steps, to this file")
)

const (
	// defaultSeeds is the number of seeds in the long run, unless -seeds is given.
	defaultSeeds = 400
	// enoughSeeds are enough for everything in Required to occur.
	enoughSeeds = 400
	// maxShrunk is how many failures are made smaller. The others are only reported.
	maxShrunk = 2
)

// run runs a plan with its seed as the source of all randomness.
func run(t *testing.T, p Plan, m Mutant) Result {
	t.Helper()
	cryptotest.SetGlobalRandom(t, p.Seed)
	return Run(p, m)
}

// TestSeeds runs the plans of many seeds. The long run has enough of them to check that every kind of fault and every race occurred.
func TestSeeds(t *testing.T) {
	if ranApart(t) {
		return
	}
	count := uint64(defaultSeeds)
	if testsize.Full() && !testsize.Long() {
		count /= 4
	}
	runPlans(t, plansBy(t, count, seedPlan), enoughSeeds, Required())
}

// seedPlan gives two in seven seeds jobs ahead, and one in five lasers without a counter. The default seeds leave those to TestAhead and
// TestLasers. The same goes for discards.
func seedPlan(seed uint64) Plan {
	if seed > defaultSeeds && seed%49 == 2 {
		return discardPlan(seed)
	}
	p := PlanOf(seed)
	if seed > defaultSeeds && seed%7 < 2 {
		p = p.withAhead()
		p.Discards = p.Labels && seed%7 == 0
	}
	if seed > defaultSeeds && seed%5 == 0 {
		p = p.withLasers()
	}
	return p.WithDefect().WithFlood()
}

// runPlans runs the plans. If there are enough of them, it fails unless all required events occur.
// It stops early once those events have occurred and a third of the plans have run. The long run never stops early.
func runPlans(t *testing.T, all iter.Seq[Plan], enough int, required []string) {
	var counts Counts
	var total Result
	began, n, failed := time.Now(), 0, 0
	for p := range all {
		r := run(t, p, Mutant{})
		n++
		counts.Merge(r.Counts)
		total.Virtual += r.Virtual
		total.Entries += r.Entries
		total.Pages += r.Pages
		if *transcript != "" {
			write(t, *transcript, r.Transcript)
			t.Logf("seed %d: hash %016x", p.Seed, r.Hash)
		}
		if r.Violation != nil {
			failed++
			report(t, p, r, failed <= maxShrunk)
		}
		if !testsize.Long() && *seeds == "" && n >= enough/3 && !slices.ContainsFunc(required, func(what string) bool { return counts[what] == 0 }) {
			enough = n
			break
		}
	}
	t.Logf("%d seeds in %v: %.1f virtual hours, %d entries, %d pages",
		n, time.Since(began).Round(time.Millisecond), total.Virtual.Hours(), total.Entries, total.Pages)
	var lines []string
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		lines = append(lines, fmt.Sprintf("%8d %s", counts[what], what))
	}
	t.Logf("what occurred:\n%s", strings.Join(lines, "\n"))
	if n < enough {
		t.Logf("%d seeds are too few to expect every fault and race; %d are enough", n, enough)
		return
	}
	for _, what := range required {
		if counts[what] == 0 {
			t.Errorf("in %d seeds this never occurred: %s", n, what)
		}
	}
}

// plans returns the plans that the flags ask for, or else those of the first count seeds.
func plans(t *testing.T, count uint64, focus ...Kind) iter.Seq[Plan] {
	return plansBy(t, count, func(seed uint64) Plan { return PlanOf(seed, focus...).WithDefect().WithFlood() })
}

func plansBy(t *testing.T, count uint64, planOf func(seed uint64) Plan) iter.Seq[Plan] {
	if *planFile != "" {
		p, err := ReadPlan(*planFile)
		if err != nil {
			t.Fatal(err)
		}
		return func(yield func(Plan) bool) { yield(applyFlags(t, p)) }
	}
	start := uint64(1)
	if !testsize.Full() {
		count /= 24
	}
	if *seeds != "" {
		if _, err := fmt.Sscanf(*seeds, "%d:%d", &start, &count); err != nil {
			t.Fatalf("-seeds must be START:COUNT, got %s", *seeds)
		}
	}
	return func(yield func(Plan) bool) {
		for i := range count {
			if !yield(applyFlags(t, planOf(start+i))) {
				return
			}
		}
	}
}

// applyFlags changes a plan as the flags for a single run say.
func applyFlags(t *testing.T, p Plan) Plan {
	p.Transcript = *transcript != ""
	if *drop != "" {
		p.Dropped = map[int]bool{}
		for s := range strings.SplitSeq(*drop, ",") {
			i, err := strconv.Atoi(s)
			if err != nil {
				t.Fatalf("-drop must be numbers separated by commas, got %s", *drop)
			}
			p.Dropped[i] = true
		}
	}
	if *keep != "" {
		if err := WritePlan(*keep, p); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// report reports a failure and how to replay it. With shrink it also replays the failure here, writes the transcript
// and makes the plan smaller.
func report(t *testing.T, p Plan, r Result, shrink bool) {
	t.Errorf("seed %d: %v\nreplay: %s", p.Seed, r.Violation, replay(p))
	if !shrink || *transcript != "" || *planFile != "" {
		return
	}
	p.Transcript = true
	again := run(t, p, Mutant{})
	if again.Hash != r.Hash {
		t.Errorf("seed %d: the hash is %016x in a replay, and was %016x", p.Seed, again.Hash, r.Hash)
	}
	file := filepath.Join(os.TempDir(), fmt.Sprintf("printq-seed-%d.txt", p.Seed))
	write(t, file, again.Transcript)
	p.Transcript = false
	p = Shrink(p, r.Violation.Invariant, violates(t, Mutant{}))
	t.Logf("seed %d: the transcript is in %s\n%d of %d steps still fail: %s\nadd -keep testdata/corpus/NAME.json to put them into the corpus",
		p.Seed, file, len(p.Steps)-len(p.Dropped), len(p.Steps), replay(p))
}

func write(t *testing.T, file string, b []byte) {
	t.Helper()
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// replay returns the command that runs a plan again.
func replay(p Plan) string {
	test := "Seeds"
	if p.Waves {
		test = "TestWaves"
	} else if p.Sheets && p.Runs {
		test = "TestSheetsAtHeads"
	} else if p.Sheets {
		test = "TestSheetsAhead"
	} else if p.DeadHosts {
		test = "TestDeadHosts"
	} else if p.Discards && !seedPlan(p.Seed).Discards {
		test = "TestDiscards"
	} else if p.Lasers && p.Ahead && (!seedPlan(p.Seed).Lasers || !seedPlan(p.Seed).Ahead) {
		test = "TestLaserBursts"
	} else if p.Discards || p.Lasers && p.Ahead {
		test = "TestSeeds"
	} else if p.Ports {
		test = "TestPorts"
	} else if p.Rolls {
		test = "TestRolls"
	} else if p.Lasers {
		test = "TestLasers"
	} else if p.Ahead && p.Runs {
		test = "TestFollowers"
	} else if p.Ahead {
		test = "TestAhead"
	} else if p.Runs {
		test = "TestRuns"
	} else if p.Quantities {
		test = "TestPieces"
	} else if p.Mechanics {
		test = "TestMechanics"
	} else if p.Sites > 0 {
		test = "TestSites"
	}
	s := fmt.Sprintf("go test ./integration/sim -run %s -seeds %d:1 -transcript /tmp/seed-%[2]d.txt", test, p.Seed)
	var dropped []string
	for i := range p.Steps {
		if p.Dropped[i] {
			dropped = append(dropped, strconv.Itoa(i))
		}
	}
	if len(dropped) > 0 {
		s += " -drop " + strings.Join(dropped, ",")
	}
	return s
}
