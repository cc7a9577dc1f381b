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

// addDocument sends a document of two pages for a created job, and returns the job that prints it.
func (w *world) addDocument(first uint64, last bool) uint64 {
	w.Helper()
	body := fmt.Sprint(w.at)
	if _, out := w.attachCommand(more(attachTo(first, body), 0, last), body); out.Err != nil {
		w.Fatal(out.Err)
	}
	w.drain()
	return slices.Max(append(w.job(first).Parts, first))
}

// lp sends a whole job of three documents.
func (w *world) lp(create *queuepb.Command) (a, b, c uint64) {
	w.Helper()
	a = w.must(by("ann", create))
	w.addDocument(a, false)
	return a, w.addDocument(a, false), w.addDocument(a, true)
}

// begun returns a job that is still open, and whose only document prints.
func (w *world) begun(printer string) uint64 {
	w.Helper()
	return w.addDocument(w.must(by("ann", createJob(printer))), false)
}

// output lets a device print until it is idle, with a restart after each job, and checks what came out.
func (w *world) output(device uint64, want ...uint64) {
	w.Helper()
	var got []uint64
	for w.Drive(device).Work != nil {
		got = append(got, w.Drive(device).Work.Job)
		w.printsOne(device)
	}
	if !slices.Equal(got, want) {
		w.Fatalf("device %d printed %v, want %v", device, got, want)
	}
}

func (w *world) printsOne(device uint64) {
	w.Helper()
	k := w.Drive(device).Work
	w.done(device, uint32(k.Units*k.Copies), false, "")
	w.drain()
	check(w, w.State)
}

func (w *world) allAre(state JobState, reason string, ids ...uint64) {
	w.Helper()
	for _, id := range ids {
		w.is(id, state, reason)
	}
}

func (w *world) says(id uint64, words string) {
	w.Helper()
	if got := w.Waits(id); !strings.Contains(got, words) {
		w.Errorf("job %d says %q, want %q", id, got, words)
	}
}

// losesTrack puts the job at a tray in doubt.
func (w *world) losesTrack(device uint64) {
	w.Helper()
	d := w.Drive(device)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
		Device: device, Token: d.Token.message(), Attempt: d.Work.Attempt, Stopped: true, Unclear: true, Failure: "lost",
	}}}))
	w.is(d.Work.Job, Held, reasonInDoubt)
}

// twoTrays returns a world whose printer p has the devices 1 and 2.
func twoTrays(t *testing.T, pool string) *world {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a", "tray:/b"}, Pool: pool}))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e1")
	return w
}

func (w *world) deviceSays(device uint64, reason string) {
	w.Helper()
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: device, Token: w.Drive(device).Token.message(), Reason: reason}}}))
}

func cancelOnly(id uint64) *queuepb.Command {
	c := cancelJob(id)
	c.GetCancel().Only = true
	return c
}

func withPriority(id uint64, priority uint32) *queuepb.Command {
	return setJob(id, func(m *queuepb.SetJob) { m.Priority = &priority })
}

