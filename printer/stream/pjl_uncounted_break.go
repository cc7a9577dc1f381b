package stream

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/risk"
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
		began, ours := time.Now(), o.InFlight && d.leftPages && d.awaited < earlierPagesTime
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
			d.awaited, d.absence = 0, absence{}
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
// only the ends of their PJL jobs say so.
func (p *pjlJob) allReported() bool {
	return p.done || p.ended() || p.unsized == 0 && p.allPages() >= max(1, p.earlier.pages-p.earlier.blanks)
}

// owesReports reports whether the printer would have said more about the earlier windows if they were out.
func (p *pjlPrinter) owesReports() bool {
	job := &p.c.job
	return job.reportsJobs && job.endsDue > 0 || p.tellsPages() && job.allPages() < max(p.pagesDue(job.earlier), job.unsized)
}

// breakRisk assumes that a broken connection has lost its unreported pages. The exception is an idle timeout: the printer has
// answered every query, owes no report, and closes cleanly.
func (p *pjlPrinter) breakRisk() risk.Level {
	c, job := p.c, &p.c.job
	idle := p.echo == "" && errors.Is(c.readError(), io.EOF) && !p.owesReports()
	if (c.unconfirmed && job.allReported() || idle) && !job.canceled {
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

// An absence begins when a connection is closed with pages of an attempt unreported. It ends when they are out, or the printer is
// ready for more.
type absence struct {
	attempt   uint64    // 0: there is no absence
	since     time.Time // the end of the last connection
	inherited bool      // an earlier leader or agent has sent the pages
}

// renew is called after a connection that was not kept.
func (a *absence) renew() { a.since = time.Now() }

// checkInherited ends an inherited absence if the printer is idle.
func (p *pjlPrinter) checkInherited(ctx context.Context) error {
	d := p.d
	if d.absence.attempt == 0 || !d.absence.inherited {
		return nil
	}
	_, err := d.readCounter(ctx, p.c)
	if err == nil && !d.status.Busy() && !d.status.Stopped() {
		d.absence = absence{}
	}
	return err
}

// checkAbsence is called before the next connection. The pages are in doubt if the printer has had time to restart.
func (d *Device) checkAbsence() {
	if a := d.absence; a.attempt != 0 && time.Since(a.since) >= device.BootTime {
		d.hangUp.Raise(a.attempt, risk.Dropped)
	}
}

// LeftBehind is about an unfinished attempt at such a printer. It reports whether Release has left pages unreported, and whether pages
// are in danger: the connection was broken, or the printer has stopped and somebody may switch it off.
func (d *Device) LeftBehind(attempt uint64) (unreported, endangered bool) {
	return d.absence.attempt == attempt, d.status.Stopped() || d.hangUp.Of(attempt) == risk.Dropped
}

// leavesPages reports whether a connection that seems intact is about to be closed with pages unreported.
func (d *Device) leavesPages(c *connection) bool {
	if !d.hasUncounted(c) || c.readError() != nil {
		return false
	}
	c.monitor.receiveAll()
	return !c.job.allReported()
}

// checkClosed is noteHangUp after that. A power cut shows only when something is sent: the printer resets it, or drops it.
func (d *Device) checkClosed(c *connection, writeFailed bool) {
	_, tcp := c.conn.(*net.TCPConn)
	if writeFailed || c.job.canceled || tcp && !c.halfClosed || isReset(c.readError()) || c.lostEnd {
		d.hangUp.Raise(c.job.attempt, risk.Dropped)
	}
}
