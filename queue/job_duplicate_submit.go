package queue

import (
	"bytes"
	"slices"

	"printq/queue/queuepb"
)

// This file finds possible duplicates among jobs that are submitted together with their documents (IPP's Print-Job). Programs often
// send many identical jobs at once, and those must not be held. So each Submit has a streak, a random number that the member replaces
// whenever a response may have been lost. A job cannot be the retry of a job with the same streak.
//
// A retry at another member can be committed before its original. A Submit therefore creates no job if an identical job was committed while
// the Submit was in transit. The member that received the original then checks the connection. It drops the job if the client has timed
// out, and otherwise submits it again. If it is unclear why the client has left, the job is held when an identical job was committed since
// 30 seconds before the request arrived.
//
// These limits remain:
//   - A retry prints if it is committed before its original or at the same member, and the original's member has not noticed the loss. That
//     looks like two senders of one label.
//   - If several senders print the same job at different members at once, their responses may say that it is held, and a later job may
//     overtake it. Most of these jobs need two commits, which TestPrintJobRate measures.
//   - Over HTTP, a member cannot recall a Submit that it has forwarded. If that Submit is committed after its retry, both print.

// awaitDelivery records that the response to a Submit or a Reprint is unseen, and marks the job as a possible duplicate if it may be a retry.
func (t *transition) awaitDelivery(j *job, unseenFor int64, streak uint64) {
	if unseenFor == 0 || streak == 0 {
		return
	}
	t.pruneUnseen()
	u := &unseen{Unseen: queuepb.Unseen{Job: j.Id, Print: j.likeness(), Until: t.time + unseenFor, Index: t.entry.Index, Streak: streak}}
	if j.Of != 0 { // its retry asks for the same part of the same job
		u.Print = append(u.Print, marshal(&Job{Of: j.Of, Start: j.Start, StartPiece: j.StartPiece, LastPieces: j.LastPieces})...)
	}
	if old := t.originalOf(j, u.Print, streak); old != nil {
		j.DuplicateOf = old.Job
		old.setWaiter(j)
		t.touch(old)
	}
	t.unseen.add(u)
	t.touch(u)
}

const (
	// maxRetrySearch is how many job IDs earlierRetry searches.
	maxRetrySearch = 1 << 14
	// maxDeletedInSearch is how many deleted jobs earlierRetry skips. It cannot stop at the first deleted job, whose printer may have a
	// shorter retention than the retry's printer.
	maxDeletedInSearch = 1 << 10
)

// earlierRetry searches recent jobs, including canceled ones, for a retry of j that was committed before j. It returns 0 if there is none.
// If the search reaches maxRetrySearch, it returns the last job that it compared, with identical set to false.
func (t *transition) earlierRetry(j *job, m *queuepb.Submit) (id uint64, identical bool) {
	if m.UnlessAfter == 0 && m.RetriedWithin <= 0 {
		return 0, false
	}
	for id, deleted := t.nextJob-1, 0; id > 0 && deleted < maxDeletedInSearch; id-- {
		if j := t.jobs[id]; (j == nil || j.gone) && t.ended.byID[id] == nil {
			deleted++
			continue
		}
		old := t.find(id)
		if old == nil || old.Submitted.GetIndex() <= m.UnlessAfter || m.RetriedWithin > 0 && old.Submitted.GetTime() < t.time-m.RetriedWithin {
			return 0, false
		}
		u := t.unseen.byJob[id]
		vouched := m.UnlessAfter != 0 && u != nil && u.Streak == m.Streak
		identical = !vouched && bytes.Equal(old.Sha256, j.Sha256) && bytes.Equal(old.likeness(), j.likeness())
		if identical || t.nextJob-id >= maxRetrySearch {
			return id, identical
		}
	}
	return 0, false
}

// originalOf returns the newest unseen response whose loss may have caused j as a retry, or nil. It skips responses of the given
// streak, and responses for which a job is already held as a possible retry (Waiter).
func (t *transition) originalOf(j *job, print []byte, streak uint64) *unseen {
	for _, u := range slices.Backward(t.unseen.submits[string(print)]) {
		if u.Streak != streak && u.Waiter == 0 && u.Job < j.Id && u.Until > t.time && t.mayHavePrinted(u.Job) {
			return u
		}
	}
	return nil
}

// awaitAnother is called when the response that j was waiting for has arrived. If j may also be the retry of another job whose response
// is unseen, awaitAnother makes j wait for that response, and returns true.
func (t *transition) awaitAnother(j *job, arrived *unseen) bool {
	u := t.originalOf(j, arrived.Print, 0)
	if u == nil || arrived.Streak == 0 {
		return false
	}
	j.DuplicateOf = u.Job
	u.Waiter = j.Id
	u.Hold = arrived.Hold
	u.HoldUntil = arrived.HoldUntil
	t.jobChanged(j)
	t.touch(u)
	return true
}

func (x *unseens) removeSubmit(u *unseen) {
	if rest := slices.DeleteFunc(x.submits[string(u.Print)], func(o *unseen) bool { return o == u }); len(rest) > 0 {
		x.submits[string(u.Print)] = rest
	} else {
		delete(x.submits, string(u.Print))
	}
}
