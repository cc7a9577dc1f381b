package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"printq/queue/queuepb"
)

func holding(name string, d time.Duration, devices ...string) *queuepb.Command {
	return setPrinter(name, &queuepb.PrinterSettings{Devices: devices, HoldForRelease: int64(d)})
}

func releaseAt(who string, id uint64, printer string) *queuepb.Command {
	c := by(who, releaseJob(id))
	c.GetRelease().At = printer
	return c
}

// releasing returns a world with the trays p, which holds jobs for an hour, and q, and the queue all, which only holds them.
func releasing(t *testing.T) *world { return releasingAt(t, Version) }

func releasingAt(t *testing.T, version uint32) *world {
	w := traysAt(t, version)
	w.must(holding("p", time.Hour, "tray:/p"))
	w.must(holding("all", time.Hour))
	return w
}

func (w *world) annSends(printer string) uint64 {
	w.Helper()
	return w.send(by("ann", submit(printer, 3, 1)))
}

func (w *world) refusesWith(code string, c *queuepb.Command) {
	w.Helper()
	if _, err := w.ask(c); err == nil || refusalOf(err).Code != code {
		w.Errorf("%v: got %v, want %s", c, err, code)
	}
}

// waitsForOwner checks that a job is held for release, and that no device has any job, also after a restart.
func (w *world) waitsForOwner(id uint64) {
	w.Helper()
	w.drain()
	w.is(id, Held, HeldForRelease)
	w.prints(0, 0)
	if failure := FailureOf(w.job(id)); failure != "" {
		w.Errorf("job %d counts as failed: %s", id, failure)
	}
}

func TestEveryWayInHoldsForRelease(t *testing.T) {
	for name, arrive := range map[string]func(*world) uint64{
		"submit":          func(w *world) uint64 { return w.annSends("p") },
		"without devices": func(w *world) uint64 { return w.annSends("all") },
		"alias":           func(w *world) uint64 { w.must(aliasOf("a", "p")); return w.annSends("a") },
		"redirect to it":  func(w *world) uint64 { w.must(redirectTo("q", "p")); return w.annSends("q") },
		"redirect away":   func(w *world) uint64 { w.must(redirectTo("p", "q")); return w.annSends("p") },
		"no owner":        func(w *world) uint64 { return w.submit("p", 1, 1) },
		"no owner, moved": func(w *world) uint64 {
			w.must(pausing("q", true))
			id := w.submit("q", 1, 1)
			w.must(moveJob(id, "p", false))
			return id
		},
		"submit on hold": func(w *world) uint64 {
			c := by("ann", submit("p", 1, 1))
			c.GetSubmit().Hold = true
			return w.send(c)
		},
		"create, and the setting goes": func(w *world) uint64 {
			id := w.must(by("ann", createJob("p")))
			w.must(holding("p", 0, "tray:/p"))
			w.attach(id, "x")
			return id
		},
		"further document, after the first has printed elsewhere": func(w *world) uint64 {
			id := w.must(by("ann", createJob("p")))
			w.attachCommand(more(attachTo(id, "x"), 1, false), "x")
			w.must(releaseAt("ann", id, "q"))
			w.done(2, 2, false, "")
			w.attachCommand(more(attachTo(id, "y"), 2, true), "y")
			return id + 1
		},
		"reprint of what has printed elsewhere": func(w *world) uint64 {
			id := w.annSends("p")
			w.must(releaseAt("ann", id, "q"))
			w.done(2, 3, false, "")
			return w.must(reprintJob(id, 0))
		},
		"move while it prints": func(w *world) uint64 {
			id := w.annSends("q")
			w.must(moveJob(id, "p", false))
			w.done(2, 1, true, "")
			return id
		},
		"hold after the release": func(w *world) uint64 {
			id := w.annSends("p")
			w.must(releaseAt("ann", id, "q"))
			w.must(holdJob(id))
			w.done(2, 1, true, "")
			return id
		},
		"redirect after the release": func(w *world) uint64 {
			id := w.annSends("p")
			w.must(pausing("p", true))
			w.must(releaseAt("ann", id, "p"))
			w.drain()
			w.must(redirectTo("p", "q"))
			w.must(pausing("p", false))
			return id
		},
		"move after the release": func(w *world) uint64 {
			id := w.annSends("p")
			w.must(pausing("p", true))
			w.must(releaseAt("ann", id, "p"))
			w.must(moveJob(id, "q", false))
			return id
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := releasing(t)
			id := arrive(w)
			w.waitsForOwner(id)
			if w.dueAt(w.now.Add(time.Hour-1), 10) != nil {
				t.Error("it is due too early")
			}
			w.now = w.now.Add(time.Hour)
			w.expire(t)
			w.is(id, Canceled, ReleaseExpired)
			w.now = w.now.Add(DefaultKeep)
			if w.expire(t); !w.job(id).DocumentGone {
				t.Error("its document is kept")
			}
		})
	}
}

