package printer

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// printDirectly prints a ticket as another computer would.
func (s *station) printDirectly() {
	s.printFromOtherHost(fmt.Sprintf(s.printer.sheet, 1), s.printer.name == "star")
	s.ordered = append(s.ordered, 1)
}

// loseReceipt submits a receipt, and kills its sender after the announcement, but before the printer has any of its content.
// The function meanwhile runs before the successor starts.
func (s *station) loseReceipt(meanwhile func()) {
	job, sender := uint64(len(s.sizes)+1), s.line
	if s.hasHead() {
		sender = s.agentLine
	}
	sender.tearBefore(fmt.Sprint("sheet", 100*job+1))
	s.order(1, false)
	s.attendUntil(10*time.Millisecond, sender.torn.Load)
	if s.hasHead() {
		s.killAgent()
		meanwhile()
		s.startHead()
	} else {
		s.killLeader()
		meanwhile()
		s.startLeader()
	}
	time.Sleep(time.Minute)
	if got := describeJob(s.jobRecord(job)); !strings.HasPrefix(got, "held") || s.sheetsOf(job) > 0 {
		s.t.Errorf("the job is %s, want a doubt; the sheets are %v", got, s.paper())
	}
}

// printSome prints so many receipts, and waits after each.
func (s *station) printSome(receipts int) {
	for range receipts {
		s.order(1, false)
		s.finishJobs()
	}
}

func (s *station) wantDistrust(want bool) {
	s.t.Helper()
	if s.distrustsCounter() != want {
		s.t.Errorf("the printer is described as %q, want distrust: %t", s.drive().About, want)
	}
}

// wantAdoptionAdvice checks whether the explanation of the last job names the counter and its cure.
func (s *station) wantAdoptionAdvice(want bool) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	got := s.state.Waits(uint64(len(s.sizes)))
	if strings.Contains(got, "counter") != want || strings.Contains(got, "printq printer adopt p ") != want {
		s.t.Errorf("the job is explained as %q, want advice about the counter: %t", got, want)
	}
}

// wantCounted checks that the counter confirms a receipt after a crash.
func (s *station) wantCounted() {
	s.t.Helper()
	s.during(1)
	s.crash(20 * time.Millisecond)
	s.wantLast("confirmed")
	s.wantDistrust(false)
}

