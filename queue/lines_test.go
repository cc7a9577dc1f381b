package queue

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

var write = flag.Bool("write", false, "write the golden file of a cluster version that was never released")

// TestGoldenV1 fixes the lines of cluster version 1, byte for byte. Members of different releases must write the same
// lines, so a change needs a new cluster version.
func TestGoldenV1(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	saga(w)
	golden(t, w, "testdata/golden-v1.ndjson", []string{
		"submit", "reprint", "cancel", "hold", "release", "move", "resolve", "printer-set", "printer-removed", "printer-paused",
		"printer-resumed", "printer-adopted", "member-set", "term", "claim", "resume", "stopped", "start", "printed", "done", "closed",
		"report", "expire", "checkpoint", "void",
	})
}

// TestGoldenV1Clerical covers lines about created jobs, changed jobs, subscriptions, access and members.
func TestGoldenV1Clerical(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	clericalSaga(w)
	golden(t, w, "testdata/golden-v1-clerical.ndjson", []string{
		"create", "attach", "part", "close", "new-jobs-held", "new-jobs-released", "job-reordered", "seen", "job-set", "printer-accepting", "printer-rejecting", "default-set", "printer-described",
		"subscribed", "subscription-renewed", "unsubscribed", "expire",
		"token-added", "token-revoked", "role-given", "role-taken", "network-allowed", "network-ended", "document-read",
		"member-invited", "member-joined", "member-promoted", "member-removed", "member-left",
	})
}

// TestGoldenV2 fixes what cluster version 2 added. The checkpoint covers its records.
func TestGoldenV2(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	waitSaga(w)
	golden(t, w, "testdata/golden-v2.ndjson", []string{"version", "step-aside", "resolve", "checkpoint"})
}

func waitSaga(w *world) {
	w.raise(2)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	a := w.submit("p", 4, 1)
	w.submit("p", 2, 1)
	doubt := w.breakAt(1, 2)
	w.must(stepAside(a, doubt))
	w.finish(1)
	w.must(withKey("k", resolveJob(a, 2, doubt)))
	w.breakAt(1, 3)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
}

func golden(t *testing.T, w *world, name string, kinds []string) {
	t.Helper()
	verify(t, w.lines)
	got := strings.Join(w.lines, "\n") + "\n"
	if *write {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		for i, l := range strings.Split(string(want), "\n") {
			if i >= len(w.lines) || w.lines[i] != l {
				t.Fatalf("line %d is\n%s\nwant\n%s", i+1, strings.Join(w.lines[min(i, len(w.lines)):min(i+1, len(w.lines))], ""), l)
			}
		}
	}
	for _, kind := range kinds {
		if !strings.Contains(got, `"type":"`+kind+`"`) {
			t.Errorf("no line of type %s", kind)
		}
	}
}

// saga writes a line of almost every type.
func saga(w *world) {
	cause := &queuepb.Cause{For: "ann", Why: "for a test"}
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}, InDoubt: "hold", Ttl: int64(time.Hour), Keep: 1, Retention: 2}))
	w.must(setPrinter("q", &queuepb.PrinterSettings{}))
	w.must(&queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: &queuepb.SetMember{Id: 1, Http: "a:1", Peer: "a:2"}}})
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	c := submit("p", 2, 2)
	c.GetSubmit().Key, c.GetSubmit().Priority = "key", 7
	a := w.send(c)
	w.printed(1, 1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{}}})) // void: there is no device 0
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.Drive(1).Token.message(), Reason: "media-empty", Detail: "no paper"}}}))
	w.epoch++
	w.entry()
	w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 2, Page: 1}, "e1")
	w.done(1, 4, false, "")
	b, held := w.submit("p", 2, 1), w.submit("p", 1, 1)
	for _, c := range []*queuepb.Command{holdJob(held), releaseJob(held), moveJob(held, "q", false)} {
		w.must(c)
	}
	attempt := w.Drive(1).Work.Attempt
	w.takeOver(1, &queuepb.Mark{Attempt: attempt, Copy: 1, Page: 1}, "e2") // in doubt, and the attempt has to be closed
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: 1, Token: w.Drive(1).Token.message(), Attempt: attempt}}}))
	w.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: b, Answer: &queuepb.Resolve_Printed{Printed: 1}, Cause: cause}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: b, Printer: "q", Force: true, Cause: cause}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: b, Cause: cause}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p", Cause: cause}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p"}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: a, From: 2, Printer: "q", Cause: cause}}})
	w.entry(w.tag(claim(1)))
	stranger := resume(1, w.Drive(1).Token, nil, "e3")
	stranger.GetResume().Identity = "another"
	w.entry(w.tag(stranger))
	w.must(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p", Cause: cause}}})
	stale := claim(1)
	stale.Term = 1
	w.entry(stale)
	w.now = w.now.Add(24 * time.Hour)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 100)}}))
	w.must(cancelJob(held + 1)) // the reprint
	w.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "q", Cause: cause}}})
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
}