func TestNothingElseLetsAJobOut(t *testing.T) {
	w := releasing(t)
	holdNew := func(on bool) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_HoldNew{HoldNew: &queuepb.HoldNew{Printer: "p", Hold: on}}}
	}
	w.must(holdNew(true))
	id := w.annSends("p")
	deadline := Expires(w.job(id))
	w.refusesWith("held-for-release", by("ann", releaseJob(id)))
	w.refusesWith("held-for-release", &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Hold: new(false)}}})
	w.refusesWith("not-resolvable", resolveJob(id, 0, 0))
	for _, c := range []*queuepb.Command{
		holdNew(false), holdJob(id), redirectTo("p", "q"), holding("p", 0, "tray:/p"), moveJob(id, "q", false), moveJob(id, "all", true),
	} {
		w.now = w.now.Add(time.Minute)
		w.must(c)
		w.waitsForOwner(id)
	}
	if got := Expires(w.job(id)); !got.Equal(deadline) || !got.Equal(dawn.Add(time.Hour)) {
		t.Errorf("it expires at %v, and at first at %v", got, deadline)
	}
}

// After a restore nobody stands at the printer any more, so a job that was released waits for its owner again.
func TestRestoreKeepsJobsForOwners(t *testing.T) {
	w := releasing(t)
	begun, released, waiting := w.annSends("p"), w.annSends("p"), w.annSends("p")
	w.must(releaseAt("ann", begun, "p"))
	w.printed(1, 1)
	w.must(releaseAt("ann", released, "p"))
	w.restore("c2")
	for _, id := range []uint64{released, waiting} {
		if w.job(id).Restored.WasHeld {
			t.Errorf("printq job release --restored would leave job %d out", id)
		}
		w.refusesWith("not-held-for-release", releaseAt("ann", id, "p"))
		w.must(releaseJob(id))
		w.waitsForOwner(id)
	}
	w.must(releaseJob(begun))
	w.is(begun, Pending, "") // it has reserved the device
}

