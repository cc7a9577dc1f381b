package printer

import (
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
)

func TestOneEmptyTrayStopsNothing(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{EmptyTray: true}, func(x *spoolerRig) {
		x.add(8, 1)
		x.pass(20)
		x.expect(firstJobs(8)...)
		x.expectMost(6)
		x.expectNoTrouble()
	})
}

func TestEmptyTrayDuringLongUncountedJob(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{EmptyTray: true, NoImpressions: true}, func(x *spoolerRig) {
		x.addText(100)
		x.pass(120)
		x.awaitUnits(1, 100)
		x.expectNoTrouble()
	})
}

func TestLastTrayRunsEmpty(t *testing.T) {
	t.Parallel()
	for _, says := range []string{"", "printer-state=4"} { // the second printer reports only its job as stopped
		withSpooler(t, "", emulator.IPPOptions{EmptyTray: true, Describe: saying(says)}, func(x *spoolerRig) {
			x.add(8, 1)
			x.pass(2)
			x.laser.PaperOut()
			x.pass(15)
			expect(x.t, x.reason(1), "media-empty")
			x.laser.PaperIn()
			x.pass(60)
			x.expect(firstJobs(8)...)
		})
	}
}

// Neither the printer nor its job says that it has stopped.
func TestErrorWithoutProgress(t *testing.T) {
	t.Parallel()
	o := emulator.IPPOptions{EmptyTray: true, Unreadable: []string{document.Text}, ReadsLate: true} // jobs stay pending
	withSpooler(t, "", o, func(x *spoolerRig) {
		x.add(3, 1)
		x.pass(50)
		expect(x.t, x.reason(1), "")
		x.pass(25)
		expect(x.t, x.reason(1), "media-empty")
		x.add(1, 1)
		x.pass(10)
		expect(x.t, x.reason(1), "media-empty")
		x.expectMost(3)
	})
}

func TestErrorDuringLongJobWithoutProgress(t *testing.T) {
	t.Parallel()
	withSpooler(t, "", emulator.IPPOptions{EmptyTray: true, NoImpressions: true}, func(x *spoolerRig) {
		x.addText(250)
		x.pass(170)
		expect(x.t, x.reason(1), "")
		x.pass(30)
		expect(x.t, x.reason(1), "media-empty")
		x.pass(70)
		x.awaitUnits(1, 250)
	})
}

func (x *spoolerRig) addText(pages int) {
	x.submitNew(setsEdition, document.Text, []byte(strings.Repeat("a\r\n\f", pages)), pages, 1, "")
}

func TestPaperOutWithOnlyAWarning(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		emptyTray     bool
		out, patience time.Duration
	}{
		"at once":              {false, 0, 3 * time.Minute},
		"late in the job":      {false, 200 * time.Second, 3 * time.Minute},
		"with a known warning": {true, 0, 6 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			withSpooler(t, "", emulator.IPPOptions{OnlyWarns: true, EmptyTray: c.emptyTray, NoImpressions: true}, func(x *spoolerRig) {
				x.addText(1)
				time.Sleep(time.Minute)
				x.addText(250)
				time.Sleep(c.out)
				x.laser.PaperOut()
				time.Sleep(c.patience - 10*time.Second)
				x.expectNoTrouble()
				time.Sleep(40 * time.Second)
				expect(x.t, x.reason(1), "media-empty")
				x.laser.PaperIn()
				time.Sleep(20 * time.Second)
				if !c.emptyTray { // otherwise nothing shows the refill before the job ends
					expect(x.t, x.reason(1), "")
				}
				time.Sleep(5 * time.Minute)
				x.awaitUnits(2, 250)
				expect(x.t, x.reason(1), "")
			})
		})
	}
}

func TestLongUncountedJobDespiteAReason(t *testing.T) {
	t.Parallel()
	for reason, pages := range map[string]int{"media-empty-error": 300, "media-empty-warning": 300, "toner-low-warning": 400} {
		t.Run(reason, func(t *testing.T) {
			withSpooler(t, "", emulator.IPPOptions{NoImpressions: true, Describe: saying("printer-state-reasons=" + reason)}, func(x *spoolerRig) {
				x.addText(1)
				x.addText(pages)
				time.Sleep(8 * time.Minute)
				x.awaitUnits(2, pages)
				x.expectNoTrouble()
			})
		})
	}
}
