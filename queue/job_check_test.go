package queue

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func checkOf(printer string, device uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_CheckPrinter{CheckPrinter: &queuepb.CheckPrinter{Printer: printer, Device: device}}}
}

// checkable is routed in a cluster that knows checks.
func checkable(t *testing.T) *world {
	w := routed(t)
	w.raise(confirmVersion)
	return w
}

func (w *world) answersAgain(device uint64) { w.answers(device, &queuepb.Resume{Class: uint32(Blind)}) }

func TestCheckWaitsItsTurn(t *testing.T) {
	w := checkable(t)
	first, second := w.submit("p", 1, 1), w.submit("a", 1, 1)
	check := w.must(checkOf("p", 1))
	last := w.submit("p", 1, 1)
	w.drain()
	w.waitsSays(check, fmt.Sprint("waiting for job ", first))
	for _, id := range []uint64{first, second} {
		w.prints(id, 0)
		w.finish(1)
	}
	w.drain()
	w.prints(check, 0)
	if !w.Drive(1).Work.Check {
		t.Error("the driver is not told that the job is a check")
	}
	w.waitsSays(last, fmt.Sprintf("printq job cancel %d ends the check", check))
	w.done(1, 0, false, "")
	w.is(check, Completed, reasonCompleted)
	w.prints(0, 0) // until the device has answered a new claim
	w.answersAgain(1)
	w.prints(last, 0)
}

// However a check ends, it is never in doubt and never repeated, and the next job prints under a new claim.
func TestCheckEnds(t *testing.T) {
	for _, row := range []struct {
		name    string
		end     func(w *world, id uint64)
		state   JobState
		reason  string
		failure string
	}{
		{"new term", func(w *world, _ uint64) { w.epoch++; w.entry() }, Aborted, CheckInterrupted, "interrupted"},
		{"new claim", func(w *world, _ uint64) { w.entry(w.tag(claim(2))) }, Aborted, CheckInterrupted, "interrupted"},
		{"cancel", func(w *world, id uint64) { w.must(cancelJob(id)) }, Canceled, reasonCanceled, "canceled"},
		{"handover", func(w *world, _ uint64) { w.done(2, 0, false, CheckInterrupted) }, Aborted, CheckInterrupted, "interrupted"},
		{"failure", func(w *world, _ uint64) {
			d := w.Drive(2)
			w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
				Device: 2, Token: d.Token.message(), Attempt: d.Work.Attempt, Failure: CheckFailed, FailureValues: []string{"nobody came"},
			}}}))
		}, Aborted, CheckFailed, "nobody came"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := checkable(t) // q reprints what is in doubt
			id := w.must(checkOf("q", 2))
			next, token := w.submit("q", 1, 1), w.Drive(2).Token
			w.prints(0, id)
			row.end(w, id)
			w.drain()
			w.is(id, row.state, row.reason)
			if j := w.job(id); j.InDoubt != nil || len(j.Attempts) != 1 || !strings.Contains(FailureOf(j), row.failure) || w.Drive(2).Token == token {
				t.Errorf("the check is %v: %s; the device is %+v", j, FailureOf(j), w.Drive(2))
			}
			if !slices.ContainsFunc(w.lines, func(l string) bool { return strings.Contains(l, `"count":"unknown","ended"`) }) {
				t.Error("no usage line says that the paper is unknown")
			}
			w.answersAgain(2)
			w.prints(0, next)
			w.refusesWith("never-had-document", reprintJob(id, 0))
		})
	}
}

// A check never reaches the mark of a fenced device, so there is nothing to close after it.
func TestCheckOfAFencedDevice(t *testing.T) {
	for name, end := range map[string]func(w *world, id uint64){
		"done":     func(w *world, _ uint64) { w.done(2, 0, false, "") },
		"new term": func(w *world, _ uint64) { w.epoch++; w.entry() },
		"forced cancel": func(w *world, id uint64) {
			w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: id, Force: true}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := checkable(t)
			fenced := func() {
				w.answers(2, &queuepb.Resume{Class: uint32(Fenced), Epoch: "e", Mark: &queuepb.Mark{Closed: true}})
			}
			fenced()
			id := w.must(checkOf("q", 2))
			next := w.submit("q", 1, 1)
			w.prints(0, id)
			end(w, id)
			if d := w.Drive(2); d.Closing != 0 || d.Work != nil || w.job(id).InDoubt != nil {
				t.Errorf("the device is %+v, and the check %v", d, w.job(id))
			}
			fenced()
			w.prints(0, next)
		})
	}
}

func TestCheckStaysWhereItIs(t *testing.T) {
	w := checkable(t)
	w.submit("p", 1, 1)
	w.sends(1, 1)
	id := w.must(checkOf("p", 1))
	for range 2 { // waiting, then running
		for _, c := range []*queuepb.Command{
			holdJob(id), releaseJob(id), moveJob(id, "q", true),
			{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Copies: new(uint32(2))}}},
			{Body: &queuepb.Command_Reorder{Reorder: &queuepb.Reorder{Job: id}}},
		} {
			w.refusesWith("job-is-check", c)
		}
		w.must(redirectTo("p", "q"))
		if w.Device(1).Job != id {
			w.done(1, 1, false, "")
		}
		w.prints(id, 0)
	}
	w.printed(1, 1)
	w.is(id, Processing, reasonPrinting)
	if w.job(id).Printed != 0 {
		t.Error("a check has made progress")
	}
	w.prints(id, w.submit("p", 1, 1))
}

