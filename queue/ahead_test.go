package queue

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// A pipeline is a world whose printer p takes several jobs at once. Its devices' counters begin at 100.
type pipeline struct {
	*world
	class  Class
	labels bool
	sheets bool // its jobs have several
}

func newPipeline(t *testing.T, class Class, settings *queuepb.PrinterSettings, devices uint64) pipeline {
	p := pipeline{world: newWorld(t), class: class}
	p.blindPrinter(settings, devices)
	for i := range devices {
		p.answers(i+1, &queuepb.Resume{Class: uint32(class)})
	}
	return p
}

// threeInside returns a pipeline with the jobs 1 and 2 ahead of job 3, which is sent, too. Device 2 is of the printer q.
func threeInside(t *testing.T, class Class, labels bool) pipeline {
	p := newPipeline(t, class, &queuepb.PrinterSettings{}, 1)
	p.labels = labels
	p.addBlind("q", 2)
	for range 3 {
		p.send(oneSheet())
		p.takes(1, 4)
	}
	p.has(1, "[1 2] 3")
	return p
}

func oneSheet(changes ...func(*queuepb.Submit)) *queuepb.Command {
	c := submitPages("p", 1, 1, 1)
	for _, change := range changes {
		change(c.GetSubmit())
	}
	return c
}

func labelWithin(ttl time.Duration) func(*queuepb.Submit) {
	return func(m *queuepb.Submit) { m.Format, m.Ttl = formatZPL, int64(ttl) }
}

// intent returns the announcement of a device's current job.
func (p pipeline) intent(device uint64) *queuepb.Intent {
	d := p.Drive(device)
	m := &queuepb.Intent{Units: uint32(d.Work.Units), Follows: len(d.Ahead()) > 0, Counts: p.class == Counted, Counter: 99 + d.Work.Job}
	if p.labels {
		m.Batch = &queuepb.LabelBatch{Labels: 1, BootId: "b"}
	}
	return m
}

func (p pipeline) announces(device uint64) error {
	if p.class == WholeJob {
		return p.remoteIs(device, fmt.Sprint("r", p.Drive(device).Work.Job))
	}
	return p.intends(device, p.intent(device))
}

func hasRoomFor(d Drive, room uint32) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: d.Device, Token: d.Token.message(), Attempt: d.Work.Attempt, Sent: uint32(d.Work.Units), Room: room,
	}}}
}

// takes sends a device its current job.
func (p pipeline) takes(device uint64, room uint32) {
	p.Helper()
	if err := p.announces(device); err != nil {
		p.Fatal(err)
	}
	p.must(p.tag(hasRoomFor(p.Drive(device), room)))
}

// ending returns the decision that ends the attempt of a bound job.
func (p pipeline) ending(job uint64, m *queuepb.Done) *queuepb.Command {
	j := p.jobs[job]
	m.Device, m.Token, m.Attempt = j.Device, j.device.Token, j.attempt().Number
	return p.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: m}})
}

func (p pipeline) confirms(jobs ...uint64) {
	p.Helper()
	for _, id := range jobs {
		p.must(p.ending(id, &queuepb.Done{Units: 1}))
	}
}

func (p pipeline) loses(jobs ...uint64) {
	p.Helper()
	for _, id := range jobs {
		p.must(p.ending(id, &queuepb.Done{Stopped: true, Unclear: true, Failure: "gone"}))
	}
}

func (p pipeline) failsOver() {
	p.epoch++
	p.entry()
}

func (p pipeline) stalls(job uint64) {
	p.entry(p.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: p.devices[1].Token, StalledJob: &job}}}))
}

// has checks the jobs ahead and the current job of a device, before and after a reload.
func (p pipeline) has(device uint64, want string) {
	p.Helper()
	for range 2 {
		check(p, p.State)
		var ahead []uint64
		for _, w := range p.Drive(device).Ahead() {
			ahead = append(ahead, w.Job)
		}
		if got := fmt.Sprint(ahead, p.Device(device).Job); got != want {
			p.Fatalf("device %d has %s, want %s", device, got, want)
		}
		p.drain()
	}
}

