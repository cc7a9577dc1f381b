package printer

import (
	"strings"
	"testing"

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
		x.submitNew(setsEdition, document.Text, []byte(strings.Repeat("a\r\n\f", 100)), 100, 1, "")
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
		x.submitNew(setsEdition, document.Text, []byte(strings.Repeat("a\r\n\f", 250)), 250, 1, "")
		x.pass(170)
		expect(x.t, x.reason(1), "")
		x.pass(30)
		expect(x.t, x.reason(1), "media-empty")
		x.pass(70)
		x.awaitUnits(1, 250)
	})
}
