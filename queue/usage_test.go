package queue

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// counting returns a world in the first version that counts paper.
func counting(t *testing.T) *world {
	w := newWorldAt(t, usageVersion)
	return w
}

// fencedAt adds a printer whose only device has a fence, but is no tray.
func (w *world) fencedAt(name string, device uint64) {
	w.must(setPrinter(name, &queuepb.PrinterSettings{Devices: []string{"head://" + name}, InDoubt: "hold"}))
	w.takeOver(device, &queuepb.Mark{Closed: true}, "e1")
}

// document returns a submit to p with options such as "sides=one-sided", sorted by name.
func document(format string, units, copies, pages uint32, options ...string) *queuepb.Command {
	c := submitPages("p", units, copies, pages)
	m := c.GetSubmit()
	m.Format, m.Intake = format, &queuepb.Intake{Edition: 2}
	for _, o := range options {
		name, value, _ := strings.Cut(o, "=")
		m.Options = append(m.Options, &queuepb.Option{Name: name, Value: value})
	}
	return c
}

// uses checks all usage lines so far. Each is given as its printer and those of its amounts and words that are set.
func (w *world) uses(want ...string) {
	w.Helper()
	var got []string
	for _, text := range w.lines {
		var l map[string]any
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			w.Fatal(err)
		}
		if l["type"] != "usage" {
			continue
		}
		short := fmt.Sprint(l["printer"])
		for _, name := range []string{"at", "site", "labels", "sides", "sheets", "doubts", "of", "count", "ended"} {
			switch v := l[name].(type) {
			case float64:
				short += fmt.Sprintf(" %s=%.0f", name, v)
			case string:
				short += " " + v
			}
		}
		got = append(got, short)
	}
	if !slices.Equal(got, want) {
		w.Errorf("usage lines\n%q, want\n%q", got, want)
	}
}

const (
	zpl      = "application/vnd.zebra-zpl"
	pdf      = "application/pdf"
	pcl      = "application/vnd.hp-pcl"
	twoSided = "sides=two-sided-long-edge"
)

func TestUsageCountsPages(t *testing.T) {
	for name, c := range map[string]struct {
		submit  *queuepb.Command
		planned uint32 // pages
		ignored string // an option that the device does not carry out
		want    string
	}{
		"pages":              {submit: document("text/plain", 3, 2, 3), want: "sides=6 sheets=6 confirmed"},
		"two-sided":          {submit: document(pdf, 1, 1, 0, twoSided), planned: 5, want: "sides=5 sheets=3 confirmed"},
		"two-sided copies":   {submit: document(pdf, 1, 3, 0, twoSided), planned: 5, want: "sides=15 sheets=9 confirmed"},
		"one page two-sided": {submit: document(pdf, 1, 3, 1, twoSided), planned: 1, want: "sides=3 sheets=3 confirmed"},
		"no duplexer":        {submit: document(pdf, 1, 1, 5, twoSided), planned: 5, ignored: "sides", want: "sides=5 sheets=5 confirmed"},
		"number-up":          {submit: document(pdf, 1, 1, 9, "number-up=2", twoSided), planned: 9, want: "sides=5 sheets=3 confirmed"},
		"number-up ignored":  {submit: document(pdf, 1, 2, 5, "number-up=2"), planned: 5, ignored: "number-up", want: "sides=10 sheets=10 confirmed"},
		"page ranges":        {submit: document(pdf, 1, 2, 9, "page-ranges=2-4,9-12"), planned: 9, want: "sides=8 sheets=8 confirmed"},
		"booklet":            {submit: document(pdf, 1, 1, 6, "imposition-template=booklet", twoSided), planned: 6, want: "sides=4 sheets=2 confirmed"},
		"banner":             {submit: document(pdf, 1, 2, 2, "job-sheets=standard"), planned: 2, want: "sides=5 sheets=5 confirmed"},
		"banner ignored":     {submit: document(pdf, 1, 1, 2, "job-sheets=standard"), planned: 2, ignored: "job-sheets", want: "sides=2 sheets=2 confirmed"},
		"whole document":     {submit: document(pcl, 1, 2, 5, twoSided), want: "sides=10 sheets=6 confirmed"},
		"whole, no duplexer": {submit: document(pcl, 1, 2, 5, twoSided), ignored: "sides", want: "sides=10 sheets=10 confirmed"},
		"printer arranges":   {submit: document(pcl, 1, 1, 9, "number-up=2", "page-ranges=1-5"), want: "sides=3 sheets=3 confirmed"},
		"two-sided raster":   {submit: document("image/urf", 3, 2, 3, twoSided), want: "sides=6 sheets=4 confirmed"},
		"quantity":           {submit: document(zpl, 1, 2, 50, twoSided), want: "labels=100 confirmed"},
		"several quantities": {submit: document(zpl, 3, 1, 60), want: "labels=60 confirmed"},
		"most labels":        {submit: document(zpl, 1, 9999, 1<<31-1), want: "labels=21472688986353 confirmed"},
		"pages unknown":      {submit: document("application/octet-stream", 1, 2, 0), want: "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			w := counting(t)
			w.fencedAt("p", 1)
			w.send(c.submit)
			if c.planned > 0 {
				w.planPages(1, c.planned, "")
			}
			k := w.Drive(1).Work
			must(t, w.warns(k.Attempt, &queuepb.Warning{Option: c.ignored, Code: warningUnsupported}))
			w.done(1, uint32(k.Units*k.Copies), false, "")
			w.uses("p " + c.want + " completed")
		})
	}
}

