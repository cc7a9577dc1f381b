package printer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

var wrongCounters = map[string]func(*emulator.Options){
	"counts twice":      func(o *emulator.Options) { o.Thermal.CountsTwice = true },
	"never moves":       func(o *emulator.Options) { o.Thermal.CountsNothing = true },
	"moves late":        func(o *emulator.Options) { o.CounterLag = 20 * time.Second },
	"counts on receipt": func(o *emulator.Options) { o.Thermal.CountsOnReceipt = true },
	"no count":          func(o *emulator.Options) { o.Thermal.NoCount = true },
	"no variables":      func(o *emulator.Options) { o.Thermal.Old = true },
}

func countsFeeds(o *emulator.Options) { o.Thermal.CountsFeeds = true }

// withCounter runs a test at a Zebra with count=on. The quick run has only a local one.
func withCounter(t *testing.T, name string, change func(*emulator.Options), test func(*route)) {
	p := contractPrinters["count"]
	change(&p.model)
	for _, way := range []string{direct, behindHead, atShop} {
		if way == direct || testsize.Full() {
			t.Run(name+"/"+way, func(t *testing.T) {
				sampleAgents(t, name, way)
				onWay(t, way, p.model, p.options, test)
			})
		}
	}
}

// replaceSender replaces the leader, and the agent if there is one.
func (x *route) replaceSender() {
	if x.way != direct {
		x.cut.Store(true)
		x.server.Load().Close()
		x.startAgent()
		x.cut.Store(false)
	}
	x.lead()
}

func (x *route) resultOf(job uint64) string { return describeJob((&shift{route: x}).jobRecord(job)) }

func (x *route) wantResult(job uint64, want string) {
	x.t.Helper()
	time.Sleep(time.Minute)
	if got := x.resultOf(job); got != want {
		x.t.Errorf("job %d is %s, want %s", job, got, want)
	}
}

func (x *route) wantTrust(trusted bool, warnings int) {
	x.t.Helper()
	synctest.Wait()
	d, n := x.drive(), strings.Count(x.warned.String(), `msg="label count is not trusted"`)
	if strings.HasSuffix(d.About, device.CountDistrusted) == trusted || (d.Class == queue.Counted || d.Confirms) != trusted || n != warnings {
		x.t.Errorf("%d warnings, and the device is %v: %s; want %d, and trust: %v", n, d.Class, d.About, warnings, trusted)
	}
}

func TestWrongCounterFailsGently(t *testing.T) {
	t.Parallel()
	for name, change := range wrongCounters {
		withCounter(t, name, change, func(x *route) {
			x.submitSheets(1, 10, 0)
			x.submitSheets(11, 11, 0)
			x.wantResult(1, "sent")
			x.wantResult(2, "sent")
			x.wantTrust(false, 1)

			x.replaceSender()
			starts := x.zebra.Starts()
			x.submitSheets(12, 20, 0)
			x.wantResult(3, "sent")
			x.wantTrust(false, 1)
			expect(x.t, fmt.Sprint(describePaper(x.zebra), " in runs: ", x.zebra.Starts()-starts), "[1-20] in runs: 1")
		})
		withCounter(t, name+", batches", change, func(x *route) {
			for job := range uint64(2) {
				x.submitZPL("^XA^FDa^FS^PQ8^XZ")
				x.wantResult(job+1, "sent")
			}
			x.wantTrust(false, 1)
		})
	}
}

// The printer is paused in the first job, when nothing is known about its count.
func TestWrongCounterInAnInterruptedFirstJob(t *testing.T) {
	t.Parallel()
	for name, change := range wrongCounters {
		for mishap, do := range map[string]func(*route){
			"failover":            (*route).replaceSender,
			"cancel at the panel": func(x *route) { x.zebra.CancelFormat() },
			"both":                func(x *route) { x.zebra.CancelFormat(); x.replaceSender() },
			"hold":                func(x *route) { x.hold(false) },
		} {
			withCounter(t, name+", "+mishap, change, func(x *route) {
				x.zebra.AfterPages(1, x.zebra.Offline)
				x.submitZPL("^XA^FDa^FS^PQ2^XZ")
				x.awaitSheets(1)
				time.Sleep(4 * time.Second)
				do(x)
				time.Sleep(time.Second)
				x.zebra.Online()
				time.Sleep(time.Minute)
				j, out := x.firstJob(), len(x.zebra.Pages())
				got := describeJob(j)
				if out > 2 || got == "confirmed" || out < 2 && j.InDoubt == nil && len(j.Warnings) == 0 {
					x.t.Errorf("%d labels, and the job is %s", out, got)
				}
			})
		}
	}
}

func TestUntriedCounterRepeatsNoLabel(t *testing.T) {
	t.Parallel()
	withCounter(t, "failover", wrongCounters["never moves"], func(x *route) {
		x.zebra.DuringPage(1, func() { go x.replaceSender() })
		x.submitSheets(1, 1, 0)
		time.Sleep(time.Minute)
		expect(x.t, describePaper(x.zebra), "[1]")
	})
}

