package printer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/codec/escpos"
	"printq/queue"
	"printq/queue/queuepb"
)

// atTill runs a scenario at a receipt printer that has printed twice, so that a sound counter is trusted. change may be nil.
func atTill(t *testing.T, name, way string, change func(*defaultPrinter), scenario func(*station)) {
	p := defaultPrinterNamed(name)
	if change != nil {
		change(&p)
	}
	atStation(t, p, way, 1, func(s *station) {
		s.order(1, false)
		s.order(1, false)
		s.finishJobs()
		scenario(s)
	})
}

// atTills is like atTill, for an Epson and a Star.
func atTills(t *testing.T, name, way string, change func(*defaultPrinter), scenario func(*station)) {
	for _, printer := range []string{"receipts", "star"} {
		t.Run(name+"/"+printer+"/"+way, func(t *testing.T) { atTill(t, printer, way, change, scenario) })
	}
}

// during submits a job of so many receipts, and returns while the first of them prints.
func (s *station) during(receipts int) {
	s.order(receipts, false)
	time.Sleep(s.pageTime / 2)
}

// crash kills the process that has the printer's connection, and starts its successor after the given time.
func (s *station) crash(after time.Duration) {
	if !s.hasHead() {
		s.replaceLeader(after)
		return
	}
	s.killAgent()
	time.Sleep(after)
	s.startHead()
}

// wantLast checks the result of the last job. Then it resolves a doubt truthfully, and checks the paper.
func (s *station) wantLast(want string) {
	s.t.Helper()
	time.Sleep(time.Minute)
	if got := describeJob(s.jobRecord(uint64(len(s.sizes)))); !strings.HasPrefix(got, want) || want == "confirmed" && got != want {
		s.t.Errorf("the job is %s, want %s", got, want)
	}
	s.finishJobs()
}

// tearAfter lets the leader die once the printer has the next job up to the end of the text.
func (s *station) tearAfter(text string) {
	s.line.tearAfter(text)
	s.order(1, false)
	time.Sleep(s.pageTime / 2)
	s.killLeader()
}

func TestContractReceiptIsCounted(t *testing.T) {
	t.Parallel()
	for _, way := range []string{direct, atShop} {
		atTills(t, "one receipt", way, nil, func(s *station) {
			for range 3 {
				s.during(1)
				s.crash(20 * time.Millisecond)
				s.wantLast("confirmed")
			}
		})
		atTills(t, "three receipts", way, nil, func(s *station) {
			s.during(3)
			s.crash(20 * time.Millisecond)
			s.wantLast("confirmed")
		})
		atTills(t, "second copy", way, nil, func(s *station) {
			s.sizes, s.ordered = append(s.sizes, 3), append(s.ordered, 301, 301, 301)
			s.submitDocument(&queuepb.Submit{
				Printer: "p", Format: s.printer.format, Units: 1, Copies: 3, Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
			}, fmt.Sprintf(s.printer.sheet, 301))
			time.Sleep(s.pageTime * 3 / 2)
			s.crash(20 * time.Millisecond)
			s.wantLast("confirmed")
		})
		atTills(t, "unwatched for long", way, nil, func(s *station) {
			s.during(1)
			s.crash(15 * time.Second)
			s.wantLast("held")
		})
		atTills(t, "stopped before", way, nil, func(s *station) {
			s.during(2)
			s.zebra.OpenCover()
			time.Sleep(2 * time.Second)
			s.zebra.CloseCover()
			s.crash(20 * time.Millisecond)
			s.wantLast("held")
		})
		atTills(t, "stopped after", way, nil, func(s *station) {
			s.during(1)
			time.AfterFunc(500*time.Millisecond, s.zebra.OpenCover)
			time.AfterFunc(6*time.Second, s.zebra.CloseCover)
			s.crash(time.Second)
			s.wantLast("held")
		})
	}
}

// moveCounter sets a Star's counter while no driver knows its value, and prints a receipt.
func (s *station) moveCounter(to byte) {
	s.zebra.SetCounter(to)
	s.crash(time.Second)
	s.order(1, false)
	s.finishJobs()
}

// A Star's counter has one byte, and zero is also its value after a restart.
func TestContractReceiptAroundZero(t *testing.T) {
	t.Parallel()
	for _, first := range []byte{246, 247, 248, 249} {
		atTill(t, "star", direct, nil, func(s *station) {
			s.moveCounter(first)
			for range 6 {
				s.during(1)
				s.crash(20 * time.Millisecond)
				s.wantLast("confirmed")
			}
		})
	}
}

func TestContractReceiptRaisesCounterItself(t *testing.T) {
	t.Parallel()
	for _, queries := range []int{1, 3} {
		change := func(p *defaultPrinter) { p.sheet += strings.Repeat(ownQuery, queries) }
		for _, way := range []string{direct, atShop} {
			for first := byte(240); first < 245; first++ { // the receipts reach the end of the counter from every distance
				t.Run(fmt.Sprintf("%d queries/%s/from %d", queries, way, first), func(t *testing.T) {
					atTill(t, "star", way, change, func(s *station) {
						s.moveCounter(first)
						for range 5 {
							s.during(1)
							s.crash(20 * time.Millisecond)
							s.wantLast("confirmed")
						}
					})
				})
			}
		}
	}
}

// The document's own query raises the counter by one, as the query after a whole plain receipt would.
func TestContractReceiptIsTornAfterItsOwnQuery(t *testing.T) {
	t.Parallel()
	atTill(t, "star", direct, func(p *defaultPrinter) { p.sheet = ownQuery + "<\n" + p.sheet }, func(s *station) {
		s.tearAfter("<\n")
		s.startLeader()
		time.Sleep(time.Minute)
		if got := describeJob(s.jobRecord(3)); !strings.HasPrefix(got, "held") {
			s.t.Errorf("the job is %s, want a doubt", got)
		}
	})
}

