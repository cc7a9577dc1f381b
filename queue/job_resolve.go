package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// This file implements the second half of rule R25: resolving a job in doubt. A person's answer says what came out, and must not cause
// a piece to be lost.

// The values of Resolve.Partial.
const (
	partialReprint = "reprint"
	partialSkip    = "skip"
)

// unresolved returns the refusal for a request that is not allowed while the job is in doubt.
func unresolved(j *job) error {
	d := j.InDoubt
	if inSheets(&j.Job) {
		return refuse("sheets-in-doubt", j.Id, (d.Copy-1)*j.Units+d.From)
	}
	return refuse("job-in-doubt", j.Id, d.From, d.Copy)
}

// jobInDoubt returns the live job that an answer is for. If the answer has a doubt id, it must be the job's current doubt (R12).
func (t *transition) jobInDoubt(id, doubt uint64) (*job, error) {
	j, err := t.liveJob(id)
	switch {
	case err != nil || doubt == 0:
		return j, err
	case !j.inDoubt():
		return nil, refuse("doubt-answered", j.Id, doubt, j.state())
	case j.InDoubt.Id != doubt:
		return nil, refuse("doubt-stale", j.Id, doubt, j.InDoubt.Id)
	}
	return j, nil
}

// resolve applies a person's answer about how much of a held job has printed. The job must have had an attempt, or come from a
// restore.
func (t *transition) resolve(m *queuepb.Resolve) error {
	j, err := t.jobInDoubt(m.Job, m.Doubt)
	if err != nil {
		return err
	}
	if j.state() != Held || len(j.Attempts) == 0 && j.Restored == nil {
		return refuse("not-resolvable", j.Id, j.state())
	}
	// The answer "done" for a job that was not sent completely means that the rest is not wanted.
	if t.version >= paperVersion && m.GetDone() && j.mostOut() < j.pieces().in(j.total()) {
		return t.cancel(&queuepb.Cancel{Job: j.Id, Cause: m.Cause})
	}
	out, err := t.piecesAnswered(j, m)
	if err != nil {
		return err
	}
	next, err := j.continuation(out, m.Partial)
	if err != nil {
		return err
	}
	t.takeAnswer(j, m, out, next)
	return nil
}

// takeAnswer applies a person's answer. The argument out is the number of pieces that have printed, and next is the piece after which
// the job continues. The two differ if the answer reprints or skips a partly printed batch.
func (t *transition) takeAnswer(j *job, m *queuepb.Resolve, out, next uint32) {
	t.countAnswer(j, m, out)
	if out > j.piecesOut() { // a person's count is not a confirmation by the printer
		t.rateOutput(j, outputSent)
	}
	// Keep the warning about unconfirmed pages if the person may have checked only the pieces in doubt.
	if !j.inDoubt() || out < j.piecesOut() || ProgressOf(&j.Job).AtLeast == 0 {
		j.forgetUnconfirmed()
	}
	cameOut, shared := j.counted(out), len(j.InDoubt.GetTogether()) > 0
	j.LeftOut = min(j.LeftOut+max(next, out)-out, next)
	j.seek(next)
	j.keepProgress()
	if d := t.devices[j.Reserved]; d != nil && out == 0 && j.Edition >= TextEdition { // it does not lie inside an earlier job
		d.Output = slices.DeleteFunc(d.Output, func(id uint64) bool { return id == j.Id })
		t.deviceChanged(d)
	}
	j.InDoubt, j.Skipped = nil, j.Skipped || next > out
	if j.Printed == j.total() {
		t.to(j, Completed, t.completedAs(j))
	} else {
		t.to(j, Pending, "")
	}
	t.begin("resolve", j.printer.Name, j.Id)
	t.str("state", j.state().String())
	t.num("printed", uint64(j.Printed))
	t.writeOut(j, j.Printed, j.PrintedPiece)
	t.opt("doubt_id", m.Doubt)
	if t.version >= paperVersion {
		t.str("answer", kindOfAnswer(m))
		t.str("unit", unitOf(&j.Job))
		if !m.GetDone() {
			t.num("came_out", uint64(cameOut))
		}
		if next != out {
			t.str("partial", m.Partial)
		}
	}
	t.cause(m.Cause)
	t.end()
	if shared && next == 0 {
		t.restoreTTL(j)
	}
}

// completedAs returns the reason to give a job that completes: with or without warnings.
func (s *State) completedAs(j *job) string {
	if j.InDoubt != nil || j.Skipped || s.version >= paperVersion && slices.ContainsFunc(j.Warnings, unfinished) {
		return reasonWarnings
	}
	return reasonCompleted
}