func TestContractSharedReceiptCounter(t *testing.T) {
	t.Parallel()
	for _, way := range []string{direct, atShop} {
		atTills(t, "lost receipt", way, nil, func(s *station) {
			s.printDirectly()
			s.printSome(3)
			s.crash(time.Second) // the distrust must outlast its driver
			s.printSome(3)
			s.loseReceipt(s.printDirectly)
			s.wantDistrust(true)
			s.wantAdoptionAdvice(true)
		})
		atTills(t, "lost with a trusted counter", way, nil, func(s *station) {
			s.loseReceipt(func() {})
			s.wantAdoptionAdvice(false)
		})
		atTills(t, "adopted", way, nil, func(s *station) {
			s.printDirectly()
			s.printSome(1)
			s.wantDistrust(true)
			if got := describeJob(s.jobRecord(3)); got != "confirmed" {
				s.t.Errorf("the job that has found the wrong count is %s", got)
			}
			s.fact(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
			s.printSome(2)
			s.wantCounted()
		})
		atTills(t, "seen after a crash", way, nil, func(s *station) {
			s.loseReceipt(func() { s.printDirectly(); s.printDirectly() })
			s.wantDistrust(true)
		})
	}
}

func TestContractLateReceiptCounter(t *testing.T) {
	t.Parallel()
	for _, way := range []string{direct, atShop} {
		printer := defaultPrinterNamed("receipts")
		printer.model.CounterLag = 150 * time.Millisecond
		t.Run("busy queue/"+way, func(t *testing.T) {
			atStation(t, printer, way, 1, func(s *station) {
				s.printSome(2)
				for range 4 {
					s.order(1, false)
				}
				s.loseReceipt(func() { time.Sleep(time.Second) })
				s.wantDistrust(true)
			})
		})
		t.Run("seen after a crash/"+way, func(t *testing.T) {
			atStation(t, printer, way, 1, func(s *station) {
				s.printSome(2)
				s.during(1)
				s.crash(20 * time.Millisecond)
				s.wantLast("held")
				s.wantDistrust(true)
			})
		})
	}
}

// Release 0.16 trusts a counter again after any right reading, so its trust proves nothing.
func TestContractReceiptCounterAfterUpgrade(t *testing.T) {
	t.Parallel()
	for name, traits := range map[string]queue.Traits{
		"trusted by 0.16":    queue.ReceiptsLastAddedUp,
		"trusted by both":    queue.ReceiptsLastAddedUp | queue.ReceiptsAddUp,
		"distrusted earlier": queue.ReceiptsLastAddedUp | queue.CountDistrusted,
	} {
		atTills(t, name, direct, nil, func(s *station) {
			s.loseReceipt(func() {
				report := &queuepb.Report{Device: 1, Traits: new(uint32(traits | queue.AnswersInOrder))}
				s.fact(&queuepb.Command{Term: s.term, Body: &queuepb.Command_Report{Report: report}})
				s.printDirectly()
			})
		})
	}
}

func TestContractReceiptCounterStaysTrusted(t *testing.T) {
	t.Parallel()
	cutsOnClose := func(p *defaultPrinter) { p.model.Thermal.CutsOnClose = true }
	for name, event := range map[string]func(*station){
		"restart between jobs": func(s *station) {
			s.zebra.PowerOff()
			s.zebra.AddCuts(-1)
			time.Sleep(time.Minute)
			_ = s.zebra.PowerOn()
		},
		"cover open before a job": func(s *station) {
			s.zebra.OpenCover()
			s.order(1, false)
			time.Sleep(20 * time.Second)
			s.zebra.CloseCover()
		},
		"cover open in a job": func(s *station) {
			s.during(2)
			s.zebra.OpenCover()
			time.Sleep(20 * time.Second)
			s.zebra.CloseCover()
		},
	} {
		for _, way := range []string{direct, atShop} {
			atTills(t, name, way, cutsOnClose, func(s *station) {
				event(s)
				s.printSome(2)
				s.wantCounted()
			})
		}
	}
}

func TestContractReceiptPrinterCutsWhenSwitchedOn(t *testing.T) {
	t.Parallel()
	till := accidentTills["epson"]
	for _, way := range []string{direct, behindHead, atShop} {
		(&route{way: way, uri: routeURI, query: till.query, dir: t.TempDir()}).connectTo(t, till.model, func(x *route) {
			x.submitReceipts(till.format, till.receipt, 1, 1)
			x.shows("confirmed")
			x.off.Store(true)
			x.submitReceipts(till.format, till.receipt, 2, 2)
			time.Sleep(time.Minute)
			x.zebra.AddCuts(1)
			x.off.Store(false)
			x.shows("confirmed")
			if x.distrustsCounter() {
				x.t.Errorf("%s: %s", way, x.drive().About)
			}
		})
	}
}

func TestContractFeedFollowsReceipt(t *testing.T) {
	t.Parallel()
	for _, feed := range []string{"\n", "\r\n", "\x1bd\x03", "\x1bJ\x40"} {
		for _, way := range []string{direct, atShop} {
			t.Run(fmt.Sprintf("%q/%s", feed, way), func(t *testing.T) {
				atTill(t, "receipts", way, func(p *defaultPrinter) { p.sheet += feed }, func(s *station) {
					s.wantCounted()
					s.during(2)
					s.crash(20 * time.Millisecond)
					s.wantLast("confirmed")
				})
			})
		}
	}
}

func TestContractReceiptDistrustIsLogged(t *testing.T) {
	t.Parallel()
	till := accidentTills["epson"]
	for _, way := range []string{direct, behindHead, atShop} {
		(&route{way: way, uri: routeURI, query: till.query, dir: t.TempDir()}).connectTo(t, till.model, func(x *route) {
			for n := 1; n <= 3; n++ {
				x.submitReceipts(till.format, till.receipt, n, n)
				time.Sleep(time.Minute)
				x.zebra.AddCuts(1)
			}
			synctest.Wait()
			log := x.warned.String()
			if strings.Count(log, "printq printer adopt") != 1 || strings.Contains(log, "failed") {
				x.t.Errorf("%s: want the cure once, and no failure:\n%s", way, log)
			}
		})
	}
}
