package queue

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"printq/queue/queuepb"
)

func formats(n, labels uint32, obstacle string) *queuepb.Quantity {
	return &queuepb.Quantity{Units: n, Pieces: labels, Obstacle: obstacle}
}

// labelWorld returns a world whose blind device has been announced the first format of job 1.
func labelWorld(t *testing.T, policy string, copies uint32, runs ...*queuepb.Quantity) *world {
	return labelWorldAt(t, Version, policy, copies, runs...)
}

func labelWorldAt(t *testing.T, version uint32, policy string, copies uint32, runs ...*queuepb.Quantity) *world {
	w := newWorldAt(t, version)
	w.blindPrinter(&queuepb.PrinterSettings{InDoubt: policy}, 1)
	var units, labels uint32
	for _, q := range runs {
		units, labels = units+q.Units, labels+q.Units*q.Pieces
	}
	c := document(zpl, units, copies, labels)
	c.GetSubmit().Intake.Quantities = runs
	w.send(c)
	must(t, w.intends(1, &queuepb.Intent{Units: 1}))
	return w
}

// reaches announces the format after some units, and reports part of its labels.
func (w *world) reaches(units, part uint32) {
	w.Helper()
	d := w.Drive(1)
	err := errors.Join(w.intends(1, &queuepb.Intent{Units: units + 1}), w.ruling(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: units, Part: part,
	}}}))
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) losesPower() { w.answers(1, &queuepb.Resume{Class: uint32(Blind)}) }

// stopsBetween reports that the printer has discarded the rest of its format.
func (w *world) stopsBetween(least, most uint32) {
	d := w.Drive(1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: uint32(d.Work.Printed), Stopped: true, Unclear: true, Part: least, PartAtMost: &most,
	}}}))
}

func cameOut(n uint32, partial string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: 1, Answer: &queuepb.Resolve_CameOut{CameOut: n}, Partial: partial}}}
}

func allCameOut() *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: 1, Answer: &queuepb.Resolve_Done{Done: true}}}}
}

// stands checks the state of job 1, its doubt, and where its attempt begins.
func (w *world) stands(want string) {
	w.Helper()
	w.drain()
	j := w.job(1)
	g := ProgressOf(j)
	got := fmt.Sprintf("%s %d/%d", JobState(j.State), g.Out, g.Total)
	if j.InDoubt != nil {
		got += fmt.Sprintf(", %d to %d are out", g.AtLeast, g.AtMost)
	}
	if work := w.Drive(1).Work; work != nil {
		got += fmt.Sprintf(", from format %d without %d", work.Start+1, work.Omit)
	}
	if got != want {
		w.Errorf("%s, want %s", got, want)
	}
}

func (w *world) turnsDown(c *queuepb.Command, text string) {
	w.Helper()
	if _, err := w.ask(c); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), text) {
		w.Errorf("got %v, want a refusal with %q", err, text)
	}
}

func TestRestOfQuantityPrints(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(1, 20, ""))
	w.losesPower()
	w.stands("held 0/20, 0 to 20 are out")
	w.must(cameOut(1, ""))
	w.stands("processing 1/20, from format 1 without 1")
	w.reaches(0, 4)
	w.stands("processing 5/20, from format 1 without 1")
	w.losesPower()
	w.stands("held 5/20, 5 to 20 are out")
	if got := w.Waits(1); !strings.HasPrefix(got, "in doubt, labels 6 to 20 of 20") || !strings.Contains(got, "complete labels") {
		t.Error(got)
	}
	w.must(cameOut(7, ""))
	w.stands("processing 7/20, from format 1 without 7")
	w.finish(1)
	w.stands("completed 20/20")
	w.uses("p doubts=1", "p labels=1 sent", "p labels=4 doubts=1 sent", "p labels=2 sent", "p labels=13 sent completed")
}

func TestAnswerBeyondWhatWasSent(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(20, 2, ""))
	w.reaches(3, 0)
	w.losesPower()
	w.turnsDown(resolveJob(1, 7, 0), "would take 14 labels of job 1 for printed, but at most 8")
	w.turnsDown(cameOut(9, ""), "at most 8 labels")
	w.must(cameOut(7, ""))
	w.stands("processing 7/40, from format 4 without 1")
	w.reaches(3, 0)
	w.losesPower()
	w.must(resolveJob(1, 4, 0)) // it still counts formats
	w.stands("processing 8/40, from format 5 without 0")
}

func TestDoneClaimsNothingUnsent(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(6, 1, ""))
	w.reaches(1, 0)
	w.losesPower()
	w.must(allCameOut())
	w.stands("canceled 1/6, 1 to 2 are out")
	w.uses("p labels=1 doubts=1 sent", "p canceled")

	w = labelWorld(t, "wait", 1, formats(1, 6, ""))
	w.losesPower()
	w.must(allCameOut())
	w.stands("completed 6/6")
	w.uses("p doubts=1", "p labels=6 sent completed")
}

func TestGoldenV13Pieces(t *testing.T) {
	w := labelWorldAt(t, paperVersion, "wait", 2, formats(1, 2, ""), formats(1, 5, "serial-numbers"))
	w.reaches(1, 1)
	w.losesPower()
	if got := w.Waits(1); !strings.Contains(got, "labels 3 to 7 print only together, because the printer numbers them") {
		t.Error(got)
	}
	w.turnsDown(cameOut(4, ""), "throw away the 2 that came out; or --partial skip to leave out the missing 3")
	w.must(cameOut(4, "reprint"))
	w.stands("processing 2/14, from format 2 without 0")
	w.reaches(1, 0)
	w.losesPower()
	w.must(cameOut(3, "skip"))
	w.stands("processing 3/10, from format 3 without 0")
	w.reaches(2, 0)
	w.losesPower()
	w.must(cameOut(4, "")) // nobody can count the labels that were skipped
	w.stands("processing 4/10, from format 3 without 1")
	w.finish(1)
	w.is(1, Completed, reasonWarnings)
	golden(t, w, "testdata/golden-v13-pieces.ndjson", []string{"resolve", "usage"})
}

