package queue

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

const till = "socket://192.168.1.50?site=a"

func withDevices(printer string, uris ...string) *queuepb.Command {
	return setPrinter(printer, &queuepb.PrinterSettings{Devices: uris})
}

// tillWorld is a siteWorld with a printer p, whose fenced device 1 is at site a, and is ready.
func tillWorld(tb testing.TB) *world {
	w := siteWorld(tb)
	w.must(withDevices("p", till))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	return w
}

func TestSiteIsPartOfAddress(t *testing.T) {
	for uri, refusal := range map[string]string{
		"socket://192.168.1.50":                    "",
		"socket://192.168.1.50?site=b":             "",
		"socket://192.168.1.50?site=a&site=b":      "",
		"SOCKET://192.168.1.50:9100/?x=y&site=%61": "device-taken",
		"socket://192.168.1.50?site=c":             "device-site",
		"socket://192.168.1.50?site=A":             "site-name",
	} {
		w := tillWorld(t)
		if _, err := w.ask(withDevices("q", uri)); codeOf(err) != refusal {
			t.Errorf("%s: %v, want %q", uri, err, refusal)
		}
		one, _, _ := DeviceEndpoint(till)
		if other, _, _ := DeviceEndpoint(uri); (one == other) != (refusal == "device-taken") {
			t.Errorf("%s has the endpoint %q, and %s has %q", uri, other, till, one)
		}
	}
	w := tillWorld(t)
	w.submit("p", 2, 1)
	if _, err := w.ask(withDevices("p", "socket://192.168.1.50?site=b")); codeOf(err) != "device-busy" {
		t.Errorf("a device changes its site while it prints: %v", err)
	}
}

func TestSiteCountsFromItsVersion(t *testing.T) {
	w := newWorldAt(t, confirmVersion)
	w.must(withDevices("p", till))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	w.drain()
	w.is(w.submit("p", 1, 1), Processing, reasonPrinting)
	if _, err := w.ask(withDevices("q", "socket://192.168.1.50")); codeOf(err) != "device-taken" {
		t.Errorf("in version 11: %v", err)
	}
	if _, err := w.ask(w.tag(inviteSite("a", "x", w.now.Add(time.Hour), false))); codeOf(err) != "unknown-command" {
		t.Errorf("a site in version 11: %v", err)
	}
	w.raise(siteVersion)
	w.must(withDevices("q", "socket://192.168.1.50"))
}

// While an agent restarts, its jobs wait without an alarm. If it stays away, the site has the alarm.
func TestNoAlarmWhileSiteConnects(t *testing.T) {
	w := tillWorld(t)
	first, second := w.submit("p", 1, 1), w.submit("p", 1, 1)
	w.reports(1, WaitsForSite)
	if alarms, stopped := w.Alarms("p"), w.StoppedPrinters(); len(alarms)+len(stopped)+w.PrinterCounts().StoppedWithJobs > 0 {
		t.Errorf("alarms %v, stopped %v, counts %+v", alarms, stopped, w.PrinterCounts())
	}
	if why := w.Waits(first) + w.Waits(second); strings.Contains(why, "--force") {
		t.Errorf("the advice is %q", why)
	}
	w.must(cancelJob(first))
	if alarms := w.Alarms("p"); len(alarms) > 0 {
		t.Errorf("after a cancel: %v", alarms)
	}
	w.must(w.siteAbsent("a"))
	if len(w.TroubledSites()) != 1 || w.Need(first) != NeedStopping || !strings.Contains(w.Waits(first), "--force") {
		t.Errorf("sites %v, need %q: %s", w.TroubledSites(), w.Need(first), w.Waits(first))
	}
	w.must(removeSite("a"))
	if w.Need(second) != NeedStopped {
		t.Errorf("at a removed site, the need is %q", w.Need(second))
	}
}

