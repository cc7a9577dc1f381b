package model

import (
	"printq/queue"
	"printq/queue/queuepb"
)

func startOver(job uint64) *queuepb.Command {
	c := release(job)
	c.GetRelease().StartOver = true
	return c
}

var (
	careless  = interrupted(blind, resolvePrinted(1, 2), resolveDone(1))
	stubborn  = bounds{terms: 1, printers: of(queue.Blind, "reprint"), jobs: single, exclusive: true, lost: 3}
	skipsRest = bounds{terms: 1, printers: of(queue.WholeJob, "skip"), jobs: one, wipes: 1}
)

// policySearches and policyBugs are about the rules R25, R27 and R29.
var policySearches = []searchCase{
	{"answers beyond what was sent", careless},
	{"reprint gives up", stubborn},
	{"skip leaves out the rest", skipsRest},
	{"hold, start over", bounds{terms: 2, jobs: one, facts: commands{hold(1), startOver(1)}}},
	{"the rest follows a redirect", bounds{
		terms: 1, printers: blindPair, jobs: one, exclusive: true, window: 1, lost: 1, facts: commands{redirect("p", "q"), resolvePrinted(1, 1)},
	}},
}

var policyBugs = []plantedBug{
	{"an answer beyond what was sent", anyCount, []string{"inv 39"}, careless},
	{"reprint without a limit", triesForever, []string{"inv 35"}, stubborn},
	{"skip leaves out one unit", skipsOne, []string{"inv 6", "inv 8"}, skipsRest},
	{"a release that starts over", startsOver, []string{"inv 6"}, bounds{terms: 1, jobs: one, facts: commands{hold(1), release(1)}}},
}

// checkTries checks a job that the policy has let go on.
func (s *state) checkTries(j *queue.Job) {
	tries := 0
	for _, a := range j.Attempts {
		if a.Outcome == "in-doubt" && a.Printed == j.Printed {
			tries++
		}
	}
	if tries >= 3 && j.Device != 0 {
		s.wrong("inv 35: job %d tries unit %d a fourth time", j.Id, j.Printed+1)
	}
}

// checkAnswer checks that an answer has passed over no unit that was never announced.
func (s *state) checkAnswer(was, j *queue.Job) {
	if n := len(was.Attempts); n > 0 && j.Printed > was.Printed {
		if sent := s.entitlements[j.Id-1].announcedOf(was.Attempts[n-1].Number); sent > 0 && int(j.Printed) > sent {
			s.wrong("inv 39: job %d is answered up to unit %d, and %d were announced", j.Id, j.Printed, sent)
		}
	}
}