func TestContractReceiptCounterMisbehaves(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault func(*emulator.Options)
		want  string
	}{
		"stands still":          {func(o *emulator.Options) { o.Thermal.CountsNothing = true }, "held"},
		"counts twice":          {func(o *emulator.Options) { o.Thermal.CountsTwice = true }, "held"},
		"resets per connection": {func(o *emulator.Options) { o.Thermal.CountsPerConnection = true }, "held"},
		"drops its buffer":      {func(o *emulator.Options) { o.Thermal.DropsBuffer = true }, "held"},
		"counts at the start":   {func(o *emulator.Options) { o.Thermal.CountsAtStart = true }, "confirmed"},
		"counts on arrival":     {func(o *emulator.Options) { o.Thermal.CountsOnReceipt = true }, "confirmed"},
	} {
		change := func(p *defaultPrinter) { c.fault(&p.model) }
		for _, way := range []string{direct, atShop} {
			atTills(t, name, way, change, func(s *station) {
				s.during(2)
				s.crash(20 * time.Millisecond)
				result := func() string { return describeJob(s.jobRecord(3)) }
				for began := time.Now(); !strings.HasPrefix(result(), c.want); time.Sleep(10 * time.Millisecond) {
					if time.Since(began) > time.Minute {
						s.t.Fatalf("the job is %s, want %s", result(), c.want)
					}
				}
				if out := s.sheetsOf(3); c.want == "confirmed" && out != 2 {
					s.t.Errorf("the job is confirmed with %d of 2 receipts", out)
				}
				if time.Sleep(time.Minute); len(slices.Compact(s.paper())) != len(s.paper()) || s.sheetsOf(3) > 2 {
					s.t.Errorf("a receipt has printed twice: %v", s.paper())
				}
			})
		}
	}
}

func TestContractReceiptCountIsNotUsed(t *testing.T) {
	t.Parallel()
	inDoubt := func(s *station) {
		s.during(1)
		s.crash(20 * time.Millisecond)
		s.wantLast("held at 0 (0 to 1 are out: device-cannot-tell)")
	}
	sheet := func(pattern string) func(*defaultPrinter) {
		return func(p *defaultPrinter) { // only the third job has it
			p.job = func(first, _ int) string {
				if first == 301 {
					return fmt.Sprintf(pattern, first)
				}
				return fmt.Sprintf(p.sheet, first)
			}
		}
	}
	for name, c := range map[string]struct {
		printer string
		change  func(*defaultPrinter)
	}{
		"without count=on":    {"receipts", func(p *defaultPrinter) { p.uri = strings.TrimSuffix(p.uri, "&count=on") }},
		"query is ignored":    {"receipts", func(p *defaultPrinter) { p.model.Thermal.NoCount = true }},
		"cut comes first":     {"receipts", sheet(escpos.Cut + "sheet%d\n" + escpos.Cut)},
		"no cut at the end":   {"receipts", sheet("\x1b@sheet%d\n")},
		"unknown command":     {"receipts", sheet("\x1b@\x1b\x7f\nsheet%d\n" + escpos.Cut)},
		"counts too often":    {"star", sheet(strings.Repeat(ownQuery, 4) + "sheet%d\n\x1bd3")},
		"counts, and unknown": {"star", sheet(ownQuery + "\x1b\x7f\nsheet%d\n\x1bd3")},
		"clears the counter":  {"star", sheet("\x1b\x1d\x03\x02\x00\x00sheet%d\n\x1bd3")},
	} {
		t.Run(name, func(t *testing.T) { atTill(t, c.printer, direct, c.change, inDoubt) })
	}
	t.Run("wrong reading", func(t *testing.T) {
		atTill(t, "receipts", direct, nil, func(s *station) {
			s.zebra.AddCuts(1)
			inDoubt(s)
		})
	})
	atTills(t, "canceled", direct, nil, func(s *station) {
		s.during(1)
		s.killLeader()
		s.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 3}}})
		s.startLeader()
		s.wantLast("canceled")
	})
}

// Nothing that the new leader sends may raise the counter, whatever part of the receipt has arrived.
func TestContractTornReceiptIsNotCounted(t *testing.T) {
	t.Parallel()
	for printer, sheet := range map[string]string{
		"receipts": "\x1b@<\n\x1dv0\x00\x48\x00\x08\x00[" + strings.Repeat("\xff", 575) + "sheet%d\n" + escpos.Cut,
		"star":     "\x1b@<\n\x1b\x1dS\x01\x48\x00\x08\x00\x00[" + strings.Repeat("\xff", 575) + "sheet%d\n\x1bd3",
	} {
		for _, end := range []string{"<\n", "[\xff"} {
			t.Run(fmt.Sprintf("%s/%q", printer, end), func(t *testing.T) {
				atTill(t, printer, direct, func(p *defaultPrinter) { p.sheet = sheet }, func(s *station) {
					s.tearAfter(end)
					s.startLeader()
					time.Sleep(time.Minute)
					if got := describeJob(s.jobRecord(3)); !strings.HasPrefix(got, "held") {
						s.t.Errorf("the job is %s, want a doubt", got)
					}
					if slices.ContainsFunc(s.zebra.Pages(), func(p emulator.Page) bool { return numberOn(p) == 301 }) {
						s.t.Error("the receipt was sent again")
					}
				})
			})
		}
	}
}
