package printer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue"
	"printq/queue/queuepb"
)

// A routineEvent should rarely or never need an operator.
type routineEvent struct {
	name   string
	count  int // in the long run, for each printer and route
	happen func(*station)
}

const leaderKill, rollingUpgrade = "kill", "upgrade"

var routineEvents = []routineEvent{
	{"handover", 200, func(s *station) {
		if s.way == atShop && s.random.IntN(2) == 0 {
			s.restartAgent()
		} else {
			s.restartLeader()
		}
	}},
	{rollingUpgrade, 20, func(s *station) {
		for range 3 {
			s.restartLeader()
			s.keepBusy()
		}
		s.fact(&queuepb.Command{Term: s.term, Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: queue.Version}}})
		if s.keepBusy(); s.way == atShop {
			s.restartAgent()
		}
	}},
	{leaderKill, 500, func(s *station) { s.replaceLeader(s.between(20*time.Millisecond, 2*time.Second)) }},
	{"refill", 200, func(s *station) {
		s.engine.PaperOut()
		time.Sleep(s.between(5*time.Second, time.Minute))
		s.engine.PaperIn()
	}},
}

// imagePrinters get receipts like those that printq renders: an image of 58 kB, and a cut.
var imagePrinters = []defaultPrinter{
	withImage("receipts", "\x1dv0\x00\x48\x00\xc8\x00", "\x1dVB\x00"),
	withImage("star", "\x1b\x1dS\x01\x48\x00\xc8\x00\x00", "\x1bd3"),
}

// withImage returns the named printer with receipts of four bands. band is the command for 200 rows of 72 bytes.
func withImage(name, band, cut string) defaultPrinter {
	p := defaultPrinterNamed(name)
	p.name += " images"
	p.sheet = "\x1b@" + band + "sheet%-14395d" + strings.Repeat(band+strings.Repeat("\xff", 14400), 3) + cut
	return p
}

// TestUnattendedShifts counts how often routine events at busy printers need an operator, and checks the paper after each event.
func TestUnattendedShifts(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints thousands of sheets")
	for _, e := range routineEvents {
		for _, p := range defaultPrinters {
			for i, way := range []string{direct, atShop} {
				t.Run(e.name+"/"+p.name+"/"+way, func(t *testing.T) {
					testsize.SampleFull(t, e.name+p.name, i, 2)
					e.measure(t, p, way)
				})
			}
		}
		if e.name == leaderKill {
			for _, p := range imagePrinters {
				t.Run(e.name+"/"+p.name+"/"+direct, func(t *testing.T) { e.measure(t, p, direct) })
			}
		}
	}
}

func (e routineEvent) measure(t *testing.T, p defaultPrinter, way string) {
	perShift := 5
	if e.name == rollingUpgrade {
		perShift, p.beforeUpgrade = 1, true
	}
	if !testsize.Long() {
		e.count = perShift
	}
	attended, sheets := 0, 0
	for seed := range e.count / perShift {
		atStation(t, p, way, uint64(seed), func(s *station) {
			s.keepBusy() // a printer in daily use has printed before
			s.finishJobs()
			for range perShift {
				s.keepBusy()
				e.happen(s)
				if s.finishJobs(); len(s.questions) > 0 {
					attended++
					s.t.Logf("seed %d, %v a sheet: %s", seed, s.pageTime, strings.Join(s.questions, "; "))
				}
				s.questions = nil
			}
			sheets += len(s.ordered)
		})
	}
	t.Logf("%d of %d events needed an operator; %d sheets", attended, e.count, sheets)
	allowed := 0
	if e.name == leaderKill {
		allowed = (e.count - 1) / 100
		if p.asksAfterKill && way == direct {
			allowed = e.count
		}
	}
	if attended > allowed {
		t.Errorf("%d events needed an operator, want at most %d", attended, allowed)
	}
}

func (s *station) between(least, most time.Duration) time.Duration {
	return least + time.Duration(s.random.Int64N(int64(most-least)))
}