func kindOfAnswer(m *queuepb.Resolve) string {
	switch m.Answer.(type) {
	case *queuepb.Resolve_CameOut:
		return "came_out"
	case *queuepb.Resolve_Printed:
		return "printed"
	case *queuepb.Resolve_ReprintFrom:
		return "reprint_from"
	}
	return "done"
}

// mostOut returns the last piece of a held job that may be on paper.
func (j *job) mostOut() uint32 {
	switch p, a := j.pieces(), j.attempt(); {
	case j.Restored != nil:
		return p.in(j.total())
	case j.inDoubt():
		return cmp.Or(j.InDoubt.LastPiece, p.in(max(cmp.Or(j.InDoubt.Last, j.total()), j.Reach)))
	case a.Outcome == j.Reason: // the job is held because this attempt failed
		return p.in(cmp.Or(j.Reach, j.total()))
	default:
		_, to := j.span(a) // a move with start_over may have reset the progress since
		return max(j.piecesOut(), min(to, p.in(j.total())))
	}
}

// piecesAnswered returns the last piece that has printed according to an answer. It refuses an answer that includes unsent pieces.
func (t *transition) piecesAnswered(j *job, m *queuepb.Resolve) (uint32, error) {
	if a, counts := m.Answer.(*queuepb.Resolve_CameOut); counts {
		if most := j.counted(j.mostOut()); a.CameOut > most {
			return 0, refuse("came-out-unsent", j.Id, a.CameOut, most, ProgressOf(&j.Job).Units())
		}
		// in_doubt=skip may have left gaps. A plain count of the paper would then be too low, and would reprint the last pieces.
		if g := ProgressOf(&j.Job); g.Uncertain > 0 && a.CameOut < g.Out {
			return 0, refuse("before-skipped", j.Id, g.Out, g.Units())
		}
		return a.CameOut + j.LeftOut, nil
	}
	units, err := answered(m, j.total())
	switch out := j.pieces().in(units); {
	case err != nil:
		return 0, err
	case t.version >= paperVersion && out > j.mostOut():
		return 0, refuse("answer-unsent", j.Id, j.counted(out), j.counted(j.mostOut()), ProgressOf(&j.Job).Units())
	// The answer agrees with the recorded units. The record is more exact, because it also counts pieces inside the next unit.
	case units == j.Printed && !j.inDoubt() && m.GetReprintFrom() == 0:
		return j.piecesOut(), nil
	default:
		return out, nil
	}
}

// continuation returns the piece after which a job continues. The argument out is the number of pieces that have printed. If that
// position is inside a batch that cannot be split, partial says whether to reprint the batch or to skip its rest.
func (j *job) continuation(out uint32, partial string) (uint32, error) {
	at := j.pieces().after(out)
	settled := j.pieces().position(j.Start, j.StartPiece)
	switch before := out - at.part; {
	case partial != "" && partial != partialReprint && partial != partialSkip:
		return 0, refuse("partial")
	case j.Skipped && out > 0 && out < settled: // LeftOut says how many earlier pieces were skipped, but not which
		return 0, refuse("before-skipped", j.Id, j.counted(settled), ProgressOf(&j.Job).Units())
	case !at.stuck() && j.Layered && partial != "":
		return j.edgeOfCopy(out, partial), nil
	case !at.stuck():
		return out, nil
	case partial == partialReprint:
		return before, nil
	case partial == partialSkip:
		return before + at.of, nil
	default:
		return 0, refuse("indivisible", j.Id, ProgressOf(&j.Job).Units(), j.counted(before)+1, j.counted(before+at.of), at.obstacle, at.part, at.of-at.part)
	}
}

// answered returns the number of units that have printed according to a person's answer.
func answered(m *queuepb.Resolve, total uint32) (uint32, error) {
	switch a := m.Answer.(type) {
	case *queuepb.Resolve_Printed:
		if a.Printed <= total {
			return a.Printed, nil
		}
	case *queuepb.Resolve_ReprintFrom:
		if a.ReprintFrom >= 1 && a.ReprintFrom <= total {
			return a.ReprintFrom - 1, nil
		}
	case *queuepb.Resolve_Done:
		if a.Done {
			return total, nil
		}
	}
	return 0, refuse("resolve", m.Job, total)
}

// reachBeforeReprint returns Job.Reach of the previous attempt if that attempt ended in doubt under in_doubt=reprint, so that nobody
// was asked to check its output. Otherwise it returns 0.
func (j *job) reachBeforeReprint(version uint32) uint32 {
	n := len(j.Attempts)
	for version >= ownerVersion && n > 1 && j.Attempts[n-2].Outcome == "yielded" { // skip attempts that sent nothing
		n--
	}
	if n > 1 && j.Attempts[n-2].Outcome == reasonInDoubt && j.printer.Settings.GetInDoubt() == "reprint" {
		return min(j.Reach, j.total())
	}
	return 0
}
