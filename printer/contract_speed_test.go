package printer

import (
	"testing"
	"time"
)

// A printer that takes its time needs nobody, and no standby.
func TestContractAtWork(t *testing.T) {
	t.Parallel()
	atWork := func(name, printers string, sheets int, submit func(*route)) {
		onAllWays(t, name, printers, func(x *route) {
			x.addStandby()
			submit(x)
			x.awaitSheets(sheets)
			x.shows("done")
			x.atMost(sheets)
			x.wantNeverStopped()
		})
	}
	atWork("long document", "laser blind", 41, func(x *route) { x.submitPages(40, 0); x.submitPages(1, 0) })
	atWork("slow first page", "laser", 3, func(x *route) { x.submitSheets(1, 3, 0) })
	atWork("begun within its ttl", "PJL", 60, func(x *route) { x.submitPages(60, 2*time.Second); x.end() })
	atWork("wakes up", "PJL", 1, func(x *route) { slowDial(x, 8*time.Second); x.submitPages(1, 0) })
	atWork("closes idle connections", "blind", 4, func(x *route) {
		x.hangsUp.Store(true)
		x.submitSheets(1, 2, 0)
		time.Sleep(20 * time.Second)
		x.submitSheets(3, 4, 0)
	})
}

// The engine never waits for data, except after a first sheet that shows how the printer counts.
func TestContractSpeed(t *testing.T) {
	t.Parallel()
	const sheets = 24
	for name, each := range map[string]int{"one job": sheets, "a job for each sheet": 1} {
		onAllWays(t, name, "laser zebra count", func(x *route) {
			x.delay.Store(int64(100 * time.Millisecond))
			for n := 0; n < sheets; n += each {
				x.submitSheets(n+1, n+each, 0)
			}
			x.awaitSheets(sheets)
			x.shows("done")
			x.wantSheets(sheets, 0)
			x.wantNeverStopped()
			if n := x.zebra.Starts(); n > 2 {
				x.t.Errorf("the engine has started %d times", n)
			}
		})
	}
}
