package sim

import (
	"time"

	"printq/printer"
	"printq/printer/device"
)

// roundTrip sends one request to a spooler. at runs when it arrives, back when the answer does. If either is lost, the
// operation fails.
func (s *simDriver) roundTrip(h *deviceHandler, x *execution, p *plainPrinter, at, back func()) {
	w := s.w
	if x.done || h.current != x {
		return
	}
	x.requests++
	asked, birth := x.requests, s.m.incarnation
	s.m.after(w.between(time.Second, 6*time.Second), func() {
		if x.requests == asked {
			s.finish(h, x, printer.Result{ID: x.op.ID, Err: errSilent})
		}
	})
	cut := func() bool { return s.m.cutFrom(p.tray) }
	home := func(do func()) {
		if cut() || w.random.IntN(1000) < w.network.loss*3 {
			w.counts.add("device's reply lost")
			return
		}
		w.carry(x.tunnel, w.between(200*time.Microsecond, 5*time.Millisecond), func() {
			s.m.run(birth, func() {
				if x.requests == asked && !x.done {
					do()
				}
			})
		})
	}
	var arrive func()
	arrive = func() {
		switch {
		case cut():
			w.counts.add("request to a device lost in a partition")
		case p.tray.down:
			home(func() { s.finish(h, x, printer.Result{ID: x.op.ID, Err: errRefused}) })
		case p.tray.hung:
			p.tray.waiting = append(p.tray.waiting, arrive)
		case p.tray.crashBeforePrint:
			p.tray.crashBeforePrint = false
			w.counts.add("device crashed before it printed")
			p.tray.crash()
		default:
			at()
			if p.tray.crashAfterPrint && x.op.Kind == printer.FollowJob {
				p.tray.crashAfterPrint = false
				w.counts.add("device crashed between printing and answering")
				p.tray.crash()
				return
			}
			home(back)
		}
	}
	delay := w.between(200*time.Microsecond, 20*time.Millisecond)
	if w.random.IntN(1000) < w.network.delayed {
		delay = w.between(50*time.Millisecond, 8*time.Second)
		w.counts.add("request to a device delayed")
	}
	w.carry(x.tunnel, delay, arrive)
}

// createJob looks for the job by its title, and creates it if the spooler has none.
func (s *simDriver) createJob(h *deviceHandler, x *execution, p *plainPrinter, r request) {
	op, id := x.op, ""
	made := func() { s.finish(h, x, printer.Result{ID: op.ID, Remote: id}) }
	s.roundTrip(h, x, p, func() {
		s.w.committed.checkToken(p.tray, r)
		id = p.jobs.byTitle(jobTitle(op.Work))
	}, func() {
		if id != "" {
			s.w.counts.add("job found at a spooler by its name")
			made()
			return
		}
		if op.Follows && s.w.oneIn(10) {
			s.w.counts.add("ahead: spooler is busy")
			s.finish(h, x, printer.Result{ID: op.ID, Err: device.ErrUsed})
			return
		}
		s.roundTrip(h, x, p, func() { id = p.jobs.create(op.Work) }, made)
	})
}

// followJob polls the job's state, and sends the document if the spooler has none.
func (s *simDriver) followJob(h *deviceHandler, x *execution, p *plainPrinter, r request) {
	w, op := s.w, x.op
	total := op.Work.Units * op.Work.Copies
	var o device.Outcome
	wants, others := false, make([]device.Outcome, len(op.Others))
	s.roundTrip(h, x, p, func() {
		o, wants = p.jobState(op, op.Delivered || x.hasDocument)
		for i, other := range op.Others {
			others[i], _ = p.jobState(other, other.Delivered)
		}
	}, func() {
		for i, end := range others {
			if end.End != device.Open {
				h.core.AheadReported(op.ID, op.Others[i].Work.Attempt, end)
			}
		}
		sent := device.Sent{Out: o.Out}
		if x.hasDocument {
			sent.Whole = total
		}
		if w.plan.Ahead && (x.hasDocument || op.Delivered) && o.End == device.Open {
			sent.Whole, sent.Room = total, p.jobWindow()
		}
		h.core.Progress(op.ID, sent)
		s.step(h)
		switch {
		case o.End != device.Open || x.stopping:
			s.finish(h, x, printer.Result{ID: op.ID, Outcome: o})
		case wants:
			s.sendDocument(h, x, p, r)
		default:
			s.m.after(w.between(20*time.Millisecond, 200*time.Millisecond), func() { s.followJob(h, x, p, r) })
		}
	})
}

func (s *simDriver) sendDocument(h *deviceHandler, x *execution, p *plainPrinter, r request) {
	op := x.op
	_, err := s.m.readDocument(op.Work)
	if err == nil {
		err = s.m.render(op.Work)
	}
	if err == nil {
		err = s.maySend(x, true)
	}
	if err != nil {
		s.finish(h, x, printer.Result{ID: op.ID, Err: err})
		return
	}
	all := false
	p.tray.triggerFault(s.m)
	s.roundTrip(h, x, p, func() {
		s.w.committed.checkToken(p.tray, r)
		s.w.countLateUnits(p.tray, r, printedUnit{job: op.Work.Job, attempt: op.Work.Attempt})
		if j := p.jobs.find(op.Remote, op.Work); j != nil {
			all = p.receiveDocument(r, j)
		}
	}, func() {
		x.hasDocument = x.hasDocument || all
		s.followJob(h, x, p, r)
	})
}