// are checks all jobs. Each is given as the cause of its doubt, or else as its state.
func (p pipeline) are(want string) {
	p.Helper()
	check(p, p.State)
	var list []string
	for id := range uint64(len(strings.Fields(want))) {
		if j := p.job(id + 1); j.Reason == reasonInDoubt {
			list = append(list, j.InDoubt.Why)
		} else {
			list = append(list, JobState(j.State).String())
		}
	}
	if got := strings.Join(list, " "); got != want {
		p.Errorf("the jobs are %q, want %q", got, want)
	}
}

func TestWhichJobsShareAPrinter(t *testing.T) {
	const follows, waits = "[1] 2", "[] 1"
	for name, c := range map[string]struct {
		change              func(*queuepb.Submit)
		first, second, both string // by which of two jobs is changed
	}{
		"another user":      {func(m *queuepb.Submit) { m.User = "ann" }, follows, follows, follows},
		"two units":         {func(m *queuepb.Submit) { m.Units, m.Pages = 2, 2 }, waits, waits, waits},
		"two pages in one":  {func(m *queuepb.Submit) { m.Pages = 2 }, waits, waits, waits},
		"two copies":        {func(m *queuepb.Submit) { m.Copies = 2 }, waits, waits, waits},
		"a time to live":    {func(m *queuepb.Submit) { m.Ttl = int64(time.Hour) }, waits, waits, waits},
		"a label with time": {labelWithin(time.Hour), waits, waits, follows},
		"an urgent label":   {labelWithin(minTimeLeft), waits, waits, waits},
		"another format":    {func(m *queuepb.Submit) { m.Format = formatZPL }, waits, waits, follows},
		"an option":         {func(m *queuepb.Submit) { m.Options = oneOption("media", "iso_a5_148x210mm") }, waits, waits, follows},
		"a batch": {func(m *queuepb.Submit) {
			m.Format, m.Intake = formatZPL, &queuepb.Intake{Edition: 2, Quantities: []*queuepb.Quantity{formats(1, 2, "")}}
		}, waits, waits, waits},
	} {
		t.Run(name, func(t *testing.T) {
			for i, jobs := range [][2]*queuepb.Command{{oneSheet(c.change), oneSheet()}, {oneSheet(), oneSheet(c.change)}, {oneSheet(c.change), oneSheet(c.change)}} {
				p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
				p.send(jobs[0])
				p.send(jobs[1])
				p.takes(1, 4)
				p.has(1, []string{c.first, c.second, c.both}[i])
			}
		})
	}
}

func TestSpecialJobsDoNotFollow(t *testing.T) {
	for name, change := range map[string]func(*job){
		"large":            func(j *job) { j.Bytes = maxFollowerBytes + 1 },
		"released":         func(j *job) { j.Released = 1 },
		"a later document": func(j *job) { j.PartOf = 1 },
		"a check":          func(j *job) { j.ChecksDevice = 1 },
	} {
		p := threeInside(t, Counted, false)
		if change(p.jobs[3]); p.jobs[3].mayFollow(p.devices[1]) {
			t.Errorf("%s: the job may follow", name)
		}
	}
}

func TestOnlyPoliciesThatAskLetJobsFollow(t *testing.T) {
	for policy, want := range map[string]string{"wait": "[1] 2", "hold": "[1] 2", "reprint": "[] 1", "skip": "[] 1"} {
		p := newPipeline(t, Blind, &queuepb.PrinterSettings{InDoubt: policy}, 1)
		p.send(oneSheet())
		p.send(oneSheet())
		p.takes(1, 4)
		p.has(1, want)
	}
}

