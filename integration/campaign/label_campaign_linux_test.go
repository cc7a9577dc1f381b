package campaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

const (
	countedZebra = "?status=zpl&count=on"
	plainZebra   = "?status=zpl&count=off"
	// labelsPerKill is what each workload prints.
	labelsPerKill = 5
)

var labelWorkloads = map[string]func(context.Context, *roll){
	"singles": func(ctx context.Context, r *roll) {
		for range labelsPerKill {
			r.submit(ctx, asZPL, 1)
		}
	},
	"batch":    func(ctx context.Context, r *roll) { r.submit(ctx, asZPL, 1, 1, 1, 1, 1) },
	"quantity": func(ctx context.Context, r *roll) { r.submit(ctx, asZPL, 2, 3) },
	"pdf":      func(ctx context.Context, r *roll) { r.submit(ctx, asPDF, 1, 1, 1, 1, 1) },
}

// TestLabelCampaign kills the leader while Zebras print, four with the label count and four without it. No label may be lost, doubled or
// mixed. With PRINTQ_LONG=1, five clusters lose 100 leaders each, and fewer than 1 kill in 100 may need a person at any counted printer.
func TestLabelCampaign(t *testing.T) {
	t.Parallel()
	clusters, kills := 1, 3
	if testsize.Long() {
		clusters, kills = 5, 100
	}
	runLabelCampaign(t, clusters, kills, "")
}

// TestTLSCampaign is TestLabelCampaign over TLS, with 200 kills.
func TestTLSCampaign(t *testing.T) {
	testsize.NeedLong(t, "it takes minutes")
	t.Parallel()
	runLabelCampaign(t, 5, 40, "&tls=on")
}

func runLabelCampaign(t *testing.T, clusters, kills int, options string) {
	score := &labelScore{of: map[string]*labelTally{countedZebra: {}, plainZebra: {}}}
	t.Cleanup(func() { // after the clusters
		t.Log(score)
		if s := score.of[countedZebra]; testsize.Long() && s.attended*100 >= s.kills {
			t.Errorf("with the label count, %d of %d kills needed a person", s.attended, s.kills)
		} else if s.kills > 0 && s.attended == s.kills {
			t.Error("the label count has settled no kill")
		}
	})
	for n := range clusters {
		t.Run(fmt.Sprint("cluster ", n+1), func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 6*time.Minute)
			g := &labelCampaign{Cluster: harness.StartCluster(ctx, t), score: score}
			for name, load := range labelWorkloads {
				for prefix, query := range map[string]string{"counted-": countedZebra, "plain-": plainZebra} {
					o := emulator.ZebraZT410
					o.Thermal.Count = rand.N(100_000)
					g.lines = append(g.lines, labelLine{newRoll(ctx, g.Cluster, prefix+name, query+options, o), query, load})
				}
			}
			for n := 0; n < kills; {
				if !g.killLeader(ctx) {
					continue
				}
				if n++; n%10 == 0 {
					t.Log(score)
				}
			}
			g.CompareLogs(ctx)
		})
	}
}

type labelCampaign struct {
	*harness.Cluster
	lines []labelLine
	score *labelScore
}

type labelLine struct {
	*roll
	query string
	load  func(context.Context, *roll)
}

// killLeader lets all printers begin together, and kills the leader at a random moment. It reports whether the kill counts: a counted
// printer must have had labels left.
func (g *labelCampaign) killLeader(ctx context.Context) bool {
	g.Ready(ctx, g.Members...)
	var gates []*gate
	for _, l := range g.lines {
		gates = append(gates, newGate(ctx, l.jet))
		l.load(ctx, l.roll)
	}
	harness.Until(ctx, g.T, "all printers print", func() bool { return !slices.ContainsFunc(gates, func(at *gate) bool { return !at.isReached() }) })
	leader := g.Leader(ctx)
	reached := make(chan struct{})
	g.lines[rand.N(len(g.lines))].jet.AfterPages(1+rand.N(labelsPerKill-2), func() { close(reached) })
	for _, at := range gates {
		at.open()
	}
	select {
	case <-reached:
		harness.Sleep(ctx, rand.N(5*labelTime)) // about the time from one label to the next, with the questions in between
	case <-ctx.Done():
	}
	g.Kill(leader)
	var busy []bool
	for _, l := range g.lines {
		busy = append(busy, len(l.jet.Pages()) < l.labels+labelsPerKill)
	}
	g.Start(leader)
	round := map[string]*labelTally{countedZebra: {kills: 1}, plainZebra: {kills: 1}}
	for i, l := range g.lines {
		l.doubts = nil
		l.finish(ctx)
		s := round[l.query]
		s.labels += labelsPerKill
		if busy[i] || len(l.doubts) > 0 {
			s.interrupted++
		}
		if len(l.doubts) > 0 {
			s.attended, s.doubts = 1, s.doubts+1
		}
		if len(l.doubts) > 0 && l.query == countedZebra {
			g.T.Logf("%s needed a person: %v", l.Name, l.doubts)
		}
	}
	if round[countedZebra].interrupted == 0 {
		return false
	}
	g.score.add(round)
	return true
}

