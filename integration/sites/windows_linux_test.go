package sites

import (
	"context"
	"flag"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/internal/wine"
	"printq/integration/testsize"
)

// onWindows reports whether the test's agents are printq.exe under Wine. The name of the top-level test decides.
func onWindows(t *testing.T) bool { return strings.HasPrefix(t.Name(), "TestWindows") }

// TestWindowsAgent repeats tests of this package with the Windows agent.
func TestWindowsAgent(t *testing.T) {
	testsize.NeedLong(t, "it repeats most of this package under Wine")
	t.Parallel()
	wine.Need(t)
	for name, test := range map[string]func(*testing.T){
		"AgentsOwnList":                          TestAgentsOwnList,
		"CancelAtAPrinterThatIsOffAfterARestart": TestCancelAtAPrinterThatIsOffAfterARestart,
		"CancelWhileALineIsSilent":               TestCancelWhileALineIsSilent,
		"Clone":                                  TestClone,
		"ComputerMovesToAnotherSite":             TestComputerMovesToAnotherSite,
		"IPPAtSite":                              TestIPPAtSite,
		"LPDAtSite":                              TestLPDAtSite,
		"LostRecord":                             TestLostRecord,
		"PoolLeavesASiteThatHasGone":             TestPoolLeavesASiteThatHasGone,
		"RefusedCodes":                           TestRefusedCodes,
		"RemovedSite":                            TestRemovedSite,
		"StoppingAgentHearsACancel":              TestStoppingAgentHearsACancel,
		"TransferResumes":                        TestTransferResumes,
	} {
		t.Run(name, test)
	}
}

func TestWindowsSiteCampaign(t *testing.T) {
	testsize.NeedLong(t, "it runs four agents under Wine")
	wine.Need(t)
	TestSiteCampaign(t)
}

// TestWindowsPaperOut lets each kind of printer run out of paper in a job. The printer without status closes its TCP window, so
// the agent's writes time out. No byte may be lost or repeated.
func TestWindowsPaperOut(t *testing.T) {
	testsize.NeedLong(t, "it repeats the faults of this package under Wine")
	t.Parallel()
	wine.Need(t)
	ctx := harness.Within(t, time.Minute)
	b := newDataCenter(ctx, t).newBranch("north", "on").open(ctx)
	b.excused[b.presses[labelPress]] = true // it is silent while empty, so somebody may have pressed Cancel
	b.presses[blindPress].Size = 512 << 10
	for _, p := range b.presses {
		p.Printer.DuringPage(2, p.Printer.PaperOut)
		b.submit(ctx, p, 6)
	}
	for i, p := range b.presses {
		harness.Until(ctx, t, p.Name+" has begun", func() bool { return len(p.Pages()) >= 2 })
		if i != blindPress {
			awaitPrinterSays(ctx, b.c, p.Name, "media-empty")
		}
	}
	harness.Sleep(ctx, 2*time.Second) // many write timeouts
	for _, p := range b.presses {
		p.Printer.PaperIn()
	}
	harness.Until(ctx, t, "all jobs are completed", func() bool { return b.attend(ctx) })
	b.judge(ctx)
}

var kills = flag.Int("kills", 100, "the number of kills in TestWindowsKills")

// TestWindowsKills kills the agent, the leader or both while four printers are printing. Every page must come out once. Only the
// agent's death may leave a doubt, and the doubt must agree with the paper.
func TestWindowsKills(t *testing.T) {
	testsize.NeedLong(t, "it repeats the faults of this package under Wine")
	t.Parallel()
	wine.Need(t)
	rounds := *kills
	ctx, random := harness.Within(t, time.Duration(rounds)*20*time.Second), newRandom(t)
	b := newDataCenter(ctx, t, "--poll", "3s").newBranch("north", "on").open(ctx)
	victims, happened := deck[string]{kinds: []string{"agent", "leader", "both"}}, map[string]int{}
	for range rounds {
		victim, leader := victims.draw(random), b.c.Leader(ctx)
		happened[victim]++
		b.expect(victim+" killed", victim != "leader")
		b.loadUntilMidJob(ctx, random)
		if victim != "leader" {
			b.agent.Kill()
		}
		if victim != "agent" {
			b.c.Kill(leader)
		}
		harness.Sleep(ctx, time.Duration(random.IntN(1000))*time.Millisecond)
		if victim != "leader" {
			b.computer.must(b.agent.Start())
		}
		if victim != "agent" {
			b.c.Start(leader)
		}
		b.c.Ready(ctx, b.c.Members...)
		harness.Until(ctx, t, "all jobs are completed", func() bool { return b.attend(ctx) })
	}
	t.Logf("kills: %v", happened)
	b.judge(ctx)
	b.c.CompareLogs(ctx)
}

// loadUntilMidJob submits a load, and returns at a random time while one of the printers is in the middle of its jobs.
func (b *branch) loadUntilMidJob(ctx context.Context, random *rand.Rand) {
	p := b.presses[random.IntN(len(b.presses))]
	sheets := len(p.Pages()) + 1 + random.IntN(4)
	b.load(ctx, random, random.IntN(8))
	b.submit(ctx, p, 6)
	harness.Until(ctx, b.c.T, p.Name+" is printing", func() bool { return len(p.Pages()) >= sheets })
	harness.Sleep(ctx, time.Duration(random.Int64N(int64(pageTime))))
}

// TestWindowsCleanStop stops and starts the agent while four printers are printing, as an upgrade does. No job may be in doubt.
func TestWindowsCleanStop(t *testing.T) {
	testsize.NeedLong(t, "it repeats the faults of this package under Wine")
	t.Parallel()
	wine.Need(t)
	ctx := harness.Within(t, time.Minute)
	b := newDataCenter(ctx, t).newBranch("north", "on").open(ctx)
	for i, p := range b.presses {
		if i == blindPress {
			b.submit(ctx, p, 12)
		} else {
			b.submit(ctx, p, 40)
		}
	}
	for _, p := range b.presses {
		harness.Until(ctx, t, p.Name+" has begun", func() bool { return len(p.Pages()) > 0 })
	}
	b.agent.stop()
	harness.Until(ctx, t, "the agent exits", func() bool { return !b.agent.Process.Running() })
	b.computer.must(b.agent.Start())
	harness.Until(ctx, t, "all jobs are completed", func() bool { return b.attend(ctx) })
	b.judge(ctx)
}