// keepBusy submits twelve sheets, as jobs of one or six. It returns at a random moment at which some are still to print.
func (s *station) keepBusy() {
	out, perJob := len(s.paper()), 6
	workload := s.random.IntN(3)
	if workload == 0 || s.printer.oneSheet {
		perJob = 1
	}
	for range 12 / perJob {
		s.order(perJob, workload == 2 && s.printer.batch != "")
		time.Sleep(s.between(time.Millisecond, 10*time.Millisecond))
	}
	out += s.random.IntN(11)
	s.attendUntil(s.pageTime/4, func() bool { return len(s.paper()) >= out })
	time.Sleep(s.between(0, s.pageTime))
}

// finishJobs waits until all jobs have ended, and compares the paper with what was ordered. Other jobs may pass one that is in doubt.
func (s *station) finishJobs() {
	s.attendUntil(time.Second, func() bool { return s.ended == len(s.sizes) })
	time.Sleep(15 * time.Second) // for a sheet that prints twice
	got, want := s.paper()[s.checked:], s.ordered[s.checked:]
	if len(s.questions) > 0 {
		slices.SortStableFunc(got, func(a, b uint64) int { return cmp.Compare(a/100, b/100) })
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("the sheets are %v, want %v; questions: %q", got, want, s.questions)
	}
	s.checked = len(s.ordered)
}

// attendUntil resolves doubts truthfully until done returns true. It fails if a job is completed before its sheets are out.
func (s *station) attendUntil(interval time.Duration, done func() bool) {
	for began := time.Now(); !done(); time.Sleep(interval) {
		if time.Since(began) > 10*(time.Minute+s.printer.model.Thermal.PeelTime) {
			s.t.Fatalf("the printer has stalled: %s: %s", s.shown(), s.drive().Detail)
		}
		for s.ended < len(s.sizes) && s.attendTo(uint64(s.ended+1)) {
			s.ended++
		}
		for id := s.ended + 2; id <= len(s.sizes); id++ { // jobs that were interrupted together wait for all answers
			if queue.JobState(s.jobRecord(uint64(id)).State) == queue.Held {
				s.attendTo(uint64(id))
			}
		}
	}
}

// attendTo reports whether a job is completed or canceled, and resolves it if it is in doubt.
func (s *station) attendTo(id uint64) bool {
	switch j := s.jobRecord(id); queue.JobState(j.State) {
	case queue.Completed:
		if out := s.sheetsOf(id); out != s.sizes[id-1] {
			s.t.Fatalf("job %d is %s with %d of %d sheets", id, describeJob(j), out, s.sizes[id-1])
		}
		return true
	case queue.Canceled:
		return true
	case queue.Held:
		time.Sleep(30 * time.Second) // the operator lets the printer finish
		out := s.sheetsOf(id)
		s.questions = append(s.questions, fmt.Sprintf("job %d of %d units is %s with %d of %d sheets", id, j.Units, describeJob(j), out, s.sizes[id-1]))
		s.fact(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_CameOut{CameOut: uint32(out)}}}})
	}
	return false
}

func (s *station) sheetsOf(job uint64) int {
	return len(slices.DeleteFunc(s.paper(), func(sheet uint64) bool { return sheet/100 != job }))
}

func defaultPrinterNamed(name string) defaultPrinter {
	return defaultPrinters[slices.IndexFunc(defaultPrinters, func(p defaultPrinter) bool { return p.name == name })]
}

// slowLaserSeed gives a laser almost two seconds a page.
const slowLaserSeed = 14

func TestAgentStopsWhileLaserWarmsUp(t *testing.T) {
	t.Parallel()
	atStation(t, defaultPrinterNamed("uncounted"), atShop, slowLaserSeed, func(s *station) {
		s.order(6, false)
		time.Sleep(300 * time.Millisecond)
		s.restartAgent()
		if s.finishJobs(); len(s.questions) > 0 {
			s.t.Error(s.questions)
		}
	})
}

// Leadership moves again while the laser still prints the pages of the first leader.
func TestHandoversInQuickSuccession(t *testing.T) {
	t.Parallel()
	atStation(t, defaultPrinterNamed("laser"), direct, slowLaserSeed, func(s *station) {
		s.keepBusy()
		s.finishJobs()
		for range 3 {
			s.keepBusy()
			s.restartLeader()
		}
		if s.finishJobs(); len(s.questions) > 0 {
			s.t.Error(s.questions)
		}
	})
}
