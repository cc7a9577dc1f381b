package stream

import (
	"context"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/risk"
)

// A PJL printer without a counter reports pages only on the connection that has carried them. So that connection outlasts a window that
// stops, and the reports are added up before the job is held or moved.

// Watches reports whether the connection that has carried units of an attempt to such a printer is still open. Send can continue on it.
func (d *Device) Watches(attempt uint64) bool {
	c := d.conn
	return c != nil && c.job.attempt == attempt && d.hasUncounted(c) && c.readError() == nil
}

// keepAsking asks such a printer for its state while its next page is late. Some tell of a jam only when asked, or close an idle connection.
// The answers wait for the monitor. Nothing else may write to the connection before stopAsking.
func (s *sending) keepAsking() {
	c := s.connection
	if !s.d.hasUncounted(c) || c.job.inLanguage {
		return
	}
	question := s.d.question()
	ctx, cancel := context.WithTimeout(context.Background(), earlierPagesTime)
	var asking sync.WaitGroup
	asking.Go(func() {
		for wait.Sleep(ctx, pollSilent) == nil {
			if n, _ := c.write(question); n < len(question) { // the next command begins with a UEL
				return
			}
		}
	})
	c.stopAsking = func() {
		cancel()
		asking.Wait()
	}
}

func (p *pjlPrinter) checkReports() {
	p.receiveAll()
	if job := &p.c.job; !job.done && (job.canceled || (job.ended() || job.jammed) && p.lacks(job.earlier)) {
		p.d.hangUp.Raise(job.attempt, risk.Dropped)
	}
}

func (p *pjlPrinter) awaitReports(ctx context.Context) error {
	d, c := p.d, p.c
	c.stopAsking()
	err := p.endEarly(ctx)
	for ; err == nil && !p.finished() && !p.neverRests(); err = p.hearNext(ctx) {
		if p.inactive() >= earlierPagesTime && !d.status.Stopped() || c.losesPackets() {
			d.hangUp.Raise(c.job.attempt, risk.Dropped)
			return nil
		}
	}
	if _, stopped := err.(*device.Trouble); stopped {
		p.s.keepAsking()
		return err
	} else if ctx.Err() != nil {
		p.s.keepAsking()
		return d.unreachable(ctx.Err())
	}
	if c.job.done = err == nil; c.job.canceled || err == nil && p.lacksPages() || p.lacksCopies() {
		d.hangUp.Raise(c.job.attempt, risk.Dropped)
	} else if c.job.jammed {
		d.hangUp.Raise(c.job.attempt, risk.Jammed)
	}
	return nil
}

// endEarly begins an empty window that ends the PJL job, unless it has done so before.
func (p *pjlPrinter) endEarly(ctx context.Context) error {
	if last := p.s; last.w.To > last.w.From {
		n := last.begun
		s := &sending{connection: p.c, d: p.d, w: &device.Window{Job: last.w.Job, From: n, To: n}, sent: last.sent, begun: n, acknowledged: n}
		s.progress.begin(s)
		*p, p.progress = pjlPrinter{silence: p.silence}, &s.progress
		p.start()
	}
	if p.s.ctx = ctx; !p.c.job.open {
		return nil
	}
	return p.s.writeCommands(p.c.job.eject(true))
}

// hearNext gives the printer a moment to report. It returns a Trouble if the printer has stopped.
func (p *pjlPrinter) hearNext(ctx context.Context) error {
	if err := p.poll(p.s); err != nil {
		return err
	}
	_ = wait.Sleep(ctx, 250*time.Millisecond) // check returns the error
	if err := p.s.check(); err != nil || p.finished() {
		return err
	}
	if err := p.trouble(); err != nil {
		return err
	}
	motion.Note(ctx)
	return nil
}
