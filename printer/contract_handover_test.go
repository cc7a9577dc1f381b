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
	"printq/queue"
	"printq/queue/queuepb"
)

// deepLaser has no counter and holds many pages.
func deepLaser(reports string, closesAtFIN bool) emulator.Options {
	model := uncountedLasers[reports]
	model.NoPageCount, model.ClosesAtFIN, model.PageTime, model.Mechanics.PathTime = true, closesAtFIN, time.Second, 45*time.Second
	return model
}

// Whenever a fault strikes around a change of leader, in_doubt=reprint prints every page.
func TestContractUncountedFaultAroundHandover(t *testing.T) {
	t.Parallel()
	changes := map[string]func(*route){"planned": (*route).handOver, "urgent": (*route).stepAside, "crash": (*route).lose}
	for how, change := range changes {
		for variant := range 4 {
			model := deepLaser("pages", variant&1 != 0)
			if variant&2 != 0 {
				model.Mechanics.PathTime = 8 * time.Second
			}
			for after := 250 * time.Millisecond; after < 28*time.Second; after += 3 * time.Second {
				t.Run(fmt.Sprint(how, "/", variant, "/", after), func(t *testing.T) {
					testsize.Sample(t, fmt.Sprint(how, variant), int(after/(3*time.Second)), 10)
					onWay(t, direct, model, withPJL, func(x *route) {
						x.setPolicy("reprint")
						x.submitSheets(1, 65, 0)
						x.awaitSheets(3)
						time.AfterFunc(after, func() { x.zebra.PowerOff(); _ = x.zebra.PowerOn() })
						change(x)
						x.lead()
						x.wantAtLeastOnce(65)
					})
				})
			}
		}
	}
}

func TestContractUncountedHandoverMidway(t *testing.T) {
	t.Parallel()
	onUncounted(t, "three times", "pages jobs state", func(x *route) {
		x.submitSheets(1, 60, 0)
		for _, out := range []int{3, 20, 40} {
			x.awaitSheets(out)
			x.handOver()
			x.lead()
		}
		x.want(60, "completed")
		x.wantNeverStopped()
		expect(x.t, x.warningCodes(), "")
	})
	onUncounted(t, "in a hold", "pages state", func(x *route) {
		x.submitSheets(1, 30, 0)
		x.awaitSheets(3)
		x.hold(false)
		time.Sleep(2 * time.Second)
		x.handOver()
		x.lead()
		time.Sleep(time.Minute)
		x.release()
		x.want(30, "completed")
	})
	onUncounted(t, "then a hold", "pages state", func(x *route) {
		x.submitSheets(1, 30, 0)
		x.awaitSheets(3)
		x.finishWithin(time.Second)
		x.hold(false)
		time.Sleep(15 * time.Second)
		x.lead()
		time.Sleep(time.Minute)
		x.release()
		x.want(30, "completed")
	})
	t.Run("too many pages inside", func(t *testing.T) {
		onWay(t, direct, deepLaser("pages", true), withPJL, func(x *route) {
			x.submitSheets(1, 65, 0)
			x.awaitSheets(3)
			x.handOver()
			x.lead()
			if time.Sleep(15 * time.Second); x.firstJob().InDoubt != nil {
				x.t.Error("the question has come while the printer prints")
			}
			x.wantDoubtFromStart()
		})
	})
}

func TestWindDownSparesCountedPrinters(t *testing.T) {
	t.Parallel()
	onWay(t, direct, contractPrinters["laser"].model, withPJL, func(x *route) {
		x.submitSheets(1, 30, 0)
		x.awaitSheets(3)
		began := time.Now()
		if err := x.driver.WindDown(x.t.Context()); err != nil || time.Since(began) > 0 {
			x.t.Errorf("it took %v: %v", time.Since(began), err)
		}
		x.want(30, "completed")
	})
}

// A page report names no job, so those of a canceled job could make up for a page that the next one loses.
func TestContractUncountedAfterCancel(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*route){"same leader": func(*route) {}, "restart": (*route).restart} {
		for _, way := range []string{direct, behindHead, atShop} {
			t.Run(name+"/"+way, func(t *testing.T) {
				onWay(t, way, deepLaser("pages", true), withPJL, func(x *route) {
					x.submitSheets(1, 65, 0)
					x.awaitSheets(3)
					x.cancelJob(false)
					time.Sleep(3 * time.Second)
					meanwhile(x)
					var before atomic.Int64
					x.onWrite.Store(new(func(data string) string {
						if strings.Contains(data, "next") {
							before.Store(int64(len(x.zebra.Pages())))
						}
						return data
					}))
					x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.Text, Pages: 1, Units: 1, Copies: 1}, "next\n\f")
					if out, _ := x.end(); before.Load() != int64(out-1) {
						x.t.Errorf("the next job began after %d of %d pages", before.Load(), out-1)
					}
					expect(x.t, x.shown(), "canceled, sent")
					x.wantNeverStopped()
				})
			})
		}
	}
}

// An agent without a leader keeps asking a printer that tells of a jam only when asked.
func TestContractUncountedJamBetweenPages(t *testing.T) {
	t.Parallel()
	for _, way := range []string{behindHead, atShop} {
		onWay(t, way, deepLaser("state", false), withPJL, func(x *route) {
			x.submitSheets(1, 65, 0)
			x.awaitSheets(3)
			x.lose()
			time.Sleep(30 * time.Second)
			x.zebra.Jam()
			time.Sleep(5 * time.Second)
			x.zebra.ClearJam()
			x.lead()
			x.wantDoubtFromStart()
		})
	}
}

// A handover in a window of several pages sends none twice, even if it has to give the window up.
func TestContractUncountedHandoverInWindow(t *testing.T) {
	t.Parallel()
	options, model := withPJL, deepLaser("state", true)
	options.Window, model.Mechanics.PathTime = 4, 10*time.Second
	for _, after := range []time.Duration{2500 * time.Millisecond, 4500 * time.Millisecond} {
		for _, jams := range []bool{false, true} {
			onWay(t, direct, model, options, func(x *route) {
				x.submitSheets(1, 4, 0)
				if time.Sleep(after); jams {
					time.AfterFunc(3*time.Second, x.zebra.Jam)
					time.AfterFunc(20*time.Second, x.zebra.ClearJam)
				}
				x.finishWithin(time.Minute)
				x.lead()
				if out, job := x.end(); out != 4 || (job != "completed") != jams || jams && queue.ProgressOf(x.firstJob()).AtMost != 4 {
					x.t.Errorf("after %v, jam %v: %d pages and %s", after, jams, out, job)
				}
			})
		}
	}
}

// A leader or agent that waits for paper before it leaves still stops what is called off.
func TestContractCancelWhileLeaving(t *testing.T) {
	t.Parallel()
	for _, who := range []string{"leader", "agent"} {
		onAllWays(t, who, "zebra count", func(x *route) {
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Pages: 1, Units: 1, Copies: 1}, "^XA^FDx^FS^PQ200^XZ")
			if x.awaitSheets(5); who == "agent" && x.way != direct {
				go x.server.Load().Drain(x.t.Context())
			} else {
				go x.stepAside()
			}
			x.awaitSheets(10)
			x.submitSheets(1, 9, 0)
			x.cancelJob(false)
			if out, job := x.end(); out > 13 || !strings.HasPrefix(job, "canceled") {
				x.t.Errorf("%d labels and %s", out, job)
			}
		})
	}
}
