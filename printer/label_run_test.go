package printer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

const runLength = 20

// A labelRun is runLength numbered labels at a Zebra whose window slides.
type labelRun struct {
	counted, jobs bool // count=on or window=auto; a job for each label, or one for all
	window        int
	model         func(*emulator.Options)
	extra         string // commands in each label
}

func eachLabelRun(t *testing.T, test func(*testing.T, labelRun)) {
	t.Parallel()
	for _, r := range []labelRun{{}, {jobs: true}, {counted: true}, {counted: true, jobs: true}} {
		t.Run(fmt.Sprintf("counted=%v,jobs=%v", r.counted, r.jobs), func(t *testing.T) { test(t, r) })
	}
}

type runResult struct{ confirmed, doubted, out, starts int }

// print prints the run with a fault, and checks the log against the paper.
func (r labelRun) print(t *testing.T, fault func(*zebraRig)) (got runResult) {
	model := emulator.ZebraZT410
	if model.Mechanics.StartTime = 400 * time.Millisecond; r.model != nil {
		r.model(&model)
	}
	o := stream.Options{PJL: stream.Off, HostStatus: true, CountLabels: r.counted, AutoWindow: !r.counted, Window: r.window}
	driveZebra(t, model, func(x *zebraRig) device.Device { return stream.New("zebra", x.dial, o) }, func(x *zebraRig) {
		x.printer("p", "socket://zebra?status=zpl")
		fault(x)
		doc := ""
		for n := 1; n <= runLength; n++ {
			if doc += fmt.Sprintf("^XA%s^FD%d^FS^XZ\n", r.extra, n); r.jobs || n == runLength {
				units, intake := uint32(strings.Count(doc, "^XZ")), &queuepb.Intake{Edition: queue.Edition(queue.Version)}
				x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: units, Pages: units, Copies: 1, Intake: intake}, doc)
				doc = ""
			}
		}
		time.Sleep(90 * time.Second)
		got = r.judge(x)
	})
	return got
}

// place returns the job and the unit of a label.
func (r labelRun) place(label int) (job uint64, unit uint32) {
	if r.jobs {
		return uint64(label), 1
	}
	return 1, uint32(label)
}

func (r labelRun) judge(x *zebraRig) runResult {
	var paper []int
	for _, p := range x.zebra.Pages() {
		if n, _ := strconv.Atoi(string(labelText.FindSubmatch(p.Data)[1])); !p.Torn {
			paper = append(paper, n)
		}
	}
	if !slices.IsSorted(paper) || len(slices.Compact(slices.Clone(paper))) < len(paper) {
		x.t.Errorf("labels are mixed or doubled: %v", paper)
	}
	got, groups := runResult{out: len(paper), starts: x.zebra.Starts()}, map[string]bool{}
	x.mu.Lock()
	defer x.mu.Unlock()
	reserved := false // by an earlier job in doubt
	for n := 1; n <= runLength; n++ {
		id, unit := r.place(n)
		j, _ := x.state.Job(id, x.records)
		switch reserved = reserved || j.Reserved != 0 && j.InDoubt != nil; {
		case j.Device != 0 || queue.JobState(j.State) == queue.Pending && !reserved:
			x.t.Fatalf("job %d stands still: %s, %s", id, j.Reason, x.state.Drive(1).Detail)
		case unit > j.Printed && unit <= j.InDoubt.GetLast():
			got.doubted++
			groups[fmt.Sprint(j.InDoubt.Together)] = true
		case unit <= j.Printed != slices.Contains(paper, n):
			x.t.Errorf("label %d: job %d has printed %d, and the paper is %v", n, id, j.Printed, paper)
		case unit <= j.Printed:
			got.confirmed++
		}
	}
	if len(groups) > 1 {
		x.t.Errorf("one accident has several questions: %v", groups)
	}
	if got.doubted > 5 {
		x.t.Errorf("%d labels are in doubt", got.doubted)
	}
	return got
}

