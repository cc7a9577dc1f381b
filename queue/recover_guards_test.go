package queue

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// This file tests the guards of recovery against answers that are rare, stale or contradictory.

// recovers checks the state, the progress and the latest doubt of job 1.
func (w *world) recovers(want string) {
	w.Helper()
	j := w.job(1)
	if got := strings.TrimSpace(fmt.Sprintln(JobState(j.State), j.Printed, j.InDoubt.GetWhy())); got != want {
		w.Errorf("got %q, want %q", got, want)
	}
}

func TestGuardsOfAMark(t *testing.T) {
	for name, c := range map[string]struct {
		part    uint32 // labels of the first format that are recorded
		mark    *queuepb.Mark
		dropped bool
		want    string
	}{
		"a page of no copy":               {mark: &queuepb.Mark{Page: 2}, want: "held 0 mark-behind"},
		"no page of a copy":               {mark: &queuepb.Mark{Copy: 2}, want: "held 0 mark-behind"},
		"unclear after the last unit":     {mark: &queuepb.Mark{Copy: 2, Page: 2, Unclear: true}, want: "completed 4"},
		"a loss before the first unit":    {mark: &queuepb.Mark{}, dropped: true, want: "processing 0"},
		"closed inside a batch":           {part: 2, mark: &queuepb.Mark{Closed: true}, want: "held 0 cut-off"},
		"earlier attempt, inside a batch": {part: 2, mark: &queuepb.Mark{Attempt: 1, Closed: true}, want: "held 0 mark-behind"},
	} {
		t.Run(name, func(t *testing.T) {
			w, labels := worldOf(t, Fenced, "wait"), document(formatZPL, 2, 2, 10)
			labels.GetSubmit().Intake.Quantities = []*queuepb.Quantity{formats(2, 5, "")}
			w.send(labels)
			w.devices[1].notePart(0, c.part)
			if c.mark.Attempt == 0 {
				c.mark.Attempt = w.Drive(1).Work.Attempt
			}
			w.epoch++
			w.answers(1, &queuepb.Resume{Mark: c.mark, Dropped: c.dropped})
			w.recovers(c.want)
		})
	}
}

func TestGuardsOfAChangedClass(t *testing.T) {
	for before, after := range map[Class]Class{Fenced: Blind, Blind: Fenced} {
		w := worldOf(t, before, "wait")
		w.submit("p", 2, 1)
		w.answers(1, &queuepb.Resume{Class: uint32(after)})
		w.recovers("held 0 class-changed")
	}
}

func TestGuardsOfAnInterruptionReport(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*queuepb.Resume)
		want   string
	}{
		"about another claim":          {func(m *queuepb.Resume) { m.Before.Index-- }, "held 0 device-cannot-tell"},
		"more than was announced":      {func(m *queuepb.Resume) { m.Units = 2 }, "held 0 device-cannot-tell"},
		"a loss before the first unit": {func(m *queuepb.Resume) { m.Dropped = true }, "processing 0"},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, Blind, "wait")
			w.submit("p", 3, 1)
			w.sends(1, 1)
			m := &queuepb.Resume{Class: uint32(Blind), Before: w.Drive(1).Token.message(), Clear: true}
			c.change(m)
			w.epoch++
			w.answers(1, m)
			w.recovers(c.want)
		})
	}
}

// start=on vouches for the counter only within a document that is sent whole.
func TestGuardsOfSkipping(t *testing.T) {
	w := newWorld(t)
	w.announceCounted(5, true)
	must(t, w.sent(1, 0, 4))
	w.epoch++
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 102, Skips: true})
	w.recovers("held 1 counter-short")
}

func TestGuardsOfAJobAtTheDevice(t *testing.T) {
	w := worldOf(t, WholeJob, "wait")
	w.submit("p", 3, 1)
	must(t, errors.Join(w.remoteIs(1, "17"), w.sent(1, 1, 3)))
	d := w.Drive(1)
	for _, m := range []*queuepb.Doubtful{{Units: 4}, {Why: strings.Repeat("x", MaxText+1)}} {
		m.Device, m.Token, m.Attempt = 1, d.Token.message(), d.Work.Attempt
		if w.ruling(&queuepb.Command{Body: &queuepb.Command_Doubtful{Doubtful: m}}) == nil {
			t.Fatalf("a doubt after %d units, with a reason of %d bytes, is accepted", m.Units, len(m.Why))
		}
	}
	w.answers(1, &queuepb.Resume{Class: uint32(WholeJob), Dropped: true}) // the device can still be asked about its job
	w.recovers("processing 1")
}

