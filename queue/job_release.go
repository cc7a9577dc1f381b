package queue

import (
	"maps"
	"slices"
	"strings"
	"time"

	"printq/queue/queuepb"
)

// This file implements secure release. When a job arrives at a printer with hold_for_release, the job is marked
// permanently (Job.HoldForRelease). A marked job waits for its owner (Job.ReleaseBy) whenever it is new, held, moved, redirected or
// restored. Only a Release that names a printer ends the wait. Until then, transition.to does not let the job become pending.
// An operator releases a job that has no owner.

// The reasons that only jobs under secure release can have.
const (
	// HeldForRelease is the reason of a job that waits for its owner. The keyword is from PWG 5100.11.
	HeldForRelease = "job-held-for-release"
	// ReleaseExpired is the reason of a job that was canceled because nobody released it in time.
	ReleaseExpired = "job-release-expired"
)

// MaxHoldForRelease is the longest time that a printer may keep a job for its owner.
const MaxHoldForRelease = 30 * 24 * time.Hour

// holder returns the first printer on p's route that has the setting hold_for_release, or nil.
func (p *printer) holder() *printer {
	return p.onRoute(func(x *printer) bool { return x.Settings.GetHoldForRelease() != 0 })
}

// onlyHolds reports whether the route ends at a queue without devices, whose jobs are released at other printers.
func (p *printer) onlyHolds() bool {
	host := p.host()
	return len(host.devices) == 0 && host.Settings.GetHoldForRelease() != 0
}

// checkOwner refuses a job without an owner if the printer has no device and only holds jobs. Only an owner can release a job at
// another printer.
func (p *printer) checkOwner(owner string) error {
	if owner == "" && p.onlyHolds() {
		return refuse("needs-owner", p.Name)
	}
	return nil
}

// markForRelease marks a job for secure release if a printer on its route has hold_for_release. Before defaultsVersion, it marks only
// jobs that have an owner.
func (t *transition) markForRelease(j *job) {
	if j.HoldForRelease == 0 && (j.Owner != "" || t.version >= defaultsVersion) {
		j.HoldForRelease = j.printer.holder().settings().GetHoldForRelease()
	}
}

// awaitRelease makes a marked job wait for its owner. If the job is already waiting, its deadline is not extended.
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

// hasTTL reports whether a job has a time to live that still applies. It stops applying once an attempt may have printed something.
func hasTTL(j *Job) bool { return j.Ttl > 0 && (len(j.Attempts) == 0 || j.TtlRuns) }

// lifetime returns the time from a job's submission to its deadline, and the state and reason that the job gets when it expires.
func lifetime(j *Job) (nanos int64, state JobState, reason string) {
	if wait := j.ReleaseBy - j.Submitted.GetTime(); j.ReleaseBy != 0 && (!hasTTL(j) || wait <= j.Ttl) {
		return wait, Canceled, ReleaseExpired // not aborted: nothing has failed, and nobody is to be alerted
	}
	return j.Ttl, Aborted, reasonTTL
}

// Expires returns the time at which a job that waits for its owner will expire. It returns the zero time for any other job.
func Expires(record *Job) time.Time {
	if record.ReleaseBy == 0 || JobState(record.State).Ended() {
		return time.Time{}
	}
	left, _, _ := lifetime(record)
	return timeOf(record.Submitted.GetTime() + left)
}

// keepForOwner adjusts the state and reason that a job is about to get. A job that waits for its owner is held with the reason
// HeldForRelease, instead of becoming pending or getting an ordinary hold. Holding a marked job starts that wait.
func (t *transition) keepForOwner(j *job, state JobState, reason string) (JobState, string) {
	// A restored job that has reserved its device does not wait for its owner, because the wait would block the device.
	if state == Held && (reason == reasonHold || reason == Restored && j.Reserved == 0) {
		t.awaitRelease(j)
	}
	if j.ReleaseBy != 0 && (state == Pending || state == Held && (reason == reasonHold || reason == reasonHeldNew)) {
		return Held, HeldForRelease
	}
	return state, reason
}

// takeBackRerouted is called after p's route has changed. Released jobs that are still pending on that route would now print away from
// their owners, so they are held for release again.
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
	case j.inDoubt() && j.ReleaseBy != 0 && t.version >= outageVersion:
		return unresolved(j)
	case j.Released != 0 && j.state() != Held && j.Stopping == notStopping && p == from:
		return nil // a repeated request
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

// lateForRelease reports whether the deadline for releasing a job has passed. Such a job may still exist, because the leader postpones
// its expiry after a clock jump (R31).
func (s *State) lateForRelease(j *job) bool {
	return s.version >= paperVersion && j.ReleaseBy <= s.time
}

// checkReleaseElsewhere checks the release of a job at a printer other than its own. The printer must accept the job as it would a new
// one. Only the owner may ask: anybody else would need permission to move the job, and a Release does not prove that permission.
func (t *transition) checkReleaseElsewhere(j *job, p *printer) error {
	formats, takes := t.takes(p.Name, j.Format, t.version >= clientVersion)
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
