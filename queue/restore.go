package queue

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// This file implements the first half of rule R13. A restore creates a new cluster from a copy of the state, which may be out of date.
// The old cluster may since have printed any job that is unfinished in the copy, so nothing prints until an operator decides.

// Restored is the reason that a restore gives to the jobs it holds, and to the printers and devices it stops.
const Restored = "restored"

// A Restoration describes the cluster that a restore makes.
type Restoration struct {
	Cluster string
	// Member and Key are the id and the public key of the new cluster's only member.
	Member uint64
	Key    []byte
	// Authority is the hash of its certificate authority.
	Authority []byte
	// FromBackup reports that the state comes from a backup, not from a surviving member.
	FromBackup bool
	Now        time.Time

	version uint32 // the new cluster's version, which only tests set; 0 means the newest
}

// Restore turns the state into the first state of a new cluster, in the newest cluster version. Like Apply, it advances Index and
// Term, and returns the audit log lines that it has written.
func (s *State) Restore(r Restoration, v View) (Result, error) {
	lost := s.mayBeLost(r.Now)
	t := s.transitionTo(Entry{Index: s.index + linesPerJob*lost, Term: s.term + lost}, v)
	recall := &queuepb.Recall{Cluster: s.cluster, Job: s.LastJob()}
	t.beginCluster(r, lost)
	t.raiseTo(cmp.Or(r.version, Version))
	t.restoreMembers(r)
	t.restoreSites()
	t.dropRequests()
	t.dropSignInCodes()
	t.restoreAccess()
	for _, id := range slices.Sorted(maps.Keys(t.devices)) {
		t.restoreDevice(t.devices[id], recall)
		t.suspectBackground(t.devices[id]) // jobs may have printed since the backup
	}
	trays := t.unansweredTrays()
	for _, j := range slices.Clone(t.order) {
		if !j.state().Ended() {
			t.restoreJob(j, trays)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.printers)) {
		t.printers[name].Restored = true
		t.touch(t.printers[name])
		t.reconsider(t.printers[name])
	}
	if t.broken != nil {
		return Result{}, fmt.Errorf("restore: %w", t.broken)
	}
	return t.finish(), nil
}

// A restore skips the job ids that the old cluster may have used: a million, plus ten for each second of the state's age. Because the
// gap grows with time, a second restore of the same backup also skips the ids that the first restore has used, until the gap reaches
// maxLostJobs.
const (
	minLostJobs       = 1_000_000
	maxLostJobs       = 20_000_000
	lostJobsPerSecond = 10
	linesPerJob       = 100 // audit log lines, and Raft indexes, to skip for each skipped job
)

// mayBeLost returns how many jobs the old cluster may have accepted since this state was copied.
func (s *State) mayBeLost(now time.Time) uint64 {
	age := max(0, now.UnixNano()-s.time) / int64(time.Second)
	return min(minLostJobs+lostJobsPerSecond*uint64(age), maxLostJobs)
}

// beginCluster gives the state the new cluster's identity, and skips the job ids and sequence numbers that the old cluster may have
// used. It writes the audit log line that links the two clusters' histories.
func (t *transition) beginCluster(r Restoration, lost uint64) {
	room := (math.MaxInt32 - min(t.nextJob, math.MaxInt32)) / 2 // IPP's job ids have 31 bits
	gap := &queuepb.Gap{LastJob: t.LastJob(), NextJob: t.nextJob + min(lost, room), LastSeq: t.seq, NextSeq: t.seq + linesPerJob*lost}
	t.gaps = append(t.gaps[max(0, len(t.gaps)-maxGaps+1):], gap)
	old, asOf := t.cluster, t.time
	t.cluster = r.Cluster
	t.term = t.entry.Term
	t.time = max(t.time, r.Now.UnixNano())
	t.nextJob, t.seq = gap.NextJob, gap.NextSeq-1
	t.authority = bytes.Clone(r.Authority)
	t.access = nil
	t.pinned = 0
	if r.FromBackup {
		t.backup = asOf
	}
	t.begin("restored", "", 0)
	t.num("after", gap.LastSeq)
	t.str("cluster", t.cluster)
	t.str("old_cluster", old)
	t.str("as_of", stamp(asOf))
	t.num("member", r.Member)
	t.num("next_job", t.nextJob)
	t.end()
}

// restoreMembers makes r.Member the only member. The former members are recorded as having left, so that they are always refused if
// they come back.
func (t *transition) restoreMembers(r Restoration) {
	self := t.members[r.Member]
	if self == nil {
		self = &member{}
		t.members[r.Member] = self
	}
	self.Reset()
	self.Id = r.Member
	self.Key = bytes.Clone(r.Key)
	t.nextMember = max(t.nextMember, r.Member+1)
	t.memberChanged(self)
	for _, m := range t.memberList() {
		switch {
		case m == self, m.Left != 0:
		case Belongs(&m.Member):
			_ = t.dismiss(&queuepb.DismissMember{Member: m.Id}) // dismiss fails only if Belongs is false
		default:
			t.forgetMember(m)
		}
	}
}

// dropRequests discards all open uploads and sessions, because they belong to clients of the old cluster.
func (t *transition) dropRequests() {
	for _, id := range slices.Sorted(maps.Keys(t.uploads)) {
		t.discardUpload([]byte(id))
	}
	for _, id := range slices.Sorted(maps.Keys(t.sessions)) {
		t.dropSession(t.sessions[id])
	}
}

// restoreAccess distrusts the tokens and the roles of groups, because the old cluster may have revoked them since the state was copied.
func (t *transition) restoreAccess() {
	if t.version >= defaultsVersion && len(t.accessTokens)+len(t.groups) > 0 {
		t.unconfirmed = t.nextJob
	}
}

