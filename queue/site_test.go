package queue

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func siteHash(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

func inviteSite(name, code string, expires time.Time, renew bool) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{
		Name: name, Sha256: siteHash(code), Expires: expires.UnixNano(), Renew: renew,
	}}}
}

func joinSite(code, key string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: siteHash(code), Key: siteHash(key)}}}
}

func removeSite(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RemoveSite{RemoveSite: &queuepb.RemoveSite{Name: name}}}
}

func stopSite(name, key string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_StopSite{StopSite: &queuepb.StopSite{Name: name, Key: siteHash(key)}}}
}

func (w *world) observeSites(absent, back []string) *queuepb.Command {
	return w.tag(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{
		Absent: absent, Back: back, Since: w.now.Add(-time.Minute).UnixNano(),
	}}})
}

func (w *world) siteAbsent(name string) *queuepb.Command { return w.observeSites([]string{name}, nil) }

func (w *world) siteBack(name string) *queuepb.Command { return w.observeSites(nil, []string{name}) }

// siteWorld has the sites a and b, which joined an hour ago with the codes code-a and code-b and the keys key-a and key-b.
func siteWorld(tb testing.TB) *world {
	w := newWorldAt(tb, siteVersion)
	for _, name := range []string{"a", "b"} {
		w.must(inviteSite(name, "code-"+name, w.now.Add(time.Hour), false))
		w.must(joinSite("code-"+name, "key-"+name))
	}
	w.now = w.now.Add(time.Hour)
	return w
}

func codeOf(err error) string {
	if err == nil {
		return ""
	}
	return refusalOf(err).Code
}

func TestSiteNames(t *testing.T) {
	for _, name := range []string{"a", "17", "shop-17", "a.b_c", strings.Repeat("x", 63)} {
		must(t, CheckSiteName(name))
	}
	for _, name := range []string{"", "Shop", "-a", ".a", "_a", "a b", "a/b", "aäa", "a\xff", strings.Repeat("x", 64), strings.Repeat("ä", 9000)} {
		if err := CheckSiteName(name); !errors.Is(err, ErrInvalid) || len(err.Error()) > 300 {
			t.Errorf("%.70q: %v", name, err)
		}
	}
}

func TestSiteCommands(t *testing.T) {
	w := siteWorld(t)
	soon, later := w.now.Add(time.Minute), w.now.Add(24*time.Hour)
	w.must(inviteSite("slow", "code-slow", soon, false))
	w.now = soon
	shortKey := joinSite("code-c", "")
	shortKey.GetJoinSite().Key = []byte{1}
	for i, step := range []struct {
		command *queuepb.Command
		refusal string
	}{
		{inviteSite("C", "x", later, false), "site-name"},
		{inviteSite("a", "x", later, false), "site-exists"},
		{inviteSite("c", "x", later, true), "no-site"},
		{inviteSite("c", "x", dawn, false), "site-code-late"},
		{inviteSite("c", "code-a", later, false), "site-code-taken"},
		{inviteSite("c", "first", later, false), ""},
		{inviteSite("c", "code-c", later, false), ""},
		{joinSite("first", "key-c"), "no-site-code"},
		{joinSite("code-slow", "key-c"), "site-code-expired"},
		{joinSite("code-c", "key-a"), "site-key-known"},
		{shortKey, "site-key"},
		{w.siteAbsent("c"), "sites-unknown"},
		{joinSite("code-c", "key-c"), ""},
		{joinSite("code-c", "key-c"), ""},
		{inviteSite("c", "code-c", later, false), ""}, // a repeat does not open the code again
		{joinSite("code-c", "other"), "site-code-used"},

		{stopSite("a", "key-b"), "site-key-not-live"},
		{stopSite("gone", "key-a"), "site-key-not-live"},
		{stopSite("a", "key-a"), ""},
		{inviteSite("a", "again", later, true), ""},
		{joinSite("again", "key-a"), "site-key-cloned"},
		{joinSite("again", "new"), ""},
		{stopSite("a", "key-a"), "site-key-not-live"},

		{w.observeSites(make([]string, MaxSites), []string{"a"}), "sites-too-many"},
		{w.observeSites([]string{"gone", "b"}, nil), ""},
		{inviteSite("b", "unused", later, true), ""},
		{removeSite("c"), ""},
		{removeSite("c"), "no-site"},
		{joinSite("code-c", "key-c"), "no-site-code"},
	} {
		if _, err := w.ask(step.command); codeOf(err) != step.refusal {
			t.Fatalf("step %d, %v: %v, want %q", i, step.command, err, step.refusal)
		}
		if i%2 == 0 {
			w.drain()
		}
	}
	sites := w.Sites()
	a, b := sites.ByName("a"), sites.ByName("b")
	if len(sites.All()) != 3 || a.Cloned != 0 || sites.ByKey(siteHash("new")) != a || sites.ByKey(siteHash("key-a")) != nil || sites.ByKey(nil) != nil {
		t.Errorf("sites: %v", sites.All())
	}
	if sites.ByKey(siteHash("key-b")) != b || sites.ByInvitation(siteHash("unused")) != b || b.AbsentSince != w.now.Add(-time.Minute).UnixNano() {
		t.Errorf("site b: %v", b)
	}
	w.must(setPrinter("p", &queuepb.PrinterSettings{}))
	if w.Access().Sites() != sites {
		t.Error("there is a new snapshot, although no site has changed")
	}
	w.must(w.siteBack("b"))
	if b.AbsentSince == 0 || w.Access().Sites().ByName("b").AbsentSince != 0 {
		t.Error("a change must make a new snapshot, and leave the old one alone")
	}
}

