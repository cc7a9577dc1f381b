package printer

import (
	"context"
	"fmt"
	"math/bits"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/agent"
	"printq/printer/stream"
)

// pacedZebra returns one of contractPrinters at another pace, such as "zebra,slow".
func pacedZebra(name string) (emulator.Options, stream.Options) {
	kind, pace, _ := strings.Cut(name, ",")
	p := contractPrinters[kind]
	switch pace {
	case "slow":
		p.model.PageTime = 2 * time.Second
	case "long":
		p.model.PageTime = 6 * time.Second
	case "peel":
		p.model.PrintMode, p.model.Thermal.PeelTime = "1", 7*time.Second
	}
	p.options.Speaks = []string{"zpl"}
	return p.model, p.options
}

// changeLeader is a planned handover.
func (x *route) changeLeader() {
	x.handOver()
	x.lose()
	time.Sleep(50 * time.Millisecond)
	x.lead()
}

// restartSender stops the agent in good order, or else the only member, and starts it a second later.
func (x *route) restartSender() {
	if x.way == direct {
		ctx, cancel := context.WithTimeout(x.t.Context(), 15*time.Second)
		defer cancel()
		_ = x.driver.RunEmpty(ctx)
		x.stepAside()
		x.lose()
		time.Sleep(time.Second)
		x.lead()
		return
	}
	ctx, cancel := context.WithTimeout(x.t.Context(), agent.FinishTime)
	defer cancel()
	x.server.Load().Drain(ctx)
	for x.cut.Store(true); x.claims.Load() > 0; { // as in shift.killAgent
		time.Sleep(50 * time.Millisecond)
	}
	x.server.Load().Close()
	time.Sleep(time.Second)
	x.startAgent()
	x.cut.Store(false)
	x.driver.SiteArrived("shop")
}

// wantNoQuestion checks that all jobs complete without a doubt, and that so many sheets are out.
func (x *route) wantNoQuestion(sheets int) {
	x.t.Helper()
	time.Sleep(5 * time.Minute)
	out, shown := len(x.zebra.Pages())+len(x.spare.zebra.Pages()), x.shown()
	if out != sheets || strings.NewReplacer("sent", "", "confirmed", "", ", ", "").Replace(shown) != "" {
		x.t.Errorf("%d of %d sheets: %s", out, sheets, shown)
	}
}

var plannedEvents = map[string]func(*route){"handover": (*route).changeLeader, "restart": (*route).restartSender}

func TestContractPlannedStopAmongLabels(t *testing.T) {
	t.Parallel()
	const labels = 12
	for name, event := range plannedEvents {
		for _, perJob := range []int{1, labels} {
			onModels(t, fmt.Sprint(name, "/", perJob), "zebra,slow zebra,long zebra,peel", func(x *route) {
				for n := 1; n <= labels; n += perJob {
					x.submitSheets(n, n+perJob-1, 0)
				}
				x.awaitSheets(6)
				event(x)
				x.wantNoQuestion(labels)
				x.wantSheets(labels, 0)
			}, pacedZebra)
		}
	}
}

// A short batch ends before the handover. A long one delays no handover, and is watched to its end.
func TestContractPlannedStopInBatch(t *testing.T) {
	t.Parallel()
	for name, event := range plannedEvents {
		for printer, labels := range map[string]int{"zebra": 40, "zebra,slow": 24, "zebra,peel": 14} {
			onModels(t, name, printer, func(x *route) {
				x.submitZPL(fmt.Sprintf("^XA^FDx^FS^PQ%d^XZ^XA^FDlast^FS^XZ", labels-1))
				x.awaitSheets(6)
				began := time.Now()
				if event(x); x.way == direct && time.Since(began) > 15*time.Second {
					x.t.Errorf("it took %v", time.Since(began))
				}
				if x.wantNoQuestion(labels); x.way == direct {
					x.wantNeverStopped()
				}
			}, pacedZebra)
		}
	}
}

// A leader that has watched an inherited batch to its end records that before it hands over.
func TestSecondHandoverAtTheEndOfABatch(t *testing.T) {
	t.Parallel()
	model, options := pacedZebra("zebra,slow")
	onWay(t, direct, model, options, func(x *route) {
		x.submitZPL("^XA^FDx^FS^PQ24^XZ")
		x.awaitSheets(6)
		x.changeLeader()
		x.awaitSheets(23)
		if x.handOver(); x.shown() != "sent" {
			x.t.Errorf("at the handover, the job is %s", x.shown())
		}
	})
}

// cancelBatch acts like Cancel at the printer's panel.
func (x *route) cancelBatch() {
	x.onWrite.Store(new(func(data string) string { x.onWrite.Store(nil); return "~JA" + data }))
}

func TestContractInheritedBatchIsCutShort(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		after int
		fault func(*route)
	}{
		"cancel":                      {20, (*route).cancelBatch},
		"power cut":                   {20, (*route).cutPower},
		"power cut in the last label": {23, (*route).cutPower},
	} {
		onModels(t, name, "zebra,slow", func(x *route) {
			x.submitZPL("^XA^FDx^FS^PQ24^XZ")
			x.awaitSheets(4)
			x.restartSender()
			x.awaitSheets(c.after)
			time.Sleep(time.Second)
			c.fault(x)
			if out, doubt := x.wantBounds(); doubt == 0 {
				x.t.Errorf("%d labels and no doubt", out)
			}
		}, pacedZebra)
	}
}