// clericalSaga writes the lines that saga does not.
func clericalSaga(w *world) {
	cause := &queuepb.Cause{For: "ann", Why: "for a test"}
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}}))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	w.must(&queuepb.Command{Body: &queuepb.Command_SetDefault{SetDefault: &queuepb.SetDefault{Printer: "p", Cause: cause}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_DescribePrinter{DescribePrinter: &queuepb.DescribePrinter{
		Printer: "p", Info: new("labels"), Location: new("hall 3"), GeoLocation: new("geo:1,2"), Organization: new("o"),
		OrganizationalUnit: new(""), Media: new("iso_a6_105x148mm"), Cause: cause,
	}}})
	c := createJob("p")
	c.GetCreateJob().Hold, c.GetCreateJob().Ttl, c.GetCreateJob().Key = true, int64(time.Hour), "key"
	a := w.must(c)
	w.must(releaseJob(a))
	unseen := func(id uint64) {
		c := attachTo(id, "x")
		c.GetAttachDocument().UnseenFor = int64(time.Minute)
		w.attachCommand(c, "x")
	}
	unseen(a)
	b := w.must(createJob("p"))
	unseen(b)
	w.must(seen(a, b))
	w.must(setJob(b, func(m *queuepb.SetJob) {
		m.Name, m.Copies, m.Priority, m.Hold, m.Cause = new("m"), new(uint32(2)), new(uint32(9)), new(false), cause
	}))
	w.must(closeJob(w.must(createJob("p"))))
	w.must(subscribeTo("p", 0, "job-completed"))
	w.must(subscribeTo("", b, "job-completed"))
	w.must(&queuepb.Command{Body: &queuepb.Command_Renew{Renew: &queuepb.Renew{Subscription: 1, Lease: int64(time.Hour)}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_Unsubscribe{Unsubscribe: &queuepb.Unsubscribe{Subscription: 2}}})
	w.must(createJob("p"))
	w.must(&queuepb.Command{Body: &queuepb.Command_SetAccepting{SetAccepting: &queuepb.SetAccepting{Printer: "p", Cause: cause}}})
	w.must(accepting("p", true))
	w.must(holdNew("p", true))
	c = createJob("p")
	c.GetCreateJob().PageRanges = "1-2"
	d := w.must(c)
	w.attachCommand(more(attachTo(d, "first"), 0, false), "first")
	w.attachCommand(more(attachTo(d, "second"), 0, false), "second")
	w.must(closeJob(d))
	w.must(&queuepb.Command{Body: &queuepb.Command_HoldNew{HoldNew: &queuepb.HoldNew{Printer: "p", Cause: cause}}})
	w.must(reorder(d, 0))
	w.must(&queuepb.Command{Body: &queuepb.Command_Reorder{Reorder: &queuepb.Reorder{Job: b, After: d, Cause: cause}}})
	accessSaga(w, b)
	memberSaga(w)
	w.now = w.now.Add(time.Hour)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 100)}}))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
}

func accessSaga(w *world, job uint64) {
	c := addToken("a", "ann", "submit", "operate:p")
	c.GetAddToken().Expires = w.now.Add(time.Minute).UnixNano()
	w.must(c)
	w.must(addToken("b", "bob", "audit"))
	w.must(changeRole(2, "admin", false))
	w.must(changeRole(2, "audit", true))
	w.must(revoke(2))
	w.must(allowNetwork("p", "10.1.0.0/16", false))
	w.must(allowNetwork("p", "10.1.0.0/16", true))
	c = by("ann", &queuepb.Command{Body: &queuepb.Command_ReadDocument{ReadDocument: &queuepb.ReadDocument{
		Job: job, Cause: &queuepb.Cause{For: "dr bob", Why: "for a test"},
	}}})
	c.Via, c.From = uint32(ViaSocket), nil
	w.must(c)
}

func memberSaga(w *world) {
	w.must(invite("a", w.now.Add(time.Hour), 1))
	w.must(join("a", "x"))
	w.entry(w.tag(promote(2)))
	w.entry(w.tag(dismiss(1)))
	w.must(invite("b", w.now.Add(time.Hour), 0))
	w.must(removeMember(3))
}

func TestLine(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	c := submit("p", 1, 1)
	c.GetSubmit().Name = "a \"b\" \\ \x01 é \u2028 \xff"
	w.send(c)
	verify(w, w.lines)
	if l := w.lines[len(w.lines)-2]; !strings.Contains(l, `"name":"a \"b\" \\ \u0001 é `+"\u2028 \uFFFD"+`"`) {
		t.Error(l)
	}
	zero := fmt.Sprintf("%064d", 0)
	bad := bytes.Replace([]byte(w.lines[0]), []byte("tray:/a"), []byte("tray:/b"), 1)
	for _, l := range [][]byte{bad, nil, []byte("{}"), []byte(w.lines[0][1:]), []byte(w.lines[1])} {
		if _, err := VerifyLine(zero, l); err == nil {
			t.Errorf("%s verifies", l)
		}
	}
}
