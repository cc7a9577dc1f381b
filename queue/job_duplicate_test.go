package queue

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

func seen(jobs ...uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Seen{Seen: &queuepb.Seen{Jobs: jobs}}}
}

func TestPossibleDuplicate(t *testing.T) {
	type change struct {
		name string
		do   func(w *world, first uint64, next *queuepb.CreateJob)
		held bool
	}
	for _, c := range []change{
		{"the answer was not seen", func(*world, uint64, *queuepb.CreateJob) {}, true},
		{"it was seen", func(w *world, first uint64, _ *queuepb.CreateJob) { w.must(seen(first)) }, false},
		{"another answer was seen", func(w *world, first uint64, _ *queuepb.CreateJob) { w.must(seen(first + 7)) }, true},
		{"another name", func(_ *world, _ uint64, m *queuepb.CreateJob) { m.Name = "m" }, false},
		{"another user", func(_ *world, _ uint64, m *queuepb.CreateJob) { m.User = "v" }, false},
		{"other copies", func(_ *world, _ uint64, m *queuepb.CreateJob) { m.Copies = 2 }, false},
		{"another printer", func(w *world, _ uint64, m *queuepb.CreateJob) {
			w.must(setPrinter("q", &queuepb.PrinterSettings{}))
			m.Printer = "q"
		}, false},
		{"just within the time", func(w *world, _ uint64, _ *queuepb.CreateJob) { w.now = w.now.Add(10*time.Minute - 1) }, true},
		{"too late", func(w *world, _ uint64, _ *queuepb.CreateJob) { w.now = w.now.Add(10 * time.Minute) }, false},
		{"the first has completed", func(w *world, _ uint64, _ *queuepb.CreateJob) { w.done(1, 2, false, "") }, true},
		{"the first has completed and was drained", func(w *world, _ uint64, _ *queuepb.CreateJob) { w.done(1, 2, false, ""); w.drain() }, true},
		{"the first was canceled", func(w *world, first uint64, _ *queuepb.CreateJob) {
			w.must(cancelJob(first))
			w.done(1, 0, true, "")
			w.is(first, Canceled, reasonCanceled)
		}, false},
		{"asked to be held", func(_ *world, _ uint64, m *queuepb.CreateJob) { m.Hold = true }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := setUp(t, nil)
			send := func(cmd *queuepb.Command) uint64 {
				id := w.must(cmd)
				a := attachTo(id, "x")
				a.GetAttachDocument().UnseenFor = int64(10 * time.Minute)
				if _, out := w.attachCommand(a, "x"); out.Err != nil {
					t.Fatal(out.Err)
				}
				w.drain()
				return id
			}
			first := send(createJob("p"))
			w.is(first, Processing, reasonPrinting)
			next := createJob("p")
			c.do(w, first, next.GetCreateJob())
			id := send(next)
			j := w.job(id)
			if held := JobState(j.State) == Held && j.Reason == reasonDuplicate; held != c.held || held != (j.DuplicateOf == first) {
				t.Fatalf("it is %s %q, of %d; want held: %v", JobState(j.State), j.Reason, j.DuplicateOf, c.held)
			}
			if !c.held {
				return
			}
			if s := w.Waits(id); !strings.Contains(s, "job release") {
				t.Errorf("Waits: %q", s)
			}
			// The second client has its answer, so that a third request is a new job.
			w.must(seen(id))
			w.must(setPrinter("q", &queuepb.PrinterSettings{}))
			w.must(moveJob(id, "q", false))
			w.is(id, Held, reasonDuplicate)
			w.must(releaseJob(id))
			w.is(id, Pending, "")
			again := send(proto.Clone(next).(*queuepb.Command))
			if j := w.job(again); j.DuplicateOf != 0 {
				t.Errorf("the third job is called a duplicate of %d", j.DuplicateOf)
			}
		})
	}
}

// Each answer counts as unseen for as long as its own command said.
func TestUnseenTimes(t *testing.T) {
	w := setUp(t, nil)
	send := func(body string, unseenFor time.Duration) uint64 {
		id := w.must(createJob("p"))
		a := attachTo(id, body)
		a.GetAttachDocument().UnseenFor = int64(unseenFor)
		w.attachCommand(a, body)
		w.drain()
		return id
	}
	long, short := send("x", time.Hour), send("y", time.Minute)
	w.now = w.now.Add(time.Minute)
	if j := w.job(send("y", time.Minute)); j.DuplicateOf != 0 {
		t.Errorf("it is called a duplicate of %d, not of %d", j.DuplicateOf, short)
	}
	if j := w.job(send("x", time.Minute)); j.DuplicateOf != long {
		t.Errorf("it is called a duplicate of %d, want %d", j.DuplicateOf, long)
	}
}

// Without unseen_for nothing is recorded or held.
func TestNoDuplicateDetection(t *testing.T) {
	w := setUp(t, nil)
	a, b := w.must(createJob("p")), w.must(createJob("p"))
	w.attach(a, "x")
	w.attach(b, "x")
	w.is(b, Pending, "")
	if n := len(w.unseen.byJob); n != 0 {
		t.Errorf("%d answers are kept", n)
	}
	if _, err := w.ask(seen(make([]uint64, MaxSeen+1)...)); !errors.Is(err, ErrInvalid) {
		t.Errorf("too many at once: %v", err)
	}
}

