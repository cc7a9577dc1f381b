package printer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A printer behaves the same whether it is local, behind a print head or at a site. Each scenario here runs in all three ways, and
// learns which only through a difference. What needs a line is in routes_test.go.

// A difference is what is shown for a local printer, and what is shown instead with an agent.
type difference struct{ local, agent string }

// These are all the differences.
var (
	// Only the agent knows that an empty printer got nothing, so its job must be held before the device can be replaced.
	replacedWhileEmpty = difference{"done", "stopped, ALARM printer-stopped media-empty"}
	// The agent goes on sending a document while the cluster has no leader. A leader's own connection ends with it.
	afterFailover = difference{"held (doubt to 1: pages-unknown), ALARM in-doubt", "done"}
	// For the same reason, only local printers can then have a run of jobs in doubt.
	doubtsAfterFailover = difference{allMoving, ""}
	// An agent does not tell the leader whether its laser answers, so a hold may not have waited for the pages inside.
	warningAfterHold = difference{"", queue.WarningUnwatched + " " + queue.WarningUnconfirmed}
)

func (d difference) on(x *route) string {
	if x.way == direct {
		return d.local
	}
	return d.agent
}

var contractPrinters = map[string]struct {
	model   emulator.Options
	options stream.Options
}{
	"blind": {emulator.Options{Buffer: 4096}, withoutPJL},
	"PJL":   {emulator.Options{Buffer: 4096}, withPJL},
	"laser": {emulator.Options{PageTime: time.Second, Mechanics: emulator.Mechanics{PathTime: 5 * time.Second, StartTime: 6 * time.Second}}, withPJL},
	"zebra": {movingZebra(), stream.Options{PJL: stream.Off, HostStatus: true, AutoWindow: true}},
	"count": {movingZebra(), stream.Options{PJL: stream.Off, HostStatus: true, AutoWindow: true, CountLabels: true}},
}

func movingZebra() emulator.Options {
	o := emulator.ZebraZT410
	o.Mechanics.StartTime = 400 * time.Millisecond
	return o
}

// onAllWays runs a scenario in each way, with each of the named contractPrinters. The quick run takes one way and one printer.
func onAllWays(t *testing.T, name, printers string, scenario func(*route)) {
	onModels(t, name, printers, scenario, func(printer string) (emulator.Options, stream.Options) {
		return contractPrinters[printer].model, contractPrinters[printer].options
	})
}

// onModels is like onAllWays, but gets each named printer from lookUp.
func onModels(t *testing.T, name, printers string, scenario func(*route), lookUp func(string) (emulator.Options, stream.Options)) {
	models, ways := strings.Fields(printers), []string{direct, behindHead, atShop}
	for i, printer := range models {
		model, options := lookUp(printer)
		for j, way := range ways {
			t.Run(name+"/"+printer+"/"+way, func(t *testing.T) {
				testsize.Sample(t, name, i*len(ways)+j, len(models)*len(ways))
				sampleAgents(t, name+printer, way)
				onWay(t, way, model, options, scenario)
			})
		}
	}
}

// sampleAgents leaves one of the two ways through an agent to the long run. TestAccidents always takes both.
func sampleAgents(t *testing.T, scenario, way string) {
	if i := slices.Index([]string{behindHead, atShop}, way); i >= 0 {
		testsize.SampleFull(t, scenario, i, 2)
	}
}

