package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// paperVersion holds each of these jobs. From ownerVersion on, only the last try does.
func TestReprintNeedsNoPersonForABatch(t *testing.T) {
	for name, c := range map[string]struct {
		format, obstacle string
		labels, recorded uint32
		seen             *queuepb.Drain
		out              uint32 // where the job continues
	}{
		"serial numbers":          {formatZPL, "serial-numbers", 20, 9, nil, 0},
		"nobody watched":          {formatZPL, "", 40, 9, &queuepb.Drain{Orphaned: true}, 9},
		"another host's batch":    {formatZPL, "", 40, 9, &queuepb.Drain{First: 90, Gone: 89}, 9},
		"stored format, cut off":  {formatZPL, obstacleStored, 1, 0, &queuepb.Drain{First: 30, Last: 9, Gone: 21}, 0},
		"stored format, finished": {formatZPL, obstacleStored, 1, 3, &queuepb.Drain{First: 30, Gone: 29, Orphaned: true}, 1},
		"TSPL, unseen":            {formatTSPL, "", 40, 0, nil, 0},
		"TSPL, cut off":           {formatTSPL, "", 40, 0, &queuepb.Drain{First: 1, Last: 1}, 0},
		"TSPL, finished":          {formatTSPL, "", 40, 0, &queuepb.Drain{First: 1}, 40},
	} {
		t.Run(name, func(t *testing.T) {
			interrupted := func(version uint32) *world {
				w := newWorldAt(t, version)
				w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
				doc := document(c.format, 1, 1, 0)
				intake := doc.GetSubmit().Intake
				intake.Edition, intake.Quantities = Edition(paperVersion), []*queuepb.Quantity{formats(1, c.labels, c.obstacle)}
				w.send(doc)
				w.reaches(0, c.recorded)
				w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: c.seen})
				return w
			}
			interrupted(paperVersion).is(1, Held, reasonInDoubt)
			w := interrupted(ownerVersion)
			if got := ProgressOf(w.job(1)).Out; got != c.out {
				t.Errorf("the job continues after %d labels, want %d", got, c.out)
			}
			if c.out == c.labels {
				w.is(1, Completed, reasonCompleted)
				return
			}
			if g := ProgressOf(w.job(1)); g.AtLeast != c.out {
				t.Errorf("the doubt names %s, but the reprint begins at label %d", g.InDoubt(), c.out+1)
			}
			for range maxTries - 1 {
				w.prints(1)
				w.reaches(0, 0)
				w.losesPower()
			}
			w.waitsWith(1, "gave up reprinting after 3 tries")
		})
	}
}

func TestWorkAfterDoubtIsAReprint(t *testing.T) {
	w := newWorldAt(t, Version)
	w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
	w.send(document("application/vnd.escpos", 1, 1, 0))
	if w.Drive(1).Oldest().NoOwnPulse {
		t.Error("the first attempt is a reprint")
	}
	w.reaches(0, 0)
	w.losesPower()
	if !w.Drive(1).Oldest().NoOwnPulse {
		t.Error("the attempt after a doubt is no reprint, so it would open the cash drawer again")
	}
}

// A long TSPL file may have been cut off between two labels, so the printer's last label need not be the file's last.
func TestReprintDoesNotCompleteHalfAFile(t *testing.T) {
	for labels, want := range map[uint32]JobState{1: Completed, 40: Processing} {
		w, doc := newWorldAt(t, ownerVersion), document(formatTSPL, 1, 1, 0)
		w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
		intake := doc.GetSubmit().Intake
		intake.Edition, intake.Quantities = Edition(ownerVersion), []*queuepb.Quantity{formats(1, labels, "")}
		w.send(doc)
		w.jobs[1].Bytes = onePacket + 1
		w.reaches(0, 0)
		w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: &queuepb.Drain{First: 1}})
		if got := JobState(w.job(1).State); got != want {
			t.Errorf("a job of %d labels is %v, want %v", labels, got, want)
		}
	}
}

func TestReprintRepeatsDroppedPages(t *testing.T) {
	for name, c := range map[string]struct {
		reported         uint32
		warning, failure string
		after            int
	}{
		"no reports":    {0, "", "", 0},
		"reports":       {4, "", "", 4},
		"jam":           {4, WarningJammed, "", 0},
		"too few pages": {4, "", "the printer has reported 4 pages", 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, Blind, "reprint")
			w.submit("p", 12, 1)
			for range maxTries {
				w.sends(1, 12)
				token, attempt := w.Drive(1).Token.message(), w.Drive(1).Work.Attempt
				w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
					Device: 1, Token: token, Attempt: attempt, Units: 11, Reported: c.reported,
				}}}))
				w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
					Device: 1, Token: token, Attempt: attempt, Warnings: []*queuepb.Warning{{Code: WarningDropped}, {Code: c.warning}},
				}}}))
				if w.drain(); c.failure == "" {
					w.losesPower()
				} else {
					w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
						Device: 1, Token: token, Attempt: attempt, Units: 11, Stopped: true, Unclear: true, Failure: c.failure,
					}}}))
				}
				if w.job(1).InDoubt.Tries < maxTries {
					w.beginsAfter(1, c.after)
				}
			}
			w.waitsWith(1, "gave up reprinting after 3 tries")
		})
	}
}
