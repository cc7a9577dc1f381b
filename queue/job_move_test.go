package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func moveAnew(id uint64, printer string, force bool) *queuepb.Command {
	c := moveJob(id, printer, force)
	c.GetMove().StartOver = true
	return c
}

func TestMoveContinuesOrStartsOver(t *testing.T) {
	for after, move := range map[int]func(uint64, string, bool) *queuepb.Command{2: moveJob, 0: moveAnew} {
		for name, steps := range map[string]func(*world){
			"printing": func(w *world) { w.must(move(1, "q", false)); w.done(1, 2, true, "") },
			"failed":   func(w *world) { w.done(1, 2, true, "aborted-by-device"); w.must(move(1, "q", false)) },
			"held": func(w *world) {
				w.must(holdJob(1))
				w.done(1, 2, true, "")
				w.must(move(1, "q", false))
				w.is(1, Held, reasonHold)
				w.must(releaseJob(1))
			},
		} {
			t.Run(name, func(t *testing.T) {
				w := worldOf(t, Fenced, "")
				w.addBlind("q", 2)
				w.submit("p", 10, 1)
				steps(w)
				w.beginsAfter(2, after)
			})
		}
	}
}

func TestMoveKeepsTheQuestion(t *testing.T) {
	breaks := func(w *world) { w.answers(1, &queuepb.Resume{Class: uint32(Blind)}) }
	for name, steps := range map[string]func(*world, *queuepb.Command){
		"stops in doubt": func(w *world, move *queuepb.Command) { w.must(move); breaks(w) },
		"is in doubt":    func(w *world, move *queuepb.Command) { breaks(w); w.must(move) },
		"forced": func(w *world, move *queuepb.Command) {
			move.GetMove().Force, move.GetMove().Rest = true, true
			w.must(move)
		},
	} {
		t.Run(name, func(t *testing.T) {
			moved := func(move *queuepb.Command) *world {
				w := worldOf(t, Blind, "wait")
				w.addBlind("q", 2)
				w.submit("p", 10, 1)
				w.sends(1, 3)
				steps(w, move)
				check(w, w.State)
				return w
			}
			moved(moveAnew(1, "q", false)).beginsAfter(2, 0)

			w := moved(moveJob(1, "q", false))
			w.waitsWith(1, "once printer p has paper")
			if w.is(1, Held, reasonInDoubt); w.State.doubts != 1 || w.job(1).Reserved != 0 {
				t.Errorf("there are %d doubts, and the job is %v", w.State.doubts, w.job(1))
			}
			w.must(resolveJob(1, 3, w.job(1).Attempts[0].Number))
			w.beginsAfter(2, 3)
		})
	}
}

// Programs move jobs away from a dead printer by force, and nobody is there to answer.
func TestForcedMoveNeedsNoAnswer(t *testing.T) {
	w := worldOf(t, Blind, "wait")
	w.addBlind("q", 2)
	w.submit("p", 10, 1)
	w.sends(1, 3)
	w.must(moveJob(1, "q", true))
	w.beginsAfter(2, 0)
}

func TestMoveToAnotherLanguageIsRefused(t *testing.T) {
	w := worldOf(t, Fenced, "")
	w.addBlind("q", 2)
	w.answers(2, &queuepb.Resume{Class: uint32(Blind), Formats: []string{"application/vnd.tsc-tspl"}})
	c := submit("p", 3, 1)
	c.GetSubmit().Format = "application/vnd.zebra-zpl"
	id := w.send(c)
	w.refusesWith("move-format", moveJob(id, "q", false))
	w.refusesWith("move-format", moveJob(id, "q", true))
	w.is(id, Processing, reasonPrinting)
}

func TestMovedLabelsCountOnce(t *testing.T) {
	w := labelWorld(t, "wait", 1, formats(1, 20, ""))
	w.addBlind("q", 2)
	w.must(moveJob(1, "q", false))
	w.stopsBetween(7, 7)
	if got := w.Drive(2).Work.Omit; got != 7 {
		t.Errorf("the new printer leaves out %d labels, want 7", got)
	}
	w.finish(2)
	w.uses("p labels=7 sent", "q labels=13 sent completed")
}