func TestActionsReachEveryDocument(t *testing.T) {
	for name, test := range map[string]func(w *world, named, x uint64, all []uint64){
		"hold and release": func(w *world, named, x uint64, all []uint64) {
			w.must(holdJob(named))
			w.must(resumeP())
			w.output(1, x)
			w.allAre(Held, reasonHold, all...)
			w.must(releaseJob(named))
			w.output(1, all...)
		},
		"hold and release as a change": func(w *world, named, x uint64, all []uint64) {
			w.must(setHold(true)(named))
			w.must(resumeP())
			w.output(1, x)
			w.must(setHold(false)(named))
			w.output(1, all...)
		},
		"cancel": func(w *world, named, x uint64, all []uint64) {
			w.must(cancelJob(named))
			w.allAre(Canceled, reasonCanceled, all...)
			for _, id := range all {
				w.must(cancelJob(id))
			}
			w.refusesWith("job-ended", holdJob(named))
		},
		"cancel one": func(w *world, named, x uint64, all []uint64) {
			w.must(cancelOnly(named))
			w.must(resumeP())
			w.output(1, slices.DeleteFunc(append([]uint64{x}, all...), func(id uint64) bool { return id == named })...)
		},
		"move": func(w *world, named, x uint64, all []uint64) {
			w.must(moveJob(named, "q", false))
			w.refusesWith("job-at-printer", moveJob(named, "q", false))
			w.output(2, all...)
		},
		"priority": func(w *world, named, x uint64, all []uint64) {
			w.must(withPriority(named, 90))
			w.must(resumeP())
			w.output(1, append(all, x)...)
		},
		"order": func(w *world, named, x uint64, all []uint64) {
			w.must(reorder(named, 0))
			w.must(cancelOnly(all[0]))
			w.must(resumeP())
			w.output(1, all[1], all[2], x)
		},
		"another job after it": func(w *world, named, x uint64, all []uint64) {
			w.must(reorder(x, named))
			w.must(resumeP())
			w.output(1, append(all, x)...)
		},
		"copies and name": func(w *world, named, x uint64, all []uint64) {
			w.must(setJob(named, func(m *queuepb.SetJob) { m.Copies, m.Name = new(uint32(2)), new("new") }))
			for _, id := range all {
				if j := w.job(id); j.Copies != 2 || (j.Name == "new") != (id == named) {
					w.Errorf("job %d has %d copies and the name %q", id, j.Copies, j.Name)
				}
			}
		},
	} {
		for i := range 3 {
			t.Run(fmt.Sprint(name, " by document ", i+1), func(t *testing.T) {
				w := trays(t)
				w.must(pauseP())
				x := w.submit("p", 1, 1)
				a, b, c := w.lp(createJob("p"))
				test(w, []uint64{a, b, c}[i], x, []uint64{a, b, c})
			})
		}
	}
}

func TestJobCreatedOnHoldIsReleasedAsOne(t *testing.T) {
	w, create := trays(t), createJob("p")
	create.GetCreateJob().Hold = true
	a, b, c := w.lp(create)
	w.allAre(Held, reasonHold, a, b, c)
	w.must(releaseJob(a))
	w.output(1, a, b, c)
}

func TestEndedDocumentStandsForItsJob(t *testing.T) {
	w := trays(t)
	a, b, c := w.lp(createJob("p"))
	w.must(pauseP())
	w.printsOne(1)
	w.must(withKey("k", holdJob(a)))
	w.allAre(Held, reasonHold, b, c)
	w.must(releaseJob(a))
	w.repeats(withKey("k", holdJob(a)))
	w.allAre(Pending, "", b, c)
	w.must(cancelJob(a))
	w.allAre(Canceled, reasonCanceled, b, c)
	w.is(a, Completed, reasonCompleted)
}

func TestDocumentsOutliveTheFirstRecord(t *testing.T) {
	w := trays(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/p"}, Retention: 1}))
	a, b, c := w.lp(createJob("p"))
	w.must(pauseP())
	w.printsOne(1)
	w.now = w.now.Add(time.Second)
	w.expire(t)
	w.drain()
	w.refusesWith("no-job", moveJob(a, "q", false))
	w.must(moveJob(c, "q", false))
	w.output(2, b, c)
}

func TestRefusedActionChangesNoDocument(t *testing.T) {
	w := trays(t)
	a, b, c := w.lp(createJob("p"))
	w.printed(1, 1)
	w.refusesWith("job-printing", withPriority(c, 90))
	w.refusesWith("not-waiting", reorder(c, 0))
	w.must(holdJob(b))
	w.refusesWith("job-stopping", releaseJob(c))
	w.refusesWith("job-stopping", moveJob(c, "q", false))
	w.losesTrack(1)
	w.refusesWith("job-in-doubt", releaseJob(c))
	w.allAre(Held, reasonHold, b, c)
	if j := w.job(c); j.Printer != "p" || j.Priority != DefaultPriority {
		t.Errorf("the last document has changed: %v", j)
	}
	w.must(resolveJob(a, 1, 0)) // which ends the hold, as for one document
	w.output(1, a, b, c)
}

func TestForceReachesEveryDocument(t *testing.T) {
	for name, force := range map[string]func(w *world, a, b, c uint64){
		"cancel": func(w *world, a, b, c uint64) {
			w.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: c, Force: true}}})
			w.allAre(Canceled, reasonCanceled, a, b, c)
		},
		"move": func(w *world, a, b, c uint64) {
			w.must(moveJob(c, "q", true))
			w.output(2, a, b, c)
		},
		"hold": func(w *world, a, b, c uint64) {
			w.must(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: c, Force: true}}})
			w.is(a, Held, reasonInDoubt)
			w.allAre(Held, reasonHold, b, c)
			if at := w.job(c).Printer; at != "p" {
				w.Errorf("the first document stays at p, and the last is at %s", at)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			a, b, c := w.lp(createJob("p"))
			w.printed(1, 1)
			w.must(moveJob(a, "q", false)) // the device never answers
			w.prints(a, 0)
			force(w, a, b, c)
		})
	}
}

