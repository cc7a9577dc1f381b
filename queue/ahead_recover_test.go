package queue

import (
	"fmt"
	"slices"
	"testing"

	"printq/queue/queuepb"
)

func counterAt(n uint64) *queuepb.Resume {
	return &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: n}
}

func restartedAt(n uint64, uptime uint32) *queuepb.Resume {
	m := counterAt(n)
	m.MayHaveRestarted, m.UptimeSeconds = true, uptime
	return m
}

func (p pipeline) repeatsNoLabel() {
	p.must(p.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: p.devices[1].Token, Traits: new(uint32(NoReprint))}}}))
}

func TestCounterAgainstJobsAhead(t *testing.T) {
	const all, both = "completed completed completed", "jobs-together jobs-together "
	const none = both + "counter-unknown"
	fourth := func(counter uint64, times int) func(pipeline) {
		return func(p pipeline) {
			p.send(oneSheet())
			m := p.intent(1)
			m.Counter = counter
			for range times {
				must(t, p.intends(1, m))
			}
		}
	}
	for name, c := range map[string]struct {
		before        func(pipeline)
		answer        *queuepb.Resume
		pages, labels string
	}{
		"adds up":         {nil, counterAt(103), all, all},
		"one short":       {nil, counterAt(102), none, "completed completed counter-short"},
		"two short":       {nil, counterAt(101), none, "completed jobs-together counter-unknown"},
		"has not moved":   {nil, counterAt(100), none, none},
		"beyond":          {nil, counterAt(104), none, none},
		"withheld":        {nil, &queuepb.Resume{Class: uint32(Counted), Counter: 103}, both + "device-cannot-tell", both + "device-cannot-tell"},
		"another class":   {nil, &queuepb.Resume{Class: uint32(WholeJob)}, both + "device-cannot-tell", both + "device-cannot-tell"},
		"restarted":       {nil, restartedAt(103, 5), none, both + "labels-restarted"},
		"on for an hour":  {nil, restartedAt(103, 3600), all, all},
		"jammed":          {func(p pipeline) { p.reports(1, Jammed) }, counterAt(103), none, none},
		"spoils labels":   {pipeline.repeatsNoLabel, counterAt(103), none, none},
		"first confirmed": {func(p pipeline) { p.confirms(1) }, counterAt(103), all, all},
		"first lost":      {func(p pipeline) { p.loses(1) }, counterAt(103), "reported jobs-together counter-unknown", "reported jobs-together counter-unknown"},
		"another device": {
			func(p pipeline) { p.must(adoptPrinter("p")) },
			&queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 103, Identity: "new"}, both + "device-replaced", both + "device-replaced",
		},
		"a fourth is bound":     {fourth(103, 0), counterAt(103), all + " processing", all + " processing"},
		"a fourth is announced": {fourth(103, 1), counterAt(103), both + "jobs-together counter-unknown", all + " processing"},
		"announced twice":       {fourth(103, 2), counterAt(104), all + " page-torn", all + " completed"},
		"expects another count": {fourth(104, 1), counterAt(104), both + "jobs-together counter-unknown", both + "jobs-together counter-unknown"},
		"the connection breaks": {func(p pipeline) { p.send(oneSheet()); p.entry(p.tag(claim(1))) }, counterAt(103), "completed completed page-torn", all},
	} {
		t.Run(name, func(t *testing.T) {
			for labels, want := range map[bool]string{false: c.pages, true: c.labels} {
				p := threeInside(t, Counted, labels)
				if c.before != nil {
					c.before(p)
				}
				p.failsOver()
				p.drain()
				p.answers(1, c.answer)
				p.are(want)
			}
		})
	}
}

func TestUnwatchedSheetsAreOnlySent(t *testing.T) {
	for unwatched, want := range map[bool]string{false: "confirmed", true: "sent"} {
		p, answer := threeInside(t, Counted, false), counterAt(103)
		p.failsOver()
		answer.Unwatched = unwatched
		p.answers(1, answer)
		for id := range uint64(3) {
			if j := p.job(id + 1); OutputOf(j) != want || (len(j.Warnings) == 1) != unwatched {
				t.Errorf("job %d is %s, want %s; warnings: %v", j.Id, OutputOf(j), want, j.Warnings)
			}
		}
	}
}

