package queue

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"printq/queue/queuepb"
)

// TestPure replays a log into a second state that is drained and reloaded at random points. Lines, digests, records and
// answers must be equal.
func TestPure(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		a, b := newWorldAt(t, firstVersion), newWorldAt(t, firstVersion)
		g := &gibberish{rnd: rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "seed"), 0)), w: a}
		raiseAt := rapid.IntRange(0, 200).Draw(r, "raise")
		for i := range rapid.IntRange(1, 200).Draw(r, "entries") {
			if i == raiseAt {
				a.raise(Version)
				b.replay(a.log[len(a.log)-1])
			}
			g.entry()
			e := a.log[len(a.log)-1]
			x := g.last
			y := b.replay(e)
			if fmt.Sprint(x.Outcomes, x.Devices, x.Jobs, x.Retain, x.Release) != fmt.Sprint(y.Outcomes, y.Devices, y.Jobs, y.Retain, y.Release) {
				r.Fatalf("entry %d:\n%+v\n%+v", e.Index, x, y)
			}
			if x.Checkpoint != nil && *x.Checkpoint != *y.Checkpoint {
				r.Fatalf("checkpoint %+v, %+v", x.Checkpoint, y.Checkpoint)
			}
			if g.n(5) == 0 {
				b.drain()
			}
			check(r, b.State)
		}
		if !slices.Equal(a.lines, b.lines) {
			r.Fatalf("lines differ")
		}
		verify(r, a.lines)
		a.drain()
		b.drain()
		for _, bucket := range Buckets {
			if !maps.Equal(texts(a.store[bucket]), texts(b.store[bucket])) {
				r.Fatalf("records of %s differ:\n%v\n%v", bucket, a.store[bucket], b.store[bucket])
			}
		}
	})
}

func texts(m map[string][]byte) map[string]string {
	out := map[string]string{}
	for k, v := range m {
		out[k] = string(v)
	}
	return out
}

func verify(r interface{ Fatalf(string, ...any) }, lines []string) {
	hash := fmt.Sprintf("%064d", 0)
	for i, l := range lines {
		var err error
		if hash, err = VerifyLine(hash, []byte(l)); err != nil {
			r.Fatalf("line %d: %v\n%s", i+1, err, l)
		}
	}
}

// check checks the invariants of a state.
func check(r interface{ Fatalf(string, ...any) }, s *State) {
	counts := [Completed + 1]int{}
	for _, j := range s.jobs {
		if j.state().Ended() {
			continue
		}
		counts[j.state()]++
		if bound := j.device != nil; bound != (j.state() == Processing || j.state() == Stopped) || bound && !slices.Contains(j.device.boundJobs(), j) {
			r.Fatalf("job %d is %s, bound to %+v", j.Id, j.state(), j.device)
		}
		ttl := j.Ttl > 0 && len(j.Attempts) == 0 || j.TtlRuns && (j.device == nil || !j.device.isOverdue(j))
		answeredMissing := s.version >= ownerVersion && j.total() == 1 && j.piecesOut() == 0 && j.InDoubt == nil &&
			slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Outcome == reasonInDoubt })
		if j.TtlRuns && slices.ContainsFunc(j.Attempts, leftPaper) && !answeredMissing {
			r.Fatalf("job %d has left paper, and may still expire", j.Id)
		}
		if (j.waitingSlot != 0) != (j.state() == Pending && j.Reserved == 0 && j.Joined.GetEarlier() == 0 && !j.isCheck()) || (j.deadlineSlot != 0) != (ttl || j.ReleaseBy != 0 || j.incoming()) {
			r.Fatalf("job %d is %s in slots %d, %d", j.Id, j.state(), j.waitingSlot, j.deadlineSlot)
		}
		if timed := j.HoldUntil != 0; (j.timerSlot != 0) != (timed && j.Reason == reasonHold) || timed && (j.state() != Held || j.Printed > j.Start && s.version < paperVersion) {
			r.Fatalf("job %d is %s (%s) until %d, in slot %d", j.Id, j.state(), j.Reason, j.HoldUntil, j.timerSlot)
		}
		if j.Printed > j.total() || j.Start > j.total() {
			r.Fatalf("job %d: printed %d, start %d of %d", j.Id, j.Printed, j.Start, j.total())
		}
	}
	if counts != [Completed + 1]int(s.counts) && slices.Compare(counts[:Canceled], s.counts[:Canceled]) != 0 {
		r.Fatalf("counts %v, want %v", s.counts, counts)
	}
	checkOpen(r, s)
	checkJoined(r, s)
	checkFirst(r, s)
	checkOldestWaiting(r, s)
	checkAlarms(r, s)
	for _, d := range s.devices {
		checkAhead(r, d)
		if d.idle() && d.next() != nil {
			r.Fatalf("device %d is idle while job %d waits", d.Id, d.next().Id)
		}
		if j := d.reserved(); j != nil && (j.Reserved != d.Id || j.reservedDevice() != d || j.state().Ended() || d.job != nil && d.job != j && j.Edition < TextEdition) {
			r.Fatalf("device %d has job %d, and is reserved for %v", d.Id, d.Job, j)
		}
		if c := d.check; c != nil && (c.ChecksDevice != d.Id || c.state().Ended() || c.state() == Held) || d.job.isCheck() && (d.job != c || !d.Resumed) {
			r.Fatalf("device %d has job %d and the check %v", d.Id, d.Job, c)
		}
		if name := d.address.site; d.site != s.sites[name] || name != "" && !slices.Contains(s.atSite[name], d) || d.away() && d.job != nil && d.job.state() != Stopped {
			r.Fatalf("device %d with job %d does not follow site %q", d.Id, d.Job, name)
		}
		if d.job == nil && (d.Overdue || d.Withdrawn) {
			r.Fatalf("device %d has no job, and is overdue or withdrawn", d.Id)
		}
		if d.job != nil && d.job.device != d {
			r.Fatalf("device %d has job %d, which is not bound to it", d.Id, d.job.Id)
		}
	}
}