func TestUsageByThePrintersReport(t *testing.T) {
	for want, submit := range map[string]*queuepb.Command{
		"sides=20 sheets=20": document(pcl, 1, 2, 0, "number-up=2"),
		"sides=10 sheets=5":  document(pcl, 1, 1, 0, "sides=two-sided-long-edge"),
		"sides=3 sheets=3":   document(pcl, 1, 1, 3), // the pages are known
	} {
		w := newWorldAt(t, paperVersion)
		w.fencedAt("p", 1)
		w.send(submit)
		d := w.Drive(1)
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
			Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: uint32(d.Work.Copies), Sides: 10,
		}}}))
		w.uses("p " + want + " confirmed completed")
	}
}

// A text has no number of pages if a printer may break one of them.
func TestUsageOfLongPages(t *testing.T) {
	for _, c := range []struct {
		units, copies, bytes uint32
		want                 string
	}{
		{1, 1, 156, "p sides=1 sheets=1 sent completed"},
		{10, 2, 40_000, "p sides=20 sheets=20 sent completed"},
		{1, 1, 40_000, "p unknown completed"},
	} {
		w := counting(t)
		w.blindPrinter(&queuepb.PrinterSettings{}, 1)
		m := document("text/plain", c.units, c.copies, 0)
		m.Session, m.Seq, m.Payload, m.GetSubmit().Bytes = 77, w.at, c.bytes, uint64(c.bytes)
		must(t, w.packed(make([]byte, c.bytes), m).Outcomes[0].Err)
		if c.units > 1 && w.jobs[1].pagesPerUnit() != 0 {
			t.Error("recovery takes each unit for one page")
		}
		w.finish(1)
		w.uses(c.want)
	}
}

func answer(id uint64, m *queuepb.Resolve) *queuepb.Command {
	m.Job = id
	return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: m}}
}

