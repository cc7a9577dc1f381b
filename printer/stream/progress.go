package stream

import (
	"time"

	"printq/printer/internal/motion"
	"printq/printer/pjl"
	"printq/queue"
)

const (
	// stallTime is how long nothing may happen before the caller is told.
	stallTime = 5 * time.Second
	// The printer is asked for its state when nothing has happened for this long: one that does not report pages, and
	// one that does.
	pollSilent, pollReporting = time.Second, stallTime
	// A printer that has read everything and stays idle for idleTime is done with it; for idleTimeNoEnd, if it should
	// have reported the end of the job and has not.
	idleTime, idleTimeNoEnd = 3 * time.Second, 30 * time.Second
)

// A progress knows how far the printer is with a window, from what the printer reports and from the data that it takes.
type progress struct {
	s        *sending
	changed  time.Time // when anything last happened, our questions included
	advanced time.Time // when the document or its pages last advanced
	inFlight int       // bytes that were not acknowledged

	counted                 bool // the printer has reported its counter
	counter, counterAtStart uint64
	counterBefore           uint64 // what counterAtStart would be without lag
	counterAtRest           uint64 // the last value that no sheet on its way had raised
	jammed                  bool   // since the window's first byte
	pagesBeforeJam          int
	blanks                  blanks

	echo      string // text of the ECHO that was not answered yet; empty: none
	polled    time.Time
	idleSince time.Time     // zero: the printer is not idle
	idleFor   time.Duration // at its last answer

	reason, detail string // reported last by reportWaiting
}

func (p *progress) begin(s *sending) {
	now := time.Now()
	p.s, p.changed, p.advanced = s, now, now
	p.blanks.units = map[int]bool{}
}

// start is called before the first byte.
func (p *progress) start() {
	p.counterAtStart, p.counterBefore, p.changed = p.counter, p.s.d.counting.base(p.counter), time.Now()
	if p.counted && p.counterAtStart < p.counterBefore {
		p.s.d.traits |= queue.CountsShort
	}
	p.counterAtRest, p.jammed = 0, false
	p.s.job.beginWindow()
}

// advance records that the document or its pages have advanced.
func (p *progress) advance() {
	now := time.Now()
	p.changed, p.advanced, p.idleSince, p.idleFor = now, now, time.Time{}, 0
	if p.s.begun > p.s.w.From {
		motion.Note(p.s.ctx)
	}
}

// inactive returns how long nothing has happened.
func (p *progress) inactive() time.Duration {
	if p.s.lastWrite.After(p.changed) {
		return time.Since(p.s.lastWrite)
	}
	return time.Since(p.changed)
}

func (p *progress) setInFlight(n int) {
	if n < p.inFlight && (p.s.partial || len(p.s.ends) > 0) { // bytes of a unit, not of a question
		motion.Note(p.s.ctx)
	}
	if n != p.inFlight {
		p.inFlight, p.changed = n, time.Now()
	}
}

// question returns the commands that ask the printer for its state.
func (p *progress) question() pjl.Commands {
	c := pjl.Begin().Info("STATUS")
	if p.s.d.counts {
		c = c.Info("PAGECOUNT")
	}
	return c
}

// receive processes a message from the printer.
func (p *progress) receive(m pjl.Message) {
	job := &p.s.job
	if job.canceled { // a page that is ejected now may be incomplete, and the job's END looks like any other
		return
	}
	if n, ok := m.Page(); ok {
		job.pageStatus(n, p.s.w)
		p.s.d.counting.reports = true
		p.advance()
	}
	if _, _, ok := m.Job(); ok {
		job.jobStatus(m, p.s.w)
		p.advance()
	}
	if status, ok := m.Status(); ok {
		if p.s.d.status.Stopped() != status.Stopped() {
			p.advance()
		}
		p.s.d.updateStatus(status)
		if !p.jammed && status.Reason() == queue.Jammed {
			p.jammed, p.pagesBeforeJam = true, p.pagesOut()
		}
	}
	if n, ok := m.PageCount(); ok {
		if !p.counted || n != p.counter {
			p.advance()
		}
		p.counter, p.counted = n, true
	}
	if text, ok := m.Echo(); ok && text == p.echo && text != "" {
		p.echo = ""
		p.updateIdle()
		if p.atRest() {
			p.counterAtRest = p.counter
		}
		if p.printsUncounted() {
			motion.Note(p.s.ctx)
		}
	}
}

// poll asks the printer for its state if it has reported nothing for a while. All data has been sent, so the printer is
// in PJL.
func (p *progress) poll() error {
	if p.s.monitor != nil {
		return p.s.monitor.poll(p.s)
	}
	job, interval := &p.s.job, pollReporting
	switch {
	case job.ended() && p.polled.IsZero(): // only the counter is missing
		interval = 0
	case job.ended() || !job.reportsPages:
		interval = pollSilent
	}
	if !p.s.answers || p.echo != "" || p.inactive() < interval || time.Since(p.polled) < interval {
		return nil
	}
	var commands []byte
	if job.open && p.idleEnough() {
		// The pages do not add up. Some printers count only at the end of a job, and only there do they report its result.
		// The next window begins another one.
		commands = job.eject(true)
		p.idleSince, p.idleFor = time.Time{}, 0
	}
	p.echo, p.polled = newEchoToken(), time.Now()
	return p.s.writeCommands(append(commands, p.question().Echo(p.echo)...))
}

// updateIdle is called when the printer has answered a poll, so it has read everything that was sent.
func (p *progress) updateIdle() {
	switch status := p.s.d.status; {
	case status.Busy() || status.Stopped():
		p.idleSince, p.idleFor = time.Time{}, 0
	case p.idleSince.IsZero():
		p.idleSince = time.Now()
	default:
		p.idleFor = time.Since(p.idleSince)
	}
}

// printsUncounted reports whether a printer that has counted nothing is still believed to print. Some count only at the end of a job.
func (p *progress) printsUncounted() bool {
	return p.s.d.status.Busy() && p.counter == p.counterAtStart && p.pagesReported() == 0 &&
		int(time.Since(p.advanced)/motion.PageTime) < p.pagesSent()
}

// idleEnough reports whether the printer has been idle for so long that it will print nothing more.
func (p *progress) idleEnough() bool {
	if job := &p.s.job; !p.s.d.status.Idle() || job.reportsJobs && job.endsDue > 0 {
		return p.idleFor >= idleTimeNoEnd
	}
	return p.idleFor >= idleTime
}

// out returns how many units are out.
func (p *progress) out() int {
	switch s := p.s; {
	case s.monitor != nil:
		return s.monitor.out(s)
	case s.d.counts:
		return min(p.unitsCounted(), s.mayHaveArrived()) // a torn page is reported like any other
	case s.job.canceled:
		return s.sent.Out
	}
	return p.s.acknowledged
}
