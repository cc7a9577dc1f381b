package sites

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
)

// A kiosk is a site on loopback with one printer that counts its pages.
type kiosk struct {
	*agentProcess
	till *press.Press
}

var onLoopback = []string{"--device-net", "127.0.0.1"}

func newKiosk(ctx context.Context, c *harness.Cluster, name string) *kiosk {
	c.T.Helper()
	a := newAgent(c, thisHost(c.T), name, onLoopback...).enroll(ctx)
	return &kiosk{a, a.Serve(ctx, press.Socket(c.T, name+"-till", "", press.Small(emulator.Options{}, time.Millisecond), false))}
}

// print prints a job, and resolves its doubts.
func (k *kiosk) print(ctx context.Context, pages int) {
	k.c.T.Helper()
	k.till.Submit(ctx, k.c, pages)
	k.till.Finish(ctx, k.c)
}

// stallInJob submits a job of six pages, and returns while the printer is at the third. It stays there until goOn is called.
func (k *kiosk) stallInJob(ctx context.Context) (goOn func()) {
	k.c.T.Helper()
	reached := make(chan struct{})
	stalled, goOn := context.WithCancel(ctx)
	k.till.Printer.DuringPage(3, func() { close(reached); <-stalled.Done() })
	k.till.Submit(ctx, k.c, 6)
	select {
	case <-reached:
	case <-ctx.Done():
		k.c.T.Fatalf("the third page has not begun\n%s", k.c.Describe(k.till.Jobs))
	}
	_, err := k.c.Out(ctx, k.till.Jobs[len(k.till.Jobs)-1], 2)
	k.on.must(err)
	return goOn
}

// copyOfDisk returns another agent with a copy of the data.
func (k *kiosk) copyOfDisk() *agentProcess {
	k.c.T.Helper()
	clone := newAgent(k.c, k.on, k.Site, k.Allowed...)
	k.on.must(k.on.sh("cp -a %s %s", k.Dir, clone.Dir))
	return clone
}

// TestClone runs a copy of an agent beside the original. The site is stopped until one of them joins with a new code.
func TestClone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	k.print(ctx, 2)
	clone := k.copyOfDisk()
	k.on.must(clone.Start())
	siteagent.AwaitSite(ctx, k.c, k.Site, "cloned")
	k.AwaitSaid(ctx, "two computers had its key")
	clone.AwaitSaid(ctx, "two computers had its key")
	k.till.Submit(ctx, k.c, 2)
	awaitWaiting(ctx, k.c, k.till)
	if n := len(k.till.Pages()); n != 2 {
		t.Fatalf("a stopped site has printed %d pages", n-2)
	}

	k.Kill()
	k.MustJoin(ctx, renewSite(ctx, k.c, k.Site))
	k.on.must(k.Start())
	k.till.Finish(ctx, k.c)
	if checkPaper(ctx, t, k.till); k.till.Doubts != 0 {
		t.Errorf("%d jobs were in doubt, although the original has kept its record", k.till.Doubts)
	}
}

// TestLostRecord kills an agent in the middle of a job, and starts one that does not know what was printed. The job must be in doubt,
// and must not begin again.
func TestLostRecord(t *testing.T) {
	t.Parallel()
	for name, successor := range map[string]func(ctx context.Context, k *kiosk, earlier *agentProcess) *agentProcess{
		"an earlier copy": func(_ context.Context, _ *kiosk, earlier *agentProcess) *agentProcess { return earlier },
		"wiped stores": func(_ context.Context, k *kiosk, _ *agentProcess) *agentProcess {
			k.on.must(k.on.sh("rm -r %s", filepath.Join(k.Dir, "heads")))
			return k.agentProcess
		},
		"a wiped disk": func(ctx context.Context, k *kiosk, _ *agentProcess) *agentProcess {
			k.on.must(os.RemoveAll(k.Dir))
			k.on.must(k.Start())
			k.AwaitSaid(ctx, "printq site join")
			k.Kill()
			k.MustJoin(ctx, renewSite(ctx, k.c, k.Site))
			return k.agentProcess
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 30*time.Second)
			k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
			k.print(ctx, 2)
			earlier := k.copyOfDisk()
			goOn := k.stallInJob(ctx)
			k.Kill()
			goOn()
			k.on.must(successor(ctx, k, earlier).Start())
			k.till.Finish(ctx, k.c)
			k.print(ctx, 2)
			if tally := checkPaper(ctx, t, k.till); k.till.Doubts != 1 {
				t.Errorf("%d jobs were in doubt, want 1: %v", k.till.Doubts, tally)
			}
		})
	}
}

// A computer goes to another site, whose printer has the same address. Its old marks must not be taken for those of a lost log.
func TestComputerMovesToAnotherSite(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	k.print(ctx, 2)
	k.Kill()
	k.MustJoin(ctx, siteagent.AddSite(ctx, k.c, "south", api.SiteCodeRequest{}).Code, "--replace")
	k.on.must(k.Start())
	k.till.URI = strings.Replace(k.till.URI, "site=north", "site=south", 1)
	k.till.Make(ctx, k.c)
	k.print(ctx, 2)
	checkPaper(ctx, t, k.till)
}