// A job of which nothing was sent is never in doubt, and goes wherever it is told to.
func TestContractUnsent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		act         func(*route)
		shown       string // while the printer is still down; empty: as before
		here, spare int    // sheets, once it works again
	}{
		"wait":        {func(*route) {}, "", 2, 0},
		"cancel":      {func(x *route) { x.cancelJob(false) }, "canceled", 0, 0},
		"hold":        {func(x *route) { x.hold(false) }, "held (job-hold-until-specified)", 0, 0},
		"ttl":         {func(x *route) { time.Sleep(3 * time.Minute); x.end() }, "aborted (job-ttl-expired)", 0, 0},
		"move":        {func(x *route) { x.moveToSpare(false) }, "done", 0, 2},
		"redirect":    {(*route).redirectToSpare, "done", 0, 2},
		"pool":        {(*route).addStandby, "done", 0, 2},
		"new address": {func(x *route) { x.printer("p", spareURI) }, "done", 0, 2},
	} {
		for fault, printers := range map[string]string{"off": "blind zebra", "off, restart": "zebra", "empty": "PJL zebra", "empty, restart": "zebra"} {
			onAllWays(t, name+", "+fault, printers, func(x *route) {
				c, down := c, "stopped, ALARM printer-stopped "+queue.Offline
				if x.off.Store(strings.HasPrefix(fault, "off")); !x.off.Load() {
					x.zebra.PaperOut()
					if down = "stopped, ALARM printer-stopped media-empty"; name == "new address" {
						c.shown = replacedWhileEmpty.on(x)
					}
				}
				if c.shown == "" || c.shown == down {
					c.shown, c.here, c.spare = down, 2, 0
				}
				x.submitSheets(1, 2, 4*time.Minute)
				if x.shows(down); strings.HasSuffix(fault, "restart") {
					x.restart()
				}
				c.act(x)
				x.shows(c.shown)
				x.off.Store(false)
				x.zebra.PaperIn()
				x.shows(strings.Replace(c.shown, down, "done", 1))
				x.wantSheets(c.here, c.spare)
			})
		}
	}
}

// A document that is one unit stops within what the buffers hold.
func TestContractDocumentStops(t *testing.T) {
	t.Parallel()
	empty := func(x *route, stop func(), lasts time.Duration) {
		x.zebra.PaperOut()
		time.Sleep(8 * time.Second)
		stop()
		time.Sleep(lasts)
		x.zebra.PaperIn()
	}
	for name, stop := range map[string]func(*route){
		"cancel": func(x *route) { x.cancelJob(false) },
		"hold":   func(x *route) { x.hold(false) },
		"force":  func(x *route) { x.cancelJob(true) },
		"force, failover": func(x *route) {
			x.cut.Store(true)
			x.hold(true)
			time.Sleep(time.Millisecond)
			x.lead()
			x.cut.Store(false)
		},
		"empty, cancel":      func(x *route) { empty(x, func() { x.cancelJob(false) }, time.Minute) },
		"empty, hold":        func(x *route) { empty(x, func() { x.hold(false) }, time.Minute) },
		"empty, force":       func(x *route) { empty(x, func() { x.hold(true) }, time.Second) },
		"empty, forced move": func(x *route) { empty(x, func() { x.moveToSpare(true) }, time.Second) },
		"empty, hold, force": func(x *route) {
			empty(x, func() { x.hold(false); time.Sleep(time.Second); x.hold(true) }, time.Second)
		},
	} {
		for _, printer := range []string{"blind", "PJL"} {
			wantPages, wantSpare, want := 0, 0, "" // as in the first way
			onAllWays(t, name, printer, func(x *route) {
				x.submitPages(60, 0)
				x.awaitSheets(2)
				stop(x)
				x.end()
				pages, spare := x.atMost(15), len(x.spare.zebra.Pages())
				x.submitPages(1, 0)
				if x.end(); want == "" {
					wantPages, wantSpare, want = pages, spare, x.shown()
				}
				if x.shows(want); pages > wantPages+1 || pages < wantPages-1 || spare != wantSpare {
					x.t.Errorf("%d pages and %d at the spare; locally %d and %d", pages, spare, wantPages, wantSpare)
				}
			})
		}
	}
}

