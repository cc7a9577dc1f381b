package stream

import (
	"fmt"
	"time"

	"printq/internal/wait"
	"printq/printer/internal/motion"
	"printq/printer/pjl"
	"printq/queue"
)

const (
	// The printer is asked for its state when nothing has happened for this long: one that does not report pages, and
	// one that does.
	pollSilent, pollReporting = time.Second, stallTime
	// A printer that has read everything and stays idle for idleTime is done with it; for idleTimeNoEnd, if it should
	// have reported the end of the job and has not.
	idleTime, idleTimeNoEnd = 3 * time.Second, 30 * time.Second
	// busyTime is how long a printer may say that it prints without a page to show for it.
	busyTime = time.Minute
)

// noPages is the detail after that. Unlike other warnings, it ends with its window.
const noPages = "the printer says that it is printing, but has reported no page for over a minute"

// A pjlPrinter is the monitor of a printer that answers PJL. It begins anew with each window, unless that follows other
// jobs (pjl_ahead.go). tally.go adds up the pages.
type pjlPrinter struct {
	*silence

	counted               bool // the printer has reported its counter
	count, counterAtStart uint64
	counterBefore         uint64 // what counterAtStart would be without lag
	counterAtRest         uint64 // the last value that no sheet on its way had raised
	pagesBeforeJam        int
	warm                  bool // the printer has shown that it prints, so a warm-up may come after pages of this window
	rested                bool // its last message has shown it at rest, and not stopped

	echo   string // text of the ECHO that was not answered yet; empty: none
	polled time.Time

	run pageRun
}

func (p *pjlPrinter) awaitReady(s *sending) error {
	*p, p.progress = pjlPrinter{silence: p.silence}, &s.progress
	for {
		p.receiveAll() // query would drop a cancellation that came between two windows
		if err := p.askState(s); err != nil {
			return err
		}
		if s.job.canceled {
			return errCanceled
		}
		if !p.d.status.Stopped() {
			break
		}
		if p.reportWaiting(); s.stopping() && !s.awaitsRefill() {
			return errStopped
		}
		if err := wait.Sleep(s.ctx, time.Second); err != nil {
			return err
		}
	}
	p.counterAtStart, p.counterBefore = p.count, p.d.counting.base(p.count)
	if p.counted && p.counterAtStart < p.counterBefore {
		p.d.traits |= queue.CountsShort
	}
	p.d.counting.left = rest{}
	if p.d.counting.try(p.count); p.d.counting.triedSides > 0 {
		p.d.traits |= queue.CountsPromptly
	}
	p.start()
	return nil
}

// askState waits for the answer to a question. Without a counter, earlier pages may be ahead of it, and a reset could drop them.
// So the printer then gets all the time that it needs.
func (p *pjlPrinter) askState(s *sending) error {
	if !p.d.hasUncounted(p.c) {
		return s.query(s.ctx, p.d.answerTimeout(), p.d.question(), p.receive)
	}
	p.echo, p.polled = newEchoToken(), time.Now()
	err := s.writeCommands(p.d.question().Echo(p.echo))
	for err == nil && p.echo != "" {
		select {
		case <-s.news:
		case <-time.After(writeSlice):
		case <-s.ctx.Done():
		}
		err = s.check()
	}
	p.polled = time.Time{}
	return err
}

// question returns the commands that ask the printer for its state.
func (d *Device) question() pjl.Commands {
	c := pjl.Begin().Info("STATUS")
	if d.counts {
		c = c.Info("PAGECOUNT")
	}
	return c
}

func (p *pjlPrinter) receiveAll() { takeAll(p.messages, p.receive) }

func (p *pjlPrinter) receive(m pjl.Message) {
	if p.enterRun(); p.run.joined {
		p.receiveInRun(m)
		return
	}
	p.run.jobStatus(m)
	p.receiveInWindow(m)
}

func (p *pjlPrinter) receiveInWindow(m pjl.Message) {
	p.notePace(m)
	if p.silence.receive(m); p.s.job.canceled {
		return
	}
	p.rested, p.warm = false, p.warm || processing(p.d.status) || p.s.job.pages > p.s.job.pagesBefore
	if status, ok := m.Status(); ok && !p.jammed && status.Reason() == queue.Jammed {
		p.jammed, p.pagesBeforeJam = true, p.pagesOut()
	}
	if p.d.status.Reason() == queue.Jammed && p.s.begun > p.s.w.Job.Start {
		p.s.job.jammed = true
	}
	copies := &p.s.job.copies
	if copies.asked && p.d.status.Stopped() {
		copies.halted, copies.stopped = true, true
	}
	// Not all printers report the job as canceled. In a run, the end of each job shows which one it was.
	if status, ok := m.Status(); ok && status.Code == cancelingJob && (!p.s.job.ended() || copies.asked) && !p.run.joined {
		p.s.job.canceled = true
	}
	if n, ok := m.PageCount(); ok {
		if !p.counted || n != p.count {
			if p.d.status.Code == warmingUp && !p.warm && p.counted && n > p.counterBefore && p.echo != "" {
				p.d.traits |= queue.Shared
			}
			if !p.idleSince.IsZero() {
				p.d.traits |= queue.CountsLate | queue.CountsShort
			}
			copies.halted = false
			p.advance()
		}
		p.count, p.counted = n, true
	}
	if text, ok := m.Echo(); ok && text == p.echo && text != "" {
		p.echo = ""
		p.updateIdle()
		if p.atRest() {
			p.counterAtRest, p.rested = p.count, !p.d.status.Stopped()
		}
		if p.printsUncounted() {
			motion.Note(p.s.ctx)
		}
	}
}