func TestRoomBoundsTheJobsInAPrinter(t *testing.T) {
	for room, want := range map[uint32]int{0: 1, 1: 1, 2: 2, 5: 5, 100: maxTogether} {
		p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
		for range maxTogether + 2 {
			p.send(oneSheet())
			p.takes(1, room)
		}
		for id := range uint64(2) { // a job that ends makes room for one
			if got := len(p.devices[1].boundJobs()); got != want {
				t.Errorf("with room for %d, the printer has %d jobs, want %d", room, got, want)
			}
			if id == 0 {
				p.confirms(1)
			}
		}
	}
}

func TestNoJobFollowsIntoTrouble(t *testing.T) {
	for name, c := range map[string]struct {
		before func(pipeline)
		want   string
	}{
		"nothing":             {func(pipeline) {}, "[1 2 3] 4"},
		"paused":              {func(p pipeline) { p.must(pauseP()) }, "[1 2] 3"},
		"empty":               {func(p pipeline) { p.reports(1, "media-empty") }, "[1 2] 3"},
		"stalled":             {func(p pipeline) { p.stalls(1) }, "[1 2] 3"},
		"a job ahead stops":   {func(p pipeline) { p.must(cancelJob(1)) }, "[1 2] 3"},
		"the current stops":   {func(p pipeline) { p.must(holdJob(3)) }, "[1 2] 3"},
		"a longer job waits":  {func(p pipeline) { p.submit("p", 2, 1) }, "[1 2] 3"},
		"redirected":          {func(p pipeline) { p.must(redirectTo("p", "q")) }, "[1 2] 3"},
		"a failover":          {pipeline.failsOver, "[1 2] 3"},
		"the current is gone": {func(p pipeline) { p.must(forced(cancelJob(3))) }, "[1 2] 0"},
	} {
		t.Run(name, func(t *testing.T) {
			p := threeInside(t, Counted, false)
			c.before(p)
			p.send(oneSheet())
			p.has(1, c.want)
		})
	}
}

func TestJobsAheadKeepTheOrderOfTheirPaper(t *testing.T) {
	p := newPipeline(t, Blind, &queuepb.PrinterSettings{}, 1)
	for _, priority := range []uint32{50, 50, 100, 50} {
		p.send(oneSheet(func(m *queuepb.Submit) { m.Priority = priority }))
	}
	for range 4 {
		p.takes(1, 4)
	}
	p.has(1, "[1 3 2] 4")
	p.refusesWith("jobs-ahead", p.ending(3, &queuepb.Done{Units: 1}))
	p.refusesWith("jobs-ahead", p.ending(4, &queuepb.Done{Units: 1}))
	again := p.ending(1, &queuepb.Done{Units: 1})
	p.confirms(1, 3)
	p.refusesWith("attempt-not-live", again)
	p.has(1, "[2] 4")
}

func TestFollowerIsAnnouncedAsOne(t *testing.T) {
	for _, class := range []Class{Counted, WholeJob} {
		p := newPipeline(t, class, &queuepb.PrinterSettings{}, 1)
		for range 2 {
			p.send(document("application/pdf", 1, 1, 0))
		}
		p.planPages(1, 1, "")
		p.takes(1, 4)
		if err := p.intends(1, &queuepb.Intent{Units: 1}); class == Counted && codeOf(err) != "jobs-ahead" {
			t.Errorf("an intent for a connection of its own: %v", err)
		}
		p.planPages(1, 2, "")
		if err := p.announces(1); codeOf(err) != "jobs-ahead" {
			t.Errorf("%v: a job that turns out to have two sheets: %v", class, err)
		}
		p.confirms(1)
		must(t, p.announces(1))
	}
}

