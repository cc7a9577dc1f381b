package campaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

const (
	// These bursts still have sheets to send when the accident happens.
	pagesPerBurst, labelsPerBurst = 9, 12
	burstLabelTime                = 250 * time.Millisecond

	leaderKill = "leader kills"
)

var printerFaults = []string{"power cuts", "jams", "empty"}

// TestBurstCampaign is TestWindowCampaign for windows that slide over single labels, and from job to job. In each round, either the
// leader is killed or every printer has a fault. The paper must have each sheet once, and in order unless it was in doubt.
//
// With PRINTQ_LONG=1, ten clusters lose 50 leaders each, and their printers have 300 faults. Fewer than 1 kill in 100 may then need
// a person at each printer that counts. That share grows with the time that a commit takes, so the lasers and the Zebras take turns:
// together, they keep two cores busy.
func TestBurstCampaign(t *testing.T) {
	t.Parallel()
	if !testsize.Long() {
		runBursts(t, (*burstCampaign).addLasers, (*burstCampaign).addZebras)
		return
	}
	t.Run("lasers", func(t *testing.T) { runBursts(t, (*burstCampaign).addLasers) })
	t.Run("zebras", func(t *testing.T) { runBursts(t, (*burstCampaign).addZebras) })
}

func runBursts(t *testing.T, printers ...func(*burstCampaign, context.Context)) {
	clusters, kills, faults, pageTime := 1, 2, len(printerFaults), 400*time.Millisecond
	if testsize.Long() {
		clusters, kills, faults, pageTime = 10, 50, 5, time.Second
	}
	score := &burstScore{of: map[burstCase]burstTally{}}
	var running sync.WaitGroup // the clusters mostly wait for paper, so the limit for parallel tests need not apply
	for n := range clusters {
		running.Go(func() {
			t.Run(fmt.Sprint("cluster ", n+1), func(t *testing.T) {
				ctx := harness.Within(t, 5*time.Minute)
				harness.Sleep(ctx, time.Duration(2*n)*pageTime)
				g := &burstCampaign{Cluster: harness.StartCluster(ctx, t), pageTime: pageTime, score: score}
				for _, add := range printers {
					add(g, ctx)
				}
				for round := range kills {
					if g.killLeader(ctx); n == 0 && round%10 == 9 {
						t.Log(score)
					}
				}
				for round := range faults {
					g.breakPrinters(ctx, n+round)
				}
				g.CompareLogs(ctx)
			})
		})
	}
	running.Wait()
	t.Log(score)
	for c, s := range score.of {
		if testsize.Long() && c.counts && c.accident == leaderKill && s.attended*100 >= s.happened {
			t.Errorf("%s: %d of %d kills needed a person", c.printer, s.attended, s.happened)
		}
	}
}

type burstCampaign struct {
	*harness.Cluster
	lasers, zebras []*burstLine
	pageTime       time.Duration
	score          *burstScore
}

// A burstLine is a printer with its work for a round.
type burstLine struct {
	*roll
	document    func(numbers, quantities []int) []byte
	jobs, units int  // units are those of each job
	counts      bool // it can tell a new leader what it has printed
}

func (g *burstCampaign) addLasers(ctx context.Context) {
	c, pageTime := g.Cluster, g.pageTime
	path := emulator.Mechanics{PathTime: 3 * pageTime, StartTime: pageTime / 2, StatusLag: pageTime / 10}
	laser := func(p *press.Press, pages int) {
		p.Make(ctx, c)
		g.lasers = append(g.lasers, &burstLine{&roll{Press: p, c: c}, asText, pagesPerBurst / pages, pages, true})
	}
	laser(press.Socket(c.T, "pjl-jobs", "", emulator.Options{PageTime: pageTime, Mechanics: path}, true), 1)
	laser(press.Socket(c.T, "pjl-threes", "", emulator.Options{PageTime: pageTime, Mechanics: path}, true), 3)
	laser(press.IPP(c.T, "ipp-jobs", emulator.IPPOptions{Formats: []string{"text/plain"}, PageTime: pageTime, Mechanics: path}, true), 1)
}

