package sim

import (
	"printq/printer/device"
)

// This file has the devices' answers to a Recall (rule R13).

// A ledgerLine of a tray begins an epoch, or else records a unit.
type ledgerLine struct {
	epoch, cluster string
	unit           device.Trace
}

// lists reports whether the device keeps a ledger. A print head has only its mark.
func (t *tray) lists() bool { return t.plain == nil && t.head == nil }

func (t *tray) list(u device.Unit) {
	t.ledger = append(t.ledger, ledgerLine{unit: device.Trace{Job: u.Job, Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, Whole: u.Last}})
}

// recall notes the epoch in which a fenced device is opened, and returns its traces.
func (t *tray) recall(o device.Opening) (traces []device.Trace, all bool) {
	if d := t.w.committed.drive(t.deviceID()); o.Adopt && d != nil && d.Recall != nil {
		t.w.violated(18, "device %d is adopted before it has said what it has printed", t.number)
	}
	t.ledger = append(t.ledger, ledgerLine{epoch: t.fence.Epoch, cluster: t.fence.Cluster})
	if o.Recall == nil || !t.lists() {
		return nil, false
	}
	r := device.NewRecaller(*o.Recall)
	for _, l := range t.ledger {
		if l.epoch != "" {
			r.Begin(l.epoch, l.cluster)
		} else {
			r.Add(l.unit)
		}
	}
	return r.Traces()
}

// stateFor is a spooler's answer to an Open, with the jobs that it still lists.
func (p *plainPrinter) stateFor(o device.Opening) device.State {
	s := p.state()
	if o.Recall == nil {
		return s
	}
	for _, j := range p.jobs.jobs {
		job, attempt, ours := device.ParseTitle(j.title, o.Recall.Cluster)
		if !ours || job > o.Recall.Job || attempt < o.Recall.Attempt || !j.hasDocument {
			continue
		}
		trace := device.Trace{Job: job, Attempt: attempt}
		if j.end == device.Completed && p.jobs.impressions {
			trace.Sides = j.unitsOut
		}
		s.Traces = append(s.Traces, trace)
	}
	return s
}

// handOver moves a device at rest into the world of the next cluster.
func (t *tray) handOver(next *World) {
	old := &t.w.committed
	t.w, t.inUnit = next, nil
	p := t.plain
	if p == nil {
		return
	}
	p.w, p.serving, p.waiting, p.idleWaiters, p.printing, p.outOfPaper, p.inUse = next, nil, nil, nil, false, false, false
	p.flaw = counterFlaw{} // the backup may be older than the distrust
	for _, j := range p.jobs.jobs {
		if j.attempt > old.skippedEntries { // jobTitle names the first cluster
			j.title = device.Job{Cluster: old.state.Cluster(), ID: j.job, Attempt: j.attempt}.Title()
		}
	}
}
