package printer

import (
	"strings"
	"testing"
	"time"

	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// swallow makes the printer lose a page silently, so that it reports one page too few.
func (x *route) swallow(page string) {
	x.onWrite.Store(new(strings.NewReplacer(page+"\n\f", "", "\x1b&k2G", "").Replace)) // the emulator would make a page of that command
}

// submitUnsized submits text whose number of pages is unknown, as if its lines might wrap.
func (x *route) submitUnsized(text string) {
	x.submitDocument(&queuepb.Submit{
		Printer: "p", Format: document.Text, Units: uint32(strings.Count(text, "\f")), Copies: 1,
		Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
	}, text)
}

func (x *route) wantDoubtFromStart() {
	x.t.Helper()
	if out, job := x.end(); !strings.Contains(job, "doubt") || queue.ProgressOf(x.firstJob()).AtLeast != 0 {
		x.t.Errorf("%d pages and %s", out, job)
	}
}

// Whatever interrupts a job at a laser without a counter, its reports are still added up.
func TestContractUncountedReportsAddUp(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(*route){
		"hold":            func(x *route) { x.hold(false) },
		"move":            func(x *route) { x.moveToSpare(false) },
		"handover":        func(x *route) { x.handOver(); x.lead() },
		"urgent handover": func(x *route) { x.stepAside(); x.lead() },
		"empty, no leader": func(x *route) {
			x.faultBefore("INFO STATUS", x.zebra.PaperOut)
			x.lose()
			time.Sleep(20 * time.Second)
			x.zebra.PaperIn()
			x.lead()
		},
		"a minute without a leader": func(x *route) { x.lose(); time.Sleep(65 * time.Second); x.lead() },
	} {
		onUncounted(t, name, "pages jobs", func(x *route) {
			x.swallow("sheet2")
			x.submitSheets(1, 30, 0)
			x.awaitSheets(3)
			interrupt(x)
			x.wantDoubtFromStart()
		})
	}
	for name, wrapped := range map[string]string{"text that may wrap": "one", "text that wraps": "one\fmore"} {
		onUncounted(t, name, "pages jobs", func(x *route) {
			x.swallow("two")
			swallow := *x.onWrite.Load()
			x.onWrite.Store(new(func(data string) string { return strings.Replace(swallow(data), "one", wrapped, 1) }))
			x.submitUnsized("one\n\ftwo\n\fthree\n\f")
			x.wantDoubtFromStart()
		})
	}
	onUncounted(t, "such text, and no leader", "pages jobs", func(x *route) {
		x.swallow("two")
		x.submitUnsized("one\n\ftwo\n\f" + strings.Repeat("more\n\f", 30))
		x.awaitSheets(3)
		x.lose()
		time.Sleep(2 * time.Minute)
		x.lead()
		x.wantDoubtFromStart()
	})
}

// After a jam, the job is in doubt unless the printer has reported every page.
func TestContractUncountedJam(t *testing.T) {
	t.Parallel()
	jamAt := func(x *route, text string) { x.faultBefore(text, x.zebra.Jam); x.zebra.ClearJam() }
	onUncounted(t, "all reported", "pages jobs", func(x *route) {
		x.submitSheets(1, 30, 0)
		jamAt(x, "sheet9")
		x.want(30, "completed")
	})
	onUncounted(t, "no reports", "state", func(x *route) {
		x.submitSheets(1, 30, 0)
		x.awaitSheets(3)
		jamAt(x, "INFO STATUS")
		x.wantDoubtFromStart()
	})
	onUncounted(t, "unknown length", "pages jobs", func(x *route) {
		x.submitUnsized("one\n\f")
		time.Sleep(3 * time.Second)
		x.zebra.Jam()
		time.Sleep(10 * time.Second)
		x.zebra.ClearJam()
		x.wantDoubtFromStart()
	})
	model := deepLaser("pages", true)
	for name, after := range map[string]time.Duration{"in a handover": 0, "after a handover": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			onWay(t, direct, model, withPJL, func(x *route) {
				x.submitSheets(1, 65, 0)
				x.awaitSheets(3)
				if x.handOver(); after == 0 {
					x.zebra.Jam()
				}
				x.lead()
				time.Sleep(after)
				x.zebra.Jam()
				time.Sleep(10 * time.Second)
				x.zebra.ClearJam()
				x.wantDoubtFromStart()
			})
		})
	}
}

// A person who counted while pages still come out would get them twice.
func TestContractUncountedAsksAtRest(t *testing.T) {
	t.Parallel()
	model := deepLaser("pages", true)
	for _, way := range []string{behindHead, atShop} {
		onWay(t, way, model, withPJL, func(x *route) {
			x.submitSheets(1, 65, 0)
			x.awaitSheets(3)
			x.lose()
			time.Sleep(3 * time.Second)
			x.killAgent()
			x.startAgent()
			x.lead()
			if time.Sleep(20 * time.Second); x.firstJob().InDoubt != nil {
				x.t.Errorf("%s: the question has come while the printer prints", way)
			}
			x.wantDoubtFromStart()
		})
	}
}

// A cold laser takes long for its first page. A person who was asked meanwhile would count none, and get them twice.
func TestContractStopDuringWarmUp(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(*route){"hold": func(x *route) { x.hold(false) }, "move": func(x *route) { x.moveToSpare(false) }} {
		for _, way := range []string{direct, behindHead, atShop} {
			for kind, counts := range map[string]bool{"counted": true, "uncounted": false} {
				t.Run(name+"/"+way+"/"+kind, func(t *testing.T) {
					model := deepLaser("pages", false)
					model.NoPageCount = !counts
					onWay(t, way, model, withPJL, func(x *route) {
						x.submitSheets(1, 3, 0)
						time.Sleep(6 * time.Second)
						stop(x)
						x.want(3, "completed")
					})
				})
			}
		}
	}
}

// A laser that reports nothing but "printing" may need minutes for what it has in its memory.
func TestContractUncountedLongTail(t *testing.T) {
	t.Parallel()
	model := deepLaser("state", false)
	model.Mechanics.PathTime = 100 * time.Second
	onWay(t, direct, model, withPJL, func(x *route) {
		x.submitSheets(1, 50, 0)
		x.awaitSheets(40)
		x.cutPower()
		x.wantDoubtFromStart()
	})
}