var zebraModels = map[string]func(*emulator.Options){
	"plain":           nil,
	"slow to show":    func(o *emulator.Options) { o.Thermal.ParseTime = 190 * time.Millisecond },
	"counts at start": func(o *emulator.Options) { o.Thermal.CountsAtStart, o.Thermal.CountsSpoiled = true, true },
	"count lags":      func(o *emulator.Options) { o.CounterLag = 2 * time.Second },
	"status lags":     func(o *emulator.Options) { o.Mechanics.StatusLag = 100 * time.Millisecond },
}

func noFault(*zebraRig) {}

func TestSingleLabelsKeepThePrinterRunning(t *testing.T) {
	eachLabelRun(t, func(t *testing.T, r labelRun) {
		for name, model := range zebraModels {
			starts := 1
			if r.model = model; r.counted && name == "count lags" { // only an idle printer's count adds up
				starts = 5
			} else if r.counted { // the first label prints alone
				starts = 2
			}
			if got := r.print(t, noFault); got.confirmed != runLength || got.starts != starts {
				t.Errorf("%s: %+v, want %d starts", name, got, starts)
			}
		}
	})
}

func TestLabelsThatPrintAlone(t *testing.T) {
	eachLabelRun(t, func(t *testing.T, r labelRun) {
		runs := []labelRun{{extra: "~PS"}, {extra: "^JZN"}, {extra: "^XFR:A.ZPL"}}
		if r.counted {
			runs = append(runs, labelRun{window: 1}, labelRun{model: func(o *emulator.Options) { o.Thermal.NoUserVars = true }})
		}
		for _, alone := range runs {
			alone.counted, alone.jobs = r.counted, r.jobs
			if got := alone.print(t, noFault); got.confirmed != runLength || got.starts != runLength {
				t.Errorf("%+v: %+v", alone, got)
			}
		}
	})
}

func TestFaultsWhileLabelsSlide(t *testing.T) {
	later := func(seconds time.Duration, f func()) { time.AfterFunc(seconds*time.Second, f) }
	during := func(f func(*zebraRig)) func(*zebraRig) {
		return func(x *zebraRig) { x.zebra.DuringPage(9, func() { f(x) }) }
	}
	drops := func(x *zebraRig) {
		x.onWrite.Store(new(func(data string) string { return strings.Replace(data, "^XA^FD9^FS^XZ", "", 1) }))
	}
	const never, uncounted, always = "never", "uncounted", "always"
	faults := map[string]struct {
		do      func(*zebraRig)
		doubt   string
		counted bool // only a count shows it
	}{
		"failover":                    {do: during((*zebraRig).lead), doubt: uncounted},
		"a second without a leader":   {do: func(x *zebraRig) { x.zebra.AfterPages(8, func() { x.lose(); later(1, x.lead) }) }, doubt: uncounted},
		"failover before a format":    {do: func(x *zebraRig) { x.cutAt("9", 0) }, doubt: never, counted: true},
		"failover in a format":        {do: func(x *zebraRig) { x.cutAt("9", len(zpl.SetDue(0))+6) }, doubt: always, counted: true},
		"failover in the first bytes": {do: func(x *zebraRig) { x.cutAt("9", 6) }, doubt: uncounted},
		"failover after a format":     {do: func(x *zebraRig) { x.cutAt("9", math.MaxInt) }, doubt: uncounted},
		"broken connection":           {do: during(func(x *zebraRig) { x.zebra.Reset() }), doubt: uncounted},
		"handover":                    {do: during(func(x *zebraRig) { later(0, func() { x.driver.Finish(x.closed); x.lead() }) }), doubt: never},
		"empty roll":                  {do: during(func(x *zebraRig) { x.zebra.PaperOut(); later(20, x.zebra.PaperIn) }), doubt: never},
		"pause":                       {do: during(func(x *zebraRig) { time.AfterFunc(time.Second/5, x.zebra.Offline); later(5, x.zebra.Online) }), doubt: never},
		"power cut":                   {do: during((*zebraRig).powerCut), doubt: always},
		"dropped format":              {do: drops, doubt: always, counted: true},
		"dropped, and a failover":     {do: func(x *zebraRig) { drops(x); x.zebra.DuringPage(8, x.lead) }, doubt: always, counted: true},
		"dropped, and an empty roll": {doubt: always, counted: true, do: func(x *zebraRig) {
			drops(x)
			x.zebra.DuringPage(8, func() { x.zebra.PaperOut(); later(20, x.zebra.PaperIn) })
		}},
		"canceled, and an empty roll": {doubt: always, counted: true, do: func(x *zebraRig) {
			x.zebra.DuringPage(9, func() { time.AfterFunc(280*time.Millisecond, x.zebra.CancelFormat) })
			x.zebra.DuringPage(11, func() { time.AfterFunc(290*time.Millisecond, x.zebra.PaperOut); later(20, x.zebra.PaperIn) })
		}},
		"failover at an empty roll": {doubt: always, do: during(func(x *zebraRig) {
			x.zebra.PaperOut()
			later(5, x.lead)
			later(20, x.zebra.PaperIn)
		})},
		"all canceled while it runs": {doubt: always, do: during(func(x *zebraRig) {
			x.onWrite.Store(new(func(data string) string { x.onWrite.Store(nil); return "~JA" + data }))
		})},
	}
	eachLabelRun(t, func(t *testing.T, r labelRun) {
		for name, f := range faults {
			for model, change := range zebraModels {
				if r.model = change; f.counted && !r.counted || !testsize.Full() && change != nil {
					continue
				}
				t.Run(name+", "+model, func(t *testing.T) {
					got, doubt := r.print(t, f.do), f.doubt == always || f.doubt == uncounted && !r.counted
					if got.doubted > 0 != doubt || !doubt && got.confirmed != runLength {
						t.Errorf("%+v, want a doubt: %v", got, doubt)
					}
				})
			}
		}
	})
}

