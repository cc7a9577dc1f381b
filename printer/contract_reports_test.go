package printer

import (
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// swallow makes the printer lose a page without a word. Only its reports, which do not add up, show that.
func (x *route) swallow(page string) {
	x.onWrite.Store(new(strings.NewReplacer(page+"\n\f", "", "\x1b&k2G", "").Replace)) // the emulator would make a page of that command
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
		"hold": func(x *route) { x.hold(false) },
		"move": func(x *route) { x.moveToSpare(false) },
		"new leader": func(x *route) {
			if x.way == direct { // the reports end with the leader's connection, so only a jam is a sign
				x.zebra.Jam()
				time.Sleep(3 * time.Second)
				x.zebra.ClearJam()
				time.Sleep(3 * time.Second)
			}
			x.handOver()
			x.lead()
		},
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
			x.submitDocument(&queuepb.Submit{
				Printer: "p", Format: document.Text, Units: 3, Copies: 1, Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
			}, "one\n\ftwo\n\fthree\n\f")
			x.wantDoubtFromStart()
		})
	}
}

// A person who counted while pages still come out would get them twice.
func TestContractUncountedAsksAtRest(t *testing.T) {
	t.Parallel()
	model := emulator.Options{NoPageCount: true, ClosesAtFIN: true, PageTime: time.Second, Mechanics: emulator.Mechanics{PathTime: 45 * time.Second}}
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
