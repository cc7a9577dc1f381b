package queue

import (
	"slices"
	"time"
)

// This file implements timed holds (IPP's job-hold-until). A timed hold is an ordinary hold with an end time. Any other change of the
// job's reason clears that time. So the timer never releases a job that has since been held again, released or put in doubt.

// byHoldUntil sorts jobs by when their holds end.
func byHoldUntil(j *job) sortKey { return sortKey{number: moment(j.HoldUntil)} }

func timerSlot(j *job) *int32 { return &j.timerSlot }

// setHoldUntil sets the time at which the job's hold ends. With 0, the hold lasts until a person releases the job. The timer starts
// only when the job has its document.
func (s *State) setHoldUntil(j *job, at int64) {
	s.timers.remove(j)
	j.HoldUntil = at
	if at != 0 && j.Reason == reasonHold {
		s.timers.push(j)
	}
}

// followHold updates the hold timer after the job's reason has changed. The end time is kept only while the job has an ordinary hold
// or waits for its document.
func (s *State) followHold(j *job) {
	if j.Reason == reasonHold || j.Reason == reasonIncoming {
		s.setHoldUntil(j, j.HoldUntil)
	} else {
		s.setHoldUntil(j, 0)
	}
}

// holds reports whether a requested hold is still in force. The parameter until is the hold's end time, or 0 if it has none.
func (t *transition) holds(hold bool, until int64) bool {
	return hold && (until == 0 || t.time < until)
}

// checkHoldUntil refuses a hold that would outlast the job's time to live. The parameter since is when the time to live began.
func checkHoldUntil(until, since, ttl int64) error {
	if ttl > 0 && until > since && until-since >= ttl {
		return refuse("hold-beyond-ttl", stamp(until), time.Duration(ttl))
	}
	return nil
}

// checkTimed checks that the job may have a timed hold with the given end time. It refuses a job that waits for its owner or needs a
// person's attention, and a hold that outlasts the time to live. Before paperVersion, it also refuses a job whose release would print
// pages again.
func (s *State) checkTimed(j *job, until int64) error {
	switch {
	case until == 0:
		return nil
	case j.ReleaseBy != 0:
		return refuse("held-for-release", j.Id)
	case j.Printed > j.Start && s.version < paperVersion, j.state() == Held && j.Reason != reasonHold && !j.incoming():
		return refuse("hold-needs-person", j.Id)
	case hasTTL(&j.Job):
		return checkHoldUntil(until, j.Submitted.GetTime(), j.Ttl)
	}
	return nil
}

// dueHolds returns the sorted ids of up to limit jobs whose timed holds have ended by the given time.
func (s *State) dueHolds(at int64, limit int) (ids []uint64) {
	s.timers.walk(limit, func(j *job) bool { return j.HoldUntil <= at }, func(j *job) { ids = append(ids, j.Id) })
	slices.Sort(ids)
	return ids
}

// expireHolds releases those of the jobs whose timed holds have ended. If a job's printer holds new jobs, the job stays held for that
// reason, so that a timed hold cannot bypass the printer's setting.
func (t *transition) expireHolds(ids []uint64) {
	for _, id := range ids {
		j := t.jobs[id]
		if j == nil || j.timerSlot == 0 || t.holds(true, j.HoldUntil) {
			continue
		}
		until := j.HoldUntil
		switch {
		case j.printer.HoldNew:
			t.to(j, Held, reasonHeldNew)
		case t.version >= paperVersion:
			t.endHold(j)
		default:
			t.to(j, Pending, "")
		}
		t.begin("release", j.Printer, j.Id)
		t.str("state", j.state().String())
		t.writeHoldUntil(until)
		t.end()
	}
}

func (t *transition) writeHoldUntil(until int64) {
	if until != 0 {
		t.str("hold_until", stamp(until))
	}
}

// holdUntil returns the end time of the hold that a command asks for. The time is ignored if the command asks for no hold.
func holdUntil(hold bool, until int64) int64 {
	if !hold {
		return 0
	}
	return until
}
