package notify

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

func TestSitesShareMails(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		var sites []queue.TroubledSite
		for i := range 2000 {
			sites = append(sites, queue.TroubledSite{Name: fmt.Sprint("shop-", i), Printers: []string{fmt.Sprint("till-", i)}, Waiting: 1})
		}
		n.stop()
		// In delays, which are seconds here. One site's line comes and goes.
		for _, step := range []struct{ absent, lasts int }{{700, 1}, {2000, 10}, {0, 15}, {1, 10}, {0, 3}, {1, 10}, {0, 15}} {
			n.with(func() { n.sites = sites[:step.absent] })
			time.Sleep(time.Duration(step.lasts) * time.Second)
		}
		want := []string{"printq: 2000 sites absent", "printq: 2000 problems resolved", "printq: site shop-0 is absent", "printq: resolved: site shop-0 is no longer absent"}
		if got := r.got("a@x", "Subject"); !slices.Equal(got, want) {
			t.Errorf("got %q", got)
		}
	})
}

func TestClosedShopIsMailedOnlyIfJobsWait(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		n.stop()
		for _, step := range []struct{ waiting, mails int }{{0, 0}, {1, 1}, {0, 1}} {
			n.with(func() { n.sites = []queue.TroubledSite{{Name: "shop", Printers: []string{"p"}, Waiting: step.waiting}} })
			time.Sleep(time.Minute)
			if got := r.got("a@x", "Subject"); len(got) != step.mails {
				t.Errorf("%+v: got %q", step, got)
			}
		}
	})
}

func TestSiteLetter(t *testing.T) {
	problems := map[string]problem{}
	addSites(problems, &queuepb.TargetSettings{Printers: []string{"north-*"}}, []queue.TroubledSite{
		{Name: "a", Printers: []string{"labels", "till"}, Serves: []string{"north-till"}, Waiting: 3, Since: time.Unix(60, 0)},
		{Name: "b", Printers: []string{"north-b"}, Cloned: true},
		{Name: "c", Printers: []string{"south-c"}},
	})
	l := writeLetter(problems, []string{"clone/b", "site/a"}, nil, "desk", "link/")
	for _, want := range []string{"1 site cloned, 1 site absent", "since 1970-01-01 00:01 UTC. Printers: labels, till. Jobs waiting: 3.", "printq site renew b"} {
		if len(problems) != 2 || !strings.Contains(l.subject+l.body, want) {
			t.Errorf("%d problems, and no %q in %s\n%s", len(problems), want, l.subject, l.body)
		}
	}
}

func siteLine(t *testing.T, seq int, typ, site string) queue.Line {
	return lineOf(t, fmt.Sprintf(`{"seq":%d,"type":%q,"site":%q,"printers":["labels-%[3]s","till-%[3]s"],"hash":"aa"}`, seq, typ, site))
}

func TestSiteEvents(t *testing.T) {
	for _, c := range []struct{ typ, covers, want string }{
		{"site-absent", "", `{"type":"site.absent","timestamp":"","data":{"seq":1,"site":"a","printers":["labels-a","till-a"]}}`},
		{"site-back", "till-*", `{"type":"site.back","timestamp":"","data":{"seq":1,"site":"a","printers":["till-a"]}}`},
		{"site-cloned", "till-a", `{"type":"site.cloned","timestamp":"","data":{"seq":1,"site":"a","printers":["till-a"]}}`},
		{"site-absent", "till-b", "null"},
		{"site-added", "", "null"},
	} {
		e, err := eventOf(siteLine(t, 1, c.typ, "a"), &queuepb.TargetSettings{Printers: strings.Fields(c.covers)})
		if body, _ := json.Marshal(e); err != nil || string(body) != c.want {
			t.Errorf("%s for %q: %s, %v", c.typ, c.covers, body, err)
		}
	}
}

func TestSitesShareChatMessages(t *testing.T) {
	n := new(fakeNode)
	for i := range 2000 {
		n.lines = append(n.lines, siteLine(t, i+1, "site-absent", fmt.Sprint(i)))
	}
	n.lines = append(n.lines, jobLine(t, 2001, "pending"), siteLine(t, 2002, "site-back", "7"), jobLine(t, 2003, "completed"))
	w := &worker{Notifier: newNotifier(t, n), target: &queue.Target{Settings: &queuepb.TargetSettings{Slack: true}}}
	steps, err := w.nextSteps()
	if err != nil || len(steps) != 3 {
		t.Fatalf("%d steps, %v", len(steps), err)
	}
	for i, want := range []string{"`18`, `19` and 1980 more. /sites", "Site `7` is back. Printers: `labels-7`, `till-7`. /sites", "is completed. /jobs/1"} {
		if text := slackMessageOf(steps[i].event, "/").Text; !strings.HasSuffix(text, want) || steps[i].seq != uint64(2001+i) {
			t.Errorf("up to line %d: %s", steps[i].seq, text)
		}
	}
	w.target.Settings.Slack = false
	if steps, _ = w.nextSteps(); len(steps) != readLines {
		t.Errorf("a program gets %d events of %d", len(steps), readLines)
	}
}

// Printers stop at once, and their site is absent only a minute later.
func TestPrintersWaitForTheirSite(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		waiting := []queue.StoppedPrinter{{Name: "p", Serves: []string{"p"}, Reason: queue.WaitsForSite}}
		n.with(func() { n.stopped = waiting })
		time.Sleep(70 * time.Second)
		n.with(func() {
			n.stopped, n.sites = nil, []queue.TroubledSite{{Name: "shop", Printers: []string{"p"}, Waiting: 1}}
		})
		time.Sleep(time.Minute)
		n.with(func() { n.stopped, n.sites = waiting, nil }) // the site is removed
		time.Sleep(time.Hour)
		if got := r.got("a@x", "Subject"); !slices.Equal(got, []string{"printq: site shop is absent", "printq: resolved: site shop is no longer absent", stoppedP}) {
			t.Errorf("got %q", got)
		}
	})
}
