package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

func (w *world) beginsAfter(device uint64, units int) {
	w.Helper()
	check(w, w.State)
	if k := w.Drive(device).Work; k == nil || k.Start != units || k.Printed != units {
		w.Fatalf("device %d has %+v, want an attempt after unit %d", device, k, units)
	}
}

func startOverJob(id uint64) *queuepb.Command {
	c := releaseJob(id)
	c.GetRelease().StartOver = true
	return c
}

func (w *world) addBlind(printer string, device uint64) {
	w.must(setPrinter(printer, &queuepb.PrinterSettings{Devices: []string{"socket://" + printer}}))
	w.answers(device, &queuepb.Resume{Class: uint32(Blind)})
}

func TestReleaseContinues(t *testing.T) {
	setHold := func(hold bool, until int64) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: 1, Hold: &hold, HoldUntil: until}}}
	}
	for name, c := range map[string]struct {
		failure  string
		commands []*queuepb.Command
		device   uint64
		after    int
	}{
		"release":    {"", []*queuepb.Command{releaseJob(1)}, 1, 5},
		"failure":    {"aborted-by-device", []*queuepb.Command{releaseJob(1)}, 1, 5},
		"set":        {"", []*queuepb.Command{setHold(false, 0)}, 1, 5},
		"clock":      {"", []*queuepb.Command{setHold(true, dawn.Add(time.Second).UnixNano())}, 1, 5},
		"elsewhere":  {"", []*queuepb.Command{moveJob(1, "q", false), releaseJob(1)}, 2, 5},
		"start over": {"", []*queuepb.Command{startOverJob(1)}, 1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, Fenced, "")
			w.addBlind("q", 2)
			if w.submit("p", 10, 1); c.failure == "" {
				w.must(holdJob(1))
			}
			w.done(1, 5, true, c.failure)
			w.waitsWith(1, "printq job release 1 continues after what is out, or with --start-over")
			for _, cmd := range c.commands {
				w.must(cmd)
			}
			w.outlives()
			w.beginsAfter(c.device, c.after)
		})
	}
}

func TestReprintStartsOverAtItsFirstPage(t *testing.T) {
	w := worldOf(t, Fenced, "")
	w.submit("p", 10, 1)
	w.done(1, 10, false, "")
	id := w.must(reprintJob(1, 4))
	w.done(1, 5, true, "aborted-by-device")
	w.must(releaseJob(id))
	w.done(1, 7, true, "aborted-by-device")
	w.must(startOverJob(id))
	w.beginsAfter(1, 3)
}

func TestHoldInsideADocumentAsks(t *testing.T) {
	w := worldOf(t, Counted, "reprint")
	c := submit("p", 1, 1)
	c.GetSubmit().Pages = 5
	id := w.send(c)
	must(t, w.intends(1, &queuepb.Intent{Units: 1, Counts: true}))
	must(t, w.sent(1, 0, 1))
	w.must(holdJob(id))
	w.epoch++
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Skips: true, Counts: true, Counter: 2})
	if w.is(id, Held, reasonInDoubt); w.job(id).InDoubt.GetWhy() != "device-cannot-skip" {
		t.Errorf("the doubt is %v", w.job(id).InDoubt)
	}
}

func TestMoveSaysThatItPrintsAgain(t *testing.T) {
	for out := range 2 {
		w := worldOf(t, Fenced, "")
		w.addBlind("q", 2)
		id := w.submit("p", 10, 1)
		w.must(moveJob(id, "q", false))
		w.done(1, uint32(out), true, "")
		w.beginsAfter(2, 0)
		d := w.Drive(2)
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
			Device: 2, Token: d.Token.message(), Attempt: d.Work.Attempt, Warnings: []*queuepb.Warning{{Code: "other"}},
		}}}))
		if all, own := w.job(id).Warnings, w.Drive(2).Work.Warnings; len(all) != 1+out || len(own) != 1 {
			t.Errorf("after %d pages the job has the warnings %v, and its driver sees %v", out, all, own)
		}
	}
}

func TestAnsweredRestFollowsARedirect(t *testing.T) {
	for _, redirectFirst := range []bool{true, false} {
		w := worldOf(t, Blind, "wait")
		w.addBlind("q", 2)
		id := w.submit("p", 6, 1)
		w.breakAt(1, 2)
		if redirectFirst {
			w.must(redirectTo("p", "q"))
		}
		if w.must(resolveJob(id, 1, 0)); !redirectFirst {
			w.reports(1, Offline)
			w.must(redirectTo("p", "q"))
		}
		w.beginsAfter(2, 1)
	}
}

func TestMoveOfTheRest(t *testing.T) {
	rest := func() *queuepb.Command {
		c := moveJob(1, "q", false)
		c.GetMove().Rest = true
		return c
	}
	w := worldOf(t, Fenced, "")
	w.addBlind("q", 2)
	w.submit("p", 10, 1)
	w.must(rest())
	w.done(1, 2, true, "")
	w.beginsAfter(2, 2)

	w = worldOf(t, Blind, "")
	w.addBlind("q", 2)
	w.submit("p", 10, 1)
	w.sends(1, 3)
	w.must(rest())
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	w.is(1, Held, reasonInDoubt)
	check(w, w.State)
	w.must(resolveJob(1, 3, 0))
	w.beginsAfter(2, 3)
}

func TestReleaseOfAPartlyPrintedJobWarns(t *testing.T) {
	w := trays(t)
	w.submit("p", 3, 1)
	attempt := w.Drive(1).Work.Attempt
	w.restore("c2")
	w.recalls(1, marked(&queuepb.Mark{Attempt: attempt, Copy: 1, Page: 1}))
	w.must(releaseJob(1))
	if got := w.job(1).Warnings; len(got) != 1 || got[0].Code != "printed-again" {
		t.Errorf("the job has the warnings %v", got)
	}
}
