package queue

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// checkAlarms compares the alarms, the counts and what is mailed with a look at every job.
func checkAlarms(r interface{ Fatalf(string, ...any) }, s *State) {
	type group struct {
		printer string
		need    Need
	}
	jobs, all := map[group]int{}, map[Need]int{}
	stopped, doubtful, stuck := s.StoppedPrinters(), s.DoubtfulJobs(), s.StuckJobs()
	mailed := func(j *job, need Need) bool {
		switch {
		case need == NeedInDoubt:
			return slices.ContainsFunc(doubtful, func(x DoubtfulJob) bool { return x.Job == j.Id })
		case need == NeedStopped:
			return slices.ContainsFunc(stopped, func(x StoppedPrinter) bool { return slices.Contains(x.Serves, j.Printer) })
		case need == NeedBlocked && s.behindOwnHeld(j):
			return s.NeedsPerson(j.waitsFor().Id)
		}
		return jobs[group{j.Printer, need}] > maxStuckAtPrinter || slices.ContainsFunc(stuck, func(x StuckJob) bool {
			return x.Need == need && x.Cause != "" && x.Remedy != "" && (x.Job == j.Id || x.StandsFor > 0 && x.Printer == j.Printer)
		})
	}
	for _, j := range s.order {
		need := s.classify(j).need
		if !j.state().Ended() && (j.state() != Processing || need != "") && s.Waits(j.Id) == "" {
			r.Fatalf("job %d is %s, and does not say why", j.Id, j.state())
		}
		checkWait(r, s.Wait(j.Id))
		if need == "" || j.follows() {
			continue
		}
		jobs[group{j.Printer, need}]++
		all[need]++
		if !mailed(j, need) {
			r.Fatalf("job %d needs a person (%s), and nobody is told", j.Id, need)
		}
	}
	for name := range s.printers {
		for _, a := range s.Alarms(name) {
			if want := jobs[group{name, a.Need}]; a.Jobs != want || s.Need(a.Job) != a.Need || a.Why == "" {
				r.Fatalf("printer %s has the alarm %+v for %d jobs", name, a, want)
			}
			delete(jobs, group{name, a.Need})
		}
	}
	counts := s.PrinterCounts().Needs
	if len(jobs) > 0 || slices.ContainsFunc(Needs(), func(need Need) bool { return counts.Of(need) != all[need] }) {
		r.Fatalf("jobs without an alarm: %v; counted %v of %v", jobs, counts, all)
	}
}

// strand submits a job whose device 1 dies while the second page is sent.
func (w *world) strand(printer string) uint64 {
	id := w.submit(printer, 3, 1)
	w.sends(1, 2)
	w.deviceSays(1, Offline)
	return id
}

// pauseHalfway leaves device 1 reserved for a job of the alias a, which is paused.
func (w *world) pauseHalfway() uint64 {
	id := w.submit("a", 3, 1)
	doubt := w.breakAt(1, 2)
	w.must(pausing("a", true))
	w.must(resolveJob(id, 2, doubt))
	return id
}

