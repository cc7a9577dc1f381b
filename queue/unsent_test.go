package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

func (w *world) reports(device uint64, reason string) {
	w.Helper()
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{
		Device: device, Token: w.Drive(device).Token.message(), Reason: reason,
	}}}))
	check(w, w.State)
	w.drain()
}

// outlives lets a time to live of one minute pass.
func (w *world) outlives() {
	w.Helper()
	w.now = w.now.Add(time.Minute)
	w.expireDue()
	check(w, w.State)
	w.drain()
	if due := w.dueAt(w.now, 10); len(due.GetTtl()) > 0 {
		w.Errorf("still due: %v", due.Ttl)
	}
}

func (w *world) submitUrgent(printer string) uint64 {
	c := by("ann", submit(printer, 3, 1))
	c.GetSubmit().Ttl = int64(time.Minute)
	return w.send(c)
}

// Job 1 is bound to a device that is off. Nothing of it was announced.
func TestUnsentJobLeaves(t *testing.T) {
	asks := func(c *queuepb.Command) func(*world) { return func(w *world) { w.must(c) } }
	for name, c := range map[string]struct {
		act    func(*world)
		state  JobState
		reason string
	}{
		"nothing better": {func(*world) {}, Stopped, reasonStopped},
		"cancel":         {asks(cancelJob(1)), Canceled, reasonCanceled},
		"hold":           {asks(holdJob(1)), Held, reasonHold},
		"forced hold":    {asks(forced(holdJob(1))), Held, reasonHold},
		"move":           {asks(moveJob(1, "q", false)), Pending, ""},
		"redirect":       {asks(redirectTo("p", "q")), Pending, ""},
		"pause":          {asks(pausing("p", true)), Pending, ""},
		"replace":        {asks(replacing("p", "socket://new")), Pending, ""},
		"expiry":         {(*world).outlives, Aborted, reasonTTL},
		"expiry after a failover": {func(w *world) {
			w.epoch++
			w.outlives()
		}, Aborted, reasonTTL},
		"expiry after it was given back": {func(w *world) {
			w.must(pausing("p", true))
			w.outlives()
		}, Aborted, reasonTTL},
	} {
		t.Run(name, func(t *testing.T) {
			w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
			w.must(setPrinter("q", &queuepb.PrinterSettings{}))
			id := w.submitUrgent("p")
			w.reports(1, Offline)
			c.act(w)
			check(t, w.State)
			if w.is(id, c.state, c.reason); w.job(id).InDoubt != nil {
				t.Errorf("it has the doubt %v", w.job(id).InDoubt)
			}
		})
	}
}

func TestAnnouncedJobOutlivesItsTTL(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id := w.submitUrgent("p")
	w.sends(1, 1)
	w.reports(1, "media-empty")
	w.outlives()
	w.is(id, Stopped, reasonStopped)

	// The driver vouches that the connection broke before the first byte.
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Before: w.Drive(1).Token.message(), Clear: true})
	w.is(id, Aborted, reasonTTL)
}

func TestStartedJobDoesNotExpire(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id := w.submitUrgent("p")
	w.breakAt(1, 2)
	w.must(resolveJob(id, 1, 0))
	w.reports(1, Offline)
	w.outlives()
	w.is(id, Stopped, reasonStopped)
}

func TestPoolTakesUnsentJobAfterFailover(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{Pool: poolOrdered}, 2)
	id := w.submit("p", 3, 1)
	w.epoch++
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	w.prints(id, 0)
	w.entry(w.tag(claim(1)))
	w.reports(1, Offline)
	w.prints(0, id)
}

func TestPoolPassesOverIdleDeviceThatIsDown(t *testing.T) {
	for _, pool := range []string{poolBalanced, poolOrdered, poolStandby} {
		w := blindWorld(t, &queuepb.PrinterSettings{Pool: pool}, 2)
		w.reports(1, Offline)
		first := w.submit("p", 3, 1)
		w.prints(0, first)

		// It gets jobs again once it has answered a new claim.
		if d := w.Drive(1); d.Token != (Token{}) {
			t.Errorf("pool %q: nothing makes the driver try the device again: %+v", pool, d)
		}
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		w.prints(w.submit("p", 3, 1), first)
	}
}

