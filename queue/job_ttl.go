package queue

import "time"

// This file implements rule R28: every entry that would let a job begin to print first checks the job's time to live. The leader's
// periodic sweep (expire.go) is not enough, because it may run after such an entry, for example after a power cut.

// maxExpiredAtStart limits how many expired jobs one entry aborts while it looks for jobs to begin. Changing it needs a new cluster
// version.
const maxExpiredAtStart = 100

// pastTTL reports whether the job's time to live still applies and has run out.
func (s *State) pastTTL(j *job) bool {
	return s.version >= paperVersion && j != nil && hasTTL(&j.Job) && s.elapsed(j.Submitted.GetTime(), j.Ttl)
}

// mayBePastTTL is like pastTTL, but assumes the latest possible time while the members' clocks disagree (R31).
func (s *State) mayBePastTTL(j *job) bool {
	return s.version >= paperVersion && j != nil && hasTTL(&j.Job) && s.elapsed(j.Submitted.GetTime(), j.Ttl-s.clockDoubt.of(j))
}

// nextInTime returns the job that an idle device should begin, and aborts the expired jobs ahead of that job. It returns nil if the
// next job may have expired (R31), or after maxExpiredAtStart aborts. In the latter case the sweep aborts the remaining jobs, and each
// of those aborts makes choose look at the printer again.
func (t *transition) nextInTime(d *device) *job {
	j := d.next()
	for ; t.pastTTL(j); j = d.next() {
		if t.expired == maxExpiredAtStart {
			return nil
		}
		t.expired++
		t.expireJob(j, Aborted, reasonTTL)
		t.writeUsage()
	}
	if t.mayBePastTTL(j) {
		return nil
	}
	return j
}

// restoreTTL makes a job's time to live apply again. It is for a job that was in the printer together with others (R36), and is now
// known not to have printed. Had the job not been sent while earlier jobs were printing, it would have waited in the queue, and could
// have expired there.
func (t *transition) restoreTTL(j *job) {
	if t.version < ownerVersion || j.Ttl <= 0 {
		return
	}
	j.TtlRuns = true
	t.setReleaseBy(j, j.ReleaseBy)
	if t.pastTTL(j) {
		t.expireJob(j, Aborted, reasonTTL)
	}
}

// tooLate reports whether the device's job must expire, provided that nothing of it has printed. If the job's time to live may have
// run out, tooLate also marks the attempt as overdue.
func (t *transition) tooLate(d *device) bool {
	if !t.mayBePastTTL(d.job) {
		return false
	}
	if !d.Overdue {
		t.markOverdue(d)
	}
	return d.causeToLeave() == causeExpired
}

// beginBy returns the time by which the device's job must begin to print (Work.Expires), or the zero time if there is no limit.
func (s *State) beginBy(d *device) time.Time {
	j := d.job
	if s.version < paperVersion || !hasTTL(&j.Job) || j.Reserved != 0 || j.isCheck() || j.begunAtDevice() {
		return time.Time{}
	}
	return time.Unix(0, j.Submitted.GetTime()).Add(time.Duration(j.Ttl))
}

// expireUnsent aborts the device's job if it is too late to send its first unit, and reports whether it did.
func (t *transition) expireUnsent(d *device) bool {
	if !t.unsent(d) || !t.tooLate(d) {
		return false
	}
	t.giveBack(d, causeExpired)
	return true
}

// expireResumed keeps an expired attempt from beginning to print under a new claim. After the Resume, a driver needs no further entry
// to send to a fenced device, or to a remote job that has no document yet. In those cases only the device can confirm that nothing has
// printed, so the attempt is withdrawn (R17) instead of aborted.
func (t *transition) expireResumed(d *device) {
	if t.expireUnsent(d) || !t.tooLate(d) || d.Withdrawn || d.job.begunAtDevice() {
		return
	}
	if d.class() == Fenced || d.Remote != "" && d.Sent <= d.job.Printed {
		t.withdrawAttempt(d, causeExpired)
	}
}
