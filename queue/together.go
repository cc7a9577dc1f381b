package queue

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// This file applies one action to many jobs (R40). Devices get their next jobs only at the end of an entry, so no printer sees the
// action half done. The member that receives the request finds the candidates and checks the caller's right to each. The state machine
// selects among them, because only it knows what has begun to print by then.

// A TogetherResult says what an action has done with each job. It is never modified.
type TogetherResult = queuepb.TogetherResult

// A keptResult is the record of a TogetherResult. It answers the retries of its request.
type keptResult struct {
	record
	TogetherResult
	serial uint64 // in the order of the actions
}

func (*keptResult) bucket() Bucket { return Requests }

func (r *keptResult) key() []byte { return number(r.serial) }

// CommandFor returns the command that applies the action of m to one job, on behalf of the caller of c.
func CommandFor(c *queuepb.Command, job uint64) *queuepb.Command {
	m := c.GetTogether()
	_, limited := slices.BinarySearch(m.Limited, job)
	one := &queuepb.Command{By: c.By, Via: c.Via, From: c.From, Key: c.Key, Member: c.Member, AsSender: limited}
	switch a := m.Action.(type) {
	case *queuepb.Together_Cancel:
		one.Body = &queuepb.Command_Cancel{Cancel: proto.CloneOf(a.Cancel)}
		one.GetCancel().Job = job
	case *queuepb.Together_Hold:
		one.Body = &queuepb.Command_Hold{Hold: proto.CloneOf(a.Hold)}
		one.GetHold().Job = job
	case *queuepb.Together_Release:
		one.Body = &queuepb.Command_Release{Release: proto.CloneOf(a.Release)}
		one.GetRelease().Job = job
	case *queuepb.Together_Move:
		one.Body = &queuepb.Command_Move{Move: proto.CloneOf(a.Move)}
		one.GetMove().Job = job
	case *queuepb.Together_Reprint:
		reprint := proto.CloneOf(a.Reprint)
		reprint.Job, reprint.AsOperator = job, limited
		if reprint.Key != "" {
			reprint.Key = fmt.Sprintf("%s/%d", reprint.Key, job)
		}
		one.Body, one.Key, one.AsSender = &queuepb.Command_Reprint{Reprint: reprint}, "", false
	}
	return one
}

// A Turn is a job's position in the order of an action on many jobs.
type Turn struct {
	Job      uint64
	priority uint32
	place    uint64
}

// TurnOf returns a job's turn. That is its place in the queue, but reprints are made in the order of the original submissions.
func TurnOf(m *queuepb.Together, j *Job) Turn {
	if m.GetReprint() != nil {
		return Turn{Job: j.Id}
	}
	return Turn{j.Id, j.Priority, cmp.Or(j.Place, j.Id<<placeBits)}
}

// Compare returns a negative number if a goes before b.
func (a Turn) Compare(b Turn) int {
	return cmp.Or(cmp.Compare(b.priority, a.priority), cmp.Compare(a.place, b.place), cmp.Compare(a.Job, b.Job))
}

// Fits reports whether a selection, as opposed to a list of IDs, includes a job for the action of m.
func Fits(m *queuepb.Together, j *Job) bool {
	switch state := JobState(j.State); {
	case m.Printer != "" && j.Printer != m.Printer:
		return false
	case m.GetReprint() != nil: // neither a canceled order nor an earlier reprint may print again
		return state == Completed && j.Of == 0 && j.ChecksDevice == 0
	case m.GetRelease() != nil:
		return state == Held || j.Stopping == stopHold
	case m.GetMove() != nil && j.Printer == m.GetMove().Printer:
		return false
	}
	return !JobState(j.State).Ended()
}

// Excluded returns the reason why the action of m must leave a job alone, or nil. inPrinter says that its device may have received a
// part of the job.
func Excluded(m *queuepb.Together, j *Job, inPrinter bool) error {
	move, release := m.GetMove(), m.GetRelease()
	byPerson := j.Reason == reasonHold || j.Reason == reasonHeldNew || j.Reason == HeldForRelease || j.Stopping == stopHold
	switch {
	case m.Printer != "" && j.Printer != m.Printer:
		return refuse("job-elsewhere", j.Id, m.Printer)
	case !m.Selected:
	case move != nil && JobState(j.State) == Held && j.Reason == reasonInDoubt:
		return refuse("stays-in-doubt", j.Id)
	case move != nil && !move.Force && (inPrinter || ProgressOf(j).Out > 0): // its pages would end up at two printers
		return refuse("stays-begun", j.Id)
	case release != nil && !byPerson:
		return refuse("stays-held", j.Id, j.Reason)
	}
	return nil
}

