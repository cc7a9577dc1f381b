package stream

import (
	"cmp"
	"context"
	"errors"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/risk"
	"printq/queue"
)

// This file follows the pages that a PJL printer without a counter still has when their connection ends.

// hasUncounted reports whether the connection has carried units to a PJL printer without a counter.
func (d *Device) hasUncounted(c *connection) bool { return c.answers && !d.counts && c.unconfirmed }

// earlierPagesTime is how long a printer may take for the pages of a connection that has ended. Some say "printing" long after them.
const earlierPagesTime = 3 * time.Minute

// connectAfterPages is connect for Open. Many printers serve a new connection only when they have finished the last one, which is no
// trouble while that is this Device's own.
func (d *Device) connectAfterPages(ctx context.Context, o device.Opening) (*connection, error) {
	for {
		began, ours := time.Now(), o.AwaitsPages() && d.leftPages && d.awaited < earlierPagesTime
		c, err := d.connect(ctx, d.o.PJL == On || (d.o.PJL == Auto || d.o.PJL == Listed) && o.Learned != silent)
		if !ours || !errors.Is(err, device.ErrUsed) || wait.Sleep(ctx, settleIdle) != nil {
			return c, err
		}
		d.awaited += time.Since(began)
		motion.Note(ctx)
	}
}

// awaitEarlierPages waits until the pages of earlier connections are out. Before that, a person would count too few, and a power cut could still destroy them.
func (p *pjlPrinter) awaitEarlierPages(ctx context.Context) error {
	for d := p.d; ; d.awaited += settleIdle {
		_, err := d.readCounter(ctx, p.c)
		if err = cmp.Or(err, p.trouble()); err != nil {
			return err
		}
		if !d.status.Busy() || d.awaited >= earlierPagesTime {
			d.awaited, d.stranded = 0, 0
			return nil
		}
		motion.Note(ctx)
		if err := wait.Sleep(ctx, settleIdle); err != nil {
			return d.unreachable(err)
		}
	}
}

// noteBreak records the risk of a window that has failed, if earlier units count as out because they have arrived.
func (s *sending) noteBreak(level risk.Level) {
	if s.listener != nil && !s.d.counts && s.ctx.Err() == nil && s.sent.Out > s.w.Job.Start {
		s.sent.Risk = max(s.sent.Risk, level)
	}
}

// allReported reports whether the printer has said that the earlier windows are out. If their number of pages is unknown,
// only the ends of their PJL jobs say so. No report covers the copies that a document asks for.
func (p *pjlJob) allReported() bool {
	if p.copies.asked {
		return p.done
	}
	return p.done || p.ended() || !p.unsized && p.allPages() >= max(1, p.earlier.pages-p.earlier.blanks)
}

// breakRisk assumes that a broken connection has lost its unreported pages.
func (p *pjlPrinter) breakRisk() risk.Level {
	if job := &p.c.job; (!p.c.unconfirmed || job.allReported()) && !job.canceled {
		return risk.Disconnected
	}
	return risk.Dropped
}

// noteHangUp checks whether such a printer has ended the connection since the last window, and lost pages. The next Open or Send reports that.
func (d *Device) noteHangUp() {
	if c := d.conn; d.hasUncounted(c) && c.readError() != nil {
		if c.monitor.receiveAll(); c.monitor.breakRisk() == risk.Dropped {
			d.hangUp.Raise(c.job.attempt, risk.Dropped)
		}
	}
}

// doubtStranded is called before the next connection, which cannot tell what became of the pages that the last one has left unreported.
func (d *Device) doubtStranded() {
	if d.stranded != 0 {
		d.hangUp.Raise(d.stranded, risk.Dropped)
	}
}

// awaitVacancy lets other pages come out before a job begins. A page report names no job, so theirs could hide a page that this one loses.
func (p *pjlPrinter) awaitVacancy(ctx context.Context) error {
	d := p.d
	if d.stranded == 0 && (d.traits&queue.ReportsPages == 0 || d.endedBusy) {
		return nil
	}
	err := p.awaitEarlierPages(ctx)
	p.c.job.mingled = d.status.Busy()
	return err
}

// LeftBehind is about an unfinished attempt at such a printer. It reports whether Release has left pages unreported, and whether pages
// are in danger: the connection was broken, or the printer has stopped and somebody may switch it off.
func (d *Device) LeftBehind(attempt uint64) (unreported, endangered bool) {
	return d.stranded == attempt, d.status.Stopped() || d.hangUp.Of(attempt) == risk.Dropped
}

// noteStranded records whether a connection that is about to close leaves pages unreported.
func (d *Device) noteStranded(c *connection) {
	if !d.hasUncounted(c) {
		return
	}
	if c.monitor.receiveAll(); !c.job.allReported() {
		d.stranded = c.job.attempt
	}
}
