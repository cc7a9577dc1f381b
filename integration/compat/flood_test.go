package compat

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// testFlood floods a new leader whose followers run a release, and are low on space.
func testFlood(t *testing.T, old build) {
	ctx := harness.Within(t, 2*time.Minute)
	c := old.startCluster(ctx, t)
	leader := c.Members[0]
	restart := func(m *harness.Member, program string, args ...string) {
		stop(ctx, c, m)
		m.Program, m.Args = program, append(m.Args, args...)
		c.Start(m)
	}
	restart(leader, harness.Program())
	c.Ready(ctx, c.Members...)
	c.Transfer(ctx, leader)
	c.Printer(ctx, "bands", "")
	c.Printer(ctx, "reports", "")
	command := func(at *harness.Member, line string) {
		if out := harness.Command(ctx, t, append(strings.Fields(line), "--server", at.Addr)...); out.Code != 0 {
			t.Fatalf("%s: %+v", line, out)
		}
	}
	command(leader, "printer pause reports")
	c.MustSubmit(ctx, leader.Client, harness.Label("reports", 0, 15<<20))
	for _, m := range c.Others(leader) {
		restart(m, old.program, "--low-disk", fmt.Sprint(int64(1)<<60))
		harness.Until(ctx, t, "the follower is back", func() bool { return m.Status(ctx) != nil })
	}
	const remedy = "job cancel --all --printer reports"
	harness.Until(ctx, t, "the leader names the flood", func() bool {
		s := leader.Status(ctx)
		return s != nil && strings.Contains(fmt.Sprint(s.Alarms), remedy)
	})
	for n := 1; ; n++ {
		_, _, err := leader.Try(ctx, leader.Addr, harness.Label("reports", n, 200<<10).Request())
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusInsufficientStorage {
			break
		} else if n == 20 {
			t.Fatalf("the flood is not refused: %v", err)
		}
	}
	band := harness.Label("bands", 0, 500)
	c.MustSubmit(ctx, leader.Client, band)
	_, err := c.WaitJob(ctx, band.Job, harness.Ended)
	check(t, err)
	command(c.Members[1], remedy)
	c.CompareLogs(ctx)
}