// together executes a Together, unless its result is known.
func (t *transition) together(c *queuepb.Command) (repeated bool, err error) {
	m := c.GetTogether()
	switch {
	case t.resultOf(c) != nil:
		return true, nil
	case m.Action == nil || len(m.Id) == 0 || len(m.Id) > MaxKey || len(m.Jobs) > MaxTogether:
		return false, refuse("together-invalid", MaxTogether)
	}
	r := &keptResult{TogetherResult: TogetherResult{Id: m.Id, More: m.More}}
	if n := len(t.results); n > 0 {
		r.serial = t.results[n-1].serial + 1
	}
	ofWhole := map[uint64]error{} // by first document: the result of an action that has reached all documents of a job
	behind := &queuepb.Deferral{}
	for _, turn := range t.turns(m) {
		made, err := t.actInTurn(c, turn.Job, ofWhole)
		if j := t.jobs[turn.Job]; err == nil && j != nil && m.GetMove() != nil {
			t.keepBehind(behind, j, m.GetMove().Cause)
		}
		r.Jobs = append(r.Jobs, turn.Job)
		if m.GetReprint() != nil {
			r.Made = append(r.Made, made)
		}
		if why := refusalOf(err); why != nil {
			r.Refused = append(r.Refused, &queuepb.JobRefusal{Job: turn.Job, Code: why.Code, Values: why.Values})
		}
	}
	t.origin = c
	t.addDeferral(behind)
	if p := t.printers[m.Printer]; p != nil && m.GetMove() != nil && (m.More && !p.Paused || m.Resume) {
		r.Paused = m.More
		_ = t.pause(p.Name, m.More, m.GetMove().Cause) // the printer exists
	}
	t.keepResult(r)
	return false, nil
}

// turns returns the jobs that m selects, in their order.
func (t *transition) turns(m *queuepb.Together) (turns []Turn) {
	for _, id := range m.Jobs {
		switch j := t.find(id); {
		case j != nil && (!m.Selected || Fits(m, &j.Job)):
			turns = append(turns, TurnOf(m, &j.Job))
		case !m.Selected:
			turns = append(turns, Turn{Job: id})
		}
	}
	slices.SortFunc(turns, Turn.Compare)
	return slices.Compact(turns)
}

// actInTurn applies the action of a Together to one job. It returns the job that a reprint has made.
func (t *transition) actInTurn(c *queuepb.Command, id uint64, ofWhole map[uint64]error) (made uint64, err error) {
	m, j := c.GetTogether(), t.find(id)
	if j == nil {
		return 0, refuse("no-job", id)
	}
	whole := cmp.Or(j.PartOf, j.Id)
	reachesParts := j.Joined != nil && (m.GetMove() != nil || m.GetHold() != nil || m.GetCancel() != nil && !m.GetCancel().Only)
	if err, known := ofWhole[whole]; known {
		return 0, err
	}
	t.origin = CommandFor(c, id)
	switch err = Excluded(m, &j.Job, t.isAtDevice(j)); {
	case err != nil:
	case m.GetRelease() != nil && m.GetRelease().At == "" && j.Stopping == stopHold && !t.origin.AsSender:
		t.dropDeferred(id)
		t.addDeferral(&queuepb.Deferral{Awaited: []uint64{id}, Jobs: []uint64{id}, StartOver: m.GetRelease().StartOver})
		t.writeAction("release", j, m.GetRelease().Cause)
		reachesParts = true
	default:
		made, _, err = t.executeOnce(t.origin)
		t.writeUsage()
	}
	if reachesParts {
		ofWhole[whole] = err
	}
	if err != nil {
		return 0, err
	}
	return made, nil
}

// isAtDevice reports whether a device may have received a part of a job, or has printed the first of its documents.
func (t *transition) isAtDevice(j *job) bool {
	if j.PartOf != 0 && j.Joined != nil {
		if first := t.firstOf(j); first != nil && first.Printed > 0 {
			return true
		}
	}
	d := j.device
	return d != nil && (d.job != j || !t.unsent(d))
}

// resultOf returns the result of a command that is a Together and has been executed, or nil.
func (s *State) resultOf(c *queuepb.Command) *TogetherResult {
	if m := c.GetTogether(); m != nil {
		for _, r := range slices.Backward(s.results) {
			if bytes.Equal(r.Id, m.Id) {
				return &r.TogetherResult
			}
		}
	}
	return nil
}

// keepResult stores a result, and forgets the oldest ones beyond the limits.
func (t *transition) keepResult(r *keptResult) {
	t.results = append(t.results, r)
	t.touch(r)
	jobs := 0
	for _, kept := range t.results {
		jobs += len(kept.Jobs)
	}
	for len(t.results) > maxRequests || jobs > maxResultJobs {
		jobs -= len(t.results[0].Jobs)
		t.erase(t.results[0])
		t.results = slices.Delete(t.results, 0, 1)
	}
}
