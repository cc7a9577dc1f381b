package stream

import (
	"fmt"

	"printq/printer/device"
)

// Without a counter, a unit is out when it has arrived, so that a failure leaves no more in doubt than at a printer that never answers. Only
// a job's last unit waits until the printer has finished. So no job ends while a power cut, a jam or the Cancel key could still destroy it.

// unitsUncounted returns how many units are out at such a printer.
func (p *pjlPrinter) unitsUncounted() int {
	out := p.silence.out(p.s)
	givesUp := !p.s.job.reportsJobs && p.busyWithoutPages() // some say "printing" for minutes after a job
	if out == p.s.w.Job.Total() && (!p.finished() && !givesUp || p.lacksPages()) {
		return out - 1
	}
	return out
}

// finished reports whether the printer will print no more of what was sent.
func (p *pjlPrinter) finished() bool { return p.s.job.ended() || p.idleEnough() }

// sheetsDue returns the fewest pages that the printer can report for all that the connection has carried.
func (p *pjlPrinter) sheetsDue() int {
	if p.s.w.Job.PagesPerUnit() == 0 { // the document may hold only fonts or settings
		return 0
	}
	return p.s.job.earlierSheets + max(p.sheetsSent()-p.blanks.all, 0)
}

// lacksPages reports whether the printer has reported fewer, although it is known to report them or had a jam.
func (p *pjlPrinter) lacksPages() bool {
	job := &p.s.job
	tells := job.reportsPages || job.named > 0 || p.d.counting.namesPages || p.d.counting.reports
	return (tells || p.jammed) && job.allPages() < p.sheetsDue()
}

// uncountedShortfall is shortfall at such a printer.
func (p *pjlPrinter) uncountedShortfall() error {
	if p.s.acknowledged < p.s.w.Job.Total() || !p.finished() || !p.lacksPages() {
		return nil
	}
	return device.Lost(fmt.Sprintf("the printer has finished, and has reported %d of the last %d pages", p.s.job.allPages(), p.sheetsDue()))
}