func TestHeldDocumentNamesTheDoubtAhead(t *testing.T) {
	w := trays(t)
	a, b, _ := w.lp(createJob("p"))
	w.must(forced(holdJob(a)))
	w.says(b, fmt.Sprintf("waiting for job %d, an earlier document", a))
}

func TestDocumentsWaitBehindADoubt(t *testing.T) {
	w := twoTrays(t, "")
	a := w.begun("p")
	w.losesTrack(1)
	b := w.addDocument(a, true)
	w.is(b, Pending, "")
	w.says(b, fmt.Sprintf("waiting for job %d, an earlier document of the same job, which is held (in-doubt)", a))
	w.prints(0, 0)
	w.must(resolveJob(a, 1, 0))
	w.output(1, a, b)
}

func TestDocumentsWaitBehindAFailure(t *testing.T) {
	for name, then := range map[string]func(w *world, a, b, c uint64){
		"tried again by its id":       func(w *world, a, b, c uint64) { w.must(releaseJob(b)); w.output(1, b, c) },
		"tried again by the job's id": func(w *world, a, b, c uint64) { w.must(releaseJob(a)); w.output(1, b, c) },
		"not by a later one's id":     func(w *world, a, b, c uint64) { w.must(releaseJob(c)); w.output(1) },
		"left out":                    func(w *world, a, b, c uint64) { w.must(cancelOnly(b)); w.output(1, c) },
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			a, b, c := w.lp(createJob("p"))
			w.printsOne(1)
			w.done(1, 0, true, "document-damaged")
			w.output(1, w.submit("p", 1, 1))
			then(w, a, b, c)
		})
	}
}

func TestNothingComesBetweenDocuments(t *testing.T) {
	w := trays(t)
	a := w.begun("p")
	x := w.submit("p", 1, 1)
	b := w.addDocument(a, false)
	urgent := w.submit("p", 1, 1)
	w.must(withPriority(urgent, 100))
	w.output(1, a, b)
	w.says(urgent, fmt.Sprintf("waiting for the next document of job %d", a))
	w.now = w.now.Add(PartWait - 1)
	if due := w.dueAt(w.now, 10); due != nil {
		t.Errorf("due before its time: %v", due)
	}
	w.output(1, w.addDocument(a, true), urgent, x)
}

func TestDeviceStopsWaitingForADocument(t *testing.T) {
	for name, end := range map[string]func(*world, uint64){
		"in time":   func(w *world, _ uint64) { w.now = w.now.Add(PartWait); w.expire(t) },
		"on close":  func(w *world, a uint64) { w.must(closeJob(a)) },
		"on cancel": func(w *world, a uint64) { w.must(cancelJob(a)) },
		"on hold":   func(w *world, a uint64) { w.must(holdJob(a)) },
		"on move":   func(w *world, a uint64) { w.must(moveJob(a, "q", false)) },
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			a, x := w.begun("p"), w.submit("p", 1, 1)
			w.output(1, a)
			end(w, a)
			w.output(1, x)
		})
	}
}