func TestReleaseAt(t *testing.T) {
	w := releasing(t)
	w.must(setPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://labels"}}))
	w.answers(3, &queuepb.Resume{Class: uint32(Blind), Formats: []string{"application/vnd.zebra-zpl"}})
	w.must(aliasOf("closed", "q"))
	w.must(&queuepb.Command{Body: &queuepb.Command_SetAccepting{SetAccepting: &queuepb.SetAccepting{Printer: "closed"}}})
	id := w.annSends("all")
	w.waitsSays(id, "until 2026-01-02T04:04:05Z")
	for code, c := range map[string]*queuepb.Command{
		"no-printer": releaseAt("ann", id, "none"), "release-no-device": releaseAt("ann", id, "all"), "release-format": releaseAt("ann", id, "labels"),
		"not-accepting": releaseAt("ann", id, "closed"), "release-not-owner": releaseAt("olaf", id, "q"),
	} {
		w.refusesWith(code, c)
		if w.waitsForOwner(id); w.job(id).Printer != "all" {
			t.Errorf("%s has moved the job", code)
		}
	}
	w.must(releaseAt("ann", id, "q"))
	w.printed(2, 1)
	w.must(releaseAt("ann", id, "q")) // pressed twice
	w.refusesWith("not-held-for-release", releaseAt("ann", id, "p"))
	w.prints(0, id)
	w.done(2, 1, false, "document-format-error")
	w.refusesWith("not-held-for-release", releaseAt("ann", id, "q")) // a late repeat would print the first page again

	other := w.annSends("p")
	w.must(releaseAt("olaf", other, "p")) // the caller has checked that he operates p
	w.prints(other)
	ordinary := w.annSends("q")
	w.refusesWith("not-held-for-release", releaseAt("ann", ordinary, "p"))
}

// A release that is repeated under its key does not undo that the job was taken back.
func TestReleaseAtOnce(t *testing.T) {
	w := releasing(t)
	w.must(pausing("p", true))
	id := w.annSends("p")
	keyed := func(printer string) *queuepb.Command {
		c := releaseAt("ann", id, printer)
		c.Key = "k"
		return c
	}
	w.must(keyed("p"))
	w.must(holdJob(id))
	w.must(keyed("p"))
	w.refusesWith("action-key-reused", keyed("q"))
	w.waitsForOwner(id)
}

func TestJobsWithoutAnOwner(t *testing.T) {
	old := releasingAt(t, defaultsVersion-1)
	old.prints(old.submit("p", 1, 1))

	w := releasing(t)
	id := w.submit("p", 1, 1)
	w.waitsForOwner(id)
	w.waitsSays(id, "waiting for an operator until 2026-01-02T04:04:05Z: run printq job release 1 --at p")
	if got := w.Wait(id).Summary; got != "waiting for an operator" {
		t.Errorf("the summary is %q", got)
	}
	w.refusesWith("held-for-release", releaseJob(id))
	w.refusesWith("release-not-owner", releaseAt("olaf", id, "q"))
	w.refusesWith("needs-owner", createJob("all"))
	w.refusesWith("needs-owner", moveJob(id, "all", false))
	w.must(releaseAt("olaf", id, "p"))
	w.prints(id)
	if c := w.PrinterCounts(); c.Stopped != 0 {
		t.Errorf("a queue that only holds jobs counts as stopped: %+v", c)
	}
}

func TestReleaseAndTime(t *testing.T) {
	w := releasing(t)
	w.must(pausing("p", true))
	short := by("ann", submit("p", 1, 1))
	short.GetSubmit().Ttl = int64(time.Minute)
	hurried, id := w.send(short), w.annSends("p")
	if got := Expires(w.job(hurried)); !got.Equal(dawn.Add(time.Minute)) || !w.OldestWaiting().IsZero() {
		t.Errorf("it expires at %v, and the oldest job waits since %v", got, w.OldestWaiting())
	}
	w.now = w.now.Add(59 * time.Minute)
	w.expire(t)
	w.is(hurried, Aborted, reasonTTL)
	w.must(releaseAt("ann", id, "p"))
	w.drain()
	if got := w.OldestWaiting(); !got.Equal(w.now) {
		t.Errorf("it waits for the printer since %v, and was released at %v", got, w.now)
	}
	if due := w.dueAt(w.now.Add(30*time.Minute), 10); len(due.GetTtl()) > 0 {
		t.Errorf("a job that was released in time is due: %v", due)
	}
	w.refusesWith("hold-for-release", holding("all", MaxHoldForRelease+1))
	w.refusesWith("hold-for-release", holding("all", -1))
}

func TestReleaseNeedsItsVersion(t *testing.T) {
	for _, c := range []*queuepb.Command{holding("p", time.Hour), releaseAt("ann", 1, "p")} {
		if got := VersionOf(c); got != peopleVersion {
			t.Errorf("%v needs version %d", c, got)
		}
	}
}

// A released job that is held waits for its owner again, also if the hold meets a doubt.
func TestHoldInDoubtWaitsForOwner(t *testing.T) {
	lose := func(w *world) { w.takeOver(1, &queuepb.Mark{Closed: true}, "e2") }
	for name, interrupt := range map[string]func(*world){
		"hold, then doubt": func(w *world) { w.must(holdJob(1)); lose(w) },
		"doubt, then hold": func(w *world) { lose(w); w.must(holdJob(1)) },
		"by force":         func(w *world) { w.must(forced(holdJob(1))); lose(w) },
	} {
		t.Run(name, func(t *testing.T) {
			w := releasing(t)
			id := w.annSends("p")
			w.must(releaseAt("ann", id, "p"))
			w.printed(1, 2)
			interrupt(w)
			w.refusesWith("job-in-doubt", releaseAt("ann", id, "p"))
			w.must(resolveJob(id, 2, 0))
			w.waitsForOwner(id)
			w.must(releaseAt("ann", id, "p"))
			if k := w.Drive(1).Work; k == nil || k.Start != 2 {
				t.Errorf("the device prints %+v, want the third page", k)
			}
		})
	}
}

func TestGoldenV6Release(t *testing.T) {
	w := releasingAt(t, peopleVersion)
	id := w.annSends("all")
	w.annSends("p")
	w.must(releaseAt("ann", id, "q"))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.now = w.now.Add(time.Hour)
	w.expire(t)
	golden(t, w, "testdata/golden-v6-release.ndjson", []string{"move", "release", "expire", "checkpoint"})
}

// TestRandomRelease checks among random entries that a job which waits for its owner goes on only by a release at a printer.
func TestRandomRelease(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		a, b := newWorldAt(t, firstVersion), newWorldAt(t, firstVersion)
		g := &gibberish{rnd: rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "seed"), 0)), w: a}
		name := func() string { return fmt.Sprint("p", g.n(2)) }
		a.raise(Version)
		waiting := map[uint64]bool{}
		for range 200 {
			switch p := name(); g.n(12) {
			case 0:
				a.entry(holding(p, MaxHoldForRelease>>g.n(8), "tray:/"+p))
			case 1, 2:
				a.packed([]byte("x"), by("ann", submit(p, 2, 1)))
			case 3:
				id := a.LastJob() - uint64(g.n(2))
				a.entry(releaseAt("ann", id, p))
				delete(waiting, id)
			case 4:
				a.entry(redirectTo(p, []string{name(), ""}[g.n(1)]))
			default:
				g.entry()
			}
			for j := range a.LiveJobs(0) {
				if waiting[j.Id] = waiting[j.Id] || j.ReleaseBy != 0; waiting[j.Id] && (JobState(j.State) != Held || j.ReleaseBy == 0) {
					r.Fatalf("job %d has got out: %v", j.Id, j)
				}
			}
			for _, e := range a.log[len(b.log):] {
				b.replay(e)
			}
			if g.n(10) == 0 {
				b.drain()
			}
			check(r, a.State)
		}
		if !slices.Equal(a.lines, b.lines) {
			r.Fatalf("lines differ")
		}
	})
}

// IANA spells PCL as application/vnd.hp-PCL, and so do printers. Members of earlier versions refuse such a release.
func TestFormatsInCapitals(t *testing.T) {
	for version, want := range map[uint32]bool{clientVersion - 1: false, clientVersion: true} {
		w := releasingAt(t, version)
		id := w.annSends("all")
		format := w.job(id).Format
		w.must(setPrinter("laser", &queuepb.PrinterSettings{Devices: []string{"ipp://laser"}}))
		w.answers(3, &queuepb.Resume{Class: uint32(WholeJob), Formats: []string{strings.ToUpper(format)}})
		if formats, takes := w.Takes("laser", format); !takes {
			t.Errorf("version %d: a printer that lists %v does not take %s", version, formats, format)
		}
		if _, err := w.ask(releaseAt("ann", id, "laser")); (err == nil) != want {
			t.Errorf("version %d: the release gives %v", version, err)
		}
	}
}
