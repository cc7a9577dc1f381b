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

// A warning never marks a printer as stopped. The watchdog raises its alarm after three minutes, plus 15 seconds for each page.
func TestPaperOutWithOnlyAWarning(t *testing.T) {
	t.Parallel()
	for name, emptyTray := range map[string]bool{"new warning": false, "known warning": true} {
		t.Run(name, func(t *testing.T) {
			withSpooler(t, "", emulator.IPPOptions{OnlyWarns: true, EmptyTray: emptyTray, NoImpressions: true}, func(x *spoolerRig) {
				wantAlarm := func(want bool) {
					x.t.Helper()
					x.mu.Lock()
					defer x.mu.Unlock()
					if got := x.state.Drive(1).Stalled; got != want {
						x.t.Errorf("stalled is %t, want %t", got, want)
					}
				}
				x.addText(1)
				time.Sleep(time.Minute)
				x.addText(30)
				x.laser.PaperOut()
				time.Sleep(10 * time.Minute)
				wantAlarm(false)
				time.Sleep(time.Minute)
				wantAlarm(true)
				x.laser.PaperIn()
				time.Sleep(time.Minute)
				x.awaitUnits(2, 30)
				wantAlarm(false)
				x.expectNoTrouble()
			})
		})
	}
}

func TestLongUncountedJobDespiteAReason(t *testing.T) {
	t.Parallel()
	for reason, pages := range map[string]int{"media-empty-error": 300, "media-empty-warning": 400, "toner-low-warning": 400} {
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
