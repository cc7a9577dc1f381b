package printer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// wantAtLeastOnce checks that the job completes without a person, and that each of its sheets is out. It returns the number of all sheets.
func (x *route) wantAtLeastOnce(sheets int) int {
	x.t.Helper()
	time.Sleep(5 * time.Minute)
	out, job := x.end()
	if !strings.HasPrefix(job, "completed") {
		x.t.Fatalf("%d pages and %s", out, job)
	}
	whole := map[string]bool{}
	for _, p := range x.zebra.Pages() {
		if !p.Torn {
			whole[sheetNumber.FindString(string(p.Data))] = true
		}
	}
	for n := range sheets {
		if !whole[fmt.Sprint("sheet", n+1)] {
			x.t.Fatalf("sheet %d is missing among %d", n+1, out)
		}
	}
	return out
}

func TestContractReprintAfterReportedPages(t *testing.T) {
	t.Parallel()
	onUncounted(t, "failover", "pages", func(x *route) {
		x.setPolicy("reprint")
		x.submitSheets(1, 12, 0)
		x.awaitSheets(8)
		time.Sleep(500 * time.Millisecond)
		x.lose()
		x.lead()
		if out := x.wantAtLeastOnce(12); out > 16 {
			x.t.Errorf("%d pages are out, so some of the 8 reported ones were repeated", out)
		}
	})
	for name, fault := range map[string]func(*route){"power cut": (*route).cutPower, "cancel": func(x *route) { x.zebra.CancelJob() }} {
		onUncounted(t, name, "pages jobs", func(x *route) {
			x.setPolicy("reprint")
			x.submitSheets(1, 30, 0)
			x.awaitSheets(8)
			fault(x)
			x.wantAtLeastOnce(30)
		})
	}
}

func TestContractReprintOfABatch(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*route){
		"power cut": (*route).cutPower,
		"blackout":  func(x *route) { x.lose(); x.cutPower(); x.restart() },
		"failover":  func(x *route) { x.lose(); x.cutPower(); x.lead() }, // an agent keeps its power
	} {
		onAllWays(t, name, "zebra", func(x *route) {
			x.setPolicy("reprint")
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Pages: 20, Units: 1, Copies: 1, Intake: &queuepb.Intake{
				Edition: queue.Edition(queue.Version), Quantities: []*queuepb.Quantity{{Units: 1, Pieces: 20, Obstacle: "serial-numbers"}},
			}}, "^XA^SN1^FS^PQ20^XZ")
			x.awaitSheets(9)
			fault(x)
			if out, job := x.end(); out < 29 || out > 30 || !strings.HasPrefix(job, "completed") {
				x.t.Errorf("%d labels and %s", out, job)
			}
		})
	}
}

// The warning outlasts the next attempt, whose driver replaces the job's warnings.
func TestContractWarnsOfUnconfirmedPages(t *testing.T) {
	t.Parallel()
	for _, way := range []string{direct, behindHead, atShop} {
		for _, moves := range []bool{false, true} {
			t.Run(fmt.Sprint(way, "/", moves), func(t *testing.T) {
				onWay(t, way, emulator.Options{PageTime: 20 * time.Second}, withoutPJL, func(x *route) {
					x.onWrite.Store(new(func(data string) string { time.Sleep(time.Second); return data }))
					x.submitSheets(1, 12, 0)
					if time.Sleep(5500 * time.Millisecond); moves {
						x.moveToSpare(false)
					} else {
						x.hold(false)
					}
					time.Sleep(30 * time.Second)
					if x.cutPower(); !moves {
						x.release()
					}
					_, job := x.end()
					j := x.firstJob()
					want := fmt.Sprintf("pages 1 to %d of 12 may be missing", j.Attempts[0].Printed)
					if job != "completed" || len(j.Warnings) != 1 || !strings.HasPrefix(j.Warnings[0].Message, want) {
						x.t.Errorf("the job is %s with the warnings %v, want %q", job, j.Warnings, want)
					}
				})
			})
		}
	}
}
