package model

import (
	"fmt"
	"slices"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// A memory is what a device without a fence remembers, depending on its class. A blind one remembers nothing.
type memory struct {
	class   queue.Class
	counter uint64 // counted: the number of pages ever printed
	// counted: it has restarted since the live claim last connected for a job. The model has no time, so the driver simply
	// learns this. The simulation checks how it finds out.
	restarted bool
	remotes   []remote // whole-job: its jobs, by id
	buffer    []buffered
	due       uint64 // a variable of a counted label printer: its counter once all that has arrived is out
}

// firstCounter is the page counter's first value.
const firstCounter = 5

func (y *memory) name(d *ident) {
	d.num(uint64(y.class))
	d.num(y.counter)
	d.flag(y.restarted)
	d.num(y.due)
	d.num(uint64(len(y.buffer)))
	for _, b := range y.buffer {
		d.index(b.Work.Attempt)
		d.num(uint64(b.unit))
		d.flag(b.torn)
	}
	d.num(uint64(len(y.remotes)))
	for _, r := range y.remotes {
		d.index(r.attempt)
		d.num(uint64(r.state))
		d.num(uint64(r.out))
		d.flag(r.unknown)
	}
}

// serve lets a device without a fence execute a request that is not a window. i is the driver, or -1 if nobody waits
// for the answer.
func (m *model) serve(s *state, i int, op request) printer.Result {
	f, r := m.tray(s, op.device), printer.Result{ID: op.ID}
	switch {
	case op.Kind == printer.OpenDevice:
		if r.Err = m.connect(s, i); r.Err != nil {
			return r
		}
		r.State = device.State{Class: f.class, Window: m.window, Identity: m.identity(op.device), Mark: device.Mark{Closed: true}}
		if f.class == queue.WholeJob && m.ahead == 0 { // the search has no warnings, which an interrupted set would need
			r.State.Options.Finishes = func(string) bool { return true }
		}
		r.State.Traces = f.listedJobs(op.Opening.Recall)
		if f.class == queue.Counted {
			r.State.Counts, r.State.Counter = true, f.counter
			r.State.MayHaveRestarted = op.Opening.InFlight && f.restarted && m.bug != neverRestarts
		}
		m.openBuffer(s, f, op.Opening, &r.State)
	case m.cannotBegin(op.device):
		r.Err = fmt.Errorf("%w: it is out of order", device.ErrUnreachable)
	case op.Kind == printer.ReadyDevice && f.class != queue.WholeJob:
		if r.Err = m.connect(s, i); r.Err != nil {
			return r
		}
		s.driver(i).connection = op.Token
		if f.class == queue.Counted {
			r.Ready = device.Readiness{Counts: true, Counter: f.counter}
			f.restarted = f.restarted && op.Token != s.node.drives[op.device-1].Token
		}
		if m.mechanism != unbuffered {
			l := s.driver(i)
			l.run = run{due: f.counter}
			m.readyBuffer(s, l, &r)
		}
	case op.Kind == printer.CreateJob && f.class == queue.WholeJob:
		r.Remote = m.create(s, f, op)
	case op.Kind == printer.CancelJob && f.class == queue.WholeJob:
		r.Outcome = f.cancel(op)
	default: // the device has changed its class
		r.Err = device.ErrRefused
	}
	return r
}

// connect connects to a device that serves one connection at a time. A new owner waits until the old connection is
// closed. Whatever the old owner had sent has come out by then, and nothing more will. An old owner waits for as long
// as a newer one is connected.
func (m *model) connect(s *state, i int) error {
	if !m.exclusive || i < 0 {
		return nil
	}
	l := s.drivers[i]
	for k, other := range s.drivers {
		switch {
		case k == i && m.mechanism == unbuffered || other.connection == (queue.Token{}) || m.trays[other.device-1] != m.trays[l.device-1]:
		case l.op.Token.Less(other.connection):
			return fmt.Errorf("%w: by leader %d", device.ErrUsed, other.term)
		default:
			s.driver(k).disconnect()
		}
	}
	return nil
}

// restartsDevice lets a counted device restart. Its connections end, and its counter comes back at any value that it has had.
func (m *model) restartsDevice(s *state, device int, emit emit) {
	for saved := uint64(firstCounter); saved <= s.trays[m.trays[device-1]].counter; saved++ {
		t := *s
		t.restarts--
		f := m.tray(&t, device)
		f.counter, f.restarted, f.buffer, f.due = saved, true, nil, 0
		for i, l := range s.drivers {
			if m.trays[l.device-1] == m.trays[device-1] {
				t.driver(i).disconnect()
			}
		}
		emit(m.say("device %d restarts with its counter at %d", device, saved), true, &t)
	}
}

// cannotBegin reports whether the device cannot begin jobs.
func (m *model) cannotBegin(device int) bool { return slices.Contains(m.broken, m.trays[device-1]) }

// prints prints one unit, perhaps torn.
func (m *model) prints(s *state, r request, unit int, torn bool) {
	w, f := r.Work, m.tray(s, r.device)
	f.paper = append(slices.Clip(f.paper), sheet{w.Job, w.Attempt, unit, torn, false, unplanned(w)})
	if f.class == queue.Counted {
		f.counter++
	}
	if s.successor != nil {
		s.checkAllowed(r)
		return
	}
	e := s.entitlements[w.Job-1]
	if f.class != queue.WholeJob && e.announcedOf(w.Attempt) < unit {
		s.wrong("inv 8: unit %d of job %d came out, attempt %d has announced %d", unit, w.Job, w.Attempt, e.announcedOf(w.Attempt))
	}
	if ended := ending(s.node.job(w.Job), w.Attempt); ended != "" && e.doubted&(1<<(unit-1)) == 0 {
		s.wrong("inv 8: unit %d of job %d came out after attempt %d ended, and was not in doubt", unit, w.Job, w.Attempt)
	} else if ended != "" && m.exclusive && s.torn[r.device-1] != w.Attempt && !m.forcedInBuffer(s, w.Job) {
		s.wrong("inv 5: a page came out of attempt %d, which has ended", w.Attempt)
	}
}
