package model

import (
	"bytes"
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

// The functions in this file compare what an entry changed with what the rules allow, and derive from it what may come
// out.

// An entitled says how often each unit of a job may come out: once, and once more whenever it was recorded in doubt or
// somebody asked for it again. The units in missing need not come out, because somebody or the policy said so.
type entitled struct {
	times   []byte
	missing uint
	// The units that were ever recorded in doubt, and what was announced to devices without a fence, by attempt.
	doubted   uint
	announced []announced
}

type announced struct {
	device  int
	attempt uint64
	units   int
}

func (e *entitled) announcedOf(attempt uint64) int {
	for _, a := range e.announced {
		if a.attempt == attempt {
			return a.units
		}
	}
	return 0
}

// entitle updates the entitlements after an entry.
func (m *model) entitle(s *state, before *node, c *queuepb.Command) {
	for _, j := range s.node.jobs {
		was := before.job(j.Id)
		policy := false
		if endsInDoubt(was, j) {
			m.doubted(s, before, was, j, c)
			policy = (c.GetResume() != nil || c.GetDone() != nil || c.GetDoubtful() != nil) && was.Stopping == 0 && queue.JobState(j.State) != queue.Held
		}
		if len(j.Attempts) > len(was.GetAttempts()) && !policy && !continued(j) {
			s.inTurn(j)
		}
		m.asks(s, was, j, c, policy)
		if j.Planned && was != nil && !was.Planned { // its only unit becomes several
			e := s.entitled(j.Id)
			e.times = bytes.Repeat(e.times[:1], int(j.Units*j.Copies))
			if e.doubted != 0 {
				e.doubted = 1<<len(e.times) - 1
			}
		}
		m.bound(s, was, j)
		if n := len(was.GetAttempts()); n > 0 && was.Attempts[n-1].Outcome == "" {
			m.ends(s, j, was.Attempts[n-1])
		}
	}
	s.readopts(before, c)
	s.announces()
	m.exceeds(s, before, c)
	for d, now := range s.node.drives {
		if d < len(before.drives) {
			s.tear(d, before.drives[d], now, c)
		}
	}
}

// endsInDoubt reports whether the job's last attempt has just ended in doubt.
func endsInDoubt(was, j *queue.Job) bool {
	n := len(was.GetAttempts())
	return n > 0 && was.Attempts[n-1].Outcome == "" && ending(j, was.Attempts[n-1].Number) == "in-doubt"
}

// inTurn checks that a job that was chosen was next in order (invariant 9).
func (s *state) inTurn(j *queue.Job) {
	for _, other := range s.node.jobs[:j.Id-1] {
		if queue.JobState(other.State) == queue.Pending && other.Printer == j.Printer && j.Reserved == 0 && other.Reserved == 0 {
			s.wrong("inv 9: job %d starts before job %d", j.Id, other.Id)
		}
	}
}

// doubted checks that everything that was not recorded is in doubt, and that a device had forgotten its mark or a stop
// was forced (invariants 8 and 15).
func (m *model) doubted(s *state, before *node, was, j *queue.Job, c *queuepb.Command) {
	if m.atSite(int(was.Device)) {
		m.doubtedAtSite(s, j, c)
		return
	}
	if m.classOf(was) != queue.Fenced {
		m.doubtedWindow(s, before, was, j, c)
		return
	}
	if unit := doubtful(j); unit != min(was.Printed+1, j.Units*j.Copies) {
		s.wrong("inv 8: job %d is in doubt from unit %d, %d were recorded", j.Id, unit, was.Printed)
	}
	if !isForced(c) && s.trays[m.trays[was.Device-1]].Epoch == first {
		s.wrong("inv 15: job %d is in doubt, and the device forgot nothing", j.Id)
	}
}

// doubtful returns the first unit in doubt.
func doubtful(j *queue.Job) uint32 {
	return (j.InDoubt.GetCopy()-1)*j.Units + j.InDoubt.GetFrom()
}

// asks lets units come out once more, if they follow those that a person or the policy considers out.
func (m *model) asks(s *state, was, j *queue.Job, c *queuepb.Command, policy bool) {
	var after uint32
	switch {
	case policy && m.skips(j.Printer):
		s.entitled(j.Id).missing |= 1<<lastDoubtful(j) - 1<<(doubtful(j)-1)
		return
	case policy:
		s.checkTries(j)
		after = doubtful(j) - 1
	case was == nil:
		after = max(c.GetReprint().GetFrom(), 1) - 1
		s.entitlements = append(slices.Clip(s.entitlements), &entitled{times: make([]byte, j.Units*j.Copies), missing: 1<<after - 1})
	case c.GetResolve().GetJob() == j.Id:
		after = answered(c.GetResolve(), j)
		s.checkAnswer(was, j)
	case c.GetRelease().GetJob() == j.Id && c.GetRelease().StartOver, c.GetMove().GetJob() == j.Id && c.GetMove().StartOver:
		after = 0
	default:
		return
	}
	e := s.entitled(j.Id)
	e.times = slices.Clone(e.times)
	last := j.Units * j.Copies
	if policy {
		last = lastDoubtful(j)
	}
	for unit := after + 1; unit <= last; unit++ {
		e.times[unit-1] = 1
		for _, a := range was.GetAttempts() {
			if a.From < unit {
				e.times[unit-1]++
			}
		}
	}
	if c.GetResolve() != nil {
		e.missing |= 1<<after - 1
	}
}

// entitled returns a copy of a job's entitlement, to be changed.
func (s *state) entitled(job uint64) *entitled {
	e := *s.entitlements[job-1]
	s.entitlements = slices.Clone(s.entitlements)
	s.entitlements[job-1] = &e
	return &e
}

// lastDoubtful returns the last unit in doubt.
func lastDoubtful(j *queue.Job) uint32 {
	if last := j.InDoubt.GetLast(); last != 0 {
		return last
	}
	return j.Units * j.Copies
}

// answered returns how many units are out according to the answer.
func answered(r *queuepb.Resolve, j *queue.Job) uint32 {
	switch a := r.Answer.(type) {
	case *queuepb.Resolve_Printed:
		return a.Printed
	case *queuepb.Resolve_ReprintFrom:
		return a.ReprintFrom - 1
	}
	return j.Units * j.Copies
}

func (m *model) skips(printer string) bool {
	return slices.ContainsFunc(m.printers, func(p layout) bool { return p.name == printer && p.inDoubt == "skip" })
}

// tear notes an attempt that was ended by force. It may still come out at the old device until that one is closed or
// has answered a new claim.
func (s *state) tear(d int, was, now queue.Drive, c *queuepb.Command) {
	attempt := s.torn[d]
	switch {
	case isForced(c) && was.Work != nil && now.Work == nil:
		attempt = was.Work.Attempt
	case now.Work != nil, now.Resumed && !was.Resumed, c.GetClosed().GetDevice() == now.Device:
		attempt = 0
	}
	if attempt != s.torn[d] {
		s.torn = slices.Clone(s.torn)
		s.torn[d] = attempt
	}
}
