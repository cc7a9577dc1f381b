package clients

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/integration/internal/harness"
)

// TestSameLabelOnPurpose sends one label with lp again and again. Nothing fails, so each one prints without a person.
func TestSameLabelOnPurpose(t *testing.T) {
	t.Parallel()
	lp, ok := harness.LookPath("lp")
	if !ok {
		harness.CUPSMissing(t, "lp")
	}
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t, "--insecure")
	c.Printer(ctx, "labels", "")
	sent := 0
	for _, way := range []struct{ atOnce, members int }{{1, 2}, {4, 1}, {4, 3}} {
		var g errgroup.Group
		g.SetLimit(way.atOnce)
		for i := range 12 {
			sent++
			g.Go(func() error {
				cmd := exec.CommandContext(ctx, lp, "-h", c.Members[i%way.members].Addr, "-d", "labels")
				cmd.Env, cmd.Stdin = []string{"HOME=" + c.Dir, "CUPS_USER=ann"}, strings.NewReader("fragile\n")
				if out, err := cmd.CombinedOutput(); err != nil {
					return fmt.Errorf("%w: %s", err, out)
				}
				return nil
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
		for id := range uint64(sent) {
			if j, err := c.WaitJob(ctx, id+1, harness.Ended); err != nil {
				t.Fatalf("%+v: %+v: %v", way, j, err)
			}
		}
	}
	if got := len(c.Papers()["labels"]); got != sent {
		t.Errorf("%d labels came out, want %d", got, sent)
	}
}
