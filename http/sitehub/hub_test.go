package sitehub

import (
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"printq/node/authority"
	"printq/printer/site"
	"printq/printer/site/tunnel"
	"printq/queue/queuepb"
)

func TestTunnelToEveryMemberThroughOne(t *testing.T) {
	c := newCluster(t, 3)
	a, stop := c.run(c.join("shop"))
	index := c.Applied().Index
	c.awaitTunnels("shop", true)
	got, err := c.hubs[2].Connections(t.Context())
	if shop := got["shop"]; err != nil || len(got) != 1 || shop.Software != "v-shop" || shop.From != "127.0.0.1" || shop.Protocol != tunnel.Version {
		t.Errorf("the leader has %+v, %v", got, err)
	}

	c.addMember()
	c.awaitTunnels("shop", true)
	await(t, "the status", func() bool { return a.Status() == site.Status{Site: "shop", Connected: 4, Members: 4} })
	stop()
	c.awaitTunnels("shop", false)
	if now := c.Applied().Index; now != index {
		t.Errorf("connecting and disconnecting wrote %d entries", now-index)
	}
}

// A computer that was in the mail, or whose cluster was restored, may know only members that are gone.
func TestAgentKnowsNoPresentMember(t *testing.T) {
	c := newCluster(t, 1)
	o := c.join("shop")
	c.addMember()
	c.mu.Lock()
	c.members = c.members[1:]
	c.mu.Unlock()
	o.Addresses = []string{c.servers[1].URL}
	a, _ := c.run(o)
	await(t, "the tunnel", func() bool { return a.Status() == site.Status{Site: "shop", Connected: 1, Members: 1} })
}

func TestCodes(t *testing.T) {
	c := newCluster(t, 1)
	used, first := c.invite("shop", time.Hour), site.Options{Dir: t.TempDir()}
	for range 2 { // as after a lost answer
		if err := site.Join(t.Context(), first, used); err != nil {
			t.Fatal(err)
		}
	}
	expired := c.invite("late", time.Second)
	await(t, "the code to expire", func() bool { return time.Now().UnixNano() > c.site("late").Expires })
	replaced := c.invite("twice", time.Hour)
	c.invite("twice", time.Hour)

	index := c.Applied().Index
	for want, code := range map[string]tunnel.Code{"works only once": used, "expired": expired, "does not know the code": replaced} {
		o := site.Options{Dir: t.TempDir()}
		if err := site.Join(t.Context(), o, code); !errors.As(err, new(tunnel.Refusal)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if _, err := site.New(o); !errors.Is(err, site.ErrNotJoined) {
			t.Errorf("after %q: %v", want, err)
		}
	}
	if now := c.Applied().Index; now != index {
		t.Errorf("bad codes wrote %d entries", now-index)
	}

	if err := site.Join(t.Context(), first, expired); err == nil {
		t.Fatal("joined with an expired code")
	}
	c.run(first) // it is still the shop
	c.awaitTunnels("shop", true)
}

func TestRemovedAndReplacedAgentsAreCutOff(t *testing.T) {
	for name, change := range map[string]func(*cluster){
		"removed": func(c *cluster) {
			c.must(&queuepb.Command{Body: &queuepb.Command_RemoveSite{RemoveSite: &queuepb.RemoveSite{Name: "shop"}}})
		},
		"replaced": func(c *cluster) { c.join("shop") },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2)
			a, _ := c.run(c.join("shop"))
			c.run(c.join("other"))
			c.awaitTunnels("shop", true)
			c.awaitTunnels("other", true)
			change(c)
			if c.hubs[0].Reaches("shop") || c.hubs[1].Reaches("shop") || !c.hubs[0].Reaches("other") {
				t.Errorf("the tunnels are %v and %v", c.hubs[0].Connected(), c.hubs[1].Connected())
			}
			await(t, "the refusal", func() bool {
				s := a.Status()
				return s.Connected == 0 && strings.Contains(s.Problem, "does not know this computer's key")
			})
		})
	}
}

