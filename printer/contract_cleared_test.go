package printer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
)

// failSender replaces the leader and any agent, even in the middle of a claim.
func (x *route) failSender() {
	(&shift{route: x}).cutLine()
	x.replaceSender()
	x.cut.Store(false)
}

// Somebody cancels the eighth label, and a feed may make up the count. A failover does not reduce the doubt to a warning,
// and no label overtakes the missing one. Without the cancel, a batch continues, but single labels are in doubt, too,
// if the printer counts feeds.
func TestCancelAtThePanelAroundAFailover(t *testing.T) {
	t.Parallel()
	var labels []string
	for i := range 18 {
		labels = append(labels, fmt.Sprintf("^XA^FDsheet%d^FS^XZ", 200+i))
	}
	jobs := map[string][]string{
		"batch": {"^XA^FDsheet200^FS^PQ8^XZ"}, "jobs": labels, "last job": labels[:8], "labels": {strings.Join(labels, "")},
	}
	counters := panelCounters()
	counters["lags long"] = func(o *emulator.Options) { o.CounterLag = 3 * time.Second }
	counters["only feeds"] = func(o *emulator.Options) { o.Thermal.CountsSpoiled, o.SilentWhenStopped = false, true }
	run := func(shape, counter, story string) {
		model := func(o *emulator.Options) {
			o.Thermal.CountsFeeds, o.PageTime = true, 600*time.Millisecond
			counters[counter](o)
		}
		withCounter(t, shape+"/"+counter+"/"+story, model, func(x *route) { x.playAtPanel(jobs[shape], story, counter == "exact") })
	}
	run("batch", "counts feeds", "rest cancel failover rest feed resume")
	run("batch", "counts feeds", "rest failover rest cancel failover rest feed resume")
	for delay := range 4 {
		run("batch", "counts feeds", "rest failover rest "+strings.Repeat("wait ", delay)+"cancel resume feed")
	}
	for shape := range jobs {
		run(shape, "counts feeds", "rest cut+cancel+feed+failover resume")
	}
	run("jobs", "counts feeds", "wait wait feed cut+cancel+resume+failover") // only the predecessor sees the stop
	run("jobs", "only feeds", "open rest cancel close wait feed resume")
	if !testsize.Full() {
		return
	}
	run("jobs", "only feeds", "open+failover cancel close feed resume") // the successor's first ~HS is ignored
	run("jobs", "only feeds", "open rest cancel cut+close+feed+resume+failover")
	run("batch", "counts feeds", "rest cut+cancel+feed+resume+failover")
	run("batch", "only feeds", "open+failover rest close resume")
	run("jobs", "exact", "rest cut+cancel+failover wait wait wait feed resume")
	run("jobs", "exact", "rest cut+cancel+failover resume")
	run("jobs", "counts feeds", "rest feed cut+cancel+failover rest resume")
	run("labels", "counts feeds", "rest cut+cancel+failover feed resume")
	run("jobs", "counts feeds", "rest open cut+cancel+feed+failover rest close resume")
	run("last job", "lags long", "rest cut+cancel+failover rest resume feed")
	run("labels", "exact", "failover rest resume")
	run("labels", "lags", "wait wait failover rest resume")
	run("last job", "lags long", "wait wait failover rest resume")
	run("batch", "lags long", "wait wait failover rest resume")
	run("batch", "counts batches", "failover rest resume")
}

