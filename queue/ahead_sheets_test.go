package queue

import (
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func sheetsOfToday(sheets uint32) *queuepb.Command {
	return oneSheet(func(m *queuepb.Submit) {
		m.Units, m.Pages, m.Intake = sheets, sheets, &queuepb.Intake{Edition: Edition(Version)}
	})
}

// takesAll sends all sheets of the current job to a printer with a window of six.
func (p pipeline) takesAll(counter uint64) {
	p.Helper()
	d := p.Drive(1)
	units := uint32(d.Work.Units)
	if err := p.intends(1, &queuepb.Intent{Units: units, Follows: len(d.Ahead()) > 0, Counts: true, Counter: counter}); err != nil {
		p.Fatal(err)
	}
	p.must(p.tag(hasRoomFor(d, 6)))
}

// sheetsInside returns a pipeline whose printer has jobs of three, two and one sheet. Job 4 waits for room.
func sheetsInside(t *testing.T) pipeline {
	p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
	for _, sheets := range []uint32{3, 2, 1, 2} {
		p.send(sheetsOfToday(sheets))
	}
	for _, counter := range []uint64{100, 103, 105} {
		p.takesAll(counter)
	}
	p.has(1, "[1 2] 3")
	return p
}

func TestProgressAheadMakesRoom(t *testing.T) {
	p := sheetsInside(t)
	d := p.Drive(1)
	p.must(p.tag(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: 1, Token: d.Token.message(), Attempt: d.Ahead()[0].Attempt, Units: 1,
	}}}))
	p.has(1, "[1 2 3] 4")
}

func TestJobsWithOtherOptionsFollow(t *testing.T) {
	p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
	other := sheetsOfToday(1)
	other.GetSubmit().Format, other.GetSubmit().Intake.Options = formatZPL, oneOption("job-account-id", "ward 3")
	p.send(sheetsOfToday(1))
	p.send(other)
	p.takesAll(100)
	p.has(1, "[1] 2")
}

func TestCounterConfirmsSheetsAheadOnlyIfNoneIsMissing(t *testing.T) {
	for counter, want := range map[uint64]string{106: "completed completed completed", 105: "jobs-together jobs-together jobs-together"} {
		p := sheetsInside(t)
		p.failsOver()
		p.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: counter})
		p.are(want)
	}
}

// Whatever the order of the answers, the device waits for all of them, and then continues the job that came out last.
func TestJobsInterruptedTogetherContinueInOnePiece(t *testing.T) {
	for _, order := range [][]uint64{{1, 2, 3}, {3, 2, 1}, {2, 1, 3}} {
		p := sheetsInside(t)
		p.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 104})
		if says := p.Waits(1); !strings.Contains(says, "answer 0 to print it whole again") {
			t.Errorf("job 1 says: %s", says)
		}
		for _, job := range order {
			p.has(1, "[] 0")
			out := map[uint64]uint32{1: 0, 2: 1, 3: 0}[job]
			p.send(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_CameOut{CameOut: out}}}})
		}
		p.has(1, "[] 2")
		if inside := p.job(2).Inside; slices.Contains(inside, 3) {
			t.Errorf("answers in the order %v: job 2 names %v as inside", order, inside)
		}
	}
}

func TestSingleSheetKeepsItsPlaceBeforeALongerJob(t *testing.T) {
	p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
	p.send(sheetsOfToday(1))
	p.send(sheetsOfToday(2))
	p.takesAll(100)
	p.takesAll(101)
	p.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100})
	for job := range uint64(2) {
		p.send(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: job + 1, Answer: &queuepb.Resolve_CameOut{}}}})
	}
	p.has(1, "[] 1")
}

func TestFollowerThatEndsByForceLiesInsideTheJobAhead(t *testing.T) {
	p := sheetsInside(t)
	forced := cancelJob(3)
	forced.GetCancel().Force = true
	p.send(forced)
	p.answers(1, &queuepb.Resume{Class: uint32(Counted)})
	if inside := p.job(1).Inside; !slices.Equal(inside, []uint64{2, 3}) {
		t.Errorf("job 1 names %v as inside", inside)
	}
}

func TestJobThatGoesOnAheadOfAnotherIsTheLatestOutput(t *testing.T) {
	leader, follower := &job{Job: Job{Id: 1, Units: 4, Copies: 1, Edition: TextEdition}}, &job{Job: Job{Id: 3, Units: 1, Copies: 1}}
	leader.Attempts, follower.Attempts = []*queuepb.Attempt{{Number: 10}}, []*queuepb.Attempt{{Number: 11}}
	for _, order := range [][]*job{{leader, follower}, {follower, leader}} {
		d := &device{ahead: []*job{leader}}
		d.Output, d.Ahead = []uint64{1, 2}, []*queuepb.JobAhead{{Job: 1, Attempt: 10}}
		for _, j := range order {
			d.noteOutputInOrder(j)
		}
		if !slices.Equal(d.Output, []uint64{2, 1, 3}) {
			t.Errorf("job %d ends first: the output is %v", order[0].Id, d.Output)
		}
	}
}

func TestBackgroundIsClearedBehindAnotherFormat(t *testing.T) {
	template := &job{Job: Job{Id: 1, Format: formatZPL, Edition: TextEdition, BackgroundUse: &queuepb.BackgroundUse{Keeps: true}}}
	picture := &job{Job: Job{Id: 2, Format: "image/png", Edition: TextEdition}}
	if d := (&device{ahead: []*job{template}, job: picture}); !d.clearsBackground() {
		t.Error("the picture would print on the template")
	}
	if d := (&device{ahead: []*job{template, picture}, job: picture}); d.clearsBackground() {
		t.Error("the background is cleared twice")
	}
}