// checkFirst checks FirstJob.
func checkFirst(r interface{ Fatalf(string, ...any) }, s *State) {
	first := s.nextJob
	for _, j := range s.jobs {
		if !j.gone {
			first = min(first, j.Id)
		}
	}
	for id := range s.ended.byID {
		first = min(first, id)
	}
	if got := s.FirstJob(); got != first {
		r.Fatalf("the first job is %d, FirstJob returns %d", first, got)
	}
}

// checkOpen checks the jobs without documents and the unseen answers.
func checkOpen(r interface{ Fatalf(string, ...any) }, s *State) {
	open := 0
	for _, j := range s.jobs {
		if j.incoming() {
			open++
		}
		if j.incoming() != (!j.state().Ended() && j.Bytes == 0 && !j.isCheck()) || j.incoming() && (j.state() != Held || j.Reason != reasonIncoming || !j.Created) {
			r.Fatalf("job %d of %d bytes is %s %q, incoming: %v", j.Id, j.Bytes, j.state(), j.Reason, j.incoming())
		}
	}
	if open != len(s.incoming.list) {
		r.Fatalf("%d jobs wait for documents, %d are listed", open, len(s.incoming.list))
	}
	if len(s.unseen.byPrint) > len(s.unseen.byJob) {
		r.Fatalf("unseen answers: %d by fingerprint, %d by job", len(s.unseen.byPrint), len(s.unseen.byJob))
	}
}

// FuzzApply checks that no command breaks the state's invariants, and that its records load.
func FuzzApply(f *testing.F) {
	w := newWorldAt(f, firstVersion)
	saga(w)
	clericalSaga(w)
	waited := newWorldAt(f, firstVersion)
	waitSaga(waited)
	for _, e := range slices.Concat(w.log, waited.log) {
		f.Add(e.Data, uint8(0))
	}
	f.Fuzz(func(t *testing.T, data []byte, term uint8) {
		w := setUpAt(t, firstVersion, nil)
		if term&2 == 0 {
			w.raise(Version)
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}, InDoubt: "wait"}))
		}
		w.submit("p", 2, 2)
		w.submit("p", 1, 1)
		for range 2 {
			w.at++
			if _, err := w.Apply(Entry{Index: w.at, Term: w.epoch + uint64(term&1), Data: data}, w.store); err != nil {
				return
			}
			check(t, w.State)
		}
		w.drain()
		check(t, w.State)
		for _, d := range w.Drives() {
			w.Waits(d.Device)
		}
	})
}
