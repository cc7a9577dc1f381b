package queue

import (
	"maps"
	"slices"
	"strings"
	"time"

	"printq/queue/queuepb"
)

// This file is release at the printer. A job with an owner that comes to a printer with hold_for_release is marked for good
// (Job.hold_for_release). It then waits for its owner (Job.release_by) whenever it is new, held, moved, redirected or
// restored. Only a Release that names a printer ends the wait: transition.to lets nothing else make the job pending.

// The reasons of such a job.
const (
	// HeldForRelease is the reason of a job that waits for its owner. The keyword is from PWG 5100.11.
	HeldForRelease = "job-held-for-release"
	// ReleaseExpired is the reason of a job that was canceled because nobody released it in time.
	ReleaseExpired = "job-release-expired"
)

// MaxHoldForRelease is the longest time that a printer may keep a job for its owner.
const MaxHoldForRelease = 30 * 24 * time.Hour

// holder returns the first printer on the route that holds jobs for release; nil if none does.
func (p *printer) holder() *printer {
	return p.onRoute(func(x *printer) bool { return x.Settings.GetHoldForRelease() != 0 })
}

// onlyHolds reports whether the route ends at a queue without devices, whose jobs are released at other printers.
func (p *printer) onlyHolds() bool {
	host := p.host()
	return len(host.devices) == 0 && host.Settings.GetHoldForRelease() != 0
}

// checkOwner refuses a job that would wait for ever: it has no owner to release it, and the printer has no device.
func (p *printer) checkOwner(owner string) error {
	if owner == "" && p.onlyHolds() {
		return refuse("needs-owner", p.Name)
	}
	return nil
}

// markForRelease marks a job that has come to its printer, if that holds jobs for release.
func (j *job) markForRelease() {
	if j.Owner != "" && j.HoldForRelease == 0 {
		j.HoldForRelease = j.printer.holder().settings().GetHoldForRelease()
	}
}

// awaitRelease begins a marked job's wait for its owner. A wait that has begun is not extended.
func (t *transition) awaitRelease(j *job) {
	if j.HoldForRelease != 0 && j.ReleaseBy == 0 {
		t.setReleaseBy(j, t.time+j.HoldForRelease)
	}
}

func (t *transition) setReleaseBy(j *job, at int64) {
	t.deadlines.remove(j)
	j.ReleaseBy = at
	if j.expires() {
		t.deadlines.push(j)
	}
}

// expires reports whether a live job with a document has a deadline.
func (j *job) expires() bool {
	return j.ReleaseBy != 0 || hasTTL(&j.Job) && (j.device == nil || !j.device.isOverdue(j))
}

// hasTTL reports whether a job has a time to live that still holds.
func hasTTL(j *Job) bool { return j.Ttl > 0 && (len(j.Attempts) == 0 || j.TtlRuns) }

// lifetime returns the time from a job's submission to its deadline, and the state and reason that it then gets.
func lifetime(j *Job) (nanos int64, state JobState, reason string) {
	if wait := j.ReleaseBy - j.Submitted.GetTime(); j.ReleaseBy != 0 && (!hasTTL(j) || wait <= j.Ttl) {
		return wait, Canceled, ReleaseExpired // not aborted: nothing has failed, and nobody is to be alerted
	}
	return j.Ttl, Aborted, reasonTTL
}

// Expires returns when a job that waits for its owner ends unprinted; zero for any other job.
func Expires(record *Job) time.Time {
	if record.ReleaseBy == 0 || JobState(record.State).Ended() {
		return time.Time{}
	}
	left, _, _ := lifetime(record)
	return timeOf(record.Submitted.GetTime() + left)
}

// keepForOwner returns the state and reason that a job gets instead of the given ones.
func (t *transition) keepForOwner(j *job, state JobState, reason string) (JobState, string) {
	// A restored job that has reserved its device goes on there: waiting for its owner would block the device.
	if state == Held && (reason == reasonHold || reason == Restored && j.Reserved == 0) {
		t.awaitRelease(j)
	}
	if j.ReleaseBy != 0 && (state == Pending || state == Held && (reason == reasonHold || reason == reasonHeldNew)) {
		return Held, HeldForRelease
	}
	return state, reason
}

// takeBackRerouted follows a change of p's host. Released jobs that would now come out there, away from their owners, wait again.
func (t *transition) takeBackRerouted(p *printer) {
	for _, id := range slices.Sorted(maps.Keys(t.released)) {
		if j := t.jobs[id]; j.state() == Pending && j.Reserved == 0 && j.printer.onRoute(func(x *printer) bool { return x == p }) != nil {
			t.to(j, Held, reasonHold)
			t.writeAction("hold", j, nil)
		}
	}
}

// releaseAt moves a job that waits for its owner to a printer, and releases it there. It does both or neither.
func (t *transition) releaseAt(j *job, m *queuepb.Release) error {
	p, from := t.printers[m.At], j.printer
	switch {
	case p == nil:
		return refuse("no-printer", m.At)
	case j.incoming():
		return refuse("job-incoming", j.Id)
	case j.inDoubt() && j.ReleaseBy != 0 && t.version >= OutageVersion:
		return unresolved(j)
	case j.Released != 0 && j.state() != Held && j.Stopping == notStopping && p == from:
		return nil // a repeat
	case j.ReleaseBy == 0 || j.Reason == Restored:
		return refuse("not-held-for-release", j.Id, j.state(), from.Name)
	case t.lateForRelease(j):
		return refuse("release-late", j.Id, stamp(j.ReleaseBy))
	case len(p.host().devices) == 0:
		return refuse("release-no-device", p.Name)
	}
	if p != from {
		if err := t.checkReleaseElsewhere(j, p); err != nil {
			return err
		}
		t.transfer(j, p, Held, HeldForRelease)
		t.writeMove(&queuepb.Move{Printer: p.Name, Cause: m.Cause}, j, from.Name)
	}
	t.setReleaseBy(j, 0)
	j.Released = max(t.time, 1)
	t.releaseHeld(j, m)
	return nil
}

// lateForRelease reports whether a job's wait for its owner is over. The sweep spares it after a jump of the clocks (R31).
func (s *State) lateForRelease(j *job) bool {
	return s.version >= PaperVersion && j.ReleaseBy <= s.time
}

// checkReleaseElsewhere checks that the owner asks, and that the printer would take the job if she sent it there. Others need
// the right to move a job, which a Release does not show.
func (t *transition) checkReleaseElsewhere(j *job, p *printer) error {
	formats, takes := t.takes(p.Name, j.Format, t.version >= ClientVersion)
	switch {
	case t.origin.By != j.Owner:
		return refuse("release-not-owner", j.Id, p.Name)
	case p.Rejecting:
		return refuse("not-accepting", p.Name)
	case !takes:
		return refuse("release-format", p.Name, j.Id, j.Format, strings.Join(formats, ", "))
	}
	return p.checkArrivals(j)
}