func TestCloneStopsItsSite(t *testing.T) {
	c := newCluster(t, 2)
	o := c.join("shop")
	clone := o
	clone.Dir = t.TempDir()
	if err := os.CopyFS(clone.Dir, os.DirFS(o.Dir)); err != nil {
		t.Fatal(err)
	}
	for range 3 { // a restart is no clone
		_, stop := c.run(o)
		c.awaitTunnels("shop", true)
		stop()
	}
	a, stop := c.run(o)
	await(t, "the tunnels", func() bool { return a.Status().Connected == 2 })
	c.awaitTunnels("shop", true)
	if c.site("shop").Cloned != 0 {
		t.Fatal("a restart was taken for a clone")
	}
	if second, _ := site.New(o); !strings.Contains(second.Run(t.Context()).Error(), "another agent runs there") {
		t.Error("two agents ran in one directory")
	}

	c.run(clone)
	await(t, "the refusal", func() bool { return strings.Contains(a.Status().Problem, "two computers had its key") })
	c.awaitTunnels("shop", false)

	stop()
	if err := site.Join(t.Context(), o, c.invite("shop", time.Hour)); err != nil {
		t.Fatal(err)
	}
	c.run(o)
	c.awaitTunnels("shop", true)
}

func TestAgentKnowsItsCluster(t *testing.T) {
	c, stranger := newCluster(t, 1), newCluster(t, 1)
	stranger.mu.Lock()
	stranger.authority, _ = authority.New("other")
	stranger.mu.Unlock()
	o := c.join("shop")
	o.Addresses = []string{stranger.servers[0].URL}
	a, _ := c.run(o)
	await(t, "the error", func() bool { return strings.Contains(a.Status().Problem, tunnel.ErrOtherCluster.Error()) })
}

func TestAgentLearnsOfANewAuthority(t *testing.T) {
	c := newCluster(t, 1)
	o := c.join("shop")
	_, stop := c.run(o)
	c.awaitTunnels("shop", true)
	before, _ := os.ReadFile(o.Dir + "/site.json")
	next, _ := authority.New("c0ffee")
	hash := next.Hash()
	c.must(&queuepb.Command{Body: &queuepb.Command_RenewAuthority{RenewAuthority: &queuepb.RenewAuthority{Sha256: hash[:]}}})
	c.mu.Lock()
	c.authority = next
	c.mu.Unlock()
	await(t, "the roster", func() bool { now, _ := os.ReadFile(o.Dir + "/site.json"); return string(now) != string(before) })
	stop()
	c.awaitTunnels("shop", false)
	c.run(o)
	c.awaitTunnels("shop", true)
}

func TestAbsentAfterAMinute(t *testing.T) {
	c := newCluster(t, 2)
	o := c.join("shop")
	c.invite("not-joined", time.Hour)
	sites, _ := c.Sites()
	for _, step := range []struct {
		hub    int
		after  time.Duration
		absent bool
	}{{0, 0, false}, {1, absentAfter, false}, {0, absentAfter, true}} {
		since := time.Unix(0, max(c.site("shop").Joined, c.hubs[step.hub].started.UnixNano()))
		new(observer).observe(c.hubs[step.hub], sites, since.Add(step.after))
		if absent := c.site("shop").AbsentSince != 0; absent != step.absent || c.site("not-joined").AbsentSince != 0 {
			t.Fatalf("%+v: the sites are %v", step, c.Access().Sites().All())
		}
	}
	c.run(o)
	await(t, "the site to be back", func() bool { return c.site("shop").AbsentSince == 0 })
}

func TestBadRequests(t *testing.T) {
	c := newCluster(t, 2)
	for want, change := range map[string]func(*http.Request){
		"must pass on the headers": func(r *http.Request) { r.Header.Del("Upgrade") },
		"member must be":           func(r *http.Request) { r.URL.RawQuery = "member=x" },
		"knows no member 9":        func(r *http.Request) { r.URL.RawQuery = "member=9" },
		"leads to member 1":        func(r *http.Request) { r.Header.Set("Printq-From", "192.0.2.1:1") },
	} {
		r, _ := http.NewRequest(http.MethodGet, c.servers[0].URL+tunnel.Path+"?member=2", nil)
		r.Header.Set("Upgrade", "websocket")
		change(r)
		response, err := c.servers[0].Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		if err := tunnel.ResponseError(response); !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