// Unconfirmed returns the first job id after a restore, until an administrator has confirmed the access tokens and the roles. Otherwise
// it returns 0.
func (a *Access) Unconfirmed() uint64 { return a.unconfirmed }

func (t *transition) confirmAccess(m *queuepb.ConfirmAccess) {
	if t.unconfirmed == 0 {
		return
	}
	t.unconfirmed, t.access = 0, nil
	t.begin("access-confirmed", "", 0)
	t.cause(m.Cause)
	t.end()
}

// restoreDevice ends the device's claim and attempts. It sets a Recall, which makes the driver ask the device what it has printed
// since the state was copied.
func (t *transition) restoreDevice(d *device, all *queuepb.Recall) {
	t.interruptCheck(d.check)
	d.Recall = &queuepb.Recall{Cluster: all.Cluster, Job: all.Job, Attempt: d.LastAttempt + 1}
	if j := d.oldest(); j != nil {
		d.Recall.Attempt = j.attempt().Number
	}
	for j := d.oldest(); j != nil; j = d.oldest() {
		restore := d.focus(j.attempt().Number)
		j.keepProgress()
		t.unbind(d, reasonInDoubt)
		restore()
	}
	d.Stopped = false
	d.Adopt = false
	d.Reason = ""
	d.Detail = ""
	d.ReasonValues = nil
	d.Reached = nil
	t.revokeClaim(d, Token{})
}

// restoreJob holds a job that has not ended. A job that was in doubt stays in doubt, and the doubt now extends to the job's end.
func (t *transition) restoreJob(j *job, trays []*device) {
	if j.state() == Held && !j.inDoubt() {
		j.keepProgress()
	}
	restored := t.knownOf(j)
	stopping := j.Stopping
	to := t.printers[j.MoveTo]
	j.Stopping, j.MoveTo = notStopping, ""
	switch {
	case j.incoming():
		t.to(j, Aborted, reasonOpen)
	case stopping == stopCancel:
		t.doubtRestored(j)
		t.to(j, Canceled, reasonCanceled)
	case j.inDoubt():
		t.recordDoubt(j, 0, "doubt-restored")
		t.jobChanged(j)
	case stopping == stopMove && to != nil:
		restored.Unanswered = append(restored.Unanswered, to.host().Devices...)
		t.transfer(j, to, Held, Restored)
		j.Restored = restored
	default:
		t.to(j, Held, Restored)
		j.Restored = restored
	}
	if slices.ContainsFunc(trays, func(d *device) bool { return !slices.Contains(restored.Unanswered, d.Id) }) {
		restored.Unanswered = append(restored.Unanswered, otherTrays)
	}
	t.begin("job-restored", j.Printer, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	if j.inDoubt() || stopping == stopCancel {
		t.writeDoubt(j)
	}
	t.end()
}

// doubtRestored records a doubt for a job whose cancel was still in progress when the state was copied. The rest of the job may have
// printed since then (R16).
func (t *transition) doubtRestored(j *job) {
	if t.version >= outageVersion && j.attempt().GetOutcome() == reasonInDoubt && j.Printed < j.total() {
		t.recordDoubt(j, 0, "canceled-restored")
	}
}

// knownOf returns what the copied state alone shows about how much of a job has printed, before any device is asked.
func (t *transition) knownOf(j *job) *queuepb.RestoredJob {
	// A job that waited for its owner does not count as held, because an operator's release only makes it wait for its owner again.
	r := &queuepb.RestoredJob{WasHeld: j.state() == Held && j.Reason != HeldForRelease || j.Stopping == stopHold, Unanswered: t.possibleDevices(j)}
	switch before := j.Restored; {
	case before != nil: // the devices can no longer be asked about the earlier restore
		r.WasHeld, r.Finding = before.WasHeld, max(before.Finding, uint32(Unknown))
		r.Device = before.Device
		r.Copy = before.Copy
		r.Page = before.Page
	case j.Printed > j.Start: // a release would print these units again (R9)
		r.Finding = uint32(PartlyPrinted)
		r.Copy = (j.Printed-1)/j.Units + 1
		r.Page = (j.Printed-1)%j.Units + 1
		if d := t.devices[j.attempt().GetDevice()]; d != nil {
			r.Device = d.Uri
		}
	case len(r.Unanswered) == 0:
		r.Finding = uint32(Unknown)
	}
	return r
}

func (p *printer) restoredSentence() string {
	return Sentence(Restored, nil) + "; " + p.restoredStep()
}

func (p *printer) restoredStep() string {
	return "once the old one is off for good, run " + runAdopt + p.Name
}

// JobBefore returns the job id that was assigned before id, skipping the gaps that restores have left. id must be positive.
func (s *State) JobBefore(id uint64) uint64 {
	id--
	for _, g := range slices.Backward(s.gaps) {
		if id > g.LastJob && id < g.NextJob {
			id = g.LastJob
		}
	}
	return id
}

// jobAfter returns the job id that follows id, skipping the gaps that restores have left.
func (s *State) jobAfter(id uint64) uint64 {
	id++
	for _, g := range s.gaps {
		if id > g.LastJob && id < g.NextJob {
			id = g.NextJob
		}
	}
	return id
}

// SeqOfNewest returns the sequence number at which the n newest audit log lines begin, or 1 if there are fewer lines. n must be positive.
func (s *State) SeqOfNewest(n uint64) uint64 {
	last := s.seq
	for _, g := range slices.Backward(s.gaps) {
		since := last - g.NextSeq + 1
		if n <= since {
			break
		}
		last, n = g.LastSeq, n-since
	}
	return last - min(n, last) + 1
}
