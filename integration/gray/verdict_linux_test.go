package gray

import (
	"net/http"
	"regexp"
	"slices"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

const (
	pause = 200 * time.Millisecond // between two looks
	// patience is for how long a test watches that nothing happens. A handover would take less on a quiet machine.
	patience = 15 * time.Second
)

// handovers returns how often members have tried to give up leadership for unfitness.
func handovers(t *testing.T, members ...*harness.Member) int {
	t.Helper()
	return said(t, "handing leadership over, because", members...) + said(t, "giving up leadership", members...)
}

// until waits for a condition, and logs when it held.
func (c *cluster) until(what string, is func() bool) {
	c.T.Helper()
	for !is() {
		c.checkUndisturbed()
		alarms := c.status(c.hosts[1]).Alarms
		if harness.Sleep(c.ctx, pause); c.ctx.Err() != nil {
			c.T.Fatalf("waited until %s; member 2 has the alarms %q", what, alarms)
		}
	}
	c.T.Logf("%5.1f s: %s", time.Since(c.began).Seconds(), what)
}

// checkUndisturbed ends this take if there was an election that no member wanted.
func (c *cluster) checkUndisturbed() {
	c.T.Helper()
	if c.term != 0 && c.status(c.hosts[1]).Term > c.term && handovers(c.T, c.Members...) == 0 {
		c.startOver()
	}
}

func (c *cluster) startOver() {
	c.T.Helper()
	c.disturbed = true
	c.T.Skip("an election came in between")
}

// alarm waits until a member has an alarm that matches a pattern.
func (c *cluster) alarm(at *host, pattern string) {
	c.T.Helper()
	c.until("an alarm says: "+pattern, func() bool { return c.hasAlarm(at, pattern) })
}

func (c *cluster) hasAlarm(at *host, pattern string) bool {
	return slices.ContainsFunc(c.status(at).Alarms, regexp.MustCompile(pattern).MatchString)
}

// handedOver checks that the others have taken over from the first host and say why, and that only they are ready.
func (c *cluster) handedOver(why string) {
	c.T.Helper()
	c.until("another member leads", func() bool { return c.status(c.hosts[1]).Leader > 1 })
	c.checkUndisturbed()
	for _, h := range c.hosts[1:] {
		c.alarm(h, "member 1 .*"+why)
		c.Ready(c.ctx, h.Member)
	}
	c.until("member 1 is not ready", func() bool {
		code := c.first.Health(c.ctx)
		return code == http.StatusServiceUnavailable || code == 0 && c.first.deaf
	})
	if n := handovers(c.T, c.Members[1:]...); n > 0 {
		c.T.Errorf("healthy members handed over %d times", n)
	}
}

// staysUnfit checks that all members say why the first host still leads, and that it is not ready.
func (c *cluster) staysUnfit(why string) {
	c.T.Helper()
	for _, h := range c.hosts {
		c.alarm(h, "member 1 stays leader.*"+why)
	}
	c.until("member 1 is not ready", func() bool { return c.first.Health(c.ctx) == http.StatusServiceUnavailable })
	c.first.unready = true
	c.hosts[1].admin("status --all | grep 'ALARM  *member 1 stays leader'")
	c.hosts[1].admin("status | grep 'but member 1 may be unable to print'")
}

// stays checks that the first host still leads after some time, and that the others have sent no byte to a printer.
func (c *cluster) stays(d time.Duration) {
	c.T.Helper()
	harness.Sleep(c.ctx, d)
	if n := handovers(c.T, c.Members...); n > 0 {
		c.T.Fatalf("%d handovers, want none", n)
	}
	strayed := c.strayed.Load()
	if c.Ready(c.ctx, c.Members[1:]...); !c.first.unready {
		c.Ready(c.ctx, c.first.Member)
	}
	c.checkUndisturbed()
	if strayed > 0 {
		c.T.Errorf("followers sent %d bytes to printers", strayed)
	}
}

// blamesNobody checks that no member is called unfit.
func (c *cluster) blamesNobody() {
	c.T.Helper()
	for _, h := range c.hosts {
		if c.hasAlarm(h, "unfit") {
			c.T.Errorf("member %d has the alarms %q", h.ID, c.status(h).Alarms)
		}
	}
}
