package ipp

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

// A monitor is one call of Follow or Cancel. It polls a job until the job has ended.
type monitor struct {
	printer      *Printer
	client       *client
	capabilities *capabilities
	remote       device.RemoteJob
	id           int
	delivery     *delivery

	out      int    // units reported to the caller as out
	waiting  string // the printer-state-reasons keyword reported last; empty: none
	hasError bool   // the printer listed an error when it was last asked, which need not stop it

	last     *jobStatus
	lastSent int64         // of the document, in bytes, at the last poll
	begun    time.Time     // when the job was first seen processing
	changed  time.Time     // when the job or its transfer last made progress
	moved    time.Time     // when the job was last believed to print, even without a count
	interval time.Duration // until the next poll
	notFound int           // polls in a row that did not find the job

	document *documentBody // nil until it is sent
	transfer *transfer     // the Send-Document request under way; nil: none
	closed   bool          // the printer refused the document because the job accepts none
	answered bool          // the printer has answered Cancel-Job

	others  []*monitor // of RemoteJob.Others that have not ended
	watched bool       // this is one of those
	offered int        // the Sent.Room reported last
}

func (p *Printer) monitor(ctx context.Context, s device.RemoteJob) (*monitor, error) {
	id, err := strconv.ParseInt(s.ID, 10, 32)
	if err != nil || id < 1 {
		return nil, fmt.Errorf("%q is not the id of an IPP job", s.ID)
	}
	capabilities, err := p.getCapabilities(ctx)
	if err != nil {
		return nil, err
	}
	c, err := p.connect()
	if err != nil {
		return nil, err
	}
	d := p.deliveryOf(s.ID, s.Job.Title())
	if s.Delivered {
		d.accepted, d.created = true, false
	}
	return &monitor{
		printer: p, client: c, capabilities: capabilities, remote: s, id: int(id), delivery: d,
		out: s.Job.Start, changed: time.Now(), interval: p.options.PollMin,
	}, nil
}

// close ends the transfer, if there is one, and records how it ended.
func (m *monitor) close() {
	if m.transfer != nil {
		m.transfer.cancel()
		<-m.transfer.done
		_ = m.finishTransfer() // the result is in m.delivery
	}
	m.printer.closeConnections()
}

// Follow implements device.Spooler.
func (p *Printer) Follow(ctx context.Context, s device.RemoteJob) (device.Outcome, error) {
	m, err := p.monitor(ctx, s)
	if err != nil {
		return device.Outcome{}, err
	}
	defer m.close()
	if err := m.addOthers(ctx); err != nil {
		return device.Outcome{}, err
	}
	for {
		if err := m.finishTransfer(); errors.Is(err, device.ErrFormat) {
			// The job would wait for another document and hold up other people's jobs.
			_, _ = m.cancelAndWait(ctx)
			return device.Outcome{}, err
		} else if err != nil {
			return device.Outcome{}, err
		}
		now, err := m.poll(ctx)
		if err == nil {
			err = m.watchOthers(ctx) // afterwards, so that no job is seen to end before an earlier one
		}
		if err != nil {
			return device.Outcome{}, err
		}
		if now != nil && (now.gone || now.state.ended()) { // the outcome depends on the response to the document
			if err := m.unreadable(ctx); err != nil {
				return device.Outcome{}, err
			}
		}
		if o, err := m.advance(ctx, now); err != nil || o.End != device.Open {
			return o, err
		}
		if m.sleep(ctx, s.Stop) {
			m.awaitTransfer(ctx)
			return device.Outcome{Out: m.out}, ctx.Err()
		}
	}
}

// poll returns the job's status, or nil if the printer cannot tell at the moment.
func (m *monitor) poll(ctx context.Context) (*jobStatus, error) {
	now, err := m.client.getJob(ctx, m.id)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case isNoSuchJob(err):
		// Ask three times: a printer that is starting may not have read its list of jobs yet.
		if m.notFound++; m.notFound < 3 {
			return nil, nil
		}
		return &jobStatus{gone: true}, nil
	case errors.Is(err, device.ErrUnreachable), errors.Is(err, device.ErrUsed):
		m.reportWaiting(connecting, err.Error())
		return nil, nil
	case err != nil:
		return nil, err
	case now.state < pending || now.state > completed:
		m.reportWaiting(connecting, "the printer does not report the job's state")
		return nil, nil
	}
	m.notFound = 0
	now.gone = !now.belongsTo(m.remote.Job)
	return now, m.update(ctx, now)
}

