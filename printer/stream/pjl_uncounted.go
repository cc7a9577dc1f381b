package stream

import (
	"bytes"
	"fmt"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/queue"
)

// Without a counter, a unit is out when it has arrived, so that a failure leaves no more in doubt than at a printer that never answers. Only
// a job's last unit waits until the printer has finished. So no job ends while a power cut, a jam or the Cancel key could still destroy it.

// unitsUncounted returns how many units are out at such a printer.
func (p *pjlPrinter) unitsUncounted() int {
	out := p.silence.out(p.s)
	if out == p.s.w.Job.Total() && (!p.finished() && !p.neverRests() || p.lacksPages() || p.lacksCopies()) {
		return out - 1
	}
	if out == p.s.w.Job.Total() {
		p.s.shortage = p.shortage()
	}
	return out
}

// finished reports whether the printer will print no more of what was sent.
func (p *pjlPrinter) finished() bool {
	return (p.s.job.ended() || p.idleEnough()) && !p.makesCopies()
}

// neverRests reports whether a printer without job reports has answered "printing" after busyLimit. Some do for minutes after a job.
func (p *pjlPrinter) neverRests() bool {
	return !p.s.job.reportsJobs && p.busyWithoutPages() && p.echo == "" && p.polled.Sub(p.advanced) >= p.s.job.busyLimit()
}

// slowPage is how long a slow laser takes for a page.
const slowPage = 6 * time.Second

// busyLimit returns how long "printing" is believed without a page to show for it. Without page reports, all pages may still be inside.
func (p *pjlJob) busyLimit() time.Duration {
	if p.reportsPages {
		return busyTime
	}
	return busyTime + time.Duration(p.earlier.pages)*slowPage
}

// A volume is an amount of paper.
type volume struct{ sheets, pages, blanks int }

// makesPages reports whether each unit is at least a page. Another document may hold only fonts or settings.
func makesPages(j device.Job) bool {
	return j.PagesPerUnit() > 0 || j.Frame != nil || document.Canonical(j.Format) == document.Text
}

// carried returns the least paper of all windows on this connection, including the current one.
func (p *pjlPrinter) carried() volume {
	if !makesPages(p.s.w.Job) {
		return volume{}
	}
	v := p.s.job.earlier
	return volume{v.sheets + p.sheetsSent(), v.pages + p.pagesSent(), v.blanks + p.blanks.all}
}

// pagesDue returns the fewest pages that the printer reports if it has lost none.
func (p *pjlPrinter) pagesDue(v volume) int {
	if p.d.traits&queue.CountsSides != 0 {
		return v.pages - v.blanks
	}
	return v.sheets - v.blanks
}

// lacksPages reports whether pages of this connection are missing, if the printer has finished.
func (p *pjlPrinter) lacksPages() bool { return p.lacks(p.carried()) }

// lacks reports whether some pages of v seem to be missing. After a jam, a page counts as missing unless the printer has reported it.
func (p *pjlPrinter) lacks(v volume) bool {
	job, due := &p.s.job, p.pagesDue(v)
	switch {
	case job.jammed && (job.crowded || p.s.w.Job.PagesPerUnit() == 0):
		return true
	case job.mingled && job.reportsPages && job.named == 0:
		return true
	case job.named == 0:
	case job.crowded && job.ended() && job.named < due && !job.ownPJL:
		return true
	case v.pages > 0 && jobPerUnit(p.s.w.Job) && job.emptyEnds > v.blanks: // wrapped text can make up for a lost unit in the sum
		return true
	}
	return (p.tellsPages() || job.jammed) && job.allPages() < due
}

// tellsPages reports whether the printer is known to report its pages, one by one or at the end of a job.
func (p *pjlPrinter) tellsPages() bool {
	job := &p.c.job
	return job.named > 0 || !job.ownPJL && (job.reportsPages || p.d.traits&queue.ReportsPages != 0)
}

// carryUncountedOver adds a window to the earlier ones, and notes what the printer's reports can show.
func (p *pjlPrinter) carryUncountedOver() {
	job := &p.s.job
	if p.s.w.Job.PagesPerUnit() == 0 && p.s.begun > p.s.w.From {
		job.unsized = true
	}
	if job.earlier = p.carried(); job.allPages() > 0 {
		p.d.traits |= queue.ReportsPages
	}
	if v := job.earlier; v.sheets < v.pages && job.allPages() > v.sheets {
		p.d.traits |= queue.CountsSides
	}
}

// noteOwnPJL takes the next bytes of a unit. A document's own PJL can switch the reports off, or claim the pages for a job of its own.
func (s *sending) noteOwnPJL(data []byte) {
	if s.answers && !s.d.counts && s.w.Job.Frame == nil && bytes.Contains(data, []byte("@PJL")) {
		s.job.ownPJL = true
	}
}

// uncountedShortfall is shortfall at such a printer.
func (p *pjlPrinter) uncountedShortfall() error {
	if p.s.acknowledged < p.s.w.Job.Total() || !p.finished() || !p.lacksPages() {
		return nil
	}
	if p.s.job.allPages() >= p.pagesDue(p.carried()) {
		return device.Lost("the printer has finished, but its reports do not show that every page is out")
	}
	return device.Lost(fmt.Sprintf("the printer has finished, and has reported %d of the last %d pages", p.s.job.allPages(), p.pagesDue(p.carried())))
}

// risk returns what may have happened to the units at such a printer, as long as the connection lasts.
func (s *sending) risk() risk.Level {
	if s.answers && !s.d.counts && s.progress.jammed {
		return risk.Jammed
	}
	return risk.None
}