func TestNeeds(t *testing.T) {
	after := func(cmds ...*queuepb.Command) func(*world) uint64 {
		return func(w *world) uint64 {
			for _, c := range cmds {
				w.must(c)
			}
			return w.submit("a", 1, 1)
		}
	}
	stranded := func(c *queuepb.Command) func(*world) uint64 {
		return func(w *world) uint64 { id := w.strand("p"); w.must(c); return id }
	}
	for _, c := range []struct {
		name string
		job  func(*world) uint64
		need Need
		says string
	}{
		{"behind a job that prints", func(w *world) uint64 { w.submit("p", 1, 1); return w.submit("p", 1, 1) }, "", "the job that is printing"},
		{"held by a user", func(w *world) uint64 { w.strand("p"); w.submit("p", 1, 1); w.must(holdJob(2)); return 2 }, "", "held by a user"},
		{"paused", after(pausing("a", true)), "", "printq printer resume a"},
		{"its base is paused", after(pausing("p", true)), "", "printq printer resume p"},
		{"paused halfway", (*world).pauseHalfway, "", "printq printer resume a"},
		{"a cancel at a device that works", func(w *world) uint64 { w.submit("p", 3, 1); w.sends(1, 2); w.must(cancelJob(1)); return 1 }, "", "stopping"},

		{"failed", func(w *world) uint64 { w.submit("p", 1, 1); w.done(1, 0, true, "language-unknown"); return 1 }, NeedFailed, "--kind"},
		{"its target was removed", func(w *world) uint64 {
			w.submit("p", 3, 1)
			w.sends(1, 2)
			w.must(moveJob(1, "q", false))
			w.must(withoutPrinter("q"))
			w.done(1, 2, true, "")
			return 1
		}, NeedFailed, "has been removed"},
		{"behind a document that failed", func(w *world) uint64 {
			_, _, last := w.lp(createJob("p"))
			w.done(1, 0, true, "document-damaged")
			return last
		}, NeedFailed, "an earlier document"},
		{"in doubt", func(w *world) uint64 { w.submit("p", 3, 1); w.breakAt(1, 2); return 1 }, NeedInDoubt, "printq job resolve 1"},
		{"restored", func(w *world) uint64 { w.submit("p", 3, 1); w.restore("c2"); return 1 }, NeedRestored, "restored"},
		{"at a restored printer", func(w *world) uint64 { w.restore("c2"); return w.submit("p", 1, 1) }, NeedStopped, "printq printer adopt p"},
		{"no device", after(setPrinter("p", &queuepb.PrinterSettings{})), NeedDevice, "printq printer edit p --device"},
		{"at a dead device", func(w *world) uint64 { return w.strand("a") }, NeedStopped, noAnswer},
		{"far behind a dead device", func(w *world) uint64 { w.strand("p"); w.submit("p", 1, 1); return w.submit("a", 1, 1) }, NeedStopped, noAnswer},
		{"at a dead device of a paused printer", stranded(pausing("p", true)), NeedStopped, noAnswer},
		{"left behind by a redirect", stranded(redirectTo("p", "q")), NeedStopped, noAnswer},
		{"a cancel at a dead device", stranded(cancelJob(1)), NeedStopping, "printq job cancel 1 --force"},
		{"a hold at a dead device", stranded(holdJob(1)), NeedStopping, "printq job hold 1 --force"},
		{"a move at a dead device", stranded(moveJob(1, "q", false)), NeedStopping, "printq job move 1 --to q --force"},
		{"behind a job in doubt", func(w *world) uint64 { w.submit("p", 3, 1); w.breakAt(1, 2); return w.submit("a", 1, 1) }, NeedBlocked, "waiting for job 1"},
		{"behind a paused alias", func(w *world) uint64 { w.pauseHalfway(); return w.submit("p", 1, 1) }, NeedBlocked, "run printq printer resume a, or let the others go first with printq job step-aside 1"},
		{"redirected to a paused printer", after(redirectTo("p", "q"), pausing("q", true)), NeedBlocked, "printq printer resume q"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := routed(t)
			w.raise(Version)
			id := c.job(w)
			for range 2 { // the second time as loaded
				if need := w.Need(id); need != c.need || w.NeedsPerson(id) != (c.need != "") {
					t.Errorf("job %d needs %q, want %q", id, need, c.need)
				}
				w.waitsSays(id, c.says)
				checkAlarms(t, w.State)
				w.drain()
			}
		})
	}
}

func TestPausedAliasStopsItsBase(t *testing.T) {
	w := routed(t)
	blocker := w.pauseHalfway()
	id := w.submit("p", 1, 1)
	if p, d := w.Printer("p"), w.Device(1); p.Reason != Reserved || d.WaitsFor != blocker || w.job(id).WaitsFor != blocker {
		t.Errorf("the printer says %q, its device waits for %d, and its job for %d", p.Reason, d.WaitsFor, w.job(id).WaitsFor)
	}
	w.must(pausing("a", false))
	if p := w.Printer("p"); p.Reason != "" || w.Alarms("p") != nil {
		t.Errorf("after the resume it says %q, with the alarms %v", p.Reason, w.Alarms("p"))
	}
}

func TestOneDeadDeviceOfAPool(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 2)
	stuck, _, next := w.strand("p"), w.submit("p", 1, 1), w.submit("p", 1, 1)
	if w.Need(stuck) != NeedStopped || w.NeedsPerson(next) {
		t.Errorf("the job at the dead device needs %q, and the one in the queue %q", w.Need(stuck), w.Need(next))
	}
	if list := w.StoppedPrinters(); len(list) != 1 || list[0].Stuck != stuck || list[0].Reason != Offline || w.PrinterCounts().StoppedWithJobs != 1 {
		t.Errorf("stopped: %+v, counted: %+v", list, w.PrinterCounts())
	}
}

func TestStuckJobsAreTheOldest(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
	const jobs = 200
	for range jobs {
		w.submit("p", 1, 1)
		w.done(1, 0, true, "document-damaged")
	}
	var left []uint64
	for n, i := range rand.New(rand.NewPCG(1, 2)).Perm(jobs) {
		if n < jobs/2 {
			w.must(cancelJob(uint64(i + 1)))
		} else {
			left = append(left, uint64(i+1))
		}
	}
	slices.Sort(left)
	var named []uint64
	for _, j := range w.StuckJobs() {
		named = append(named, j.Job)
	}
	if a := w.Alarms("p"); !slices.Equal(named, left[:maxStuckAtPrinter]) || len(a) != 1 || a[0].Jobs != len(left) || a[0].Job != left[0] {
		t.Errorf("of %v, it names %v, with the alarms %+v", left, named, a)
	}
}

// The line of a job's end has its doubt, so that a webhook can say that a page may be missing.
func TestLastLineHasTheDoubt(t *testing.T) {
	for version, want := range map[uint32]bool{outageVersion - 1: false, outageVersion: true} {
		w := newWorldAt(t, version)
		w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "skip"}, 1)
		id := w.submit("p", 4, 1)
		w.breakAt(1, 2)
		w.finish(1)
		w.is(id, Completed, reasonWarnings)
		if last := w.lines[len(w.lines)-1]; !strings.Contains(last, `"state":"completed"`) || strings.Contains(last, `"doubt":{"copy":1,"from":2,`) != want {
			t.Errorf("version %d: %s", version, last)
		}
	}
}
