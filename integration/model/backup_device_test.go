package model

import (
	"slices"

	"printq/printer/device"
	"printq/queue"
)

// This file has the devices' answers to a Recall.

// A ledgerLine begins an epoch, or else records a unit.
type ledgerLine struct {
	epoch, cluster string
	unit           device.Trace
}

// lists reports whether a tray keeps a ledger.
func (m *model) lists(tray int) bool {
	return m.classes[tray] == queue.Fenced && !slices.Contains(m.heads, tray)
}

func (t *tray) list(l ledgerLine) {
	if t.ledger != nil {
		t.ledger = append(slices.Clip(t.ledger), l)
	}
}

func (t *tray) nameLedger(d *ident) {
	d.num(uint64(len(t.ledger)))
	for _, l := range t.ledger {
		d.text(l.epoch)
		d.text(l.cluster)
		nameTrace(d, l.unit)
	}
}

func nameTrace(d *ident, t device.Trace) {
	d.num(t.Job)
	d.index(t.Attempt)
	d.num(uint64(t.Copy))
	d.num(uint64(t.Page))
	d.num(uint64(t.Sides))
	d.flag(t.Whole)
}

// traces returns the answer of a fenced device.
func (m *model) traces(t *tray, asked *queue.Recall) (traces []device.Trace, all bool) {
	if asked == nil || t.ledger == nil {
		return nil, false
	}
	recall := *asked
	if m.bug == listsAnyEpoch {
		recall.Epoch = ""
	}
	r := device.NewRecaller(recall)
	for _, l := range t.ledger {
		if l.epoch != "" {
			r.Begin(l.epoch, l.cluster)
		} else {
			r.Add(l.unit)
		}
	}
	return r.Traces()
}

// listedJobs returns the answer of a whole-job device: the jobs with a document that it has not forgotten.
func (t *tray) listedJobs(asked *queue.Recall) (traces []device.Trace) {
	for _, r := range t.remotes {
		if asked == nil || r.cluster != asked.Cluster || r.job > asked.Job || r.attempt < asked.Attempt || r.state == waits || r.state >= untouched {
			continue
		}
		trace := device.Trace{Job: r.job, Attempt: r.attempt}
		if w := r.work.Work; r.state == completed {
			trace.Sides = (r.out - w.Start) * w.Pages / w.Units
		}
		traces = append(traces, trace)
	}
	return traces
}