func TestCounterThatStopsMoving(t *testing.T) {
	t.Parallel()
	withCounter(t, "after one job", func(*emulator.Options) {}, func(x *route) {
		x.submitSheets(1, 1, 0)
		x.wantResult(1, "confirmed")
		x.onWrite.Store(new(func(data string) string { return strings.ReplaceAll(data, zpl.LabelCount, "zpl.label_length") }))
		x.submitSheets(2, 2, 0)
		if time.Sleep(time.Minute); !strings.HasPrefix(x.resultOf(2), "held at 0 (0 to 1 are out") {
			x.t.Errorf("job 2 is %s, want a doubt", x.resultOf(2))
		}
		x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 2}}})
		for job := 3; job <= 4; job++ {
			x.submitSheets(job, job, 0)
			x.wantResult(uint64(job), "sent")
		}
		x.wantTrust(false, 1)
	})
}

func TestCounterThatCountsFeeds(t *testing.T) {
	t.Parallel()
	withCounter(t, "between jobs", countsFeeds, func(x *route) {
		for job := range 4 {
			x.zebra.Feed()
			x.submitSheets(2*job+1, 2*job+2, 0)
			x.wantResult(uint64(job+1), "confirmed")
		}
		x.wantTrust(true, 0)
	})
	withCounter(t, "in place of a label that never arrived", countsFeeds, func(x *route) {
		x.zebra.Feed()
		x.submitSheets(1, 1, 0)
		x.wantResult(1, "confirmed")
		x.onWrite.Store(new(func(data string) string { return strings.ReplaceAll(data, "^FDsheet2", "") }))
		x.submitSheets(2, 2, 0)
		time.Sleep(2 * time.Second)
		x.replaceSender()
		time.Sleep(time.Second / 4)
		x.zebra.Feed()
		time.Sleep(time.Minute)
		if got := x.resultOf(2); got == "confirmed" || got == "sent" {
			x.t.Errorf("the job is %s", got)
		}
	})
	withCounter(t, "between two labels", countsFeeds, func(x *route) {
		x.onWrite.Store(new(func(data string) string {
			if strings.Contains(data, zpl.GetVar(zpl.Due)) { // the first label has just been counted
				x.onWrite.Store(nil)
				x.zebra.Feed()
			}
			return data
		}))
		x.submitSheets(1, 3, 0)
		x.wantResult(1, "confirmed")
		expect(x.t, describePaper(x.zebra), "[1-3]")
	})
	withCounter(t, "during jobs", countsFeeds, func(x *route) {
		x.zebra.DuringPage(3, x.zebra.Feed)
		x.zebra.DuringPage(19, x.zebra.Feed)
		for job, want := range []string{"sent", "confirmed", "sent", "sent"} {
			x.submitSheets(8*job+1, 8*job+8, 0)
			x.wantResult(uint64(job+1), want)
		}
		x.wantTrust(false, 1)

		x.fact(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
		time.Sleep(time.Second)
		x.submitSheets(33, 34, 0)
		x.wantResult(5, "confirmed")
		x.wantTrust(true, 1)
		expect(x.t, describePaper(x.zebra), "[1-34]")
	})
}

func TestDocumentsCostACounterNoTrust(t *testing.T) {
	t.Parallel()
	docs := map[string]string{
		"settings":        setupFormat,
		"stored format":   "^XA^DFR:T.ZPL^FN1^FS^XZ",
		"stored quantity": "^XA^DFR:T.ZPL^FN1^FS^PQ2^XZ^XA^XFR:T.ZPL^FN1^FDa^FS^XZ",
		"quantities":      mixedLabels,
		"feed":            "^XA^FDa^FS^XZ~PH",
		"own question":    "^XA^FDa^FS^PQ2^XZ\r\n! U1 getvar \"ezpl.print_width\"\r\n",
		"image":           "~DGR:CUPS.GRF,1,1,\nFF\n^XA^PW812^PQ2,0,0,N^FO0,0^XGR:CUPS.GRF,1,1^FS^XZ\n^XA^IDR:CUPS.GRF^FS^XZ\n",
	}
	for _, name := range []string{"comment.zpl", "designer.zpl", "dg.zpl", "ja.zpl", "status-question.zpl", "template.zpl"} {
		data, err := os.ReadFile(filepath.Join("../integration/field/testdata/labels", name))
		if err != nil {
			t.Fatal(err)
		}
		docs[name] = string(data)
	}
	for name, doc := range docs {
		withCounter(t, name, countsFeeds, func(x *route) {
			x.onWrite.Store(new(func(data string) string {
				if strings.Contains(data, "~PH") {
					x.zebra.Feed()
				}
				return data
			}))
			for range 3 {
				x.submitZPL(doc)
			}
			x.submitSheets(1, 1, 0)
			x.wantResult(4, "confirmed")
			x.wantTrust(true, 0)
			for job := range uint64(3) {
				if got := x.resultOf(job + 1); got != "confirmed" && got != "sent" {
					x.t.Errorf("job %d is %s", job+1, got)
				}
			}
		})
	}
}
