package campaign

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/device"
)

// A campaign is a cluster under load, and counts the accidents that happen to it.
type campaign struct {
	*harness.Cluster
	*printShop
	random *rand.Rand
	load   *harness.Load

	kills, pauses, killsMeanwhile int
	partitions                    map[string]int
	// The longest time from the end of an accident until the cluster worked again, and the name of that accident.
	recovery time.Duration
	after    string
}

// TestFaultCampaign is the whole promise under test. Leaders are killed, members are stopped for longer than an
// election takes, and links are cut, hung, slow, or deaf in one direction, while customers submit, cancel, hold,
// release, move and reprint jobs. In the end every page is compared with what was sent, and every job with what its
// customer was told.
//
// PRINTQ_LONG=1 makes it 100 kills, 50 pauses and 50 partitions, which take five minutes.
func TestFaultCampaign(t *testing.T) {
	t.Parallel()
	kills, pauses, parts := 3, 2, 4
	limit := 100 * time.Second
	if testsize.Long() {
		kills, pauses, parts, limit = 100, 50, 50, 4*time.Minute // within allows ten times as much
	}
	ctx := harness.Within(t, limit)
	seed := rand.Uint64()
	g := &campaign{Cluster: harness.StartLinkedCluster(ctx, t), random: rand.New(rand.NewPCG(seed, 0)), partitions: map[string]int{}}
	g.printShop = &printShop{cluster: g.Cluster, asked: map[string]int{}}
	for _, name := range []string{"office", "ward", "store", "till"} {
		g.Printer(ctx, name, "?delay=2ms")
		g.printers = append(g.printers, name)
	}
	tails, before := follow(ctx, g.Cluster), g.term(ctx)
	began := time.Now()
	g.load = g.Visits(ctx, 8, 60*time.Millisecond, g.visit)
	for i, a := range g.accidents(kills, pauses, parts) {
		a.happen(ctx)
		g.recover(ctx, i, a.name)
	}
	g.load.Stop()
	late := g.drain(ctx)
	worked := harness.Since(began)

	lines := g.judge(ctx)
	checkTails(ctx, g.Cluster, tails, lines)
	g.verifyByCommand(ctx, len(lines))
	t.Logf("seed %d: %d leaders killed, %d pauses, %d partitions (%s), %d kills during those; worked for %v",
		seed, g.kills, g.pauses, parts, counts(g.partitions), g.killsMeanwhile, worked)
	t.Logf("%d terms began; the trays refused %d lines of leaders whose time was over", g.term(ctx)-before, g.stale())
	t.Logf("%d jobs acknowledged; asked: %s; %d requests whose outcome was not known, and that were repeated; %d held again by such a one, and released",
		len(g.promises), counts(g.asked), g.printShop.doubts, late)
	t.Logf("the longest time between two acknowledgements: %v; until all was well after an accident: %v (%s); between two lines of the log: %v",
		g.load.Gap(), g.recovery, g.after, quiet(lines))
}

// recover waits until all members are ready and documents are acknowledged again, so that accidents come one after the
// other.
func (g *campaign) recover(ctx context.Context, i int, after string) {
	began := time.Now()
	g.Recovered(ctx, g.load, g.Members[0])
	g.Ready(ctx, g.Members...)
	took := harness.Since(began)
	if took > g.recovery {
		g.recovery, g.after = took, after
	}
	if testsize.Long() {
		g.T.Logf("%s accident %d, %s: well after %v", began.UTC().Format("15:04:05"), i+1, after, took)
	}
}

// judge compares the paper and the log with what the customers were told.
func (g *campaign) judge(ctx context.Context) [][]byte {
	g.T.Helper()
	var documents []*harness.Document
	for _, p := range g.promises {
		documents = append(documents, p.Document)
	}
	v := checkPromises(g.AttemptSheets(), g.promises, g.Settle(ctx, documents))
	g.T.Log(v)
	const most = 20
	wrong := v.violations()
	for _, w := range wrong[:min(most, len(wrong))] {
		g.T.Error(w)
	}
	if len(wrong) > most {
		g.T.Errorf("and %d more", len(wrong)-most)
	}
	lines := g.CompareLogs(ctx)
	for _, line := range lines {
		if bytes.Contains(line, []byte(`"doubt":`)) { // no device has forgotten its mark, and nobody has forced a move
			g.T.Errorf("a job on a tray is in doubt: %s", line)
		}
	}
	return lines
}

func (g *campaign) term(ctx context.Context) uint64 { return g.Leader(ctx).Status(ctx).Term }

// stale counts the lines of the trays that do not count because a newer token stands before them.
func (g *campaign) stale() (n int) {
	for _, dir := range g.Trays {
		for _, ignored := range g.Ledger(dir).Ignored {
			if errors.Is(ignored.Err, device.ErrStale) {
				n++
			}
		}
	}
	return n
}

// verifyByCommand runs printq log --verify on all members.
func (g *campaign) verifyByCommand(ctx context.Context, lines int) {
	g.T.Helper()
	var servers []string
	for _, m := range g.Members {
		servers = append(servers, m.Addr)
	}
	out := harness.Command(ctx, g.T, "log", "--verify", "--server", strings.Join(servers, ","))
	if got := strings.Count(out.Stdout, "\n"); out.Code != 0 || got < lines {
		g.T.Errorf("printq log --verify: exit code %d, %d of %d lines: %s", out.Code, got, lines, out.Stderr)
	}
	g.T.Logf("printq log --verify: %s", strings.TrimSpace(out.Stderr))
}

func counts(m map[string]int) string {
	var items []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		items = append(items, fmt.Sprintf("%s %d", k, m[k]))
	}
	return strings.Join(items, ", ")
}

// quiet returns the longest time between two lines of the log.
func quiet(lines [][]byte) (longest time.Duration) {
	var last time.Time
	for _, line := range lines {
		var l struct{ Time time.Time }
		if json.Unmarshal(line, &l) != nil {
			continue
		}
		if !last.IsZero() {
			longest = max(longest, l.Time.Sub(last))
		}
		last = l.Time
	}
	return longest.Round(time.Millisecond)
}
