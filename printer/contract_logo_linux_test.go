package printer

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// bartenderJob returns labels in the form that Seagull's driver writes for BarTender. All labels of a job show the same logo, if any.
func bartenderJob(first, last int, logo string) string {
	const endPage, page = "<xpml></page></xpml>", "<xpml><page quantity='%d' pitch='25.0 mm'></xpml>"
	download, recall, remove := "", "", ""
	if logo != "" {
		download, recall, remove = "~DGR:SSGFX000.GRF,2,2,"+logo, "^FO9,9^XGR:SSGFX000.GRF,1,1^FS\r\n", "^XA\r\n^IDR:SSGFX000.GRF^XZ\r\n"
	}
	doc := fmt.Sprintf(page, 0) + "^XA\r\n^SZ2^JMA\r\n^MCY^PMN\r\n^PW400\r\n~JSN\r\n^JZY\r\n^LH0,0^LRN\r\n^XZ\r\n" + endPage
	for n := first; n <= last; n++ {
		doc += fmt.Sprintf(page+"%s^XA\r\n^FT40,80^A0N,28,28^FDsheet%d^FS\r\n%s^PQ1,0,1,Y\r\n^XZ\r\n", 1, download, n, recall) + endPage
		download = ""
	}
	return doc + remove + "<xpml><end/></xpml>"
}

// logoOf returns the logo of the job that has this sheet. Each job has its own, under the same name.
func logoOf(sheet int) string { return fmt.Sprintf("%04d", sheet/100) }

func bartenderWithLogo(first, last int) string { return bartenderJob(first, last, logoOf(first)) }

func labelsWithLogo(first, last int) string {
	doc := "~DGR:LOGO.GRF,2,2," + logoOf(first)
	for n := first; n <= last; n++ {
		doc += fmt.Sprintf("^XA^XGR:LOGO.GRF^FS^FDsheet%d^FS^XZ", n)
	}
	return doc
}

func wantLogos(t *testing.T, labels []emulator.Page) {
	t.Helper()
	for _, p := range labels {
		if n := int(numberOn(p)); !p.Torn && !strings.HasPrefix(string(p.Bitmap), "2,2,"+logoOf(n)) {
			t.Fatalf("label %d has the logo %q", n, p.Bitmap)
		}
	}
}

// TestBatchSpeed compares the time for a batch with the time that the printer needs for it after one start.
func TestBatchSpeed(t *testing.T) {
	t.Parallel()
	model := movingZebra()
	model.PageTime, model.Thermal.DrawsLate = 400*time.Millisecond, true
	bartender := func(first, last int) string { return bartenderJob(first, last, "") }
	for name, c := range map[string]struct {
		job          func(first, last int) string
		jobs, labels int
	}{
		"BarTender, 12 jobs":       {bartender, 12, 1},
		"BarTender without ~JS":    {func(first, last int) string { return strings.Replace(bartender(first, last), "~JSN", "", 1) }, 12, 1},
		"BarTender":                {bartender, 1, 12},
		"BarTender, logo":          {bartenderWithLogo, 1, 12},
		"BarTender, logo, 12 jobs": {bartenderWithLogo, 12, 1},
		"logo":                     {labelsWithLogo, 1, 12},
		"logo, 90 labels":          {labelsWithLogo, 1, 90},
	} {
		onModels(t, name, "count", func(x *route) {
			x.useOption("rewrite=on")
			x.delay.Store(int64(20 * time.Millisecond))
			x.submitZPL(c.job(1, 3)) // the printer shows how it counts
			x.shows("confirmed")
			began, starts := time.Now(), x.zebra.Starts()
			for n := range c.jobs {
				x.submitZPL(c.job(101+n, 100+n+c.labels))
			}
			x.shows("confirmed")
			labels := c.jobs * c.labels
			x.wantLabels(3 + labels)
			least := model.Mechanics.StartTime + time.Duration(labels)*model.PageTime
			share := least.Seconds() / x.zebra.Pages()[labels+2].Time.Sub(began).Seconds()
			x.t.Logf("%.3f of the printer's speed", share)
			if share < 0.95 {
				x.t.Errorf("the engine has started %d times", x.zebra.Starts()-starts)
			}
		}, func(printer string) (emulator.Options, stream.Options) {
			return model, contractPrinters[printer].options
		})
	}
}

func (x *route) wantLabels(n int) {
	x.t.Helper()
	if got := len(x.zebra.Pages()); got != n {
		x.t.Fatalf("%d labels, want %d", got, n)
	}
}