// poll asks the printer for its state if it has reported nothing for a while. It does so only when all data has been sent,
// so that the printer is in PJL.
func (p *pjlPrinter) poll(*sending) error {
	p.hung, p.awake = p.hasHung(), time.Now()
	job, interval := &p.s.job, pollReporting
	switch {
	case job.ended() && p.polled.IsZero(): // only the counter is missing
		interval = 0
	case job.ended(), !job.reportsPages, !p.d.counts && !job.open && !job.reportsJobs:
		interval = pollSilent
	}
	if p.s.sliding || p.echo != "" || p.inactive() < interval || time.Since(p.polled) < interval {
		return nil
	}
	var commands []byte
	if job.open && (p.idleEnough() || p.busyWithoutPages() && !job.reportsPages) {
		// The pages do not add up. Some printers count only at the end of a job, and only there do they report its result.
		// The next window begins another one.
		commands = job.eject(true)
		p.idleSince, p.idleFor = time.Time{}, 0
	}
	p.echo, p.polled = newEchoToken(), time.Now()
	return p.s.writeCommands(append(commands, p.d.question().Echo(p.echo)...))
}

// updateIdle is called when the printer has answered a poll, so it has read everything that was sent.
func (p *pjlPrinter) updateIdle() {
	switch status := p.d.status; {
	case status.Busy() || status.Stopped():
		p.idleSince, p.idleFor = time.Time{}, 0
	case p.idleSince.IsZero():
		p.idleSince = time.Now()
	default:
		p.idleFor = time.Since(p.idleSince)
	}
}

// printsUncounted reports whether a printer that has counted nothing is still believed to print. Some count only at the end of a job.
func (p *pjlPrinter) printsUncounted() bool {
	return p.d.status.Busy() && p.count == p.counterAtStart && p.pagesReported() == 0 &&
		int(time.Since(p.advanced)/motion.PageTime) < p.pagesSent()+p.s.job.earlier.sheets
}

func (p *pjlPrinter) busyWithoutPages() bool {
	return p.d.status.Busy() && !p.d.status.Stopped() && !p.polled.IsZero() && time.Since(p.advanced) >= busyTime
}

// idleEnough reports whether the printer has been idle for so long that it will print nothing more.
func (p *pjlPrinter) idleEnough() bool {
	if job := &p.s.job; !p.d.status.Idle() || job.reportsJobs && job.endsDue > 0 {
		return p.idleFor >= idleTimeNoEnd
	}
	return p.idleFor >= idleTime
}

func (p *pjlPrinter) confirms() bool { return p.d.counts }

func (p *pjlPrinter) out(s *sending) int {
	if r := &p.run; r.joined && r.own != nil && r.own.out {
		s.noPaper = s.noPaper || r.own.onlySent || s.job.copies.asked // in a run, the printer is not awaited
		return s.mayHaveArrived()
	} else if r.joined || p.d.counts && p.makesCopies() {
		return s.w.From
	}
	if s.job.early {
		return min(p.earlyUnitsCounted(), s.mayHaveArrived())
	}
	if p.d.counts {
		return min(p.unitsCounted(), s.mayHaveArrived()) // a torn page is reported like any other
	}
	return p.unitsUncounted()
}

func (p *pjlPrinter) waitingFor() (reason, detail string) {
	switch d := p.d; {
	case d.status.Stopped():
		return d.status.Reason(), describe(d.status)
	case p.echo != "" && time.Since(p.polled) > stallTime && p.inactive() >= stallTime:
		return p.stalled(timedOut, fmt.Sprintf("the printer has not answered for at least %v", time.Since(p.polled).Round(time.Second)))
	case p.busyWithoutPages():
		return "other-warning", noPages
	case d.warning.Code != 0:
		return d.warning.Reason(), describe(d.warning)
	}
	return "", ""
}

// warmUpTime is how long a laser may take for its first page without saying that it warms up.
const warmUpTime = 20 * time.Second

func (p *pjlPrinter) warmsUp() bool {
	if p.d.status.Code == warmingUp {
		return p.inactive() < busyTime
	}
	return !p.s.stopping() && p.pagesOut() == 0 && p.inactive() < warmUpTime
}

func describe(status pjl.Status) string { return fmt.Sprintf("the printer reports %v", status) }

// updateStatus records a status. A warning stays until the printer reports that it is idle without one: while it is
// busy or stopped, the code tells only that.
func (d *Device) updateStatus(s pjl.Status) {
	d.status = s
	switch {
	case s.Stopped():
	case s.Reason() != "":
		d.warning = s
	case !s.Busy():
		d.warning = pjl.Status{}
	}
}