// A job of six pages is in doubt about its fourth, at a blind printer.
func TestUsageOfDoubts(t *testing.T) {
	const first = "p sides=3 sheets=3 doubts=1 sent"
	for name, c := range map[string]struct {
		policy string
		then   *queuepb.Command
		want   []string
	}{
		"it came out":   {then: resolveJob(1, 4, 0), want: []string{first, "p sides=1 sheets=1 confirmed", "p sides=2 sheets=2 sent completed"}},
		"it did not":    {then: resolveJob(1, 3, 0), want: []string{first, "p sides=3 sheets=3 sent completed"}},
		"two were lost": {then: resolveJob(1, 1, 0), want: []string{first, "p sides=3 sheets=3 sent completed"}},
		"print again": {
			then: answer(1, &queuepb.Resolve{Answer: &queuepb.Resolve_ReprintFrom{ReprintFrom: 2}}), want: []string{first, "p sides=5 sheets=5 sent completed"},
		},
		"done, though two were never sent": {
			then: answer(1, &queuepb.Resolve{Answer: &queuepb.Resolve_Done{Done: true}}), want: []string{first, "p sides=1 sheets=1 confirmed completed"},
		},
		"canceled": {then: cancelJob(1), want: []string{first, "p canceled"}},
		"skip":     {policy: "skip", want: []string{first, "p sides=2 sheets=2 sent completed"}},
		"reprint":  {policy: "reprint", want: []string{first, "p sides=3 sheets=3 sent completed"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := counting(t)
			w.blindPrinter(&queuepb.PrinterSettings{InDoubt: c.policy}, 1)
			w.send(submitPages("p", 6, 1, 6))
			if w.breakAt(1, 4); c.then != nil {
				w.must(c.then)
			}
			if w.drain(); w.Drive(1).Work != nil {
				w.finish(1)
			}
			w.uses(c.want...)
		})
	}
}

// A job of six pages is printing at the fenced printer p, and two are out. The printer q is idle.
func TestUsageOfActions(t *testing.T) {
	const two = "p sides=2 sheets=2 confirmed"
	stop := func(w *world, c *queuepb.Command) {
		w.must(c)
		w.done(1, 2, true, "")
		w.drain()
	}
	for name, c := range map[string]struct {
		do   func(w *world)
		want []string
	}{
		"failover": {func(w *world) {
			attempt := w.Drive(1).Work.Attempt
			w.epoch++
			w.takeOver(1, &queuepb.Mark{Attempt: attempt, Copy: 1, Page: 4}, "e1")
			w.epoch++
			w.takeOver(1, &queuepb.Mark{Attempt: attempt, Copy: 1, Page: 6, Closed: true}, "e1")
		}, []string{"p sides=6 sheets=6 confirmed completed"}},
		"cancel, then reprint": {func(w *world) {
			stop(w, cancelJob(1))
			w.must(reprintJob(1, 3))
			w.done(1, 6, false, "")
		}, []string{two + " canceled", "p sides=4 sheets=4 of=1 confirmed completed"}},
		"hold and release": {func(w *world) {
			stop(w, holdJob(1))
			w.must(releaseJob(1))
			w.done(1, 6, false, "")
		}, []string{two, "p sides=6 sheets=6 confirmed completed"}},
		"hold, then skip pages": {func(w *world) {
			stop(w, holdJob(1))
			w.must(resolveJob(1, 5, 0))
			w.done(1, 6, false, "")
		}, []string{two, "p sides=1 sheets=1 confirmed completed"}},
		"move": {func(w *world) {
			stop(w, moveJob(1, "q", false))
			w.done(2, 6, false, "")
		}, []string{two, "q sides=6 sheets=6 confirmed completed"}},
		"forced cancel": {func(w *world) { w.must(forced(cancelJob(1))) }, []string{"p sides=2 sheets=2 doubts=1 confirmed canceled"}},
		"forced move, answered later": {func(w *world) {
			w.must(pausing("q", true))
			w.must(moveJob(1, "q", true))
			w.must(withoutPrinter("p"))
			w.must(holdJob(1))
			w.must(resolveJob(1, 6, 0))
		}, []string{"p sides=2 sheets=2 doubts=1 confirmed", "q p sides=4 sheets=4 confirmed completed"}},
		"failure": {func(w *world) { w.done(1, 3, true, "document-damaged") }, []string{"p sides=3 sheets=3 confirmed"}},
		"expiry": {func(w *world) {
			c := submitPages("p", 1, 1, 1)
			c.GetSubmit().Ttl = int64(time.Minute)
			w.send(c)
			w.now = w.now.Add(time.Hour)
			w.expireDue()
		}, []string{"p aborted"}},
		"alias and redirect": {func(w *world) {
			w.must(aliasOf("a", "q"))
			w.send(submitPages("a", 1, 1, 1))
			w.done(2, 1, false, "")
			w.must(redirectTo("p", "q"))
			w.done(1, 6, false, "") // it stays at its device
			w.send(submitPages("p", 1, 1, 1))
			w.done(2, 1, false, "")
		}, []string{"a q sides=1 sheets=1 confirmed completed", "p sides=6 sheets=6 confirmed completed", "p q sides=1 sheets=1 confirmed completed"}},
		"restore, and the device has printed all": {func(w *world) {
			attempt := w.Drive(1).Work.Attempt
			w.restore("c2")
			w.recalls(1, listing(&queuepb.Trace{Job: 1, Attempt: attempt, Whole: true}, &queuepb.Trace{Job: 1, Attempt: attempt, Whole: true}))
			w.must(releaseJob(1))
		}, []string{two, "p sides=4 sheets=4 confirmed", "p completed"}},
		"restore, and a person says how far": {func(w *world) {
			w.restore("c2")
			w.recalls(1, listing(&queuepb.Trace{Job: 1, Attempt: 99, Copy: 1, Page: 5}))
			w.must(resolveJob(1, 5, 0))
		}, []string{two, "p sides=3 sheets=3 sent"}},
		"restore, and the device vouches that nothing followed": {func(w *world) {
			w.restore("c2")
			w.recalls(1, listing())
			w.must(resolveJob(1, 6, 0))
		}, []string{two, "p completed"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := counting(t)
			w.fencedAt("p", 1)
			w.fencedAt("q", 2)
			w.send(submitPages("p", 6, 1, 6))
			w.printed(1, 2)
			c.do(w)
			w.uses(c.want...)
		})
	}
}

