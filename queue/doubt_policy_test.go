package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// worldOf returns a world in the newest version whose printer p has one device of a class.
func worldOf(t *testing.T, class Class, inDoubt string) *world {
	w := blindWorld(t, &queuepb.PrinterSettings{InDoubt: inDoubt}, 1)
	w.answers(1, &queuepb.Resume{Class: uint32(class)})
	return w
}

func (w *world) createsRemote() {
	d := w.Drive(1)
	w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Remote{Remote: &queuepb.Remote{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Id: "7"}}}))
}

// doubtsAfter lets device 1 put out so many more units, and then lose track.
func (w *world) doubtsAfter(units uint32) {
	w.Helper()
	d := w.Drive(1)
	units += uint32(d.Work.Printed)
	switch d.Class {
	case WholeJob:
		w.createsRemote()
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Doubtful{Doubtful: &queuepb.Doubtful{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: units}}}))
	case Fenced:
		w.answers(1, &queuepb.Resume{Mark: &queuepb.Mark{Attempt: d.Work.Attempt, Copy: min(units, 1), Page: units, Unclear: true, Closed: true}})
	default:
		w.sends(1, units+1)
		w.answers(1, &queuepb.Resume{Class: uint32(d.Class)})
	}
	w.drain()
}

func (w *world) waitsWith(id uint64, words string) {
	w.Helper()
	if got := w.Waits(id); !strings.Contains(got, words) {
		w.Errorf("job %d says %q, want %q in it", id, got, words)
	}
}

func TestSkipLeavesOutADoubtToTheEnd(t *testing.T) {
	w := worldOf(t, WholeJob, "skip")
	id := w.submit("p", 12, 1)
	w.doubtsAfter(1)
	w.is(id, Completed, reasonWarnings)
	if j := w.job(id); len(j.Attempts) != 1 || j.Attempts[0].Printed != 1 || OutputOf(j) != countSent {
		t.Errorf("the output is %q after %v", OutputOf(j), j.Attempts)
	}
}

func TestReprintGivesUp(t *testing.T) {
	for class := range Blind + 1 {
		for progress := range uint32(3) {
			w := worldOf(t, class, "reprint")
			id, next := w.submit("p", 10, 1), w.submit("p", 1, 1)
			for range 3 {
				w.prints(id)
				w.doubtsAfter(progress)
			}
			w.prints(next)
			w.waitsWith(id, "gave up reprinting after 3 tries")
			if got := ProgressOf(w.job(id)).GaveUpAfter; got != 3 {
				t.Errorf("the progress says that it gave up after %d tries", got)
			}
			if told := w.DoubtfulJobs(); w.Need(id) != NeedInDoubt || !strings.Contains(told[0].Remedy, "gave up") {
				t.Errorf("%v: the job needs %q, and the alarm is %+v", class, w.Need(id), told)
			}
		}
	}
}

func TestReprintSurvivesSeparateDoubts(t *testing.T) {
	w := worldOf(t, Blind, "reprint")
	id := w.submit("p", 1000, 1)
	for unit := range uint32(10) {
		w.sends(1, unit+1)
		w.epoch++
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		w.prints(id)
	}
	for range 10 {
		w.doubtsAfter(cleanRun + 1)
		w.prints(id)
	}
	w.finish(1)
	w.is(id, Completed, reasonWarnings)
}

func TestDoubtAfterALoss(t *testing.T) {
	for _, c := range []struct{ policy, warning, asks string }{
		{"wait", "content-scaled", "page 7 of 10"},
		{"wait", "connection-lost", "pages 1 to 7 of 10"},
		{"wait", "printer-unwatched", "pages 1 to 7 of 10"},
		{"hold", "paper-jammed", "pages 1 to 7 of 10"},
		{"reprint", "pages-dropped", ""},
		{"hold", "pages-dropped", "pages 1 to 7 of 10"},
		{"reprint", "connection-lost", ""},
		{"skip", "pages-dropped", ""},
	} {
		w := worldOf(t, Blind, c.policy)
		id := w.submit("p", 10, 1)
		d := w.Drive(1)
		w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
			Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Warnings: []*queuepb.Warning{{Code: c.warning}},
		}}}))
		if w.doubtsAfter(6); c.asks == "" {
			w.prints(id)
			continue
		}
		w.waitsWith(id, c.asks)
		if says := w.Waits(id); strings.Contains(says, "expect at least") != (c.warning == "content-scaled") {
			t.Errorf("with %s, the job says %q", c.warning, says)
		}
		w.must(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_CameOut{CameOut: 3}}}})
		w.drain()
		w.doubtsAfter(0)
		w.waitsWith(id, "page 4 of 10")
	}
}

// With no unit in flight, the doubt ends at the last one that was sent.
func TestDroppedUnitsAreInDoubt(t *testing.T) {
	for _, class := range []Class{Blind, Fenced} {
		for _, policy := range []string{"wait", "skip"} {
			w := worldOf(t, class, policy)
			id := w.submit("p", 10, 1)
			d := w.Drive(1)
			answer := &queuepb.Resume{Class: uint32(class), Dropped: true, Mark: &queuepb.Mark{Attempt: d.Work.Attempt, Copy: 1, Page: 6}}
			if class == Blind {
				w.sends(1, 7)
				answer.Mark, answer.Before, answer.Units, answer.Clear = nil, d.Token.message(), 6, true
			}
			w.answers(1, answer)
			if w.drain(); policy == "wait" {
				w.waitsWith(id, "pages 1 to 6 of 10")
			} else if g := ProgressOf(w.job(id)); g.Out != 6 || g.Uncertain != 6 {
				t.Errorf("%v: skip has left %+v", class, g)
			}
		}
	}
}