func TestPoolFillsEmptyDevicesFirst(t *testing.T) {
	for name, c := range map[string]struct {
		pool          string
		before        func(pipeline)
		first, second string
	}{
		"idle":          {"", func(pipeline) {}, "[] 1", "[] 2"},
		"ordered":       {poolOrdered, func(pipeline) {}, "[] 1", "[] 2"},
		"standby":       {poolStandby, func(pipeline) {}, "[1] 2", "[] 0"},
		"busy":          {"", func(p pipeline) { p.send(oneSheet()) }, "[1] 3", "[] 2"},
		"yet to answer": {"", func(p pipeline) { p.entry(p.tag(claim(2))) }, "[] 1", "[] 0"},
		"out of paper":  {"", func(p pipeline) { p.reports(2, "media-empty") }, "[1] 2", "[] 0"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPipeline(t, Counted, &queuepb.PrinterSettings{Pool: c.pool}, 2)
			p.send(oneSheet())
			p.takes(1, 4)
			c.before(p)
			p.send(oneSheet())
			p.has(1, c.first)
			p.has(2, c.second)
		})
	}
}

func TestUnsentFollowerLeavesAnEmptyDevice(t *testing.T) {
	p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 2)
	for range 3 {
		p.send(oneSheet())
	}
	p.takes(1, 4)
	p.reports(1, "media-empty")
	p.has(1, "[1] 0")
	p.confirms(1) // the claim has stayed
}

func TestActionsOnJobsAhead(t *testing.T) {
	ask := func(list ...*queuepb.Command) []*queuepb.Command { return list }
	for name, c := range map[string]struct {
		commands  []*queuepb.Command
		has       string
		out, lost string // the jobs once the printer has confirmed those that are left, or lost them
	}{
		"cancel":        {ask(cancelJob(2)), "[1 2] 3", "completed completed completed", "reported canceled reported"},
		"cancel of all": {ask(cancelJob(1), cancelJob(2), cancelJob(3)), "[1 2] 3", "completed completed completed", "canceled canceled canceled"},
		"hold":          {ask(holdJob(1)), "[1 2] 3", "completed completed completed", "reported reported reported"},
		"move":          {ask(moveJob(2, "q", false)), "[1 2] 3", "completed completed completed", "reported reported reported"},
		"redirect":      {ask(redirectTo("p", "q")), "[1 2] 3", "completed completed completed", "reported reported reported"},
		"forced cancel": {ask(forced(cancelJob(2))), "[1] 3", "completed canceled completed", "reported canceled reported"},
		"forced hold":   {ask(forced(holdJob(1))), "[2] 3", "held-by-force completed completed", "held-by-force reported reported"},
		"forced move":   {ask(moveJob(2, "q", true)), "[1] 3", "completed processing completed", "reported processing reported"},
		"forced, all": {
			ask(forced(cancelJob(3)), forced(cancelJob(1)), forced(cancelJob(2))), "[] 0", "canceled canceled canceled", "canceled canceled canceled",
		},
		"a policy that does not ask": {
			ask(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://d1"}, InDoubt: "reprint"})),
			"[1 2] 3", "completed completed completed", "reported reported reported",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for i, end := range []func(pipeline, ...uint64){pipeline.confirms, pipeline.loses} {
				p := threeInside(t, Counted, false)
				for _, command := range c.commands {
					p.must(command)
				}
				p.has(1, c.has)
				for _, j := range slices.Clone(p.devices[1].boundJobs()) {
					end(p, j.Id)
				}
				p.are([]string{c.out, c.lost}[i])
			}
		})
	}
}

func TestJobsAheadKeepTheirDevice(t *testing.T) {
	p := threeInside(t, Counted, false)
	p.must(forced(cancelJob(3)))
	p.must(aliasOf("a", "p"))
	p.refusesWith("device-busy", promoteAlias("a"))
	p.must(withoutPrinter("a"))
	p.refusesWith("device-busy", replacing("p", "socket://other"))
	if _, err := p.ask(withoutPrinter("p")); err == nil {
		t.Error("the printer was removed")
	}
	p.must(redirectTo("p", "q"))
	if got := p.Route("p").Staying; !slices.Equal(got, []uint64{1, 2}) {
		t.Errorf("the jobs %v stay", got)
	}
	p.has(1, "[1 2] 0")
}