// TestLogoShifts interrupts jobs that download a logo. Each label must print once, with the logo of its job.
func TestLogoShifts(t *testing.T) {
	t.Parallel()
	hold := func(s *station) {
		job := s.ordered[min(len(s.paper()), len(s.ordered)-1)] / 100
		s.fact(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job}}})
		time.Sleep(time.Minute) // the next job replaces or deletes the logo
		if j := s.jobRecord(job); queue.JobState(j.State) == queue.Held && j.InDoubt == nil {
			s.fact(&queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job}}})
		}
		s.questions = append(s.questions, "jobs may have passed the held one")
	}
	emptyAndOff := func(s *station) {
		s.engine.PaperOut()
		time.Sleep(20 * time.Second)
		s.cutPower()
		s.engine.PaperIn()
	}
	for _, e := range []routineEvent{
		{leaderKill, 60, func(s *station) { s.replaceLeader(s.between(20*time.Millisecond, 2*time.Second)) }},
		{"planned restart", 40, (*station).restartLeader},
		{"agent restart", 40, (*station).restartAgent},
		{"power cut", 40, (*station).cutPower},
		{"power cut while empty", 40, emptyAndOff},
		{"hold", 40, hold},
		{"cancel", 40, (*station).cancelOne},
	} {
		if !testsize.Long() {
			e.count = 6
		}
		for i, way := range []string{direct, atShop} {
			t.Run(e.name+"/"+way, func(t *testing.T) {
				testsize.Sample(t, e.name, i, 2)
				testsize.SampleFull(t, e.name, i, 2)
				for seed := range e.count {
					p := defaultPrinterNamed("zebra")
					p.job, p.model.Thermal.DrawsLate = bartenderWithLogo, true
					if seed%2 == 1 {
						p.job = labelsWithLogo
					}
					if seed%3 == 2 {
						p.uri = strings.Replace(p.uri, "count=on", "window=auto", 1)
					}
					atStation(t, p, way, uint64(seed), func(s *station) {
						s.order(3, false) // the printer shows how it counts
						s.finishJobs()
						s.order(14, false)
						s.order(6, false)
						s.awaitSheets(3 + s.random.IntN(19))
						time.Sleep(s.between(0, s.pageTime))
						e.happen(s)
						s.finishJobs()
						wantLogos(t, s.engine.Pages())
					})
				}
			})
		}
	}
}

func TestContractLogo(t *testing.T) {
	t.Parallel()
	atLateZebras(t, "move", func(x *route) {
		x.useOption("rewrite=on")
		x.submitZPL(bartenderWithLogo(1, 20))
		x.awaitSheets(4)
		x.moveToSpare(false)
		time.Sleep(2 * time.Minute)
		here := x.atMost(19)
		x.wantSheets(here, 20-here)
		wantLogos(x.t, append(x.zebra.Pages(), x.spare.zebra.Pages()...))
	})
	atLateZebras(t, "each copy waits with its download", func(x *route) {
		intake := &queuepb.Intake{Edition: queue.Edition(queue.Version)}
		doc := labelsWithLogo(1, 4) + "^XA^IDR:LOGO.GRF^XZ"
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 4, Pages: 4, Copies: 3, Intake: intake}, doc)
		x.shows("done")
		x.wantLabels(12)
		wantLogos(x.t, x.zebra.Pages())
	})
	// If a request to a head gets lost, the unit is read again, and then begins with the download.
	atLateZebras(t, "a repeated download waits", func(x *route) {
		const labels = 40
		var replaced atomic.Bool
		x.onWrite.Store(new(func(data string) string {
			if m := shownNumber.FindStringSubmatch(data); m != nil && strings.Contains(data, "~DG") {
				replaced.CompareAndSwap(false, m[1] != fmt.Sprint(len(x.zebra.Pages())+1))
			}
			return data
		}))
		x.submitZPL(labelsWithLogo(1, labels))
		for _, out := range []int{4, 20} {
			x.awaitSheets(out)
			x.lostJob.Store(1)
			time.Sleep(400 * time.Millisecond)
			x.lostJob.Store(0)
		}
		x.shows("done")
		x.wantSheets(labels, 0)
		wantLogos(x.t, x.zebra.Pages())
		if replaced.Load() {
			x.t.Error("the logo was replaced while labels waited")
		}
	})
}

// BarTender's header clears the background that an earlier job has left, also if that job had another leader.
func TestContractHeaderClearsBackground(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]func(*route){"same leader": func(*route) {}, "new leader": (*route).restart} {
		atLateZebras(t, name, func(x *route) {
			x.useOption("rewrite=on")
			x.submitZPL(bartenderJob(1, 1, ""))
			x.submitZPL("^XA^FDsheet2^FS^MCN^XZ")
			x.shows("done")
			between(x)
			x.submitZPL(bartenderJob(3, 3, ""))
			x.submitZPL(bartenderJob(4, 4, ""))
			x.shows("done")
			x.wantSheets(4, 0)
		})
	}
}