func TestLateDocumentFollowsActions(t *testing.T) {
	for name, test := range map[string]func(w *world, a uint64){
		"hold": func(w *world, a uint64) {
			w.must(withKey("k", holdJob(a)))
			w.drain()
			w.is(w.addDocument(a, true), Held, reasonHold)
		},
		"hold and release": func(w *world, a uint64) {
			w.must(holdJob(a))
			w.must(releaseJob(a))
			w.is(w.addDocument(a, true), Pending, "")
		},
		"cancel": func(w *world, a uint64) {
			w.must(cancelJob(a))
			if _, out := w.attach(a, "b"); out.Err == nil {
				w.Errorf("a canceled job took a document")
			}
		},
		"move and priority": func(w *world, a uint64) {
			w.must(withPriority(a, 90))
			w.must(moveJob(a, "q", false))
			if j := w.job(w.addDocument(a, true)); j.Printer != "q" || j.Priority != 90 {
				w.Errorf("it is at %s with priority %d", j.Printer, j.Priority)
			}
		},
		"a change that no document could take": func(w *world, a uint64) {
			w.refusesWith("priority", withPriority(a, 101))
			w.refusesWith("no-printer", moveJob(a, "r", false))
		},
		"new jobs are held": func(w *world, a uint64) {
			w.must(holdNew("p", true))
			w.is(w.addDocument(a, true), Pending, "")
		},
	} {
		for _, printed := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", printed ", printed), func(t *testing.T) {
				w := trays(t)
				w.must(pauseP())
				a := w.begun("p")
				if printed {
					w.must(resumeP())
					w.output(1, a)
					w.must(pauseP())
				}
				test(w, a)
			})
		}
	}
}

func TestDocumentLeavesABlockedDevice(t *testing.T) {
	w := twoTrays(t, "ordered")
	w.must(aliasOf("x", "p"))
	a, b, _ := w.lp(createJob("p"))
	w.must(holdJob(a))
	w.done(1, w.job(a).Units*w.job(a).Copies, true, "")
	other := w.submit("x", 3, 1)
	w.done(1, 1, true, "document-damaged")
	w.must(pausing("x", true))
	w.must(resolveJob(other, 1, 0))
	w.must(releaseJob(b))
	w.prints(0, b)
}

func TestDocumentsComeOutOfOneDevice(t *testing.T) {
	for _, pool := range []string{"balanced", "ordered", "standby"} {
		t.Run(pool, func(t *testing.T) {
			w := twoTrays(t, pool)
			a, b, c := w.lp(createJob("p"))
			w.prints(a, 0)
			w.says(c, fmt.Sprintf("waiting for job %d, an earlier document", a))
			w.printsOne(1)
			w.prints(b, 0)
			w.must(pauseP())
			w.printsOne(1)
			w.must(resumeP())
			w.prints(c, 0)
		})
	}
}

func TestLateDocumentWaitsForItsDevice(t *testing.T) {
	for name, then := range map[string]func(w *world, x, b uint64){
		"that works":        func(w *world, x, b uint64) { w.output(1, x, b) },
		"unless it is down": func(w *world, x, b uint64) { w.deviceSays(1, "media-empty"); w.output(2, b) },
	} {
		t.Run(name, func(t *testing.T) {
			w := twoTrays(t, "ordered")
			a := w.begun("p")
			w.now = w.now.Add(PartWait)
			w.output(1, a)
			x := w.submit("p", 2, 1)
			w.printed(1, 1)
			b := w.addDocument(a, true)
			w.says(b, "waiting for device tray:/a")
			w.output(2, w.submit("p", 1, 1))
			then(w, x, b)
		})
	}
}

func TestStandbyFinishesItsJob(t *testing.T) {
	w := twoTrays(t, "standby")
	x := w.submit("p", 2, 1)
	w.printed(1, 1)
	a, b, c := w.lp(createJob("p"))
	w.deviceSays(1, "media-empty")
	w.prints(x, a)
	w.deviceSays(1, "")
	w.output(1, x)
	w.output(2, a, b, c)
}

func TestDocumentsExpireAsOne(t *testing.T) {
	for name, test := range map[string]func(w *world, a, b uint64){
		"none has begun": func(w *world, a, b uint64) {
			w.now = w.now.Add(time.Second)
			w.expire(t)
			w.allAre(Aborted, reasonTTL, a, b)
			if _, out := w.attach(a, "c"); out.Err == nil {
				w.Errorf("an expired job took a document")
			}
		},
		"the first was left out": func(w *world, a, b uint64) {
			w.must(cancelOnly(a))
			w.now = w.now.Add(time.Second)
			w.expire(t)
			w.is(b, Aborted, reasonTTL)
		},
		"the first is out": func(w *world, a, b uint64) {
			w.must(resumeP())
			w.must(pauseP())
			w.printsOne(1)
			if due := w.dueAt(w.now.Add(time.Minute), 10); due != nil {
				w.Errorf("due: %v", due)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/p"}, Ttl: int64(3 * time.Second)}))
			w.must(pauseP())
			a := w.begun("p")
			w.now = w.now.Add(2 * time.Second)
			test(w, a, w.addDocument(a, false))
		})
	}
}