func TestWaitsWithJobsAhead(t *testing.T) {
	p := threeInside(t, Counted, false)
	p.must(forced(cancelJob(3)))
	p.waitsSays(p.send(oneSheet()), "waiting for the job that is printing")
	p.stalls(2) // only the oldest job is watched
	p.are("processing processing")
	p.stalls(1)
	p.allAre(Stopped, reasonStopped, 1, 2)
	p.waitsSays(2, "no progress")
	p.waitsSays(4, "no progress")
	p.confirms(1)
	p.is(2, Processing, reasonPrinting)
	p.must(cancelJob(2))
	p.is(2, Processing, reasonStopping)
	p.failsOver()
	p.is(2, Stopped, reasonRecovering)
}

func TestConfirmationEndsTheStallOfAFollower(t *testing.T) {
	p := threeInside(t, Counted, false)
	p.stalls(1)
	p.confirms(1)
	p.are("completed processing processing")
}

func TestAlarmForEveryJobInAStoppedPrinter(t *testing.T) {
	p := threeInside(t, Counted, false)
	p.must(aliasOf("a", "p"))
	p.send(submitPages("a", 1, 1, 1))
	p.takes(1, 4)
	p.must(pauseP())
	p.must(cancelJob(1))
	p.reports(1, "media-empty")
	if got := p.StoppedPrinters(); len(got) != 1 || got[0].Stuck != 2 || !slices.Contains(got[0].Serves, "a") {
		t.Errorf("the stopped printers are %+v", got)
	}
}

func TestSpoolerKeepsItsJobsAhead(t *testing.T) {
	p := threeInside(t, WholeJob, false)
	p.failsOver()
	p.answers(1, &queuepb.Resume{Class: uint32(WholeJob)})
	p.has(1, "[1 2] 3")
	p.confirms(2)
	p.are("processing completed processing")
	p.must(forced(cancelJob(1)))
	p.must(forced(cancelJob(3)))
	for _, want := range []string{"r1", "r3"} {
		d := p.Drive(1)
		if d.Abandoned == nil || d.Abandoned.Remote != want {
			t.Fatalf("the device is to cancel %+v, want %s", d.Abandoned, want)
		}
		p.must(p.tag(&queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: 1, Token: d.Token.message(), Attempt: d.Abandoned.Attempt}}}))
	}
}

func TestRestoreHoldsJobsAhead(t *testing.T) {
	p := threeInside(t, Counted, false)
	first := p.Drive(1).Oldest().Attempt
	p.restore("c2")
	p.has(1, "[] 0")
	p.allAre(Held, Restored, 1, 2, 3)
	if got := p.Device(1).Recall.Attempt; got != first {
		t.Errorf("the device is asked from attempt %d on, want %d", got, first)
	}
}

func TestNoJobFollowsInVersion12(t *testing.T) {
	p := pipeline{world: newWorldAt(t, paperVersion-1), class: Blind}
	p.blindPrinter(&queuepb.PrinterSettings{}, 1)
	p.send(oneSheet())
	p.send(oneSheet())
	must(t, p.announces(1))
	p.entry(p.tag(hasRoomFor(p.Drive(1), 4)))
	p.has(1, "[] 1")
	p.raise(paperVersion)
	p.has(1, "[] 1")
	p.takes(1, 4)
	p.has(1, "[1] 2")
}

// A late document of a job does not count as unbroken behind a job that is still in the printer.
func TestJobAheadSeparatesDocuments(t *testing.T) {
	p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
	for range 3 {
		p.send(oneSheet())
	}
	p.takes(1, 4)
	p.takes(1, 4)
	first := p.jobs[1]
	p.confirms(1)
	p.must(cancelJob(3))
	if p.devices[1].idleSince(first) {
		t.Error("the device counts as idle")
	}
}
