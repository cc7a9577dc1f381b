package model

import (
	"fmt"
	"slices"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// A tray is a device: the production fence, and the paper.
type tray struct {
	device.Fence
	memory
	agent
	served queue.Token // the highest token whose request was accepted
	paper  []sheet
	// nil unless the device lists what it has printed, and may be asked for that.
	ledger []ledgerLine
}

// A sheet is one unit on paper.
type sheet struct {
	job, attempt uint64
	unit         int
	torn         bool
	forgotten    bool // the attempt is of a log that is gone
	whole        bool // a document whose pages had not been counted
}

const first = "e" // the epoch of a device that has not forgotten anything

func (t *tray) name(d *ident, e encoder) {
	nameFence(d, &t.Fence)
	t.nameLedger(d)
	d.num(t.served.Term)
	d.index(t.served.Index)
	d.num(uint64(len(t.paper)))
	for _, p := range t.paper {
		d.num(p.job)
		d.index(p.attempt)
		d.num(uint64(p.unit))
		d.flag(p.torn)
		d.flag(p.forgotten)
		d.flag(p.whole)
	}
	if t.class != queue.Fenced {
		t.memory.name(d)
	}
}

func nameFence(d *ident, f *device.Fence) {
	d.text(f.Epoch)
	d.text(f.Cluster)
	d.num(f.High.Term)
	d.index(f.High.Index)
	d.index(f.Mark.Attempt)
	d.num(uint64(f.Mark.Copy))
	d.num(uint64(f.Mark.Page))
	d.flag(f.Mark.Closed)
	d.flag(f.Mark.Unclear)
	d.num(uint64(f.Mark.Further))
}

// do lets the device execute one request.
func (m *model) do(s *state, op request) printer.Result {
	f, r := m.tray(s, op.device), printer.Result{ID: op.ID}
	high := f.High
	if m.bug == noToken { // treats every token as if it were the highest
		f.High = op.Token
	}
	switch op.Kind {
	case printer.OpenDevice:
		r.Err = m.open(f, op.Opening)
		r.State = device.State{Mark: f.Mark, Epoch: f.Epoch, Cluster: f.Cluster, High: f.High, Identity: m.identity(op.device)}
		r.State.TakesAhead = m.atSite(op.device) && m.window > 0
		r.State.SharesWindow = r.State.TakesAhead && m.ahead > 0
		r.State.Traces, r.State.AllTraces = m.traces(f, op.Opening.Recall)
		if f.Cluster != op.Opening.Cluster {
			return r
		}
	case printer.CloseAttempt:
		r.Err = m.close(f, op.Closing)
		r.Mark = f.Mark
	case printer.PrintUnit:
		r.Err = m.print(s, f, op)
	default:
		panic(fmt.Sprintf("model: no device knows operation %d", op.Kind))
	}
	if m.bug == noToken && f.High.Less(high) {
		f.High = high
	}
	if r.Err == nil && op.Token.Less(f.served) && !m.paperOnly {
		s.wrong("inv 4: the device serves token %v after %v", op.Token, f.served)
	} else if r.Err == nil && f.served.Less(op.Token) {
		f.served = op.Token
	}
	return r
}

func (m *model) identity(device int) string {
	if m.bug == twoNames {
		return fmt.Sprintf("device %d", device)
	}
	return fmt.Sprintf("tray %d", m.trays[device-1])
}

func (m *model) open(f *tray, o device.Opening) error {
	if m.bug == noFence && o.Token.Less(f.High) {
		return nil
	}
	if f.Adopts(o) {
		f.Cluster = o.Cluster
		m.wipe(f)
	}
	if f.Cluster != o.Cluster {
		return nil
	}
	return f.Open(o.Token)
}

func (m *model) close(f *tray, c device.Closing) error {
	if m.bug == noFence {
		f.Mark.Closed = true
		return nil
	}
	if err := f.Check(c.Token, c.Epoch); err != nil {
		return err
	}
	if m.bug == forgetsClose && c.Attempt > f.Mark.Attempt {
		return nil
	}
	return f.Close(c.Token, c.Attempt)
}

func pageOf(u device.Unit) device.Page {
	return device.Page{
		Token: u.Token, Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, First: u.First, Last: u.Last, PerCopy: u.PerCopy,
	}
}

// unitOf returns a unit's number over all copies, from 1.
func unitOf(u device.Unit) int { return (u.Copy-1)*u.PerCopy + u.Page }

func (m *model) print(s *state, f *tray, op request) error {
	u, p := op.Unit, pageOf(op.Unit)
	verdict, err := device.Prints, error(nil)
	if m.bug == noFence {
		f.Mark = device.Mark{Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, Closed: u.Last}
	} else {
		if err := f.Check(u.Token, u.Epoch); err != nil {
			return err
		}
		m.forget(f, u, &p)
		verdict, err = f.Print(p)
	}
	if verdict == device.Prints {
		m.comesOut(s, f, op)
	}
	return err
}

// comesOut puts a unit on the paper of a fenced device.
func (m *model) comesOut(s *state, f *tray, op request) {
	u := op.Unit
	if w := workOf(s.node.drives[op.device-1], u.Job); (w == nil || w.Attempt != u.Attempt) && s.torn[op.device-1] != u.Attempt && !m.forcedAtAgent(s, op) && !m.paperOnly {
		s.wrong("R9: a page came out of attempt %d, which has ended", u.Attempt)
	}
	f.paper = append(slices.Clip(f.paper), sheet{u.Job, u.Attempt, unitOf(u), false, false, unplanned(op.Work)})
	f.list(ledgerLine{unit: device.Trace{Job: u.Job, Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, Whole: u.Last}})
	s.checkAllowed(op)
}

// forget hides from the fence what a device with a bug cannot distinguish.
func (m *model) forget(f *tray, u device.Unit, p *device.Page) {
	last := sheet{}
	if n := len(f.paper); n > 0 {
		last = f.paper[n-1]
	}
	switch {
	case m.bug == noAttempt && last.job == u.Job && last.attempt == f.Mark.Attempt: // a page of the same job counts as one of the same attempt
		f.Mark.Attempt = u.Attempt
	case m.bug == noOrder && u.Attempt < f.Mark.Attempt: // an earlier attempt counts as a later one
		f.Mark = device.Mark{Attempt: u.Attempt, Copy: u.Copy, Page: u.Page - 1}
	case m.bug == noCopy && u.Attempt == f.Mark.Attempt: // a page has the same number in all copies
		p.Copy = f.Mark.Copy
	case m.bug == noFirst: // an attempt begins with page 1
		p.First = false
	}
}

// wipe makes a device forget its mark. It creates a new one with a new epoch.
func (m *model) wipe(t *tray) {
	if t.class != queue.Fenced {
		t.counter = 0
		return
	}
	epoch := t.Epoch + "'"
	if m.bug == noEpoch {
		epoch = t.Epoch
	}
	t.Fence, t.served, t.recent = device.NewFence(epoch, t.Cluster), queue.Token{}, nil
	t.list(ledgerLine{epoch: t.Epoch, cluster: t.Cluster})
}

func (s *state) wrong(format string, args ...any) {
	if s.fault == "" {
		s.fault = fmt.Sprintf(format, args...)
	}
}

// unplanned reports whether a document is printed whole although its pages could have been counted.
func unplanned(w *queue.Work) bool { return w.Format == "application/pdf" && w.Sheets == nil }