func TestCheckInAPool(t *testing.T) {
	w := checkable(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{
		Devices: append(w.Settings("p").Devices, "socket://standby"), Pool: poolStandby, HoldForRelease: int64(time.Hour),
	}))
	c := checkOf("p", 3)
	c.By = "ann"
	id := w.must(c)
	w.prints(0, 0)
	w.answersAgain(3)
	if got := w.Device(3).Job; got != id {
		t.Errorf("the standby device has job %d, want the check", got)
	}
	w.prints(w.submit("p", 1, 1), 0)
}

func TestCheckOfADeviceThatGoes(t *testing.T) {
	w := checkable(t)
	w.submit("p", 1, 1)
	id := w.must(checkOf("p", 1))
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://other"}}))
	w.drain()
	w.is(id, Aborted, CheckInterrupted)
}

func TestCheckAfterARestore(t *testing.T) {
	w := checkable(t)
	w.submit("p", 1, 1)
	waiting, running := w.must(checkOf("p", 1)), w.must(checkOf("q", 2))
	if _, err := w.Restore(Restoration{Cluster: "new", Member: 1, Now: time.Unix(0, w.time)}, w.store); err != nil {
		t.Fatal(err)
	}
	w.drain()
	w.is(waiting, Aborted, CheckInterrupted)
	w.is(running, Aborted, CheckInterrupted)
}

func TestCheckIsRefused(t *testing.T) {
	w := routed(t)
	w.raise(usageVersion)
	w.refusesWith("unknown-command", w.tag(checkOf("p", 1)))
	w.raise(confirmVersion)
	w.refusesWith("no-printer", checkOf("none", 1))
	w.refusesWith("check-alias", checkOf("a", 1))
	w.refusesWith("check-other-device", checkOf("p", 2))
	w.must(pausing("p", true))
	w.refusesWith("check-paused", checkOf("p", 1))
	keyed := func() *queuepb.Command { c := checkOf("q", 2); c.GetCheckPrinter().Key = "k"; return c }
	if id := w.must(keyed()); w.must(keyed()) != id {
		t.Error("a repeated request has made another job")
	}
	w.refusesWith("check-exists", checkOf("q", 2))
	for n := range uint64(maxChecks) {
		name := fmt.Sprint("r", n)
		w.must(setPrinter(name, &queuepb.PrinterSettings{Devices: []string{"socket://" + name}}))
		if n < maxChecks-1 {
			w.must(checkOf(name, 3+n))
			continue
		}
		w.refusesWith("too-many-checks", checkOf(name, 3+n))
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 3 + n, Reason: "waiting-for-member"}}}))
		w.refusesWith("check-unreachable", checkOf(name, 3+n))
	}
}

func TestCheckResultIsKept(t *testing.T) {
	w := checkable(t)
	check := func(result, failure string) *queuepb.CheckResult {
		w.must(checkOf("q", 2))
		d := w.Drive(2)
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
			Device: 2, Token: d.Token.message(), Attempt: d.Work.Attempt, Failure: failure, Check: &queuepb.CheckResult{Result: result},
		}}}))
		w.answersAgain(2)
		return w.devices[2].LastCheck
	}
	if got := check("passed", ""); got != nil {
		t.Errorf("an old cluster keeps %v", got)
	}
	w.raise(ownerVersion)
	if got := check("problems", ""); got.GetResult() != "problems" || got.Time == 0 {
		t.Errorf("after a check: %v", got)
	}
	if got := check("passed", CheckInterrupted); got.GetResult() != "problems" {
		t.Errorf("after an interrupted check: %v", got)
	}
}

// An interrupted check cannot cut off its own test receipt, so the next job has to.
func TestInterruptedCheckMayLeaveATornReceipt(t *testing.T) {
	for _, c := range []struct {
		version uint32
		failure string
		says    *bool
		torn    bool
	}{
		{ownerVersion, CheckInterrupted, nil, true},
		{ownerVersion, CheckInterrupted, new(false), false},
		{ownerVersion, "", nil, false},
		{ownerVersion, "", new(true), true},
		{paperVersion, CheckInterrupted, nil, false},
	} {
		w := checkable(t)
		w.raise(c.version)
		w.must(checkOf("q", 2))
		d := w.Drive(2)
		done := &queuepb.Done{Device: 2, Token: d.Token.message(), Attempt: d.Work.Attempt, Failure: c.failure, Torn: c.says}
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: done}}))
		if got := w.devices[2].Torn; got != c.torn {
			t.Errorf("%+v: torn is %v", c, got)
		}
	}
}