func TestDocumentsAreReleasedAtThePrinterAsOne(t *testing.T) {
	w := releasing(t)
	a := w.begun("all")
	b := w.addDocument(a, false)
	w.refusesWith("held-for-release", releaseJob(a))
	w.refusesWith("release-not-owner", releaseAt("bob", a, "q"))
	w.must(releaseAt("ann", b, "q"))
	w.must(releaseAt("ann", a, "q"))
	w.output(2, a, b)
	w.output(2, w.submit("q", 1, 1))
	late := w.addDocument(a, true)
	w.waitsForOwner(late)
	w.must(releaseAt("ann", a, "p"))
	w.output(1, late)
}

func TestReleaseNeedsAPrinterForEveryDocument(t *testing.T) {
	w := releasing(t)
	w.entry(w.tag(claim(2)))
	answer := resume(2, w.Drive(2).Token, &queuepb.Mark{Closed: true}, "e1")
	answer.GetResume().Formats = []string{"text/plain"}
	w.entry(w.tag(answer))
	a := w.begun("all")
	pdf := attachTo(a, "b")
	pdf.GetAttachDocument().Format = "application/pdf"
	w.attachCommand(pdf, "b")
	w.refusesWith("release-format", releaseAt("ann", a, "q"))
	w.waitsForOwner(a)
	w.now = w.now.Add(time.Hour)
	w.expire(t)
	w.allAre(Canceled, ReleaseExpired, a, a+1)
}

// A later document that was not printed says nothing about an earlier one.
func TestRestoredDocumentsAreReleasedOneByOne(t *testing.T) {
	w := trays(t)
	a, b, c := w.lp(createJob("p"))
	w.printed(1, 1)
	w.restore("c2")
	w.must(releaseJob(b))
	w.must(releaseJob(b))
	w.allAre(Held, Restored, a, c)
	w.is(b, Pending, "")
	w.must(cancelJob(b))
	w.allAre(Canceled, reasonCanceled, a, b, c)
}

func TestDocumentsFromAnOlderVersionStayApart(t *testing.T) {
	w := setUpAt(t, peopleVersion, nil)
	w.must(pauseP())
	a := w.begun("p")
	w.raise(Version)
	b := w.addDocument(a, true)
	w.must(cancelJob(a))
	w.is(b, Pending, "")
}

func TestGoldenV7Parts(t *testing.T) {
	w := traysAt(t, outageVersion)
	a := w.begun("p")
	w.output(1, a)
	w.must(holdJob(a))
	w.addDocument(a, false)
	w.addDocument(a, false)
	w.must(moveJob(a, "q", false))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.must(cancelJob(a))
	golden(t, w, "testdata/golden-v7-parts.ndjson", []string{"parts-set", "part", "move", "cancel", "close", "checkpoint"})
}

// TestRandomDocuments adds documents among random entries, and replays them into a state that is reloaded now and then.
func TestRandomDocuments(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		a, b := newWorldAt(t, firstVersion), newWorldAt(t, firstVersion)
		g := &gibberish{rnd: rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "seed"), 0)), w: a}
		a.raise(Version)
		for _, p := range []string{"p0", "p1"} {
			a.must(setPrinter(p, &queuepb.PrinterSettings{Devices: []string{"tray:/" + p, "tray:/x" + p}}))
		}
		for range 200 {
			before := joinedJobs(a.State)
			g.documentEntry()
			for _, e := range a.log[len(b.log):] {
				b.replay(e)
			}
			if g.n(3) == 0 {
				b.drain()
			}
			check(r, b.State)
			if out := g.last.Outcomes; a.alone() && len(out) == 1 && out[0].Err != nil && joinedJobs(a.State) != before {
				r.Fatalf("%v, but the documents changed from\n%s to\n%s", out[0].Err, before, joinedJobs(a.State))
			}
		}
		if !slices.Equal(a.lines, b.lines) || a.Digest() != b.Digest() {
			r.Fatalf("lines or records differ")
		}
	})
}