func TestSiteAway(t *testing.T) {
	invite := func(w *world, renew bool) { w.must(inviteSite("a", "again", w.now.Add(time.Hour), renew)) }
	join := func(w *world) {
		w.must(joinSite("again", "new"))
		w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	}
	for name, c := range map[string]struct {
		leave, ret func(*world)
		says       string
		troubled   bool
	}{
		"absent":     {func(w *world) { w.must(w.siteAbsent("a")) }, func(w *world) { w.must(w.siteBack("a")) }, "site a is not connected (", true},
		"cloned":     {func(w *world) { w.must(stopSite("a", "key-a")) }, func(w *world) { invite(w, true); join(w) }, "printq site renew a", true},
		"removed":    {func(w *world) { w.must(removeSite("a")) }, func(w *world) { invite(w, false); join(w) }, "site a was removed", false},
		"not joined": {func(w *world) { w.must(removeSite("a")); invite(w, false) }, join, "printq site join", false},
	} {
		for _, bound := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " bound=", bound), func(t *testing.T) {
				w := tillWorld(t)
				w.must(setPrinter("alias", &queuepb.PrinterSettings{AliasOf: "p"}))
				if bound {
					w.is(w.submit("alias", 1, 1), Processing, reasonPrinting)
					c.leave(w)
					w.is(1, Stopped, reasonStopped)
				} else {
					c.leave(w)
					w.is(w.submit("alias", 1, 1), Pending, "")
				}
				w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{till}, Keep: 1}))
				w.drain()
				check(t, w.State)
				if why := w.Waits(1); !strings.Contains(why, c.says) || w.Printer("alias").Reason != WaitsForSite || w.Drive(1).Detail != "" {
					t.Errorf("job: %s; printer: %s; the driver is told %q", why, w.Printer("alias").Reason, w.Drive(1).Detail)
				}
				own, counts := map[bool]int{false: 1}[c.troubled], w.PrinterCounts()
				if len(w.Alarms("alias")) != own || len(w.StoppedPrinters()) != own || counts.StoppedWithJobs != own || counts.Stopped != 2 {
					t.Errorf("alarms %v, stopped %v, counts %+v", w.Alarms("alias"), w.StoppedPrinters(), counts)
				}
				if list := w.TroubledSites(); len(list) != 1-own || c.troubled && fmt.Sprint(list[0].Printers, list[0].Serves, list[0].Waiting) != "[p] [alias] 1" {
					t.Errorf("troubled sites: %+v", list)
				}
				c.ret(w)
				w.is(1, Processing, reasonPrinting)
			})
		}
	}
}

func TestFirstJobOfNewAgentIsNotInDoubt(t *testing.T) {
	w := tillWorld(t)
	w.must(inviteSite("a", "again", w.now.Add(time.Hour), true))
	w.must(joinSite("again", "new"))
	w.is(w.submit("p", 1, 1), Pending, "")
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e2")
	w.is(1, Processing, reasonPrinting)
}

func TestPoolOverSites(t *testing.T) {
	for _, pool := range []string{poolBalanced, poolOrdered, poolStandby} {
		w := tillWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{till, "socket://192.168.1.50?site=b"}, Pool: pool}))
		w.must(w.siteAbsent("a"))
		w.takeOver(2, &queuepb.Mark{Closed: true}, "e1")
		if j := w.job(w.submit("p", 1, 1)); j.Device != 2 {
			t.Fatalf("pool %q: the job is at device %d", pool, j.Device)
		}
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 2, Token: w.Drive(2).Token.message(), Reason: "media-empty"}}}))
		waiting := w.submit("p", 1, 1)
		if list := w.StoppedPrinters(); len(list) != 1 || list[0].Reason != "media-empty" || w.Need(waiting) != NeedStopped {
			t.Errorf("pool %q: the absent site hides the empty printer: %+v", pool, list)
		}
	}
}

// A job that was given to a fenced device just before the line went down is closed there when the line is back, also under
// another leader. It ends as the mark says.
func TestJobEndsWhileSiteIsAway(t *testing.T) {
	expire := func(w *world) *queuepb.Command {
		w.now = w.now.Add(2 * time.Hour)
		return w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 10)}})
	}
	for _, c := range []struct {
		end    func(*world) *queuepb.Command
		says   string
		state  JobState
		reason string
	}{
		{expire, "expired: ", Aborted, reasonTTL},
		{func(*world) *queuepb.Command { return cancelJob(1) }, "printq job cancel 1 --force", Canceled, reasonCanceled},
		{func(*world) *queuepb.Command { return holdJob(1) }, "printq job hold 1 --force", Held, reasonHold},
	} {
		for _, cameOut := range []bool{false, true} {
			w := tillWorld(t)
			job := submit("p", 1, 1)
			job.GetSubmit().Ttl = int64(time.Hour)
			w.send(job)
			w.must(w.siteAbsent("a"))
			w.must(c.end(w))
			if why := w.Waits(1); !strings.Contains(why, c.says) || !strings.Contains(why, "site a is not connected") {
				t.Errorf("%s: %s", c.state, why)
			}
			w.epoch++
			w.must(w.siteBack("a"))
			if cameOut {
				w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 1, Closed: true}, "e1")
				w.is(1, Completed, reasonCompleted)
				continue
			}
			w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
			if !w.Drive(1).Work.Stopping {
				t.Fatalf("%s: the driver is told to print", c.state)
			}
			w.done(1, 0, true, "")
			w.is(1, c.state, c.reason)
		}
	}
}

