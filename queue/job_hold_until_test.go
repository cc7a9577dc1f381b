package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

var evening = dawn.Add(12 * time.Hour)

// later returns the end of a hold, or none.
func (g *gibberish) later() int64 {
	return int64(g.n(1)) * g.w.now.Add(time.Duration(g.n(3))*30*time.Minute).UnixNano()
}

func until(at time.Time, c *queuepb.Command) *queuepb.Command {
	if m := c.GetSubmit(); m != nil {
		m.Hold, m.HoldUntil = true, at.UnixNano()
	} else {
		c.GetCreateJob().Hold, c.GetCreateJob().HoldUntil = true, at.UnixNano()
	}
	return c
}

func retime(id uint64, at time.Time) *queuepb.Command {
	return setJob(id, func(m *queuepb.SetJob) { m.Hold, m.HoldUntil = new(true), at.UnixNano() })
}

// until lets the time pass, and applies what is then due, after a restart.
func (w *world) until(at time.Time) {
	w.Helper()
	w.drain()
	if w.now = at; w.dueAt(at, 1000) != nil {
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(at, 1000)}}))
	}
	check(w, w.State)
}

func TestHoldUntil(t *testing.T) {
	w := trays(t)
	id := w.send(until(evening, submit("p", 1, 1)))
	w.says(id, "held until 2026-01-02T15:04:05Z")
	w.until(evening.Add(-time.Second))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Holds: []uint64{id}}}})) // a leader's clock is ahead
	w.is(id, Held, reasonHold)
	w.until(evening)
	w.output(1, id)
	w.output(1, w.send(until(dawn, submit("p", 1, 1))))
}

// The clock releases only a job that nothing has happened to.
func TestHoldUntilGivesWay(t *testing.T) {
	for name, test := range map[string]struct {
		happens func(w *world, id uint64)
		reason  string
	}{
		"a hold":             {func(w *world, id uint64) { w.must(holdJob(id)) }, reasonHold},
		"a hold as a change": {func(w *world, id uint64) { w.must(setHold(true)(id)) }, reasonHold},
		"a later time":       {func(w *world, id uint64) { w.must(retime(id, evening.Add(time.Hour))) }, reasonHold},
		"a release and a hold": {func(w *world, id uint64) {
			w.must(pauseP())
			w.must(releaseJob(id))
			w.must(holdJob(id))
		}, reasonHold},
		"a restore": {func(w *world, id uint64) { w.restore("c2") }, Restored},
		"the printer holds new jobs": {func(w *world, id uint64) {
			w.must(&queuepb.Command{Body: &queuepb.Command_HoldNew{HoldNew: &queuepb.HoldNew{Printer: "p", Hold: true}}})
		}, reasonHeldNew},
		"a move to a printer with release": {func(w *world, id uint64) {
			w.must(holding("q", 24*time.Hour, "tray:/q"))
			w.must(moveJob(id, "q", false))
		}, HeldForRelease},
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			single := w.send(by("ann", until(evening, submit("p", 1, 1))))
			a, b, c := w.lp(until(evening, createJob("p")))
			test.happens(w, single)
			if test.reason != Restored {
				test.happens(w, b)
			}
			w.until(evening)
			w.allAre(Held, test.reason, single, a, b, c)
		})
	}
}

func TestHoldUntilReachesEveryDocument(t *testing.T) {
	w := trays(t)
	a := w.must(until(evening, createJob("p")))
	w.must(retime(a, dawn.Add(time.Minute)))
	w.addDocument(a, false)
	w.must(retime(a, dawn.Add(2*time.Minute)))
	b, c := w.addDocument(a, false), w.addDocument(a, false)
	w.must(cancelOnly(a))
	w.must(moveJob(b, "q", false))
	w.until(dawn.Add(time.Minute))
	w.allAre(Held, reasonHold, b, c)
	w.until(dawn.Add(2 * time.Minute))
	w.output(2, b, c, w.addDocument(a, true))
}

func TestHoldBeforeTheDocumentDropsTheTime(t *testing.T) {
	w := trays(t)
	id := w.must(until(evening, createJob("p")))
	w.must(holdJob(id))
	w.addDocument(id, true)
	w.until(evening)
	w.is(id, Held, reasonHold)
}

func TestHoldUntilIsRefused(t *testing.T) {
	w := trays(t)
	id := w.submit("p", 3, 1)
	w.refusesWith("job-printing", retime(id, evening))
	w.printed(1, 1)
	w.must(holdJob(id))
	w.done(1, 1, true, "")
	w.is(id, Held, reasonHold)
	w.must(retime(id, evening)) // it will continue

	id = w.submit("p", 3, 1)
	w.losesTrack(1)
	w.refusesWith("hold-needs-person", retime(id, evening))

	w.must(setPrinter("r", &queuepb.PrinterSettings{Ttl: int64(time.Hour)}))
	w.refusesWith("hold-beyond-ttl", until(evening, createJob("r")))
	w.refusesWith("hold-beyond-ttl", retime(w.submit("r", 1, 1), evening))
	if r := w.packed([]byte("x"), until(evening, submit("r", 1, 1))); len(r.Jobs) > 0 {
		t.Error("a job was accepted that would expire before its time")
	}
	w.send(until(dawn.Add(time.Minute), submit("r", 1, 1)))
}

func TestGoldenV8Holds(t *testing.T) {
	w := traysAt(t, clientVersion)
	w.must(retime(w.send(until(evening, submit("p", 1, 1))), dawn.Add(time.Hour)))
	w.lp(until(evening, createJob("q")))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.until(evening)
	golden(t, w, "testdata/golden-v8-holds.ndjson", []string{"submit", "create", "part", "job-set", "release", "checkpoint"})
}