// A job of many units is interrupted at its third.
func TestContractMidway(t *testing.T) {
	t.Parallel()
	const sheets, window = 20, 12
	for name, scenario := range map[string]func(*route){
		"cancel": func(x *route) {
			x.cancelJob(false)
			x.shows("canceled")
			x.wantSheets(x.atMost(3+window), 0)
			if j := x.firstJob(); int(j.Printed) != len(x.zebra.Pages()) {
				x.t.Errorf("the job counts %d of %d sheets", j.Printed, len(x.zebra.Pages()))
			}
		},
		"hold": func(x *route) {
			x.hold(false)
			x.shows("held (job-hold-until-specified)")
			x.atMost(3 + window)
			x.release()
			x.awaitSheets(sheets)
			x.shows("done")
			x.wantSheets(sheets, 0)
		},
		"move": func(x *route) {
			x.moveToSpare(false)
			x.shows("done")
			here := x.atMost(3 + window)
			x.wantSheets(here, sheets-here)
		},
		"redirect": func(x *route) {
			x.submitSheets(sheets+1, sheets+1, 0)
			x.redirectToSpare()
			x.awaitSheets(sheets)
			x.shows("done")
			x.wantSheets(sheets, 1)
		},
		"empty": func(x *route) {
			x.addStandby()
			x.zebra.AfterPages(1, x.zebra.PaperOut)
			x.shows("stopped, ALARM printer-stopped media-empty")
			x.zebra.PaperIn()
			if x.awaitSheets(sheets); x.options.CountLabels {
				x.shows("sent") // the count may include a label that the end of the roll has spoiled
			} else {
				x.shows("done")
			}
			x.wantSheets(sheets, 0)
		},
	} {
		onAllWays(t, name, "laser zebra count", func(x *route) {
			x.submitSheets(1, sheets, 0)
			x.awaitSheets(3)
			scenario(x)
		})
	}
}

func TestContractTrouble(t *testing.T) {
	t.Parallel()
	staysOffline := func(x *route) {
		x.submitPages(1, 0)
		time.Sleep(20 * time.Second)
		for range 100 {
			time.Sleep(time.Second)
			expect(x.t, x.reason(1), queue.Offline)
		}
	}
	onAllWays(t, "hangs", "PJL", func(x *route) {
		x.zebra.Hang(true)
		staysOffline(x)
		x.zebra.Hang(false)
		x.want(1, "completed")
	})
	onAllWays(t, "silent address", "PJL blind", func(x *route) {
		x.silent.Store(true)
		staysOffline(x)
		x.shows("stopped, ALARM printer-stopped " + queue.Offline)
		x.mu.Lock()
		why := x.state.Device(1).Detail
		x.mu.Unlock()
		if !strings.Contains(why, "printer:9100") {
			x.t.Errorf("the printer does not name the address: %s", why)
		}
		x.silent.Store(false)
		x.want(1, "completed")
	})
	onAllWays(t, "refilled just after the ttl", "PJL", func(x *route) {
		x.zebra.PaperOut()
		x.submitPages(1, 10*time.Second)
		time.AfterFunc(10*time.Second+time.Millisecond, x.zebra.PaperIn)
		x.want(0, "aborted")
	})
	onAllWays(t, "failover", "PJL", func(x *route) {
		x.submitPages(60, 0)
		time.Sleep(2 * time.Second)
		x.lead()
		if x.shows(afterFailover.on(x)); afterFailover.on(x) == "done" {
			x.want(60, "completed")
			x.wantNeverStopped()
		}
	})
}

// The printer makes only two of the three pages of a document that cannot be split.
func TestContractPageIsDropped(t *testing.T) {
	t.Parallel()
	onAllWays(t, "one unit", "PJL", func(x *route) {
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.PCL, Pages: 3, Units: 1, Copies: 1}, "\x1bEa\fb\f")
		if pages, job := x.end(); pages != 2 || !strings.HasPrefix(job, "held") {
			x.t.Errorf("%d pages are out, and the job is %s", pages, job)
		}
	})
}

// A printer whose job has gone to the standby keeps saying why.
func TestContractEmptyPrinterOfAPool(t *testing.T) {
	t.Parallel()
	onAllWays(t, "standby", "PJL zebra", func(x *route) {
		x.addStandby()
		time.Sleep(time.Minute)
		x.zebra.PaperOut()
		x.submitSheets(1, 2, 0)
		x.shows("done")
		for range 120 {
			if time.Sleep(time.Second); x.drive().Reason != "media-empty" {
				x.t.Fatalf("its reason is %q", x.drive().Reason)
			}
		}
	})
}