func TestAgentRolledBack(t *testing.T) {
	type mark = queuepb.Mark
	// Job 1 has printed two copies of two pages in the attempt first. Job 2 is bound in the attempt second.
	for name, c := range map[string]struct {
		answer func(w *world, first, second uint64) (*mark, string)
		doubt  string
	}{
		"up to date": {func(_ *world, a, _ uint64) (*mark, string) {
			return &mark{Attempt: a, Copy: 2, Page: 2, Closed: true}, "e1"
		}, ""},
		"ahead":           {func(_ *world, _, b uint64) (*mark, string) { return &mark{Attempt: b, Copy: 1, Page: 1}, "e1" }, ""},
		"earlier attempt": {func(*world, uint64, uint64) (*mark, string) { return &mark{Closed: true}, "e1" }, "mark-rolled-back"},
		"earlier copy":    {func(_ *world, a, _ uint64) (*mark, string) { return &mark{Attempt: a, Copy: 1, Page: 2}, "e1" }, "mark-rolled-back"},
		"earlier page":    {func(_ *world, a, _ uint64) (*mark, string) { return &mark{Attempt: a, Copy: 2, Page: 1}, "e1" }, "mark-rolled-back"},
		"wiped":           {func(w *world, _, _ uint64) (*mark, string) { w.printed(1, 1); return &mark{Closed: true}, "e2" }, "agent-new"},
		"within the job": {func(w *world, _, b uint64) (*mark, string) {
			w.printed(1, 2)
			return &mark{Attempt: b, Copy: 1, Page: 1}, "e1"
		}, "mark-rolled-back"},
		"after an attempt that never arrived": {func(w *world, a, _ uint64) (*mark, string) {
			w.must(forced(cancelJob(2)))
			return &mark{Attempt: a, Copy: 2, Page: 2, Closed: true}, "e1"
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := tillWorld(t)
			w.submit("p", 2, 2)
			first := w.Drive(1).Work.Attempt
			w.submit("p", 3, 1)
			w.done(1, 4, false, "")
			m, epoch := c.answer(w, first, w.Drive(1).Work.Attempt)
			w.drain()
			for range 2 { // it is noticed once
				w.takeOver(1, m, epoch)
			}
			lines := slices.DeleteFunc(w.lines, func(l string) bool { return !strings.Contains(l, `"site-rolled-back"`) })
			why := strings.TrimPrefix(w.job(2).InDoubt.GetWhy(), "canceled-by-force")
			if why != c.doubt || len(lines) != strings.Count(c.doubt, "rolled-back") {
				t.Errorf("doubt %q, want %q; lines: %s", why, c.doubt, lines)
			}
		})
	}
}

func TestStuckCancelNamesTheSite(t *testing.T) {
	w := tillWorld(t)
	job := w.submit("p", 1, 1)
	w.must(w.siteAbsent("a"))
	w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}})
	if stuck := w.StuckJobs(); len(stuck) != 1 || !strings.HasPrefix(stuck[0].Remedy, "site a is not connected") {
		t.Errorf("%+v", stuck)
	}
}

// The log has labels of the second format, and the agent's disk is from before that began.
func TestAgentRolledBackInsideABatch(t *testing.T) {
	w := tillWorld(t)
	w.raise(paperVersion)
	c := document(zpl, 2, 1, 20)
	c.GetSubmit().Intake.Quantities = []*queuepb.Quantity{formats(2, 10, "")}
	w.send(c)
	d := w.Drive(1)
	w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 1, Part: 4,
	}}}))
	w.takeOver(1, &queuepb.Mark{Attempt: d.Work.Attempt, Copy: 1, Page: 1}, "e1")
	if doubt := w.job(1).InDoubt; doubt.GetWhy() != "mark-behind" {
		t.Errorf("in doubt: %v", doubt)
	}
}
