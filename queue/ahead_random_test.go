package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"printq/queue/queuepb"
)

// checkAhead checks a device's list of jobs ahead.
func checkAhead(r interface{ Fatalf(string, ...any) }, d *device) {
	if len(d.ahead) != len(d.Ahead) || len(d.Ahead) >= maxTogether || d.suspended != nil {
		r.Fatalf("device %d has %d jobs ahead, and records %v", d.Id, len(d.ahead), d.Ahead)
	}
	for i, j := range d.ahead {
		if a := d.Ahead[i]; a.Job != j.Id || a.Attempt != j.attempt().Number || j.device != d || j == d.job || !j.fitsWindow() {
			r.Fatalf("device %d records %v for job %v", d.Id, a, &j.Job)
		}
		if state, reason := d.stateOf(j); j.state() != state || j.Reason != reason {
			r.Fatalf("job %d is ahead and %s %q, want %s %q", j.Id, j.state(), j.Reason, state, reason)
		}
	}
}

// TestPureWithJobsAhead is TestPure for devices that are kept full.
func TestPureWithJobsAhead(t *testing.T) {
	most := 0
	for seed := range uint64(36) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, twin := newPipeline(t, []Class{Counted, Blind, WholeJob}[seed%3], &queuepb.PrinterSettings{}, 1+seed/3%2), newWorld(t)
			p.labels, p.sheets = seed%12 == 0, seed >= 24
			p.must(setPrinter("p0", &queuepb.PrinterSettings{}))
			g := &gibberish{rnd: rand.New(rand.NewPCG(seed, 0)), w: p.world}
			for range 200 {
				g.feed(p)
				for _, e := range p.log[len(twin.log):] {
					twin.replay(e)
				}
				if check(t, p.State); g.n(5) == 0 {
					twin.drain()
				}
				most = max(most, len(p.devices[1].ahead))
			}
			if !slices.Equal(p.lines, twin.lines) {
				t.Error("lines differ")
			}
			p.drain()
			if twin.drain(); p.Digest() != twin.Digest() {
				t.Error("records differ")
			}
		})
	}
	if most < 3 {
		t.Errorf("at most %d jobs were ahead", most)
	}
}

// feed mostly does what a driver would do next.
func (g *gibberish) feed(p pipeline) {
	d := p.Drive(uint64(1 + g.n(len(p.printers["p"].devices)-1)))
	switch n := g.n(24); {
	case n < 5:
		c := p.tag(g.command())
		p.packed(make([]byte, c.Payload), c)
	case n == 5:
		p.failsOver()
	case d.Stopped && !d.Adopt:
		p.entry(adoptPrinter("p"))
	case !d.Resumed, d.Class != p.class:
		p.answers(d.Device, &queuepb.Resume{Class: uint32(p.class), Counts: p.class == Counted, Counter: p.devices[d.Device].Due - uint64(g.n(2)/2)})
	case p.sheets && (n < 11 || d.Oldest() == nil):
		p.packed([]byte("x"), sheetsOfToday(uint32(1+g.n(2))))
	case n < 11, d.Oldest() == nil:
		p.packed([]byte("x"), oneSheet(func(m *queuepb.Submit) { m.Priority = uint32(g.n(2) * 40) }))
	case n < 19 && d.Work != nil:
		if p.announces(d.Device) == nil && g.n(3) > 0 {
			p.entry(p.tag(hasRoomFor(d, 5)))
		}
	default:
		bound := p.devices[d.Device].boundJobs()
		g.disturb(p, d, bound[g.n(1)*g.n(len(bound)-1)])
	}
}

// disturb does something to a bound job.
func (g *gibberish) disturb(p pipeline, d Drive, j *job) {
	token, attempt := d.Token.message(), j.attempt().Number
	list := []*queuepb.Command{
		p.ending(j.Id, &queuepb.Done{Units: j.total()}),
		p.ending(j.Id, &queuepb.Done{Units: j.total()}),
		p.ending(j.Id, &queuepb.Done{Stopped: true, Unclear: g.n(1) == 0, Failure: []string{"", "document-damaged"}[g.n(1)]}),
		g.mayForce(cancelJob(j.Id)),
		g.mayForce(holdJob(j.Id)),
		moveJob(j.Id, "p0", g.n(1) == 0),
		redirectTo("p", []string{"", "p0"}[g.n(3)/3]),
		{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: d.Device, Token: token, StalledJob: &j.Id}}},
		{Body: &queuepb.Command_Doubtful{Doubtful: &queuepb.Doubtful{Device: d.Device, Token: token, Attempt: attempt}}},
		{Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{Device: d.Device, Token: token, Attempt: attempt}}},
	}
	if p.sheets {
		list = append(list,
			p.ending(j.Id, &queuepb.Done{Units: 1, Stopped: true, Unclear: true, Failure: "dropped", PartAtMost: new(uint32(0))}),
			&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{Device: d.Device, Token: token, Attempt: attempt, Units: 1}}},
			&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: p.devices[d.Device].reserved().id(), Answer: &queuepb.Resolve_CameOut{}}}},
		)
	}
	p.entry(p.tag(list[g.n(len(list)-1)]))
}