func TestDoubtNamesTheJobsThatWereInThePrinter(t *testing.T) {
	p := threeInside(t, Blind, false)
	p.send(oneSheet()) // it is not announced
	p.confirms(1)
	p.losesPower()
	p.takes(1, 4)
	p.losesPower()
	for id, want := range map[uint64][]uint64{1: nil, 2: {2, 3}, 3: {2, 3}, 4: nil} {
		if got := p.job(id).InDoubt.GetTogether(); !slices.Equal(got, want) {
			t.Errorf("job %d is in doubt with %v, want %v", id, got, want)
		}
	}
	p = threeInside(t, Blind, false)
	for id := range uint64(3) {
		p.loses(id + 1)
		if p.drain(); !slices.Equal(p.job(id+1).InDoubt.Together, []uint64{1, 2, 3}) {
			t.Errorf("job %d has the doubt %v", id+1, p.job(id+1).InDoubt)
		}
	}
}

// The last job needs it, too: nobody has read its count, which a repeated label may have outdated.
func TestEveryLabelOfARunHasItsDueCount(t *testing.T) {
	p := threeInside(t, Counted, true)
	for i := range uint64(3) {
		if got, want := *p.Drive(1).Oldest().Batch, (Batch{Counter: 100 + i, Labels: 1, BootID: "b", Due: 103, WantsHandover: true}); got != want {
			t.Errorf("job %d has %+v, want %+v", i+1, got, want)
		}
		p.confirms(i + 1)
	}
	p.send(oneSheet())
	if p.takes(1, 4); p.Drive(1).Work.Batch.Due != 0 {
		t.Error("a label that is alone has a due count")
	}
}

// Of five labels, one is recorded, two are sent and four are announced.
func TestCounterAgainstSingleLabels(t *testing.T) {
	for name, c := range map[string]struct {
		version uint32
		spoils  bool
		answer  *queuepb.Resume
		want    string
		printed uint32
	}{
		"all":           {paperVersion, false, counterAt(104), "processing", 4},
		"those sent":    {paperVersion, false, counterAt(102), "processing", 2},
		"fewer":         {paperVersion, false, counterAt(101), "counter-short", 1},
		"behind":        {paperVersion, false, counterAt(100), "counter-behind", 1},
		"beyond":        {paperVersion, false, counterAt(105), "labels-beyond", 1},
		"restarted":     {paperVersion, false, restartedAt(104, 5), "labels-restarted", 1},
		"withheld":      {paperVersion, false, &queuepb.Resume{Class: uint32(Counted), Counter: 104}, "labels-gap", 1},
		"spoils labels": {paperVersion, true, counterAt(104), "labels-spoiled", 1},
		"version 12":    {paperVersion - 1, false, counterAt(104), "counter-unknown", 1},
	} {
		t.Run(name, func(t *testing.T) {
			p := pipeline{newWorldAt(t, c.version), Counted, true, false}
			p.blindPrinter(&queuepb.PrinterSettings{}, 1)
			p.answers(1, counterAt(100))
			p.submit("p", 5, 1)
			m := p.intent(1)
			m.Units = 4
			must(t, p.intends(1, m))
			must(t, p.sent(1, 1, 2))
			if c.spoils {
				p.repeatsNoLabel()
			}
			p.failsOver()
			p.answers(1, c.answer)
			if p.are(c.want); p.job(1).Printed != c.printed {
				t.Errorf("%d labels are recorded, want %d", p.job(1).Printed, c.printed)
			}
		})
	}
}

func TestSilenceMayHideASpoiledLabel(t *testing.T) {
	for _, labels := range []bool{false, true} {
		p := threeInside(t, Counted, labels)
		p.reports(1, "timed-out")
		p.failsOver()
		p.drain()
		p.answers(1, counterAt(103))
		p.are("completed completed completed")
		for id := range uint64(3) {
			if got := p.job(id + 1).Output; (got == outputSent) != labels {
				t.Errorf("labels %v: job %d has the output %d", labels, id+1, got)
			}
		}
	}
}