func TestWindDownSparesFastLabels(t *testing.T) {
	t.Parallel()
	model, options := pacedZebra("zebra")
	onWay(t, direct, model, options, func(x *route) {
		x.submitSheets(1, 30, 0)
		x.awaitSheets(12)
		_ = x.driver.WindDown(x.t.Context())
		x.awaitSheets(22)
		x.changeLeader()
		x.wantNoQuestion(30)
	})
}

// After a jam, the counter can no longer tell the next leader which pages of the job came out.
func TestContractPlannedStopAfterJam(t *testing.T) {
	t.Parallel()
	for name, event := range plannedEvents {
		onAllWays(t, name, "laser", func(x *route) {
			x.submitSheets(1, 40, 0)
			x.awaitSheets(3)
			x.zebra.Jam()
			time.Sleep(10 * time.Second)
			x.zebra.ClearJam()
			for len(x.sheets()) < 16 && x.firstJob().InDoubt == nil {
				time.Sleep(time.Second)
			}
			time.Sleep(2 * time.Second)
			event(x)
			if _, job := x.end(); job != "completed" || len(x.sheets()) != 40 {
				x.t.Errorf("the job is %s, with the sheets %v", job, x.sheets())
			}
		})
	}
}

func TestContractHoldAroundPlannedStop(t *testing.T) {
	t.Parallel()
	for name, event := range plannedEvents {
		for order, act := range map[string]func(*route){
			"hold before": func(x *route) { x.hold(false); time.Sleep(100 * time.Millisecond); event(x) },
			"move after":  func(x *route) { event(x); x.moveToSpare(false) },
		} {
			for _, batch := range []bool{false, true} {
				onModels(t, fmt.Sprint(name, "/", order, "/", batch), "count,slow", func(x *route) {
					labels := 14
					if batch {
						labels = 24
						x.submitZPL("^XA^FDx^FS^PQ3^XZ^XA^FDx^FS^PQ21^XZ") // the first format shows that the count adds up
					} else {
						x.submitSheets(1, labels, 0)
					}
					x.awaitSheets(6)
					act(x)
					time.Sleep(time.Minute)
					x.release()
					x.wantNoQuestion(labels)
				}, pacedZebra)
			}
		}
	}
}

func TestContractResetAmongCountedLabels(t *testing.T) {
	t.Parallel()
	onAllWays(t, "all print", "count", func(x *route) {
		x.submitJobs()
		x.awaitSheets(4)
		x.zebra.Reset()
		x.wantNoQuestion(runOfJobs)
		x.wantSheets(runOfJobs, 0)
	})
	onAllWays(t, "one is canceled at the printer", "count", func(x *route) {
		x.submitJobs()
		x.awaitSheets(4)
		x.zebra.Reset()
		x.zebra.CancelFormat()
		if len(x.auditRun()) == 0 {
			x.t.Error("no job is in doubt")
		}
	})
}

// A Zebra stays empty or open while the leader or agent leaves, once or as in a rolling restart. It may count the spoiled label.
// Nobody is asked or warned, unless a label is then canceled at the panel. No such label is ever confirmed.
func TestContractPlannedStopAtEmptyZebra(t *testing.T) {
	t.Parallel()
	const labels = 12
	shapes := map[string]func(*route){
		"labels": func(x *route) { x.submitSheets(1, labels, 0) },
		"batch":  func(x *route) { x.submitZPL(fmt.Sprintf("^XA^FDsheet1^FS^PQ%d^XZ", labels)) },
		"jobs": func(x *route) {
			for n := 1; n <= labels; n++ {
				x.submitSheets(n, n, 0)
			}
		},
	}
	for name, event := range plannedEvents {
		for shape, submit := range shapes {
			for variant := range 32 {
				countsSpoiled, answers, open, twice, canceled := variant&1 != 0, variant&2 != 0, variant&4 != 0, variant&8 != 0, variant&16 != 0
				// The full run has the variants with an odd number of traits, among which any four traits meet in every way.
				if !testsize.Long() && variant != 1 && variant != 17 && (!testsize.Full() || bits.OnesCount(uint(variant))%2 == 0) {
					continue
				}
				model := func(o *emulator.Options) {
					o.Thermal.CountsSpoiled, o.SilentWhenStopped, o.PageTime = countsSpoiled, !answers, 307*time.Millisecond
				}
				withCounter(t, fmt.Sprintf("%s/%s/%05b", name, shape, variant), model, func(x *route) {
					stop, resume := x.zebra.PaperOut, x.zebra.PaperIn
					if open {
						stop, resume = x.zebra.OpenCover, x.zebra.CloseCover
					}
					x.submitSheets(101, 110, 0) // the count passes its tests
					time.Sleep(30 * time.Second)
					x.zebra.DuringPage(5, func() { time.AfterFunc(150*time.Millisecond, stop) })
					submit(x)
					time.Sleep(10 * time.Second)
					if event(x); twice {
						time.Sleep(10 * time.Second)
						event(x)
					}
					if time.Sleep(10 * time.Second); canceled {
						x.zebra.CancelFormat()
					}
					time.Sleep(10 * time.Second)
					resume()
					time.Sleep(5 * time.Minute)
					job := uint64(2) // of the fifth label
					if shape == "jobs" {
						job += 4
					}
					result := x.resultOf(job)
					if !canceled {
						x.wantNoQuestion(10 + labels + 1)
						if result != "sent" && result != "confirmed" {
							x.t.Errorf("the job of the spoiled label is %s", result)
						}
					} else if unseen := countsSpoiled && result == "sent"; !unseen && !strings.HasPrefix(result, "held") {
						x.t.Errorf("the job of the canceled label is %s, and %v are out", result, x.sheets())
					}
				})
			}
		}
	}
}
