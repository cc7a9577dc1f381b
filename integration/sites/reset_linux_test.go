package sites

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
)

// A printer without status loses power after it has received a whole job. The warning must outlast the leader.
func TestResetAfterACompletedJob(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"member", "former leader", "site", "print agent"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 2*time.Minute)
			h := press.NewHead(t, t.TempDir())
			c := harness.StartCluster(ctx, t, "--device-secrets", h.File, "--poll", "1s")
			l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			powerCut := make(chan struct{})
			go func() {
				for conn, err := l.AcceptTCP(); err == nil; conn, err = l.AcceptTCP() {
					if n, _ := io.Copy(io.Discard, conn); n > 0 {
						<-powerCut
						conn.SetLinger(0)
					}
					conn.Close()
				}
			}()
			p := &press.Press{Name: "till", URI: "socket://" + l.Addr().String() + "?pjl=off&snmp=off"}
			switch way {
			case "site":
				p.URI = siteagent.AtSite(p.URI, "north")
				newAgent(c, thisHost(t), "north", onLoopback...).enroll(ctx)
			case "print agent":
				p = h.Press(c, p)
			}
			p.Make(ctx, c)
			p.Submit(ctx, c, 1)
			job, err := c.WaitJob(ctx, p.Jobs[0], harness.Ended)
			if way == "former leader" {
				c.Transfer(ctx, c.Others(c.Leader(ctx))[0])
			}
			if close(powerCut); err != nil || job.State != "completed" || len(job.Warnings) > 0 {
				t.Fatalf("got %+v, %v", job, err)
			}
			namesJob := func(alarm string) bool {
				return strings.HasSuffix(alarm, fmt.Sprint("check the printout of job ", job.ID))
			}
			leader := c.Leader(ctx)
			other := c.Others(leader)[0]
			harness.Until(ctx, t, "an alarm names the job", func() bool { return slices.ContainsFunc(other.Status(ctx).Alarms, namesJob) })
			c.Kill(leader)
			job, err = c.WaitJob(ctx, job.ID, harness.Ended)
			if err != nil || !slices.ContainsFunc(job.Warnings, func(w api.Warning) bool { return w.Code == "connection-lost" }) {
				t.Errorf("after a failover: got %+v, %v", job, err)
			}
			c.Start(leader)
			c.Ready(ctx, leader)
			harness.Until(ctx, t, "the old leader has the alarm", func() bool { return slices.ContainsFunc(leader.Status(ctx).Alarms, namesJob) })
		})
	}
}