// playAtPanel submits jobs, pauses the printer during the seventh label, and follows a story. Steps that are joined by + are simultaneous.
// An exact count needs no question without a cancel. It shows a cancel only after the later labels have printed.
func (x *route) playAtPanel(jobs []string, story string, exact bool) {
	s, z := &shift{route: x}, x.zebra
	z.Feed() // printq sees whether this printer counts feeds
	x.submitSheets(1, 2, 0)
	time.Sleep(30 * time.Second)
	for _, doc := range jobs {
		s.submitZPL(doc)
	}
	for len(x.sheets()) < 2+6 {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(200 * time.Millisecond)
	z.Offline()
	steps := map[string]func(){
		"cancel": z.CancelFormat, "feed": z.Feed, "resume": z.Online, "failover": x.failSender,
		"open": z.OpenCover, "close": z.CloseCover,
		"wait": func() {}, "rest": func() { time.Sleep(10 * time.Second) },
		"cut": func() { s.cutLine() }, // this takes a while, during which an agent still watches
	}
	for moment := range strings.FieldsSeq(story) {
		for step := range strings.SplitSeq(moment, "+") {
			steps[step]()
		}
		time.Sleep(fastestKeys)
	}
	time.Sleep(time.Minute)
	doubt, asks := false, strings.Contains(story, "cancel") || !strings.Contains(jobs[0], "^PQ") && !exact
	for i := range jobs {
		doubt = doubt || s.jobRecord(uint64(2+i)).InDoubt != nil
	}
	most := 2 + 7
	if strings.HasSuffix(story, "resume+failover") {
		most++ // a label begins before the successor can drop it
	}
	if doubt != asks || asks && !exact && len(x.sheets()) > most {
		x.t.Errorf("in doubt: %v, and the labels are %v", doubt, x.sheets())
	}
}

// The leader fails while it drops the labels after a gap. Whether or not its ~JA arrives, no label overtakes the missing ones.
func TestFailoverWhileDroppingLabelsAfterAGap(t *testing.T) {
	t.Parallel()
	for _, arrives := range []string{"~JA", ""} {
		onZebras(t, fmt.Sprintf("%q arrives", arrives), "zebra count", func(x *route) {
			x.stopAt(9, x.zebra.Offline)
			dropping := make(chan struct{})
			x.onWrite.Store(new(func(data string) string {
				if !strings.Contains(data, "~JA") {
					return data
				}
				x.onWrite.Store(nil)
				close(dropping)
				return arrives // without the queries, so the sender is still waiting when it fails
			}))
			x.zebra.CancelFormat()
			<-dropping
			x.failSender()
			time.AfterFunc(10*time.Second, x.zebra.Online)
			if doubts := x.auditRun(); len(doubts) == 0 || len(x.sheets()) != runOfJobs {
				x.t.Errorf("labels %v, and %v were in doubt", x.sheets(), doubts)
			}
			x.mu.Lock()
			defer x.mu.Unlock()
			if x.state.Device(1).Cleared {
				x.t.Error("the report also applies to later labels")
			}
		})
	}
}

// Only the printer's own mark tells the successor that a label may have been canceled. Later jobs still wait for the doubts.
func TestFailoverSoonAfterASuspectStop(t *testing.T) {
	t.Parallel()
	model := func(o *emulator.Options) {
		o.Thermal.CountsSpoiled, o.SilentWhenStopped, o.PageTime = true, true, time.Second
	}
	withCounter(t, "spoiled", model, func(x *route) {
		x.startLabelJobs()
		for _, step := range []func(){x.zebra.OpenCover, x.zebra.CancelFormat, x.zebra.CloseCover, x.failSender} {
			time.Sleep(1500 * time.Millisecond)
			step()
		}
		if time.Sleep(time.Minute); slices.Contains(x.sheets(), 217) {
			x.t.Errorf("later jobs have printed: %v", x.sheets())
		}
	})
}

// Somebody cancels a label at an open printer, so soon that it could also have finished. A new label has just arrived, so the buffer is
// as full as before. Only the count shows the cancel.
func TestCountShowsACancelAfterAStop(t *testing.T) {
	t.Parallel()
	for _, silent := range []bool{true, false} {
		cancelAtOpenPrinter(t, silent, time.Second, 0)
		cancelAtOpenPrinter(t, silent, 0, 1)
	}
}

// cancelAtOpenPrinter resumes the printer after it has been closed for a while, and allows so many further labels.
func cancelAtOpenPrinter(t *testing.T, silent bool, closed time.Duration, further int) {
	model := func(o *emulator.Options) {
		o.Thermal.CountsSpoiled, o.SilentWhenStopped, o.PageTime = false, silent, time.Second
	}
	withCounter(t, fmt.Sprint("silent ", silent, ", closed ", closed), model, func(x *route) {
		opened := make(chan struct{})
		x.startLabelJobs()
		x.onWrite.Store(new(func(data string) string {
			if strings.Contains(data, "^FDsheet") {
				x.onWrite.Store(nil)
				x.zebra.Offline()
				x.zebra.OpenCover()
				close(opened)
			}
			return data
		}))
		<-opened
		time.Sleep(800 * time.Millisecond)
		x.zebra.CancelFormat()
		time.Sleep(time.Second)
		before := x.sheets()
		x.zebra.CloseCover()
		time.Sleep(closed)
		x.zebra.Online()
		if time.Sleep(time.Minute); len(x.sheets()) > len(before)+further {
			x.t.Errorf("the labels are %v, and were %v at the cancel", x.sheets(), before)
		}
	})
}

// startLabelJobs submits sheets 200 to 217 as separate jobs, and waits until the third is out.
func (x *route) startLabelJobs() {
	x.submitSheets(1, 2, 0)
	time.Sleep(30 * time.Second)
	for i := range 18 {
		(&shift{route: x}).submitZPL(fmt.Sprintf("^XA^FDsheet%d^FS^XZ", 200+i))
	}
	for !slices.Contains(x.sheets(), 202) {
		time.Sleep(10 * time.Millisecond)
	}
}
