package queue

import (
	"slices"
	"time"
)

// This file is a hold that ends by itself (IPP's job-hold-until). It is an ordinary hold with a time. Whatever else happens to
// the job drops the time, so the clock releases only a job that nobody has held, released or doubted since.

// byHoldUntil sorts jobs by when their holds end.
func byHoldUntil(j *job) sortKey { return sortKey{number: moment(j.HoldUntil)} }

func timerSlot(j *job) *int32 { return &j.timerSlot }

// setHoldUntil sets when the job's hold ends; 0: when a person releases it. The timer runs once the job has its document.
func (s *State) setHoldUntil(j *job, at int64) {
	s.timers.remove(j)
	j.HoldUntil = at
	if at != 0 && j.Reason == reasonHold {
		s.timers.push(j)
	}
}

// followHold keeps the time after a change of the job's reason only if the job is still held for it.
func (s *State) followHold(j *job) {
	if j.Reason == reasonHold || j.Reason == reasonIncoming {
		s.setHoldUntil(j, j.HoldUntil)
	} else {
		s.setHoldUntil(j, 0)
	}
}

// holds reports whether a hold with that end is in force.
func (t *transition) holds(hold bool, until int64) bool {
	return hold && (until == 0 || t.time < until)
}

// checkHoldUntil refuses a time at which the job's time to live, which has run since the given time, would be over.
func checkHoldUntil(until, since, ttl int64) error {
	if ttl > 0 && until > since && until-since >= ttl {
		return refuse("hold-beyond-ttl", stamp(until), time.Duration(ttl))
	}
	return nil
}

// checkTimed refuses to let the clock release a job that a person has to look at, or whose pages it would print again.
func (s *State) checkTimed(j *job, until int64) error {
	switch {
	case until == 0:
		return nil
	case j.ReleaseBy != 0:
		return refuse("held-for-release", j.Id)
	case j.Printed > j.Start && s.version < PaperVersion, j.state() == Held && j.Reason != reasonHold && !j.incoming():
		return refuse("hold-needs-person", j.Id)
	case hasTTL(&j.Job):
		return checkHoldUntil(until, j.Submitted.GetTime(), j.Ttl)
	}
	return nil
}

// dueHolds returns the jobs whose time has come.
func (s *State) dueHolds(at int64, limit int) (ids []uint64) {
	s.timers.walk(limit, func(j *job) bool { return j.HoldUntil <= at }, func(j *job) { ids = append(ids, j.Id) })
	slices.Sort(ids)
	return ids
}

// expireHolds releases jobs whose time has come. A time is no way around a printer that holds its new jobs.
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
		case t.version >= PaperVersion:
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

// holdUntil returns the time of a command that may hold a job. It counts only together with the hold.
func holdUntil(hold bool, until int64) int64 {
	if !hold {
		return 0
	}
	return until
}
