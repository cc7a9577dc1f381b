package queue

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

func addTarget(name string, printers ...string) *queuepb.Command {
	s := &queuepb.TargetSettings{Name: name, Url: "https://hook.invalid/hidden", Address: "https://hook.invalid", Secret: []byte("hidden"), Printers: printers}
	return &queuepb.Command{Body: &queuepb.Command_AddTarget{AddTarget: &queuepb.AddTarget{Settings: s, Cause: &queuepb.Cause{Why: "a test"}}}}
}

func removeTarget(name string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RemoveTarget{RemoveTarget: &queuepb.RemoveTarget{Name: name}}}
}

func notified(m *queuepb.Notified) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Notified{Notified: m}}
}

// TestGoldenV5Targets fixes the lines of targets. The checkpoint covers their records.
func TestGoldenV5Targets(t *testing.T) {
	w := newWorldAt(t, fleetVersion)
	w.must(addTarget("hook", "ward3-*"))
	mail := addTarget("desk")
	mail.GetAddTarget().Settings.Mail = &queuepb.MailSettings{From: "printq@example.org", To: []string{"desk@example.org"}, Delay: 30e9}
	w.must(mail)
	w.entry(w.tag(notified(&queuepb.Notified{Name: "desk", Id: w.Seq(), Began: []string{"member/2", "backup/"}, FailingSince: 1, Failure: "deaf"})))
	w.must(removeTarget("hook"))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	if all := strings.Join(w.lines, "\n"); strings.Contains(all, "hidden") {
		t.Errorf("a line has the URL or the secret:\n%s", all)
	}
	golden(t, w, "testdata/golden-v5-targets.ndjson", []string{"target-added", "target-removed", "checkpoint"})
}

func TestTargetsAreChecked(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	refused := func(c *queuepb.Command, want error) {
		t.Helper()
		if _, err := w.ask(c); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	w.raise(backupVersion)
	refused(addTarget("early"), ErrVoid)
	w.raise(fleetVersion)
	refused(addTarget("a b"), ErrInvalid)
	refused(&queuepb.Command{Body: &queuepb.Command_AddTarget{AddTarget: &queuepb.AddTarget{}}}, ErrInvalid)
	refused(addTarget("a", "none"), ErrNoPrinter)
	refused(addTarget("a", slices.Repeat([]string{"x*"}, maxTargetPrinters+1)...), ErrInvalid)
	refused(removeTarget("a"), ErrNoTarget)
	for i := range maxTargets {
		w.must(addTarget(fmt.Sprint("t", i)))
	}
	refused(addTarget("t0"), ErrState)
	refused(addTarget("more"), ErrLimit)
}

func TestNotified(t *testing.T) {
	w := newWorldAt(t, fleetVersion)
	w.must(addTarget("a"))
	first := w.Targets()[0].Id
	w.must(removeTarget("a"))
	w.must(addTarget("a"))
	id := w.Targets()[0].Id
	w.must(addTarget("b"))
	last := w.Seq()
	for _, c := range []struct {
		m      *queuepb.Notified
		cursor uint64
		told   string
	}{
		{&queuepb.Notified{Id: first, Cursor: last, Began: []string{"x"}}, id, ""}, // for the target that was removed
		{&queuepb.Notified{Id: id, Cursor: last + 9, Began: []string{"z", "x", "y"}}, last, "x y z"},
		{&queuepb.Notified{Id: id, Cursor: id, Began: []string{"x"}, Ended: []string{"y", "w"}}, last, "x z"},
	} {
		c.m.Name = "a"
		if r := w.entry(w.tag(notified(c.m))); len(r.Lines) > 0 {
			t.Errorf("{%v} writes %s", c.m, r.Lines[0].JSON)
		}
		if got := w.Targets()[0]; got.Cursor != c.cursor || strings.Join(got.Told, " ") != c.told {
			t.Errorf("after {%v}: {%v}", c.m, got)
		}
	}

	want := w.Targets()[0]
	stale := w.tag(notified(&queuepb.Notified{Name: "a", Id: id, Ended: []string{"x"}}))
	stale.Term--
	w.entry(stale)
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	w.restore("c2")
	for when, s := range map[string]*State{"restart": loaded, "restore": w.State} {
		if got := s.Targets()[0]; !proto.Equal(got, want) {
			t.Errorf("after a %s: {%v}, want {%v}", when, got, want)
		}
	}
}

func TestRemedyNamesTheDeviceOfAPool(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 2)
	w.submit("p", 4, 1)
	w.submit("p", 4, 1)
	w.breakAt(2, 2)
	if got := w.DoubtfulJobs()[0].Remedy; !strings.Contains(got, "device "+w.devices[2].Uri+" of printer p") {
		t.Error(got)
	}
}

func TestTroubles(t *testing.T) {
	w := newWorldAt(t, fleetVersion)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}}))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	id := w.submit("p", 3, 1)
	check := func(when, want string) {
		t.Helper()
		got := ""
		for _, p := range w.StoppedPrinters() {
			got += fmt.Sprintln(p.Serves, p.Reason, p.Waiting)
		}
		for _, j := range w.DoubtfulJobs() {
			got += fmt.Sprintln(j.Job, j.Pages)
		}
		if strings.TrimSpace(got) != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	report := func(reason string) {
		must(t, w.ruling(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.Drive(1).Token.message(), Reason: reason}}}))
	}
	check("printing", "")
	report("toner-low-warning")
	check("with a warning", "")
	report("media-empty")
	check("without paper", "[p] media-empty 1")
	w.must(setPrinter("alias", &queuepb.PrinterSettings{AliasOf: "p"}))
	waiting := w.submit("alias", 1, 1)
	check("with an alias", "[p alias] media-empty 2")
	w.must(cancelJob(waiting))
	w.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
	check("paused, which does not free the job at its device", "[p] media-empty 1")
	w.must(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p"}}})
	report("")
	w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 1, Unclear: true}, "e1")
	check("in doubt", "1 page 2 of 3")
	w.must(cancelJob(id))
	check("canceled", "")
	w.must(pausing("p", true))
	report("media-empty")
	check("paused without a job", "")
	w.restore("c2")
	check("restored", "[alias] restored 0\n[p alias] restored 0")
}

func TestTargetsInVersion9(t *testing.T) {
	slack := func(name string) *queuepb.Command {
		c := addTarget(name)
		c.GetAddTarget().Settings.Slack = true
		return c
	}
	resume := func(name string) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_ResumeTarget{ResumeTarget: &queuepb.ResumeTarget{Name: name}}}
	}
	w := newWorldAt(t, clientVersion)
	w.must(slack("a"))
	if _, err := w.ask(resume("a")); !errors.Is(err, ErrVoid) || w.Targets()[0].Settings.Slack {
		t.Errorf("version 8 has %v: %v", w.Targets()[0], err)
	}
	w.raise(sessionVersion)
	w.must(slack("b"))
	w.Targets()
	w.must(resume("b"))
	if got := w.Targets(); got[0].Resumed != 0 || got[1].Resumed != 1 || !got[1].Settings.Slack {
		t.Errorf("version 9 has %v", got)
	}
	if _, err := w.ask(resume("c")); !errors.Is(err, ErrNoTarget) {
		t.Errorf("an unknown target: %v", err)
	}
}
