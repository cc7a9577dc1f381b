package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestBatchThatDrainsAfterAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		policy   string
		recorded uint32
		seen     *queuepb.Drain
		want     string
	}{
		"to its end":               {"reprint", 4, &queuepb.Drain{First: 30}, "completed 40/40"},
		"to its end, for a person": {"wait", 4, &queuepb.Drain{First: 30}, "held 39/40, 39 to 40 are out"},
		"in part":                  {"reprint", 4, &queuepb.Drain{First: 30, Last: 24}, "processing 15/40, 15 to 40 are out, from format 1 without 15"},
		"in part, for a person":    {"wait", 4, &queuepb.Drain{First: 30, Last: 24}, "held 15/40, 15 to 40 are out"},
		"not known to have begun":  {"wait", 0, &queuepb.Drain{First: 30}, "held 0/40, 0 to 40 are out"},
		"too large to be ours":     {"wait", 4, &queuepb.Drain{First: 37}, "held 4/40, 4 to 40 are out"},
		"counted, but not seen":    {"reprint", 4, &queuepb.Drain{Counted: 16}, "held 4/40, 4 to 40 are out"},
		"among other batches":      {"reprint", 4, &queuepb.Drain{Gone: 6}, "held 4/40, 4 to 40 are out"},
		"while nobody watched":     {"reprint", 4, &queuepb.Drain{Orphaned: true}, "held 4/40, 4 to 40 are out"},
		"as far as a head saw":     {"reprint", 4, &queuepb.Drain{Part: 9}, "processing 9/40, 9 to 40 are out, from format 1 without 9"},
		"counted as recorded":      {"reprint", 4, &queuepb.Drain{Counted: 5}, "processing 4/40, 4 to 40 are out, from format 1 without 4"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, version := range []uint32{paperVersion, Version} {
				w := labelWorldAt(t, version, c.policy, 1, formats(1, 40, ""))
				w.reaches(0, c.recorded)
				w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: c.seen})
				if version > paperVersion && name == "to its end, for a person" {
					c.want = "completed 40/40"
				}
				if version > paperVersion && c.policy == "reprint" && strings.HasPrefix(c.want, "held") { // only version 13 asks first
					c.want = "processing 4/40, 4 to 40 are out, from format 1 without 4"
				}
				w.stands(c.want)
			}
		})
	}
}

func TestRunningTSPLBatchIsNeitherRepeatedNorCompleted(t *testing.T) {
	w := newWorldAt(t, paperVersion)
	w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
	c := document(formatTSPL, 1, 1, 0)
	c.GetSubmit().Intake.Quantities = []*queuepb.Quantity{formats(1, 40, "")}
	w.send(c)
	must(t, w.intends(1, &queuepb.Intent{Units: 1}))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: &queuepb.Drain{First: 1}})
	w.stands("held 0/40, 0 to 40 are out")
}

func TestQuantityOfAStoredFormatIsNotRepeated(t *testing.T) {
	w := labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 1, obstacleStored))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: &queuepb.Drain{First: 30, Gone: 28}})
	w.is(1, Held, reasonInDoubt)
}

func TestReprintAsksBeforeRepeatingAWholeBatch(t *testing.T) {
	w := labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 10, obstacleStored))
	w.reaches(0, 7)
	w.losesPower()
	w.stands("held 7/10, 7 to 10 are out")

	w = labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 1, obstacleStored))
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: &queuepb.Drain{Orphaned: true}})
	w.is(1, Held, reasonInDoubt)
}

func TestReprintAsksAboutABatchWithoutProgress(t *testing.T) {
	for _, format := range []string{formatTSPL, formatEPL, formatZPL} {
		for labels, want := range map[uint32]JobState{1: Processing, maxRepeatedLabels: Processing, maxRepeatedLabels + 1: Held, 0: Held} {
			if format == formatZPL && labels > 0 { // its printer shows the progress
				want = Processing
			}
			w := newWorldAt(t, paperVersion)
			w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
			c := document(format, 1, 1, 0)
			if c.GetSubmit().Intake.Edition = Edition(paperVersion); labels > 0 {
				c.GetSubmit().Intake.Quantities = []*queuepb.Quantity{formats(1, labels, "")}
			}
			w.send(c)
			must(t, w.intends(1, &queuepb.Intent{Units: 1}))
			if w.losesPower(); w.jobs[1].state() != want {
				t.Errorf("%d labels of %s: the job is %v, want %v", labels, format, w.jobs[1].state(), want)
			}
		}
	}
}

