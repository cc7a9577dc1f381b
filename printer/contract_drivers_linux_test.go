package printer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
)

// TestDriverLabelShifts interrupts labels from drivers, which have a time to live, and checks the paper after each event.
func TestDriverLabelShifts(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints hundreds of labels")
	patterns := []string{designerLabel, cupsLabel, lprintLabel, gs1Label}
	for _, e := range []routineEvent{
		{leaderKill, 200, func(s *station) { s.replaceLeader(s.between(20*time.Millisecond, 2*time.Second)) }},
		{"power cut", 100, (*station).cutPower},
		{"cancel", 100, (*station).cancelOne},
	} {
		if !testsize.Long() {
			e.count = len(patterns)
		}
		for _, way := range []string{direct, atShop} {
			t.Run(e.name+"/"+way, func(t *testing.T) {
				attended := 0
				for seed := range e.count {
					p := defaultPrinterNamed("zebra")
					p.sheet, p.batch, p.ttl, p.model.Thermal.DrawsLate = patterns[seed%4], "", time.Hour, seed/4%2 == 0
					if seed%3 == 2 {
						p.uri = strings.Replace(p.uri, "count=on", "window=auto", 1)
					}
					atStation(t, p, way, uint64(seed), func(s *station) {
						s.order(2, false) // the printer shows how it counts
						s.finishJobs()
						s.keepBusy()
						e.happen(s)
						s.finishJobs()
						attended += min(len(s.questions), 1)
					})
				}
				t.Logf("%d of %d events needed an operator", attended, e.count)
			})
		}
	}
}

// cancelOne cancels the job of one of the next labels, at a running or an empty printer. Nothing more of that job may print afterwards.
func (s *station) cancelOne() {
	job := s.ordered[min(len(s.paper())+s.random.IntN(6), len(s.ordered)-1)] / 100
	if s.random.IntN(2) == 0 {
		s.engine.PaperOut()
		defer s.engine.PaperIn()
		time.Sleep(10 * time.Second)
	}
	s.callOff(job, false)
	time.Sleep(30 * time.Second)
	out := uint64(s.sheetsOf(job))
	s.ordered = slices.DeleteFunc(s.ordered, func(sheet uint64) bool { return sheet/100 == job && sheet%100 > out })
}