func (g *burstCampaign) addZebras(ctx context.Context) {
	c := g.Cluster
	zebra := func(name, query string, jobs int) {
		o := emulator.ZebraZT410
		o.PageTime, o.Mechanics.StartTime, o.Thermal.Count = burstLabelTime, 400*time.Millisecond, rand.N(100_000)
		p, jet := press.JetDirect(c.T, name, query, o, true)
		p.Make(ctx, c)
		g.zebras = append(g.zebras, &burstLine{&roll{Press: p, jet: jet, c: c}, asZPL, jobs, labelsPerBurst / jobs, query == countedZebra})
	}
	zebra("counted-labels", countedZebra, 1)
	zebra("counted-jobs", countedZebra, labelsPerBurst)
	zebra("counted-threes", countedZebra, labelsPerBurst/3)
	zebra("auto-labels", plainZebra+"&window=auto", 1)
	zebra("auto-jobs", plainZebra+"&window=auto", labelsPerBurst)
}

func (g *burstCampaign) lines() []*burstLine { return slices.Concat(g.lasers, g.zebras) }

// fill returns at a random moment at which all windows are full. The lasers begin first, because they take longer.
// It asks for the leader before that moment, since the answers of busy members would tie the moment to their work.
func (g *burstCampaign) fill(ctx context.Context) (leader *harness.Member) {
	g.Ready(ctx, g.Members...)
	for _, l := range g.lines() {
		g.Post(ctx, "/v1/printers/"+l.Name+"/pause")
		for range l.jobs {
			l.submit(ctx, l.document, slices.Repeat([]int{1}, l.units)...)
		}
	}
	for _, lines := range [][]*burstLine{g.lasers, g.zebras} {
		for _, l := range lines {
			g.Post(ctx, "/v1/printers/"+l.Name+"/resume")
		}
		for _, l := range lines {
			harness.Until(ctx, g.T, l.Name+" prints", func() bool { return len(l.Pages()) > l.read })
		}
	}
	leader = g.Leader(ctx)
	harness.Sleep(ctx, rand.N(g.pageTime))
	return leader
}

func (l *burstLine) hasSheetsLeft() bool { return len(l.Pages()) < l.read+l.jobs*l.units }

func (g *burstCampaign) killLeader(ctx context.Context) {
	leader, hit := g.fill(ctx), map[*burstLine]string{}
	g.Kill(leader)
	for _, l := range g.lines() {
		if l.hasSheetsLeft() {
			hit[l] = leaderKill
		}
	}
	g.Start(leader)
	g.finish(ctx, hit)
}

func (g *burstCampaign) breakPrinters(ctx context.Context, round int) {
	g.fill(ctx)
	hit := map[*burstLine]string{}
	var broken sync.WaitGroup
	for i, l := range g.lines() {
		if fault := printerFaults[(round+i)%len(printerFaults)]; l.hasSheetsLeft() {
			hit[l] = fault
			broken.Go(func() { l.suffer(fault, func() { harness.Sleep(ctx, g.pageTime+rand.N(3*g.pageTime)) }) })
		}
	}
	broken.Wait()
	g.finish(ctx, hit)
}

func (l *burstLine) suffer(fault string, pause func()) {
	switch fault {
	case "power cuts":
		l.Accidents["power"](pause)
	case "empty":
		l.Accidents["paper out"](pause)
	case "jams":
		l.Printer.Jam()
		pause()
		l.Printer.ClearJam()
	}
}

// finish has all jobs printed, and counts the accidents that have hit a printer with sheets left.
func (g *burstCampaign) finish(ctx context.Context, hit map[*burstLine]string) {
	for _, l := range slices.Backward(g.lines()) {
		l.doubts = nil
		if l.finish(ctx); l.counts && len(l.doubts) > 0 {
			g.T.Logf("%s needed a person (%s) for %d jobs: %q", l.Name, hit[l], len(l.doubts), slices.Compact(slices.Clone(l.doubts)))
		}
		if hit[l] != "" {
			g.score.add(burstCase{l.Name, hit[l], l.counts}, len(l.doubts))
		}
	}
}

type burstCase struct {
	printer, accident string
	counts            bool
}

type burstTally struct{ happened, attended, mostJobs int }

// A burstScore has the tallies of all clusters.
type burstScore struct {
	mu sync.Mutex
	of map[burstCase]burstTally
}

func (s *burstScore) add(c burstCase, doubts int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.of[c]
	s.of[c] = burstTally{t.happened + 1, t.attended + min(doubts, 1), max(t.mostJobs, doubts)}
}

func (s *burstScore) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lines []string
	for c, t := range s.of {
		lines = append(lines, fmt.Sprintf("\n%-14s %-12s %3d of %3d needed a person, for up to %d jobs", c.printer, c.accident, t.attended, t.happened, t.mostJobs))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
