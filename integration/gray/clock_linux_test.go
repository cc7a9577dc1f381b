package gray

import (
	"bytes"
	"net/http"
	"net/url"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

const (
	day    = 24 * time.Hour
	decade = 3650 * day
)

// Members and printer come back together, after the labels' time to live.
func TestPowerCut(t *testing.T) {
	scenario(t, func(c *cluster) { c.powerCut("ttl=5s", func() { harness.Sleep(c.ctx, 6*time.Second) }) })
}

func TestOffForAWeek(t *testing.T) {
	clockScenario(t, func(c *cluster) { c.powerCut("ttl=24h", func() { c.setClocks(7*day, c.hosts...) }) })
}

func (c *cluster) powerCut(ttl string, meanwhile func()) {
	p := c.printerAt(c.ip(gateway))
	var late []label
	for range 5 {
		late = append(late, c.unwanted(p.Press, ttl))
	}
	c.wanted(p.Press, "ttl=240h")
	c.stop(c.hosts...)
	meanwhile()
	c.switchOn(p).WithLabels()
	c.began = time.Now()
	c.start(c.hosts...)
	c.expires(late...)
	c.prints(p.Press)
	c.clockAlarmsEnd()
}

func TestOneWrongClock(t *testing.T) {
	t.Parallel()
	for name, ahead := range map[string]time.Duration{"leader 15 s ahead": 15 * time.Second, "leader a decade ahead": decade, "leader a day behind": -day} {
		t.Run(name, func(t *testing.T) {
			clockScenario(t, func(c *cluster) {
				p := c.labelPrinter()
				c.setClocks(ahead, c.first)
				c.alarm(c.first, "this leader's clock is more than 10 s off")
				c.keepsDeadlines(p)
				c.hasTrueTime(p)
				c.stays(0)
			})
		})
	}
	t.Run("follower, with the third member down", func(t *testing.T) {
		clockScenario(t, func(c *cluster) {
			p := c.labelPrinter()
			c.setClocks(15*time.Second, c.hosts[1])
			c.alarm(c.first, "the clock of member 2 is")
			c.stop(c.hosts[2])
			c.keepsDeadlines(p)
			c.alarm(c.first, "the clock of member 2 is")
		})
	})
}

// Two members start, and the one whose clock is wrong leads.
func TestStartWithWrongClock(t *testing.T) {
	clockScenario(t, func(c *cluster) {
		p := c.labelPrinter()
		c.stop(c.hosts...)
		c.setClocks(decade, c.first)
		c.start(c.hosts[:2]...)
		c.lead()
		c.wanted(p, "")
		c.prints(p)
		c.alarm(c.first, "clocks disagree")
		c.start(c.hosts[2])
		c.keepsDeadlines(p)
		c.hasTrueTime(p)
		c.alarm(c.first, "this leader's clock")
	})
}

// A bad time server takes all clocks ahead, and brings them back.
func TestAllClocksJump(t *testing.T) {
	clockScenario(t, func(c *cluster) {
		p := c.labelPrinter()
		l := c.wanted(p, "")
		c.prints(p)
		c.first.admin("token new yearly --role admin --expires 365d")
		c.setClocks(decade, c.hosts...)
		c.alarm(c.first, "the clocks have jumped ahead by 3650 days")
		c.keepsDeadlines(p) // meanwhile, the leader looks for what to delete
		c.setClocks(0, c.hosts...)
		c.awaitSetBack()
		if again := c.send(l.request); again != l.job {
			c.T.Errorf("the repeated request for job %d made job %d", l.job, again)
		}
		c.first.admin("token list | grep yearly")
		c.hasTrueTime(p)
		c.clockAlarmsEnd()
	})
}

// The members have worked in the future, and start again with right clocks.
func TestWayBack(t *testing.T) {
	clockScenario(t, func(c *cluster) {
		p := c.labelPrinter()
		for _, ahead := range []time.Duration{7 * day, 0} {
			c.stop(c.hosts...)
			c.setClocks(ahead, c.hosts...)
			c.start(c.hosts...)
			c.lead()
			c.wanted(p, "")
			c.prints(p)
		}
		c.keepsDeadlines(p)
		c.alarm(c.first, "the log's time is 7 days ahead")
		c.first.admin("leader pin | grep 'pinned until'")
		c.first.admin("leader unpin | grep -v 'pinned until'")
		c.began = time.Now()
		c.first.admin("clock confirm")
		c.awaitSetBack()
		c.hasTrueTime(p)
		c.clockAlarmsEnd()
	})
}

// keepsDeadlines checks that a time to live ends neither late nor early.
func (c *cluster) keepsDeadlines(p *press.Press) {
	c.T.Helper()
	c.post("/v1/printers/"+p.Name+"/pause", nil)
	late := c.unwanted(p, "ttl=1s")
	c.wanted(p, "ttl=1h")
	harness.Sleep(c.ctx, 3*time.Second)
	c.post("/v1/printers/"+p.Name+"/resume", nil)
	c.expires(late)
	c.prints(p)
}

// hasTrueTime checks that a new job has the true time, and that invitations, pins and short-lived tokens can be made.
func (c *cluster) hasTrueTime(p *press.Press) {
	c.T.Helper()
	const skew = 10 * time.Second
	before := time.Now()
	if at := c.job(c.wanted(p, "").job).Submitted.Time; before.Sub(at) > skew || time.Until(at) > skew {
		c.T.Errorf("a job that was submitted at %v has the time %v", before, at)
	}
	c.prints(p)
	var invitation api.Invitation
	must(c.T, c.first.Call(c.ctx, http.MethodPost, "/v1/members", api.Invite{}, &invitation))
	if left := time.Until(invitation.Expires); left < 0 || left > 2*day {
		c.T.Errorf("an invitation expires in %v", left)
	}
	c.pins()
	c.post("/v1/tokens", api.NewToken{Name: "shift", Roles: []string{"admin"}, Expires: time.Now().Add(12 * time.Hour)})
}

// pins checks that the first host pins and unpins leadership, whatever its own clock says.
func (c *cluster) pins() {
	c.T.Helper()
	for _, lasts := range []string{"1h", "0s"} {
		var v api.Cluster
		must(c.T, c.first.Call(c.ctx, http.MethodPost, "/v1/leader/pin", api.Pin{Lasts: lasts}, &v))
		if v.Pinned.IsZero() != (lasts == "0s") {
			c.T.Errorf("a pin for %s lasts until %v", lasts, v.Pinned)
		}
	}
}

// awaitSetBack reads the audit log from its first line, which must still be there.
func (c *cluster) awaitSetBack() {
	c.T.Helper()
	c.until("the log's time is set back", func() bool {
		_, lines, err := c.Do(c.ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/log", Query: url.Values{"from": {"1"}}})
		must(c.T, err)
		return bytes.Contains(lines, []byte(`"clock-set-back"`))
	})
}

func (c *cluster) clockAlarmsEnd() {
	c.T.Helper()
	c.until("no alarm is about clocks", func() bool { return !c.hasAlarm(c.hosts[c.Leader(c.ctx).ID-1], "clock") })
	c.Ready(c.ctx, c.Members...)
}
