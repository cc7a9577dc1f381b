package campaign

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// TestDeviceCampaign is the promise for every class of device: leaders, print heads and printers fail, again and again, in the middle of
// jobs. What came out is what the log says, or the job says of which units nobody can know; and once somebody has looked at the
// paper of those, every page is out, and no job lies inside another.
func TestDeviceCampaign(t *testing.T) {
	t.Parallel()
	rounds := 8
	if testsize.Long() {
		rounds = 200
	}
	ctx := harness.Within(t, 150*time.Second)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	page := 10 * time.Millisecond
	presses := []*press.Press{
		press.Tray(c, page),
		press.File(c),
		press.Socket(t, "counted", "", press.Small(emulator.Options{}, page), true),
		press.Socket(t, "blind", "?pjl=off", press.Small(emulator.Options{PJL: emulator.PJLSkipped}, page), false),
		press.Label(t, page),
		press.IPP(t, "ipp", emulator.IPPOptions{Formats: []string{"text/plain"}, PageTime: page}, true),
		press.IPP(t, "ipp-blind", emulator.IPPOptions{Formats: []string{"text/plain"}, PageTime: page, NoCreateJob: true}, false),
		head.Press(c, press.Socket(t, "", "", press.Small(emulator.Options{}, page), true)),
	}
	for _, p := range presses {
		p.Make(ctx, c)
	}
	began := time.Now()
	happened := misfortune(ctx, c, presses, rounds)
	c.Ready(ctx, c.Members...)
	t.Logf("%d accidents in %v: %s", rounds, harness.Since(began), counts(happened))
	press.Reckon(ctx, c, presses)
}

// misfortune submits a job to each printer in each round, and does a random thing to somebody while they print.
func misfortune(ctx context.Context, c *harness.Cluster, presses []*press.Press, rounds int) map[string]int {
	c.T.Helper()
	seed := uint64(time.Now().UnixNano())
	c.T.Logf("seed %d", seed)
	random, happened := rand.New(rand.NewPCG(seed, 0)), map[string]int{}
	pause := func() { harness.Sleep(ctx, time.Duration(random.IntN(300))*time.Millisecond) }
	for n := range rounds {
		for _, p := range presses {
			p.Submit(ctx, c, 4+random.IntN(16))
			p.Attend(ctx, c) // after the next job has had its chance to go first
		}
		pause()
		victim := presses[random.IntN(len(presses))]
		names := slices.Sorted(maps.Keys(victim.Accidents))
		if random.IntN(2) == 0 || len(names) == 0 || n == 0 {
			leader := c.Leader(ctx)
			c.Kill(leader)
			pause()
			c.Start(leader)
			happened["leader killed"]++
		} else {
			name := names[random.IntN(len(names))]
			victim.Accidents[name](pause)
			happened[fmt.Sprintf("%s of %s", name, victim.Name)]++
		}
		if n%10 == 9 { // so that no queue grows beyond what can be waited for
			for _, p := range presses {
				p.Finish(ctx, c)
			}
		}
	}
	return happened
}
