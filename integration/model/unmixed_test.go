package model

import (
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

// interrupted returns bounds in which the first of two jobs may end up in doubt.
func interrupted(printers []layout, facts ...*queuepb.Command) bounds {
	return bounds{terms: 1, printers: printers, jobs: short, exclusive: true, window: 1, lost: 1, facts: facts}
}

var answeredTwice = bounds{terms: 1, printers: blind, jobs: three, exclusive: true, window: 1, lost: 2, facts: commands{keyed(resolvePrinted(1, 1))}}

// unmixedSearches are searches for a job that goes on behind another, and for a request that counts twice.
var unmixedSearches = []searchCase{
	{"unmixed, step aside", interrupted(blind, stepAside(1), resolvePrinted(1, 1))},
	{"unmixed, in doubt: hold", interrupted(of(queue.Blind, "hold"), resolvePrinted(1, 1))},
	{"unmixed, counted", interrupted(counted, resolvePrinted(1, 1), pause("p"), unpause("p"))},
	{"unmixed, hold and release", interrupted(blind, resolvePrinted(1, 1), hold(1), release(1))},
	{"unmixed, pool", interrupted(poolOf(queue.Blind), resolvePrinted(1, 1))},
	{"unmixed, whole-job", bounds{terms: 1, printers: whole, jobs: short, exclusive: true, aborts: 1, facts: commands{resolvePrinted(1, 1)}}},
	{"unmixed, an earlier job is released", bounds{
		terms: 2, printers: blind, jobs: commands{held(submit(1, 1)), submit(2, 1)}, exclusive: true, window: 1,
		facts: commands{release(1), resolvePrinted(2, 1)},
	}},
	{"an answer is repeated", answeredTwice},
	{"a release is repeated", bounds{terms: 1, jobs: commands{held(submit(2, 1))}, facts: commands{keyed(release(1)), keyed(hold(1))}}},
}

// checkUnmixed checks invariant 16 on the paper: a job goes on behind another only if it names that one and, where
// in_doubt is wait, a person gave its device up.
func (m *model) checkUnmixed(s *state, t *tray) {
	if s.restored != m.restored {
		return // the log no longer knows this paper
	}
	last := map[uint64]int{}
	for i, p := range t.paper {
		before, begun := last[p.job]
		last[p.job] = i
		j := s.node.job(p.job)
		if !begun || before == i-1 || beganAnew(j, t.paper[before].attempt, p.attempt) {
			continue
		}
		for _, other := range t.paper[before+1 : i] {
			if !slices.Contains(j.Inside, other.job) && !m.denied(s, other.job) {
				s.wrong("inv 16: job %d lies inside job %d, which does not name it", other.job, j.Id)
			}
		}
		if m.waits(j.Printer) && !m.gaveUp(s, j.Id) && !m.allowedSplit(s, j, t.paper[before].attempt, t.paper[i-1].job) {
			s.wrong("inv 16: job %d goes on behind job %d, and nobody let that go first", j.Id, t.paper[i-1].job)
		}
	}
}

// denied reports whether a person has said that nothing of a follower came out. The search also gives wrong answers.
func (m *model) denied(s *state, job uint64) bool {
	for k, c := range m.facts {
		if r := c.GetResolve(); s.asked&(1<<k) != 0 && r.GetJob() == job && r.GetPrinted() == 0 {
			return m.ahead > 0
		}
	}
	return false
}

// allowedSplit reports whether a person has let a job continue behind a follower, which was sent before the attempt ended in doubt.
func (m *model) allowedSplit(s *state, j *queue.Job, attempt, follower uint64) bool {
	inDoubt := slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.Number == attempt && a.Outcome == "in-doubt" })
	for k, c := range m.facts {
		if s.asked&(1<<k) != 0 && c.GetResolve().GetJob() == j.Id {
			return inDoubt && m.ahead > 0 && follower > j.Id && s.node.job(follower).Attempts[0].Outcome != "yielded"
		}
	}
	return false
}

// beganAnew reports whether the job began at its first unit after one attempt, up to another.
func beganAnew(j *queue.Job, after, upTo uint64) bool {
	return slices.ContainsFunc(j.Attempts, func(a *queuepb.Attempt) bool { return a.From == 0 && after < a.Number && a.Number <= upTo })
}

func (m *model) waits(printer string) bool {
	return slices.ContainsFunc(m.printers, func(p layout) bool { return p.name == printer && p.inDoubt == "" })
}

func (m *model) gaveUp(s *state, job uint64) bool {
	for k, c := range m.facts {
		if s.asked&(1<<k) != 0 && (c.GetStepAside().GetJob() == job || c.GetHold().GetJob() == job || c.GetMove().GetJob() == job) {
			return true
		}
	}
	return false
}

func (s *state) waitsForPerson(device uint64) bool {
	return slices.ContainsFunc(s.node.jobs, func(j *queue.Job) bool { return j.Reserved == device && queue.JobState(j.State) == queue.Held })
}