// A labelTally counts for the printers with one kind of URI.
type labelTally struct {
	kills, attended     int // attended: a person was needed at one printer or more
	interrupted, doubts int // printers that had labels left at a kill or needed a person, and the latter alone
	labels              int
}

// A labelScore has the tallies of all clusters.
type labelScore struct {
	mu sync.Mutex
	of map[string]*labelTally
}

func (s *labelScore) add(round map[string]*labelTally) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for query, r := range round {
		t := s.of[query]
		*t = labelTally{t.kills + r.kills, t.attended + r.attended, t.interrupted + r.interrupted, t.doubts + r.doubts, t.labels + r.labels}
	}
}

func (s *labelScore) String() (text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, query := range []string{countedZebra, plainZebra} {
		t := s.of[query]
		text += fmt.Sprintf("\n%-21s %d labels; a person was needed after %d of %d kills, for %d of %d interrupted jobs", query, t.labels, t.attended, t.kills, t.doubts, t.interrupted)
	}
	return text
}

// TestRollAccidents cuts the power of printers that confirm their output, and lets their rolls run out, at the first and at the last label.
// Some of it happens while the leader is killed. A job is completed only when its labels are out, and none prints twice.
func TestRollAccidents(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t)
	var rolls []*roll
	loads := map[*roll]func(){}
	for name, change := range map[string]func(*emulator.Options){
		"zebra":           func(*emulator.Options) {},
		"forgets":         func(o *emulator.Options) { o.SavesEvery = 10 },
		"counts-at-start": func(o *emulator.Options) { o.Thermal.CountsAtStart = true },
		"counts-spoiled":  func(o *emulator.Options) { o.Thermal.CountsSpoiled = true },
		"no-user-vars":    func(o *emulator.Options) { o.Thermal.NoUserVars = true },
	} {
		o := emulator.ZebraZT410
		change(&o)
		r := newRoll(ctx, c, name, countedZebra, o)
		rolls, loads[r] = append(rolls, r), func() { r.submit(ctx, asZPL, 1, 2) }
	}
	till := newRoll(ctx, c, "till", "?status=escpos", emulator.EpsonTMT88V)
	rolls, loads[till] = append(rolls, till), func() {
		for range 3 {
			till.submit(ctx, asReceipt, 1)
		}
	}
	for _, a := range []struct {
		name  string
		label int
		kills bool
		// happen is called in the middle of the label. empties says that the printer then needs paper.
		happen  func(*emulator.JetDirect)
		empties bool
	}{
		{"power cut at the first label", 1, false, (*emulator.JetDirect).PowerOff, false},
		{"power cut at the last label", 3, false, (*emulator.JetDirect).PowerOff, false},
		{"power cut after a label, without a leader", 1, true, func(p *emulator.JetDirect) { p.AfterPages(1, p.PowerOff) }, false},
		{"power cut at the last label, without a leader", 3, true, (*emulator.JetDirect).PowerOff, false},
		{"the roll ends before the last label", 2, false, func(p *emulator.JetDirect) { p.LoadRoll(0) }, true},
		{"the roll ends within a label, without a leader", 2, true, (*emulator.JetDirect).PaperOut, true},
	} {
		t.Log(a.name)
		var gates []*gate
		for _, r := range rolls {
			gates = append(gates, gateAt(ctx, r.jet, a.label))
			loads[r]()
		}
		for i, r := range rolls {
			harness.Until(ctx, t, r.Name+" prints", gates[i].isReached)
		}
		leader := c.Leader(ctx)
		if a.kills {
			c.Kill(leader)
		}
		for i, r := range rolls {
			a.happen(r.jet)
			gates[i].open()
		}
		if a.kills {
			c.Start(leader)
		}
		for _, r := range rolls {
			if a.empties {
				r.reload(ctx)
			} else {
				harness.Until(ctx, t, r.Name+" has lost its power", func() bool { return r.jet.Idle() && r.jet.Status().Display == "00 READY" })
			}
			if err := r.jet.PowerOn(); err != nil {
				t.Fatal(err)
			}
		}
		for _, r := range rolls {
			r.finish(ctx)
		}
		c.Ready(ctx, c.Members...)
	}
	for _, r := range rolls {
		t.Logf("%s: %d labels, doubts: %v", r.Name, r.labels, r.doubts)
	}
}

// reload waits until a job says that it needs a person, and loads paper. The last job cannot be completed before that.
func (r *roll) reload(ctx context.Context) {
	harness.Until(ctx, r.c.T, r.Name+" asks for a person", func() bool {
		asks := false
		for i, job := range r.pending {
			j, err := r.c.WaitJob(ctx, job.id, func(*api.Job) bool { return true })
			if err != nil || i == len(r.pending)-1 && api.Ended(j.State) {
				r.c.T.Fatalf("%s has no paper, and its job is %+v: %v", r.Name, j, err)
			}
			asks = asks || j.NeedsPerson != "" || j.State == "held"
		}
		return asks
	})
	r.jet.PaperIn()
}