// Cluster version 13 has the most cases: under in_doubt=reprint it completes a batch, repeats it, or asks.
func TestGuardsOfAnInterruptedBatch(t *testing.T) {
	finished := &queuepb.Drain{First: 1}
	for name, c := range map[string]struct {
		format, obstacle string
		labels           uint32 // 0: unknown
		long             bool
		batch            *queuepb.LabelBatch
		traits           Traits
		seen             *queuepb.Drain
		want             JobState
	}{
		"long, but one format":    {format: formatZPL, labels: 3, long: true, seen: finished, want: Completed},
		"long, several formats":   {format: formatZPL, labels: 3, long: true, obstacle: "one-document", seen: finished, want: Processing},
		"long, in TSPL":           {format: formatTSPL, labels: 1, long: true, seen: finished, want: Processing},
		"unknown size":            {format: formatZPL, seen: finished, want: Processing},
		"unknown size, unwatched": {format: formatZPL, seen: &queuepb.Drain{Orphaned: true}, want: Held},
		"unknown size, only busy": {format: formatTSPL, seen: finished, want: Held},
		"never busy":              {format: formatTSPL, labels: 3, seen: &queuepb.Drain{Orphaned: true}, want: Processing},
		"no count to expect":      {format: formatZPL, labels: 3, batch: &queuepb.LabelBatch{}, seen: finished, want: Processing},
		"a label may be spoiled":  {format: formatZPL, labels: 3, batch: &queuepb.LabelBatch{Labels: 3}, traits: NoReprint, seen: finished, want: Processing},
		"indivisible, just begun": {format: formatZPL, labels: 9, obstacle: obstacleStored, seen: &queuepb.Drain{Part: 2}, want: Processing},
	} {
		t.Run(name, func(t *testing.T) {
			w, doc := newWorldAt(t, paperVersion), document(c.format, 1, 1, c.labels)
			w.blindPrinter(&queuepb.PrinterSettings{InDoubt: "reprint"}, 1)
			if c.labels > 0 {
				doc.GetSubmit().Intake.Quantities = []*queuepb.Quantity{formats(1, c.labels, c.obstacle)}
			}
			if w.send(doc); c.long {
				w.jobs[1].Bytes = onePacket + 1
			}
			w.devices[1].Traits = uint32(c.traits)
			must(t, w.intends(1, &queuepb.Intent{Units: 1, Batch: c.batch}))
			w.answers(1, &queuepb.Resume{Class: uint32(Blind), Drain: c.seen})
			if got := JobState(w.job(1).State); got != c.want {
				t.Errorf("the job is %v, want %v", got, c.want)
			}
		})
	}
	t.Run("a stored format vanishes", func(t *testing.T) {
		p := pipeline{world: labelWorldAt(t, paperVersion, "reprint", 1, formats(1, 1, obstacleStored))}
		p.loses(1)
		p.recovers("held 0 reported")
	})
}

func TestGuardsOfRoomForAFollower(t *testing.T) {
	for name, change := range map[string]func(*device){
		"is reserved":           func(d *device) { d.kept = []*job{d.job} },
		"is giving up its job":  func(d *device) { d.Withdrawn = true },
		"lacks part of its job": func(d *device) { d.Sent = 0 },
	} {
		d := threeInside(t, Blind, false).devices[1]
		before := d.hasRoom()
		if change(d); !before || d.hasRoom() {
			t.Errorf("a device that %s has room: %v, and before: %v", name, d.hasRoom(), before)
		}
	}
	d := threeInside(t, Blind, false).devices[1]
	if d.job.Pages = 2; d.checkFollower(true) == nil {
		t.Error("a document that turns out to have two pages may follow other jobs")
	}
}

// A rise by one does not confirm a job that may have more pages or labels.
func TestGuardsOfAJobAheadOfUnknownSize(t *testing.T) {
	for pages, batch := range map[uint32]*queuepb.LabelBatch{0: nil, 1: {}} {
		p := newPipeline(t, Counted, &queuepb.PrinterSettings{}, 1)
		p.send(submitPages("p", 1, 1, pages))
		must(t, p.intends(1, &queuepb.Intent{Units: 1, Counts: true, Counter: 100, Batch: batch}))
		p.must(p.tag(hasRoomFor(p.Drive(1), 4)))
		p.send(oneSheet())
		p.has(1, "[1] 2")
		p.failsOver()
		p.answers(1, counterAt(101))
		p.are("jobs-together")
	}
}

// An older agent keeps no list of recent jobs. Its mark still shows that its disk is current, and that job 3 was never sent.
func TestGuardsOfAMarkWithoutRecentJobs(t *testing.T) {
	p := threeAtHead(t)
	p.takeOver(1, &queuepb.Mark{Attempt: p.jobs[2].attempt().Number, Copy: 1, Page: 1, Closed: true}, "e1")
	if got := p.job(1).InDoubt.GetTogether(); !slices.Equal(got, []uint64{1, 2}) {
		t.Errorf("in doubt together: %v", got)
	}
}

func TestGuardsOfASpoiledLabel(t *testing.T) {
	for _, reason := range []string{"cover-open", "marker-supply-empty"} {
		p := threeInside(t, Counted, true)
		p.reports(1, reason)
		p.failsOver()
		p.answers(1, counterAt(103))
		p.recovers("held 0 jobs-together")
	}
}

// Only a laser may still hold pages that count as out.
func TestGuardsOfAForcedHold(t *testing.T) {
	for _, c := range []struct {
		reads, format string
		printed       uint32
		doubt         bool
	}{
		{"text/plain", "text/plain", 1, true},
		{"text/plain", "text/plain", 0, false},
		{"text/plain", formatZPL, 1, false},
		{formatReceipt, "text/plain", 1, false},
	} {
		w := worldOf(t, Blind, "wait")
		w.send(document(c.format, 3, 1, 3))
		w.answers(1, &queuepb.Resume{Class: uint32(Blind), Feedback: uint32(ReportsState), Formats: []string{c.reads}})
		if c.printed > 0 {
			must(t, errors.Join(w.intends(1, &queuepb.Intent{Units: c.printed}), w.sent(1, c.printed, c.printed)))
		}
		if got := w.devices[1].mayHoldPrintedPages(); got != c.doubt {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