// update compares the job's status with the last one and reports progress, or what holds it up.
func (m *monitor) update(ctx context.Context, now *jobStatus) error {
	sent := int64(0)
	if m.transfer != nil {
		sent = m.document.sent.Load()
	}
	if !now.equal(m.last) || sent != m.lastSent {
		m.changed, m.interval = time.Now(), m.printer.options.PollMin
		m.reportWaiting("", "")
	} else if err := m.checkPrinter(ctx); err != nil {
		return err
	}
	if sent > m.lastSent || m.prints(now) {
		m.moved = time.Now()
		device.NoteMotion(ctx)
	}
	m.last, m.lastSent = now, sent
	if !now.gone {
		m.delivery.processed = m.delivery.processed || now.mayHavePrinted()
		m.reportProgress(now)
	}
	if room := m.room(now); room != m.offered {
		m.offered = room
		m.report()
	}
	return nil
}

// prints reports whether the printer has counted another page. One that counts none is believed for a time.
func (m *monitor) prints(now *jobStatus) bool {
	if m.begun.IsZero() && now.state == processing {
		m.begun = time.Now()
	}
	if now.hasOutput() && !m.capabilities.isBlindCUPS() {
		return m.last != nil && (now.impressions > m.last.impressions || now.sheets > m.last.sheets)
	}
	copies, units := remaining(m.remote.Job)
	pages := copies * units * max(m.remote.Job.PagesPerUnit(), 1)
	return now.state == processing && int(time.Since(m.begun)/device.PageTime) < pages
}

const forgotten = "it was restarted, or keeps no history of jobs; if this happens to every job, turn on its job history " +
	"or add class=blind to its URI"

// end returns how the job has ended, or Open. now is nil if the job's status is not known.
func (m *monitor) end(ctx context.Context, now *jobStatus) device.Outcome {
	switch {
	case now == nil:
	case now.gone:
		m.printer.capacity.forgets = true
		return device.Outcome{End: device.Gone, Out: m.out, Detail: forgotten}
	case now.state.ended():
		return m.outcome(ctx, now, false)
	case m.delivery.accepted && now.isEmpty() && m.stalled(m.printer.options.Patience) && !m.watched && len(m.others) == 0:
		// The printer forgot its jobs, and then a delayed request created this one again. A job behind others may only be unread.
		return device.Outcome{End: device.Gone, Out: m.out, Detail: "the printer no longer has the document"}
	}
	return device.Outcome{}
}

// advance does the next step for the job, if there is one.
func (m *monitor) advance(ctx context.Context, now *jobStatus) (device.Outcome, error) {
	switch o := m.end(ctx, now); {
	case now == nil, o.End != device.Open:
		return o, nil
	case m.transfer != nil:
		if m.stalled(m.printer.options.Stall) {
			m.transfer.cancel()
		}
	case m.delivery.accepted, wait.Closed(m.remote.Stop): // it may have been stopped during the poll
	case m.delivery.broken, m.needsDocument(now) && (m.otherKind() || m.remote.Job.Expired()):
		return m.cancelAndWait(ctx)
	case m.needsDocument(now):
		return device.Outcome{}, m.sendDocument(ctx)
	case (now.awaitsData() || now.state == held) && m.stalled(m.printer.options.Patience):
		// Whoever was sending the document has given up.
		return m.cancelAndWait(ctx)
	}
	return device.Outcome{}, nil
}

// needsDocument reports whether it is certain that the job has no document and that nobody is sending one.
func (m *monitor) needsDocument(now *jobStatus) bool {
	return !m.delivery.unclear && !m.closed && !now.hasOutput() && (m.delivery.created || now.isEmpty())
}

// otherKind reports whether the job's creator and this leader disagree on who makes the copies.
func (m *monitor) otherKind() bool { return m.last.name != jobName(m.remote.Job) }

// stalled reports whether there was no progress for d, although the printer reports no reason for it.
func (m *monitor) stalled(d time.Duration) bool {
	return m.waiting == "" && !m.hasError && time.Since(m.changed) >= d
}

// sleep waits until the next poll is due or the transfer has ended. It returns true if the caller no longer wants to
// wait.
func (m *monitor) sleep(ctx context.Context, stop <-chan struct{}) bool {
	var sent <-chan struct{}
	if m.transfer != nil {
		sent = m.transfer.done
	}
	timer := time.NewTimer(m.interval)
	defer timer.Stop()
	m.interval = min(2*m.interval, m.printer.options.PollMax)
	select {
	case <-ctx.Done():
	case <-stop:
	case <-timer.C:
		return false
	case <-sent:
		return false
	}
	return true
}