func TestAddedDeviceTakesUnsentJob(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id := w.submit("p", 3, 1)
	w.reports(1, Offline)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://d1", "socket://d2"}}))
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	w.prints(0, id)
}

func TestStandbyTakesOverFromStoppedDevice(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a", "tray:/b"}, Pool: poolStandby}))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	first, second := w.submit("p", 3, 1), w.submit("p", 1, 1)
	w.printed(1, 1)
	w.epoch++
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e1")
	w.prints(first, 0)
	w.answers(1, &queuepb.Resume{Identity: "another"})
	w.prints(first, second)
}

// Before paperVersion, the rest of a job has to step aside. It follows a redirect whether it is resolved before that, or after.
func TestResolvedJobStepsAsideToTarget(t *testing.T) {
	w := newWorldAt(t, siteVersion)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	w.must(replacing("q", "socket://q"))
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	id := w.submit("p", 4, 1)
	w.breakAt(1, 3)
	w.must(redirectTo("p", "q"))
	w.must(resolveJob(id, 2, 0))
	w.prints(id, 0)
	w.must(stepAside(id, 0))
	if w.prints(0, id); w.Drive(2).Work.Start != 2 {
		t.Errorf("the target prints %+v, want the third label", w.Drive(2).Work)
	}
}

// An attempt that the in_doubt setting has just begun is not given back in the same entry.
func TestAttemptsOfAJobHaveDifferentNumbers(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
	w.must(replacing("q", "socket://q"))
	w.answers(2, &queuepb.Resume{Class: uint32(Blind)})
	id := w.submit("p", 4, 1)
	w.sends(1, 3)
	w.must(redirectTo("p", "q"))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
	w.prints(id, 0)
	w.reports(1, Offline)
	w.prints(0, id)
	if a := w.job(id).Attempts; len(a) != 3 || a[1].Number == a[2].Number {
		t.Errorf("attempts %v", a)
	}
}

// Pages of a document may be out although no unit is.
func TestPartOfUnitCountsAsSent(t *testing.T) {
	w := newWorld(t)
	w.must(replacing("p", "socket://a"))
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Skips: true})
	id := w.send(submitPages("p", 1, 1, 5))
	w.devices[1].Pages = 2 // as a Resume has found
	w.refusesWith("device-busy", replacing("p", "socket://new"))
	w.must(forced(cancelJob(id)))
	w.doubts(id, 1, 1, "canceled-by-force")
}

// A fenced device that cannot print is asked what came out.
func TestWithdrawal(t *testing.T) {
	for name, c := range map[string]struct {
		cause  func(*world)
		state  JobState
		reason string
		device uint64
	}{
		"expiry":   {(*world).outlives, Aborted, reasonTTL, 0},
		"redirect": {func(w *world) { w.must(redirectTo("p", "q")) }, Processing, reasonPrinting, 2},
		"pause":    {func(w *world) { w.must(pausing("p", true)) }, Pending, "", 0},
		"pool": {func(w *world) {
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/p", "tray:/x"}}))
			w.takeOver(3, &queuepb.Mark{Closed: true}, "e1")
		}, Processing, reasonPrinting, 3},
	} {
		withdrawn := func(t *testing.T) (*world, uint64) {
			w := trays(t)
			id := w.submitUrgent("p")
			w.reports(1, "media-empty")
			if w.Drive(1).Work.Stopping {
				t.Fatal("it is withdrawn without a cause")
			}
			if c.cause(w); !w.Drive(1).Work.Stopping {
				t.Fatal("it is not withdrawn")
			}
			return w, id
		}
		t.Run(name+", nothing out", func(t *testing.T) {
			w, id := withdrawn(t)
			w.done(1, 0, true, "")
			if w.is(id, c.state, c.reason); w.job(id).Device != c.device {
				t.Errorf("it is at device %d, want %d", w.job(id).Device, c.device)
			}
		})
		t.Run(name+", a page out", func(t *testing.T) {
			w, id := withdrawn(t)
			w.done(1, 1, true, "")
			w.reports(1, "media-jam")
			if k := w.Drive(1).Work; k == nil || k.Job != id || k.Start != 1 || k.Stopping {
				t.Errorf("the device prints %+v, want the second page", k)
			}
		})
	}
}