// Nothing says how the 60 labels of a copy are divided among its three formats.
func TestUsageOfUnevenUnits(t *testing.T) {
	for name, c := range map[string]struct {
		then *queuepb.Command
		want []string
	}{
		"continued": {resolveJob(1, 4, 0), []string{"p labels=60 confirmed", "p labels=60 confirmed completed"}},
		"canceled":  {cancelJob(1), []string{"p labels=60 confirmed", "p unknown canceled"}},
		"skipped":   {resolveJob(1, 5, 0), []string{"p labels=60 confirmed", "p unknown completed"}},
		"again":     {releaseJob(1), []string{"p labels=60 confirmed", "p unknown", "p labels=120 confirmed completed"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := counting(t)
			w.fencedAt("p", 1)
			w.send(document(zpl, 3, 2, 60))
			w.must(holdJob(1))
			w.done(1, 4, true, "")
			w.drain()
			if w.must(c.then); w.Drive(1).Work != nil {
				w.done(1, 6, false, "")
			}
			w.uses(c.want...)
		})
	}
}

func TestUsageByDevice(t *testing.T) {
	t.Run("a counter shows part of a document", func(t *testing.T) {
		w := counting(t)
		w.announceCounted(1, true)
		must(t, w.sent(1, 0, 1))
		w.must(cancelJob(1))
		w.epoch++
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 102, Skips: true})
		w.uses("p sides=2 sheets=2 confirmed canceled")
	})
	t.Run("a blind device gets a counter", func(t *testing.T) {
		w := counting(t)
		w.blindPrinter(&queuepb.PrinterSettings{}, 1)
		w.send(submitPages("p", 3, 1, 3))
		w.sends(1, 3)
		w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true})
		w.uses("p sides=2 sheets=2 doubts=1 sent")
	})
	t.Run("a PDF on a label printer", func(t *testing.T) {
		w := counting(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
		w.answers(1, &queuepb.Resume{Class: uint32(Blind), Formats: []string{zpl}})
		w.send(document(pdf, 1, 2, 1))
		w.finish(1)
		w.uses("p labels=2 sent completed")
	})
	t.Run("a tray ignores sides", func(t *testing.T) {
		w := setUpAt(t, usageVersion, nil)
		w.send(document(pdf, 1, 1, 5, twoSided))
		must(t, w.warns(w.Drive(1).Work.Attempt, &queuepb.Warning{Option: "sides", Code: warningUnsupported}))
		w.planPages(1, 5, "")
		w.done(1, 3, false, "")
		w.uses("p sides=5 sheets=5 confirmed completed")
	})
}