// alone reports whether the last entry had one command.
func (w *world) alone() bool {
	batch, _, err := Unpack(w.log[len(w.log)-1].Data)
	return err == nil && len(batch.Commands) == 1
}

func joinedJobs(s *State) (text string) {
	for j := range s.LiveJobs(0) {
		if j.Joined != nil {
			text += fmt.Sprintln(j.Id, j.Printer, j.State, j.Reason, j.Stopping, j.Priority, j.Place, j.Copies)
		}
	}
	return text
}

// documentEntry makes a random entry, often one about a job with several documents.
func (g *gibberish) documentEntry() {
	w, printer := g.w, fmt.Sprint("p", g.n(1))
	id := max(1, w.nextJob-min(w.nextJob, uint64(1+g.n(3))))
	var c *queuepb.Command
	switch g.n(15) {
	case 0:
		c = createJob(printer)
		c.GetCreateJob().Ttl = int64(g.n(1)) * int64(time.Hour)
	case 1, 2, 3:
		if j, _ := w.Job(id, w.store); j.GetPartOf() != 0 {
			id = j.PartOf
		}
		c = more(attachTo(id, fmt.Sprint(g.n(9))), 0, g.n(4) == 0)
	case 4:
		c = []*queuepb.Command{cancelOnly(id), releaseAt("ann", id, printer), holdJob(id), reorder(id, 0), withPriority(id, 70)}[g.n(4)]
	case 5:
		c = []*queuepb.Command{releaseAt("ann", id, printer), holding(printer, time.Duration(g.n(1))*time.Hour, "tray:/"+printer, "tray:/x"+printer)}[g.n(1)]
	case 6, 7:
		if d := w.Drive(uint64(1 + g.n(3))); d.Work != nil && d.Resumed {
			g.last = w.done(d.Device, uint32(d.Work.Units*d.Work.Copies), false, "")
			return
		}
		fallthrough
	default:
		g.entry()
		return
	}
	c.Session, c.Seq, c.Key = 77, w.at, []string{"", fmt.Sprint(w.at)}[g.n(1)]
	g.last = w.packed(make([]byte, c.Payload), by("ann", c))
}

// goesOn reports whether a job is a document whose job has begun to come out.
func goesOn(j *job) bool { return j != nil && j.Joined != nil && j.paperAt() != 0 }

// checkJoined compares the lists of documents with a search through all jobs, and checks that none overtakes another.
func checkJoined(r interface{ Fatalf(string, ...any) }, s *State) {
	last := map[uint64]*job{} // by first document
	for _, j := range s.order {
		if j.Joined == nil || j.state().Ended() {
			continue
		}
		first := j.Id
		if j.PartOf != 0 {
			first = j.PartOf
		}
		earlier := last[first]
		if j.Joined.Earlier != earlier.id() || earlier != nil && (earlier.Joined.Later != j.Id || j.device != nil) || j.More != (j.Joined.Coming != nil) {
			r.Fatalf("job %d is %s with %v, after %v", j.Id, j.state(), j.Joined, earlier)
		}
		if earlier != nil && (earlier.Priority != j.Priority || earlier.place() != j.place()) {
			r.Fatalf("job %d has another place than %d", j.Id, earlier.Id)
		}
		last[first] = j
	}
	for _, j := range last {
		if j.Joined.Later != 0 {
			r.Fatalf("job %d is the last document, before %d", j.Id, j.Joined.Later)
		}
	}
	for _, d := range s.devices {
		if (d.AwaitsPart != 0) != (s.awaiting[d.Id] == d) || last[d.AwaitsPart] != nil {
			r.Fatalf("device %d waits for a document of job %d", d.Id, d.AwaitsPart)
		}
	}
}

func TestLateDocumentFollowsIfNothingElseHasBegun(t *testing.T) {
	w := trays(t)
	a := w.begun("p")
	w.now = w.now.Add(PartWait)
	w.output(1, a)
	w.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
	urgent := w.submit("p", 1, 1)
	w.must(withPriority(urgent, 100))
	b := w.addDocument(a, true)
	w.must(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p"}}})
	w.output(1, b, urgent)
}
