package printer

import (
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue"
)

// The result of a counter's test outlasts the leader and the agent. A long job stops unless the counter has passed.
func TestLaserCounterIsTestedOnce(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints 180 pages")
	for name, c := range map[string]struct {
		lag     time.Duration
		earlier []int // the pages of each job
		starts  int
	}{
		"prompt":  {0, []int{9}, 1},
		"lagging": {25 * time.Second, []int{9}, 3},
		// The first page is counted during the second job, so the counter seems right after that job.
		"one job behind": {22 * time.Second, []int{1, 1}, 3},
	} {
		for _, way := range []string{direct, atShop} {
			p := defaultPrinterNamed("laser")
			p.model.CounterLag = c.lag
			atStation(t, p, way, 1, func(s *station) {
				for _, pages := range c.earlier {
					s.order(pages, false)
					s.finishJobs()
				}
				time.Sleep(time.Minute)
				s.restartLeader()
				s.restartAgent()
				before := s.engine.Starts()
				s.order(24, false)
				if s.finishJobs(); s.engine.Starts()-before != c.starts || len(s.questions) > 0 {
					s.t.Errorf("%s, %s: %d starts, want %d; questions: %q", name, way, s.engine.Starts()-before, c.starts, s.questions)
				}
			})
		}
	}
}

// TestLongLaserJobShifts interrupts a long job whose sender knows only from the traits that the counter was tested.
func TestLongLaserJobShifts(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints 150 pages")
	const first, second = 9, 16 // pages
	for _, e := range []routineEvent{
		{leaderKill, 200, func(s *station) { s.replaceLeader(s.between(20*time.Millisecond, 2*time.Second)) }},
		{"power cut", 100, (*station).cutPower},
		{"cancel", 100, func(s *station) {
			s.callOff(2, false)
			time.Sleep(time.Minute)
			j, out := s.jobRecord(2), s.sheetsOf(2)
			if p := queue.ProgressOf(j); out != int(j.Printed) && (j.InDoubt == nil || out < int(p.AtLeast) || out > int(p.AtMost)) {
				s.t.Errorf("the job is %s with %d sheets", describeJob(j), out)
			}
			s.ordered = s.ordered[:first+out]
		}},
	} {
		if !testsize.Long() {
			e.count = 2
		}
		t.Run(e.name, func(t *testing.T) {
			attended := 0
			for seed := range e.count {
				atStation(t, defaultPrinterNamed("laser"), []string{direct, atShop}[seed%2], uint64(seed), func(s *station) {
					s.order(first, false)
					s.finishJobs()
					s.restartLeader()
					s.restartAgent()
					s.order(second, false)
					time.Sleep(s.between(0, 6*time.Second+second*s.pageTime))
					e.happen(s)
					s.finishJobs()
					attended += min(len(s.questions), 1)
				})
			}
			if t.Logf("%d of %d events needed an operator", attended, e.count); e.name == leaderKill && 100*attended >= e.count {
				t.Error("fewer than 1 in 100 kills may need an operator")
			}
		})
	}
}