func TestUsageOfSeveralDocuments(t *testing.T) {
	w := counting(t)
	w.fencedAt("p", 1)
	c := createJob("p")
	c.GetCreateJob().Options = []*queuepb.Option{{Name: optionAccount, Value: "finance"}}
	first, _, _ := w.lp(c)
	w.must(forced(cancelJob(first)))
	w.uses("p doubts=1 canceled", "p canceled", "p canceled")
	if n := strings.Count(strings.Join(w.lines, ""), `"account":"finance"`); n != 3 {
		t.Errorf("%d lines have the account, want 3", n)
	}
}

// An attempt that is under way counts from its first page. One that ended before the upgrade is outside the counted time.
func TestUsageAcrossUpgrade(t *testing.T) {
	w := newWorldAt(t, usageVersion-1)
	w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "hold"}, 1)
	doubted, running := w.send(submitPages("p", 6, 1, 6)), w.send(submitPages("p", 4, 1, 4))
	w.breakAt(1, 4)
	w.sends(1, 3)
	w.uses()
	w.raise(usageVersion)
	w.finish(1)
	w.is(running, Completed, reasonCompleted)
	w.must(resolveJob(doubted, 2, 0))
	w.finish(1)
	w.uses("p sides=4 sheets=4 sent completed", "p sides=4 sheets=4 sent completed")
}

func TestGoldenV10Usage(t *testing.T) {
	w := counting(t)
	w.blindPrinter(&queuepb.PrinterSettings{}, 1)
	w.must(aliasOf("a", "p"))
	w.must(&queuepb.Command{Body: &queuepb.Command_DescribePrinter{DescribePrinter: &queuepb.DescribePrinter{Printer: "p", Location: new("Ward 4")}}})
	w.must(setPerson("s1", "Zoë"))
	c := document("text/plain", 4, 1, 4, "job-account-id=finance")
	c.GetSubmit().Printer = "a"
	var zoe string
	for zoe = range w.people.byID {
	}
	id := w.send(by(zoe, c))
	w.must(by("ann", resolveJob(id, 1, w.breakAt(1, 3))))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.finish(1)
	w.must(setLog(&queuepb.SetLog{JobNames: new(false)}))
	w.must(by("ann", cancelJob(w.must(reprintJob(id, 0)))))
	golden(t, w, "testdata/golden-v10-usage.ndjson", []string{"usage", "checkpoint"})
}

func TestLogOfNewClusters(t *testing.T) {
	stored := store{}
	stored.write(NewAt("c1", usageVersion).Drain())
	loaded, err := Load(stored.each)
	must(t, err)
	if got := loaded.LogSettings(); got.Keep < 63*24*time.Hour || got.Lines != newLogLines {
		t.Errorf("a new cluster has %+v, which loses last month", got)
	}
	upgraded := counting(t)
	upgraded.restore("c2")
	for _, s := range []*State{NewAt("c1", usageVersion-1), upgraded.State} {
		if got := s.LogSettings(); got.Keep != defaultLogKeep || got.Lines != defaultLogLines {
			t.Errorf("an older cluster has %+v in version %d", got, s.Version())
		}
	}
}

func TestUsageNamesTheSite(t *testing.T) {
	w := siteWorld(t)
	w.raise(paperVersion)
	w.must(withDevices("p", till, "socket://192.168.1.50?site=b"))
	w.takeOver(2, &queuepb.Mark{Closed: true}, "e1")
	w.submit("p", 2, 1)
	w.submit("p", 2, 1)
	w.must(cancelJob(2))
	w.done(2, 2, false, "")
	w.uses("p a canceled", "p b sides=2 sheets=2 confirmed completed")
}