func TestCancelWhileLabelsSlide(t *testing.T) {
	eachLabelRun(t, func(t *testing.T, r labelRun) {
		for _, label := range []int{10, 12} { // ahead, and the last that was sent
			job, _ := r.place(label)
			cancel := func(x *zebraRig, force bool) {
				x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Force: force}}})
			}
			got := r.print(t, func(x *zebraRig) { x.zebra.DuringPage(9, func() { cancel(x, false) }) })
			if got.doubted > 0 || !r.jobs && got.out > 9+5 || r.jobs && got.out < runLength-1 {
				t.Errorf("label %d at a running printer: %+v", label, got)
			}
			for _, force := range []bool{false, true} {
				var zebra *emulator.JetDirect
				r.print(t, func(x *zebraRig) {
					zebra = x.zebra
					zebra.DuringPage(9, func() {
						zebra.PaperOut()
						time.AfterFunc(10*time.Second, func() { cancel(x, force) })
						time.AfterFunc(20*time.Second, zebra.PaperIn)
					})
				})
				if slices.ContainsFunc(zebra.Pages(), func(p emulator.Page) bool { return strings.Contains(string(p.Data), fmt.Sprint("^FD", label)) }) {
					t.Errorf("label %d, force %v: it has come out of a printer that was empty at the cancel", label, force)
				}
			}
		}
	})
}

// The next operation then has to discard from its start.
func TestCancelBetweenTwoWindows(t *testing.T) {
	t.Parallel()
	got := labelRun{jobs: true}.print(t, func(x *zebraRig) {
		go func() {
			for ahead := 0; ahead < 2; time.Sleep(100 * time.Microsecond) {
				x.mu.Lock()
				ahead = len(x.state.Drive(1).Ahead())
				x.mu.Unlock()
			}
			x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}})
		}()
	})
	if got.confirmed != runLength {
		t.Errorf("%+v", got)
	}
}

func TestRollEndsAtAnyMoment(t *testing.T) {
	t.Parallel()
	for at := time.Duration(0); at < 1200*time.Millisecond; at += 37 * time.Millisecond {
		got := labelRun{counted: true}.print(t, func(x *zebraRig) {
			x.zebra.AfterPages(1, func() {
				time.AfterFunc(at, x.zebra.PaperOut)
				time.AfterFunc(at+2*time.Second, x.zebra.PaperIn)
			})
		})
		if got.confirmed != runLength {
			t.Errorf("%v after the first label: %+v", at, got)
		}
	}
}
