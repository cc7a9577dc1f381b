package gray

import (
	"net/http"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// superviseLeader restarts the first member as a service whose output nobody reads.
func (c *cluster) superviseLeader() *harness.Service {
	c.T.Helper()
	c.stop(c.first)
	s := c.first.launcher.Supervise(c.T, c.first.Process)
	c.first.Process, c.first.ExitExpected = s.Process, false
	c.Ready(c.ctx, c.first.Member)
	c.lead()
	return s
}

func TestNobodyReadsTheLog(t *testing.T) {
	scenario(t, func(c *cluster) {
		s := c.superviseLeader()
		c.unwanted(c.printerAt(c.ip(gateway)).Press, "") // the driver logs that this printer is off
		p := c.labelPrinter()
		p.Submit(c.ctx, c.Cluster, 2)
		c.prints(p)
		s.AwaitFed(c.ctx)
		c.checkUndisturbed()
		c.first.Terminate(syscall.SIGTERM)
		if harness.Until(c.ctx, c.T, "member 1 has exited", func() bool { return !s.Running() }); s.Err != nil {
			c.T.Error(s.Err)
		}
	})
}

// The driver's loop closes the files of a device that was removed, and their file system hangs.
func TestDriverStalls(t *testing.T) {
	t.Parallel()
	stall := func(c *cluster) (s *harness.Service, p *press.Press, resume func()) {
		c.ctx = harness.Within(c.T, 2*time.Minute)
		s = c.superviseLeader()
		s.Collect(c.first.Output)
		p, tray := c.labelPrinter(), press.Tray(c.Cluster, 0)
		tray.Make(c.ctx, c.Cluster)
		tray.Submit(c.ctx, c.Cluster, 1)
		p.Submit(c.ctx, c.Cluster, 1)
		c.prints(tray, p)
		s.AwaitFed(c.ctx)
		resume = c.delay(c.first, "close", time.Hour, filepath.Join(c.Dir, "press-tray", "ledger.ndjson"))
		must(c.T, c.Call(c.ctx, http.MethodDelete, "/v1/printers/"+tray.Name, nil, nil))
		p.Submit(c.ctx, c.Cluster, 3)
		c.prints(p)
		c.handedOver("the loop that drives its printers is stalled")
		return s, p, resume
	}
	t.Run("and resumes", func(t *testing.T) {
		scenario(t, func(c *cluster) {
			s, p, resume := stall(c)
			s.AwaitStarved(c.ctx)
			resume() // the loop now hears of the job that another member has printed
			s.AwaitFed(c.ctx)
			c.Ready(c.ctx, c.first.Member)
			c.prints(p)
		})
	})
	t.Run("and is stopped", func(t *testing.T) {
		testsize.NeedLong(t, "it waits for a second stall")
		scenario(t, func(c *cluster) {
			stall(c)
			c.first.Terminate(syscall.SIGTERM)
			c.until("member 1 exits", func() bool { return said(c.T, "printq: the loop that drives", c.first.Member) > 0 })
		})
	})
}