func TestUnreachedFencedDeviceGivesItsJobBack(t *testing.T) {
	w := traysAt(t, paperVersion)
	id := w.submit("p", 2, 1)
	yield := func(reason string) *queuepb.Command {
		d := w.devices[1]
		return w.tag(&queuepb.Command{Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{Device: 1, Token: d.Token, Attempt: d.Attempt, Reason: reason}}})
	}
	w.refusesWith("no-yield-in-class", yield("media-empty"))
	w.reports(1, Offline)
	w.must(yield(Offline))
	w.refusesWith("device-busy", replacing("p", "tray:/new")) // only the mark shows that nothing is out
	w.done(1, 0, true, "")
	w.is(id, Pending, "")

	w.takeOver(1, &queuepb.Mark{Closed: true}, "e2")
	w.must(yield(Offline))
	w.done(1, 1, true, "")
	w.refusesWith("no-yield-in-class", yield(Offline))
}

func TestWorkingFencedDeviceKeepsItsJob(t *testing.T) {
	w := trays(t)
	w.submitUrgent("p")
	w.must(redirectTo("p", "q"))
	if w.outlives(); w.Drive(1).Work.Stopping {
		t.Error("it is withdrawn")
	}
}

func TestWithdrawnJobDoesNotPrintAwayFromItsOwner(t *testing.T) {
	w := releasing(t)
	id := w.annSends("p")
	w.must(releaseAt("ann", id, "p"))
	w.reports(1, "media-empty")
	w.must(redirectTo("p", "q"))
	w.done(1, 0, true, "")
	w.waitsForOwner(id)
}

func TestGoldenV7Outage(t *testing.T) {
	w := traysAt(t, outageVersion)
	w.submitUrgent("p")
	w.reports(1, "media-empty")
	w.outlives()
	w.done(1, 0, true, "")
	w.must(forced(cancelJob(w.submit("p", 2, 1))))
	w.must(forced(holdJob(w.submit("q", 2, 1))))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v7-outage.ndjson", []string{"withdraw", "yield", "expire", "cancel", "hold", "checkpoint"})
}

func TestUnsentJobCanBeChanged(t *testing.T) {
	twice := func(m *queuepb.SetJob) { m.Copies, m.Priority = new(uint32(2)), new(uint32(90)) }
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id := w.submit("p", 3, 1)
	w.reports(1, Offline)
	w.must(setJob(id, twice))
	if w.is(id, Stopped, reasonStopped); w.job(id).Copies != 2 || w.job(id).Priority != 90 || len(w.job(id).Attempts) != 2 {
		t.Errorf("the job is %v, want 2 copies and priority 90 in a new attempt", w.job(id))
	}
	w.refusesWith("priority", setJob(id, func(m *queuepb.SetJob) { m.Priority = new(uint32(0)) }))
	w.is(id, Stopped, reasonStopped)
	w.must(retime(id, w.now.Add(time.Hour)))
	w.is(id, Held, reasonHold)
	w.must(setJob(id, func(m *queuepb.SetJob) { m.Copies = new(uint32(3)) }))
	check(t, w.State)

	w = blindWorld(t, &queuepb.PrinterSettings{}, 1)
	id = w.submit("p", 3, 1)
	w.sends(1, 1)
	w.reports(1, "media-empty")
	w.refusesWith("job-printing", setJob(id, twice))

	w = newWorldAt(t, clientVersion-1)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	id = w.submit("p", 3, 1)
	w.reports(1, Offline)
	w.refusesWith("job-printing", setJob(id, twice))
	w.must(holdJob(id))
	w.refusesWith("copies-fixed", setJob(id, twice))
}