func TestSitesAreLimited(t *testing.T) {
	w := siteWorld(t)
	for i := len(w.sites); i < MaxSites; i++ {
		w.sites[fmt.Sprint(i)] = &site{}
	}
	if _, err := w.ask(inviteSite("c", "x", w.now.Add(time.Hour), false)); !errors.Is(err, ErrLimit) {
		t.Errorf("one more site: %v", err)
	}
	w.must(inviteSite("a", "x", w.now.Add(time.Hour), true))
}

func TestSitesAfterRestore(t *testing.T) {
	w := siteWorld(t)
	w.must(inviteSite("a", "open", w.now.Add(time.Hour), true))
	_, err := w.Restore(Restoration{Cluster: "c2", Member: 2, Now: w.now}, w.store)
	must(t, err)
	w.at, w.epoch = w.Index(), w.Term()
	w.drain()
	if _, err := w.ask(joinSite("open", "new")); codeOf(err) != "site-code-expired" || w.Sites().ByKey(siteHash("key-a")).GetName() != "a" {
		t.Errorf("a code that the old cluster may have used: %v; sites: %v", err, w.Sites().All())
	}
}

func TestGoldenV12(t *testing.T) {
	w := tillWorld(t)
	w.submit("p", 1, 1)
	w.done(1, 1, false, "")
	w.submit("p", 2, 1)
	w.must(w.siteAbsent("a"))
	w.must(w.siteBack("a"))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	w.must(stopSite("a", "key-a"))
	w.must(inviteSite("a", "again", w.now.Add(time.Hour), true))
	w.must(removeSite("b"))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v12-sites.ndjson", strings.Fields(
		"site-added site-joined site-absent site-back site-rolled-back site-cloned site-renewed site-removed checkpoint"))
}

// siteChange returns a random command about the sites s0 and s1, or about devices there.
func (g *gibberish) siteChange() *queuepb.Command {
	name := fmt.Sprint("s", g.n(1))
	switch x := g.w.Sites().ByName(name); {
	case x == nil || x.Expires <= g.w.now.UnixNano() && (x.Joined == 0 || x.Cloned != 0):
		return inviteSite(name, fmt.Sprint(g.w.at), g.w.now.Add(100*time.Hour), x != nil)
	case x.Expires != 0:
		c := joinSite("", fmt.Sprint(g.n(9)))
		c.GetJoinSite().Sha256 = x.Invitation
		return c
	}
	switch g.n(9) {
	case 0:
		return removeSite(name)
	case 1:
		return stopSite(name, fmt.Sprint(g.n(9)))
	case 2, 3:
		return g.w.siteAbsent(name)
	case 4, 5:
		return g.w.siteBack(name)
	}
	printer := fmt.Sprint("p", g.n(1))
	uris := []string{"file:/" + printer + "?site=s0", "file:/" + printer + "?site=s1", "tray:/" + printer}
	first := g.n(1)
	return setPrinter(printer, &queuepb.PrinterSettings{Devices: slices.Clone(uris[first : first+1+g.n(1)])})
}