// Unseen answers are limited by time and number.
func TestUnseenIsBounded(t *testing.T) {
	w := setUp(t, nil)
	for i := range maxUnseen + 3 {
		w.unseen.add(&unseen{Unseen: queuepb.Unseen{
			Job: uint64(1000 + i), Print: []byte{byte(i), byte(i >> 8), byte(i >> 16)}, Until: dawn.Add(time.Hour).UnixNano(), Index: 1,
		}})
	}
	id := w.must(createJob("p"))
	a := attachTo(id, "x")
	a.GetAttachDocument().UnseenFor = int64(time.Minute)
	w.attachCommand(a, "x")
	if n := len(w.unseen.byJob); n != maxUnseen || w.unseen.byJob[1000] != nil || w.unseen.byJob[id] == nil || len(w.unseen.byPrint) != n {
		t.Errorf("%d answers are kept", n)
	}
	w.now = w.now.Add(time.Hour)
	id = w.must(createJob("p"))
	a = attachTo(id, "y")
	a.GetAttachDocument().UnseenFor = int64(time.Minute)
	w.attachCommand(a, "y")
	if n := len(w.unseen.byJob); n != 1 {
		t.Errorf("%d answers are kept too long", n)
	}
}

// attachUnseen gives a job the document that all have, and returns its id.
func (w *world) attachUnseen(id uint64, change ...func(*queuepb.AttachDocument)) uint64 {
	w.Helper()
	c := attachTo(id, "x")
	c.GetAttachDocument().UnseenFor = int64(10 * time.Minute)
	for _, f := range change {
		f(c.GetAttachDocument())
	}
	if _, out := w.attachCommand(c, "x"); out.Err != nil {
		w.Fatal(out.Err)
	}
	return id
}

// Four equal jobs get their documents and answers in a random order. A lost answer may have caused any later job, so it must keep
// exactly one job held.
func TestOneJobIsHeldForEachLostAnswer(t *testing.T) {
	for seed := range uint64(300) {
		w, dice := traysAt(t, Version), rand.New(rand.NewPCG(seed, 0))
		for range 4 {
			w.must(createJob("p"))
		}
		lost, held := 0, 0
		for _, n := range dice.Perm(8) {
			switch id := uint64(1 + n/2); {
			case w.job(id).Bytes == 0:
				w.attachUnseen(id)
			case dice.IntN(3) > 0:
				w.must(seen(id))
			case id < 4:
				lost++
			}
			w.drain()
		}
		for id := range uint64(4) {
			if w.job(id+1).Reason == reasonDuplicate {
				held++
			}
		}
		if held != lost {
			t.Fatalf("seed %d: %d jobs are held, want %d", seed, held, lost)
		}
	}
}

func TestWantedRepeatKeepsItsHolds(t *testing.T) {
	gather := func(m *queuepb.AttachDocument) { m.Last, m.Gather = false, true }
	hold := func(until int64) *queuepb.Command {
		return setJob(2, func(m *queuepb.SetJob) { m.Hold, m.HoldUntil = new(true), until })
	}
	later := dawn.Add(time.Hour).UnixNano()
	for name, c := range map[string]struct {
		send   func(*world)
		state  JobState
		reason string
		until  int64
	}{
		"none":          {func(w *world) { w.attachUnseen(2) }, Pending, "", 0},
		"asked for":     {func(w *world) { w.must(hold(0)); w.attachUnseen(2) }, Held, reasonHold, 0},
		"timed":         {func(w *world) { w.must(hold(later)); w.attachUnseen(2) }, Held, reasonHold, later},
		"held later":    {func(w *world) { w.must(holdJob(w.attachUnseen(2))) }, Held, reasonDuplicate, 0},
		"set later":     {func(w *world) { w.attachUnseen(2); w.must(hold(0)) }, Held, reasonDuplicate, 0},
		"canceled":      {func(w *world) { w.must(cancelJob(w.attachUnseen(2))) }, Canceled, reasonCanceled, 0},
		"more may come": {func(w *world) { w.attachUnseen(2, gather) }, Held, reasonHold, dawn.Add(PartWait).UnixNano()},
		"all have come": {func(w *world) { w.must(closeJob(w.attachUnseen(2, gather))) }, Pending, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := traysAt(t, Version)
			w.attachUnseen(w.must(createJob("p")))
			w.must(createJob("p"))
			c.send(w)
			w.must(seen(1))
			if w.is(2, c.state, c.reason); w.job(2).HoldUntil != c.until {
				t.Errorf("held until %d, want %d", w.job(2).HoldUntil, c.until)
			}
		})
	}
}

func TestRetryOfACanceledDuplicate(t *testing.T) {
	w := traysAt(t, Version)
	w.attachUnseen(w.must(createJob("p")))
	w.must(cancelJob(w.attachUnseen(w.must(createJob("p")))))
	w.is(w.attachUnseen(w.must(createJob("p"))), Held, reasonDuplicate)
}