func TestReprintAsksOnceAStoredFormatHasShownItsQuantity(t *testing.T) {
	for seen, want := range map[uint32]JobState{0: Processing, 1: Held} {
		w := labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 1, obstacleStored))
		w.reaches(0, seen)
		if w.losesPower(); w.jobs[1].state() != want {
			t.Errorf("after %d labels the job is %v, want %v", seen, w.jobs[1].state(), want)
		}
		if unit := ProgressOf(&w.jobs[1].Job).Unit; (unit == unitFormat) != (seen > 0) {
			t.Errorf("after %d labels the job counts in %q", seen, unit)
		}
	}
}

func TestReprintAsksAboutABatchThatVanished(t *testing.T) {
	for out, want := range map[uint32]JobState{10: Held, 40 - maxRepeatedLabels: Processing} {
		w := labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 40, ""))
		w.reaches(0, out)
		d := w.Drive(1)
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
			Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Stopped: true, Unclear: true, Failure: "the labels are gone",
		}}}))
		if got := w.jobs[1].state(); got != want {
			t.Errorf("after %d labels the job is %v, want %v", out, got, want)
		}
	}
}

func TestStoredFormatsShareNoWindowWithOthers(t *testing.T) {
	mixed := pieces{[]*queuepb.Quantity{formats(2, 1, ""), formats(3, 30, obstacleStored)}, 5, 92}
	for printed, want := range []uint32{2, 2, 5, 5, 5, 7} {
		if got := mixed.windowEnd(uint32(printed)); got != want {
			t.Errorf("after %d units, the window ends at %d, want %d", printed, got, want)
		}
	}
	if got := (pieces{mixed.runs[1:], 3, 90}).windowEnd(0); got != 0 {
		t.Errorf("a window of like formats ends at %d", got)
	}
}

func TestReprintAsksAboutAWindowOfSingleLabels(t *testing.T) {
	for format, seen := range map[string]*queuepb.Drain{formatTSPL: nil, formatZPL: {Orphaned: true}} {
		for window, want := range map[uint32]JobState{maxRepeatedLabels: Processing, 20: Held} {
			w := newWorldAt(t, paperVersion)
			w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
			c := document(format, 1, 1, 0)
			s := c.GetSubmit()
			s.Copies, s.Intake.Edition, s.Intake.Quantities = 24, Edition(paperVersion), []*queuepb.Quantity{formats(1, 1, "")}
			w.send(c)
			must(t, w.intends(1, &queuepb.Intent{Units: window}))
			if w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: seen}); w.jobs[1].state() != want {
				t.Errorf("a window of %d in %s: the job is %v, want %v", window, format, w.jobs[1].state(), want)
			}
		}
	}
}

// A new claim has stopped a batch for a hold, and has counted its labels.
func TestBatchThatAClaimHasStopped(t *testing.T) {
	for name, c := range map[string]struct {
		version, at      uint32
		obstacle, reason string
		unwatched, exact bool
	}{
		"exact":              {version: Version, at: 9, exact: true},
		"older cluster":      {version: paperVersion, at: 9},
		"unwatched":          {version: Version, at: 9, unwatched: true},
		"spoiled label":      {version: Version, at: 9, reason: "media-empty"},
		"serial numbers":     {version: Version, at: 9, obstacle: "serial-numbers"},
		"less than recorded": {version: Version, at: 3},
		"more than sent":     {version: Version, at: 41},
	} {
		w := labelWorldAt(t, c.version, "wait", 1, formats(1, 40, c.obstacle))
		w.reaches(0, 4)
		must(t, w.intends(1, &queuepb.Intent{Units: 1, Counts: true, Batch: &queuepb.LabelBatch{Labels: 40}}))
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.Drive(1).Token.message(), Reason: c.reason}}}))
		w.must(holdJob(1))
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: uint64(c.at), Unwatched: c.unwatched, Drain: &queuepb.Drain{StoppedAt: c.at}})
		if j := w.jobs[1]; (j.InDoubt == nil) != c.exact || c.exact && j.piecesOut() != c.at {
			t.Errorf("%s: %d labels are out, with the doubt %v", name, j.piecesOut(), j.InDoubt)
		}
	}
}