// The count of an empty printer outlasts a planned handover, but not a failure.
func TestSpoiledLabelAtAHandover(t *testing.T) {
	for planned, want := range map[bool]string{true: "completed completed completed", false: "jobs-together jobs-together counter-unknown"} {
		p := threeInside(t, Counted, true)
		if p.reports(1, "media-empty"); planned {
			p.must(&queuepb.Command{Term: p.term, Body: &queuepb.Command_Report{Report: &queuepb.Report{
				Device: 1, Token: p.devices[1].Token, Handover: true,
			}}})
		}
		p.failsOver()
		p.drain()
		if b := p.Drive(1).Oldest().Batch; b.Repeats != planned {
			t.Errorf("planned %v: the batch is %+v", planned, b)
		}
		p.answers(1, counterAt(103))
		p.are(want)
		for id := range uint64(3) {
			if j := p.job(id + 1); planned && (j.Output != outputSent || hasWarning(j, WarningUnwatched)) {
				t.Errorf("job %d has the output %d and the warnings %v", id+1, j.Output, j.Warnings)
			}
		}
	}
}

// The warning after such a handover remains in an older cluster, and at a counter that includes more than the job's labels.
func TestWarningAfterAHandoverAtARollChange(t *testing.T) {
	for name, change := range map[string]func(pipeline){
		"older cluster": func(p pipeline) { p.version = dailyVersion },
		"counts feeds":  func(p pipeline) { p.devices[1].Traits |= uint32(CountsFeeds) },
		"shared":        func(p pipeline) { p.devices[1].Traits |= uint32(Shared) },
	} {
		p := threeInside(t, Counted, true)
		p.reports(1, "media-empty")
		p.must(&queuepb.Command{Term: p.term, Body: &queuepb.Command_Report{Report: &queuepb.Report{
			Device: 1, Token: p.devices[1].Token, Handover: true,
		}}})
		p.failsOver()
		p.drain()
		change(p)
		p.answers(1, counterAt(103))
		for id := range uint64(3) {
			if j := p.job(id + 1); j.Output != outputSent || !hasWarning(j, WarningUnwatched) {
				t.Errorf("%s: job %d has the output %d and the warnings %v", name, id+1, j.Output, j.Warnings)
			}
		}
	}
}

func TestHeadsRecordAgainstJobsAhead(t *testing.T) {
	for name, c := range map[string]struct {
		record, epoch  string // for each job that was begun: o is out, ? is not
		want, together string
	}{
		"all out":         {"ooo", "e1", "completed completed completed", "[]"},
		"follower unsent": {"oo", "e1", "completed completed processing", "[]"},
		"killed":          {"o??", "e1", "completed jobs-together cut-off", "[2 3]"},
		"killed earlier":  {"??", "e1", "jobs-together jobs-together processing", "[1 2]"},
		"one is skipped":  {"o?o", "e1", "completed jobs-together completed", "[]"},
		"old disk":        {"o", "e1", "completed jobs-together mark-rolled-back", "[2 3]"},
		"new agent":       {"ooo", "e2", "jobs-together jobs-together agent-new", "[1 2 3]"},
	} {
		t.Run(name, func(t *testing.T) {
			p, mark := threeAtHead(t), new(queuepb.Mark)
			for i, state := range c.record {
				m := &queuepb.JobMark{Attempt: p.jobs[uint64(i+1)].attempt().Number, Out: state == 'o'}
				if mark = (&queuepb.Mark{Attempt: m.Attempt, Closed: m.Out, Unclear: !m.Out, Recent: append(mark.Recent, m)}); m.Out {
					mark.Copy, mark.Page = 1, 1
				}
			}
			p.takeOver(1, mark, c.epoch)
			p.are(c.want)
			if got := fmt.Sprint(p.job(2).InDoubt.GetTogether()); got != c.together {
				t.Errorf("in doubt together: %s, want %s", got, c.together)
			}
		})
	}
}

func threeAtHead(t *testing.T) pipeline {
	p := pipeline{world: tillWorld(t)}
	p.raise(paperVersion)
	for range 3 {
		p.send(oneSheet())
		p.must(p.tag(hasRoomFor(p.Drive(1), 4)))
	}
	p.has(1, "[1 2] 3")
	return p
}

func (p pipeline) cancelsByForce(job uint64) {
	p.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Force: true}}})
}

func TestForcedDoubtAtHeadNamesTheCurrentJob(t *testing.T) {
	p := threeAtHead(t)
	p.cancelsByForce(1)
	if got := p.job(1).InDoubt.Together; !slices.Equal(got, []uint64{1, 2, 3}) {
		t.Errorf("in doubt together: %v", got)
	}
}