func TestAnswerBeforeSkippedLabels(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(1, 5, ""), formats(1, 4, "rfid"), formats(1, 9, ""))
	w.reaches(1, 0)
	w.losesPower()
	w.must(cameOut(7, "skip"))
	w.reaches(2, 0)
	w.losesPower()
	w.turnsDown(cameOut(2, ""), "first 7 labels") // it would go on after label 4
	w.turnsDown(cameOut(6, "reprint"), "first 7 labels")
	w.turnsDown(resolveJob(1, 1, 0), "first 7 labels")
	w.must(cameOut(7, ""))
	w.stands("processing 7/16, from format 3 without 0")
}

func TestStopInsideQuantity(t *testing.T) {
	for _, c := range []struct {
		stop     func(uint64) *queuepb.Command
		obstacle string
		most     uint32
		want     string
	}{
		{cancelJob, "", 50, "canceled 50/500"},
		{cancelJob, "", 52, "canceled 50/500, 50 to 52 are out"},
		{cancelJob, "rfid", 50, "canceled 50/500"},
		{holdJob, "", 50, "held 50/500"},
		{holdJob, "", 51, "held 50/500, 50 to 51 are out"},
		{holdJob, "rfid", 50, "held 50/500, 50 to 50 are out"}, // a release would begin the batch again
	} {
		w := labelWorld(t, "reprint", 1, formats(1, 500, c.obstacle))
		w.must(c.stop(1))
		w.stopsBetween(50, c.most)
		if w.stands(c.want); strings.HasPrefix(c.want, "held") && c.obstacle == "" {
			w.turnsDown(resolveJob(1, 1, 0), "would take 500 labels")
			if c.most == 50 {
				w.must(releaseJob(1))
			} else {
				w.must(cameOut(50, ""))
			}
			w.stands("processing 50/500, from format 1 without 50")
		}
	}
}

func TestReprintPolicyInsideQuantity(t *testing.T) {
	for obstacle, want := range map[string]string{
		"":               "processing 50/500, 50 to 500 are out, from format 1 without 50",
		"serial-numbers": "held 50/500, 50 to 500 are out",
	} {
		w := labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 500, obstacle))
		w.reaches(0, 50)
		w.losesPower()
		w.stands(want)
	}
}

func TestCountAfterSkipDoublesNothing(t *testing.T) {
	w := labelWorld(t, "skip", 1, formats(3, 10, ""))
	w.reaches(0, 4)
	w.losesPower()
	w.reaches(2, 0)
	w.must(holdJob(1))
	w.stopsBetween(1, 2)
	w.waitsSays(1, "taking the first 21 as there, since in_doubt=skip has passed over 6")
	w.turnsDown(cameOut(15, ""), "first 21")
	w.must(cameOut(21, ""))
	w.stands("processing 21/30, from format 3 without 1")
}

func TestUnfinishedLabelIsNoSuccess(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(1, 2, ""))
	w.finish(1)
	w.is(1, Completed, reasonCompleted)
	c := document(zpl, 1, 1, 0)
	c.GetSubmit().Intake.Warnings = []*queuepb.Warning{{Code: "document-unfinished", Message: "m"}}
	w.send(c)
	w.finish(1)
	w.is(2, Completed, reasonWarnings)
}

// The model is a list with the place before each piece.
func TestPiecesAgainstList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		small := rapid.Uint32Range(1, 4)
		j := &Job{Copies: small.Draw(t, "copies")}
		for range small.Draw(t, "runs") {
			q := formats(small.Draw(t, "units"), small.Draw(t, "pieces"), rapid.SampledFrom([]string{"", "rfid"}).Draw(t, "obstacle"))
			j.Quantities, j.Units = append(j.Quantities, q), j.Units+q.Units
		}
		var list []piecePosition
		var units uint32
		for _, q := range slices.Repeat(j.Quantities, int(j.Copies)) {
			for n := range q.Units * q.Pieces {
				list = append(list, piecePosition{units + n/q.Pieces, n % q.Pieces, q.Pieces, q.Obstacle})
			}
			units += q.Units
		}
		p, from := piecesOf(j), rapid.Uint32Range(0, units-1).Draw(t, "from")
		var got, want []uint32
		for n, at := range list {
			if p.after(uint32(n)) != at || p.in(at.units)+at.part != uint32(n) {
				t.Fatalf("after %d pieces: %v, want %v", n, p.after(uint32(n)), at)
			}
			if at.part == 0 && at.obstacle != "" && at.units >= from {
				want = append(want, uint32(n)+1)
			}
		}
		for first := range p.indivisible(p.in(from), p.in(units)) {
			got = append(got, first)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("indivisible batches begin at %v, want %v", got, want)
		}
	})
}

func TestQuestionAfterStartingOver(t *testing.T) {
	for _, over := range []bool{false, true} {
		w := labelWorld(t, "wait", 1, formats(1, 30, ""))
		w.must(holdJob(1))
		w.stopsBetween(8, 8)
		release := releaseJob(1)
		release.GetRelease().StartOver = over
		w.must(release)
		w.reaches(0, 12)
		w.losesPower()
		if got := w.Waits(1); strings.Contains(got, "count only what came out since") != over {
			t.Errorf("start_over=%v: %s", over, got)
		}
	}
}
