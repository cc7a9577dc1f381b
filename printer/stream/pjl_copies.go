package stream

import (
	"cmp"
	"fmt"

	"printq/printer/device"
)

// A printer that makes copies may report the end of the job after the first one, and then number the remaining pages from 1 again. That is
// Ricoh's default (MP C2504 service manual, "PJL USTATUS"). So a document that asks for copies is out only when the printer is at rest.

// ownCopies is what is known about the copies that a document asks for. It covers a window, or a connection if the printer has no counter.
type ownCopies struct {
	copyRequest

	named    int  // pages in the reports of a job's end
	reported int  // pages in page statuses
	afterEnd bool // a page status has followed the end of the job
	halted   bool // the printer has stopped, and has shown no page since

	last, step int // the number in the last page status, and the pages of a sheet
}

// pageStatus adds a page status. Its number may have begun again at the first sheet.
func (c *ownCopies) pageStatus(n int, ended bool) {
	if c.last == 0 && ended { // the document has turned the reports off until its end
		c.reported = c.named
	}
	if c.step = cmp.Or(c.step, min(n, 2)); 0 < c.last && c.last < n {
		c.reported += n - c.last
	} else {
		c.reported += c.step
	}
	c.last, c.afterEnd, c.halted = n, ended, false
}

// later returns how many reported pages the ends of the jobs have left out.
func (c *ownCopies) later() int {
	if !c.asked || !c.afterEnd {
		return 0
	}
	return max(c.reported-c.named, 0)
}

// due returns the pages of all copies, provided that the end of a job names only those of the first. It returns 0 if they are unknown.
func (c *ownCopies) due() int {
	if c.quantity < 2 || c.varies {
		return 0
	}
	return c.named * c.quantity
}

// short reports whether the printer has gone on after the end of the job, but not up to the last copy.
func (c *ownCopies) short() bool { return c.later() > 0 && c.reported < c.due() }

func (c *ownCopies) loss() error {
	return device.Lost(fmt.Sprintf("the document asks for %d copies, and the printer has reported %d of their %d pages", c.quantity, c.reported, c.due()))
}

// makesCopies reports whether copies that the document has asked for may still be missing.
func (p *pjlPrinter) makesCopies() bool {
	job := &p.s.job
	staysBusy := job.ended() && p.busyWithoutPages() && p.echo == "" && p.polled.Sub(p.advanced) >= busyTime
	return job.copies.asked && (job.copies.short() || !p.idleEnough() && !staysBusy)
}

// copiesUnproven reports whether a printer that has finished may have left out copies. The job is then only sent.
func (p *pjlPrinter) copiesUnproven() bool {
	c, out := &p.s.job.copies, p.pagesOut()
	switch {
	case !c.asked, c.due() > 0 && out >= c.due():
		return false
	case c.halted, p.jammed, !p.idleEnough():
		return true
	}
	return c.due() > 0 && (out != c.named || out%c.quantity != 0) // otherwise, the end of the job has named all copies
}

// pagesUsed returns the pages of a finished window for the usage report. Some printers show copies only in their counter.
func (p *pjlPrinter) pagesUsed() int {
	if c := &p.s.job.copies; c.asked && c.later() == 0 && !p.d.traits.MayCountOthers() {
		return p.pagesOut()
	}
	return p.pagesReported()
}
