package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/internal/device/ql"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/ending"
	"printq/printer/internal/risk"
	"printq/printer/internal/unsent"
	"printq/queue"
)

const (
	// stopTimeout is how long a printer may make no progress with units that are no longer wanted.
	stopTimeout = 10 * time.Second
	// settleTime is how long a connection must have been quiet before its data counts as delivered, if the system does
	// not tell what was acknowledged. The printer could still reset the connection.
	settleTime = time.Second
	// partInterval is the least time between two reports of progress inside a unit. Each is an entry in the log.
	partInterval = time.Second
)

// errStopped says that Stop was closed in the middle of a document, or while the printer made no progress.
var errStopped = errors.New("stopped")

var errUnread = errors.New("the printer may not have read the end of the job, because the connection did not close normally " +
	"(if this happens after every job, add waiteof=false to the device URI)")

const errCanceled = device.Lost("the job was canceled at the printer")

// A documentError is an error from reading the document.
type documentError struct{ error }

func (e documentError) Unwrap() error { return e.error }

// A sending is one call of Send.
type sending struct {
	*connection
	ctx context.Context
	d   *Device
	w   *device.Window

	sent          device.Sent
	begun         int         // units of which at least one byte was sent
	acknowledged  int         // units that arrived at the other side whole
	ends          []int64     // where the units after these end, in bytes written
	unseen        bool        // the system does not tell what was acknowledged
	inserted      int64       // bytes of queries that were written in the middle of units
	blocked       bool        // data waits to be written
	partial       bool        // the system was given only a part of a unit
	ending        ending.Unit // of the unit that is being written
	at            position    // in that unit; may be nil
	printsBefore  int         // the value of prints before that unit
	severalPrints bool        // that unit continues after its first print command
	morePages     bool        // that unit is PCL 5 or text at a port, and has further chunks
	ql            *ql.Scanner // of that unit; nil without status=ql
	paced         ql.Scanner  // of that unit, with pacesQL
	watch         qlWatch     // of that unit, if it goes to a QL unchanged
	part          int         // a monitor sets it for Sent.Part
	reported      time.Time   // when Progress was last called
	discarded     bool        // the printer was told to drop its labels
	unprinted     int         // how many of the last jobs among them had not begun
	sides         int         // a monitor sets it for Sent.Sides
	noPaper       bool        // a monitor sets it for Sent.NoPaper
	sliding       bool        // further units may join the window
	passed        bool        // the job has made way for the next one
	stopped       time.Time   // when Stop was seen closed; zero: it was not

	named     int           // a monitor sets it for Sent.Reported
	risk      risk.Level    // a monitor sets it for Sent.Risk
	shortage  risk.Shortage // a monitor sets it for Sent.Shortage
	progress  progress
	portWatch portWatch
	pulse     *wait.Pulse // nil if no unit is to be sent
}

// Send implements device.Stream.
func (d *Device) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	s := &sending{ctx: ctx, d: d, w: &w, sent: device.Sent{Whole: w.From, Out: w.From}, begun: w.From, acknowledged: w.From}
	if w.To <= w.From && !w.Job.Follows {
		return s.sent, nil
	}
	if err := d.checkConnection(&w); err != nil {
		s.sent.Risk, d.inside.risk = d.inside.risk.Of(w.Job.Attempt), risk.Note{}
		if d.Undelivered(w.Job.Attempt) {
			s.sent.Risk = risk.After(risk.Facts{Event: risk.WasReset})
		}
		return s.sent, err
	}
	beating, stop := context.WithCancel(ctx)
	defer stop()
	s.connection, s.pulse = d.conn, wait.StartPulse(beating, stallTime)
	if s.progress.begin(s); w.Job.Follows {
		s.monitor.join(s)
	}
	w.Next = s.job.continued(&w)
	sent, err := s.finish(s.loseAhead(s.run()))
	sent.Counter = s.monitor.counter()
	return sent, err
}

// checkConnection makes sure that the connection is still the one that Ready made for this attempt. Send must not make
// another one: whoever opened the printer since then has waited only for this one to end.
func (d *Device) checkConnection(w *device.Window) error {
	if c := d.conn; c != nil {
		ours := w.Job.Follows == (len(c.ahead) > 0) && (w.Job.Follows || c.job.attempt == w.Job.Attempt)
		if d.inside.checkConnection(); !ours || c.asked && c.readError() != nil || d.inside.risk.Of(w.Job.Attempt) != risk.None {
			d.noteIdleReset(c)
			d.abort()
		}
	}
	if d.conn == nil {
		return fmt.Errorf("%w: %s: the connection that was made for this job is closed", device.ErrUnreachable, d.name)
	}
	return nil
}

// run sends the window and waits until all that was sent is out. A documentError is returned after that, if the units
// before it could be finished.
func (s *sending) run() error {
	if len(s.ahead) == 0 {
		if err := s.monitor.awaitReady(s); err != nil {
			return err
		}
	}
	var document error
	s.sliding = s.w.Extended != nil && s.monitor.slides(s)
	for n := s.w.From; document == nil; n++ {
		if wanted, err := s.awaitUnit(n + 1); err != nil {
			return err
		} else if !wanted {
			break
		}
		piece, err := s.w.Next(s.ctx)
		if errors.Is(err, device.ErrLate) {
			break
		} else if err != nil {
			document = documentError{err}
		} else if err := s.sendUnit(n+1, piece); errors.As(err, new(documentError)) && s.begun <= n {
			document = err
		} else if err != nil && (s.begun > n || !errors.Is(err, errStopped)) {
			return err
		}
	}
	if s.sliding = false; s.begun > s.w.From || len(s.ahead) > 0 {
		if s.job.inLanguage { // another unit was expected
			if err := s.writeCommands(s.job.eject(document != nil || jobPerUnit(s.w.Job))); err != nil {
				return err
			}
		}
		if err := s.awaitOut(); err != nil || s.passed {
			return err
		}
		s.monitor.carryOver()
	}
	return document
}

// check processes everything that has happened and reports progress. It returns an error if the window cannot go on.
func (s *sending) check() error {
	readErr := s.readError() // first, so that messages from before the end are processed below
	s.noteSleep()
	s.monitor.receiveAll()
	writeErr := s.updateAcknowledged()
	s.monitor.watchLine(s)
	s.report()
	s.progress.reportWaiting()
	s.guardDelivery()
	s.noteSilentPort()
	switch shortfall := s.monitor.shortfall(); {
	case s.job.canceled:
		return errCanceled
	case shortfall != nil:
		return shortfall
	case writeErr != nil:
		return writeErr
	case readErr != nil && (s.asked || !errors.Is(readErr, io.EOF)):
		return readErr
	case s.cancelIsDelayed():
		return unsent.ErrLabelsDropped
	case s.stopping() && (len(s.ahead) > 0 || s.awaitsRefill()): // the jobs ahead are still wanted
		s.stopped = time.Now()
	case s.stopping() && time.Since(s.stopped) > stopTimeout && time.Since(s.progress.advanced) > s.stopLimit() && (!s.answers() || !s.laser.mayStillPrint()):
		return errStopped
	}
	return s.ctx.Err()
}

// awaitsRefill reports whether a hold has to wait for units that the printer puts out once somebody has seen to it.
func (s *sending) awaitsRefill() bool {
	reason := s.progress.reason
	full := !s.dropsLabels() && s.monitor.isFull(s)
	return s.holding() && (s.begun > s.sent.Out || s.d.inside.watched()) && queue.Blocking(reason) && (reason != timedOut || full)
}

func (s *sending) backedUp() bool { return s.blocked || s.progress.inFlight > 0 }

func (s *sending) holding() bool { return s.w.Holding != nil && s.w.Holding() }

// dropsLabels reports whether the printer can be told to drop what it has.
func (s *sending) dropsLabels() bool { return s.d.o.cancelCommand() != "" }

// stopInside ends a long document of which a part was written. A hold lets the printer put out what it has, since somebody is
// going to count it.
func (s *sending) stopInside() error {
	for s.holding() && !s.dropsLabels() {
		if err := cmp.Or(s.check(), wait.Sleep(s.ctx, writeSlice)); err != nil {
			return err
		}
	}
	return s.cutShort()
}

// updateAcknowledged counts the units that have arrived at the other side.
func (s *sending) updateAcknowledged() error {
	unacknowledged, known, err := s.unacknowledged()
	if err != nil {
		return err
	}
	if s.unseen = !known; s.unseen && (unacknowledged > 0 || !s.hasSettled()) {
		s.progress.setInFlight(unacknowledged)
		return nil
	}
	for len(s.ends) > 0 && s.ends[0] <= s.written-int64(unacknowledged) {
		s.ends, s.acknowledged = s.ends[1:], s.acknowledged+1
		s.exposure.readsAfterEOF = s.exposure.beganAfterEOF
		s.progress.advance()
	}
	s.progress.setInFlight(unacknowledged)
	return nil
}

// hasSettled reports whether the connection has been quiet for settleTime. Time in which the computer slept does not count.
func (s *sending) hasSettled() bool {
	return min(time.Since(s.lastWrite), time.Since(s.pulse.Woke())) >= settleTime
}

// mayHaveArrived returns how many units the printer may have whole.
func (s *sending) mayHaveArrived() int {
	if s.unseen {
		return s.acknowledged + len(s.ends)
	}
	return s.acknowledged
}

// report tells the caller how far the printer is, if that has changed.
func (s *sending) report() {
	s.reportAhead()
	now := device.Sent{Whole: max(s.acknowledged, s.sent.Whole), Out: s.sent.Out, Room: s.room()}
	if len(s.ahead) == 0 {
		now.Out = max(s.monitor.out(s), now.Out)
	}
	now.Whole, now.NoPaper, now.Sides, now.Slides = max(now.Whole, now.Out), s.noPaper, s.sides, s.sliding
	now.Reported, now.Risk, now.Shortage = min(s.named, now.Out), max(s.sent.Risk, s.risk), s.shortage
	if now.Part = s.part; now.Out == s.sent.Out && time.Since(s.reported) < partInterval {
		now.Part = s.sent.Part
	}
	if now != s.sent {
		s.sent, s.reported = now, time.Now()
		if s.exposure.applies && s.awaitsClose() { // the last unit would complete the job
			now.Out = min(now.Out, s.w.Job.Total()-1)
		}
		if s.w.Progress != nil {
			s.w.Progress(now)
		}
	}
}

func (s *sending) stopping() bool {
	if wait.Closed(s.w.Stop) {
		if s.stopped.IsZero() {
			s.stopped = time.Now()
		}
		return true
	}
	return false
}

// awaitOut waits until all that was sent is out, or the job makes way for the next one.
func (s *sending) awaitOut() error {
	return s.pollUntil(func() bool { return s.sent.Out >= s.begun && len(s.ahead) == 0 })
}

// pollUntil asks the printer until done returns true, or the job makes way for the next one.
func (s *sending) pollUntil(done func() bool) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	ended, pass := s.ended, s.w.Pass
	for pause := time.Millisecond; ; pause = min(2*pause, 250*time.Millisecond) {
		if err := s.check(); done() {
			return nil
		} else if err != nil || s.makesWay() {
			return err
		}
		if err := s.monitor.poll(s); err != nil {
			return err
		}
		timer.Reset(s.shorten(pause))
		select {
		case <-s.news:
			pause = time.Millisecond
		case <-ended:
			ended = nil
		case <-pass:
			pass = nil
		case <-timer.C:
		case <-s.ctx.Done():
		}
	}
}

// shorten limits a pause while a unit awaits its acknowledgement, which a printer may delay and no event announces. Until the log has
// it, a failover leaves the unit in doubt.
func (s *sending) shorten(pause time.Duration) time.Duration {
	if len(s.ends) == 0 || s.unseen {
		return pause
	}
	return min(pause, max(time.Millisecond, time.Since(s.lastWrite)/16))
}

// finish decides what happens to the connection after run has returned err, and what Send returns.
func (s *sending) finish(err error) (device.Sent, error) {
	s.progress.end()
	if errors.Is(err, errStopped) && s.cancelIsDue() && (!s.discarded || s.unsent()) { // the cancel command has not arrived
		err = unsent.ErrLabelsDropped
	}
	s.d.labels.cancelOwed = errors.Is(err, unsent.ErrLabelsDropped)
	s.d.reservePort(s.begun > 0 && s.sent.Out < s.w.Job.Total())
	s.d.keepTurn(s.atPort && s.begun > s.sent.Out) // until the log has told the port's other names of the torn job
	s.d.hearing.since(s.progress.advanced)
	if s.job.canceled && s.begun > s.w.From {
		s.monitor.carryOver()
	}
	if s.answers() {
		s.laser.endWindow(err)
	}
	var document documentError
	stopped, unread := errors.Is(err, errStopped), errors.As(err, &document)
	lost := errors.As(err, new(device.Lost))
	settled := s.begun <= s.sent.Out && len(s.ahead) == 0 && !lost // nothing is in doubt
	if s.begun > s.w.From || s.w.Job.Follows {
		s.unconfirmed = !settled || !s.monitor.confirms()
		s.watchForLateReset()
	}
	switch {
	case errors.Is(context.Cause(s.ctx), device.ErrCalledOff):
		s.d.abort() // or the system would deliver what it still has, whenever the printer takes it
	case s.passed:
	case settled && s.begun < s.w.Job.Total() && (err == nil || stopped || unread && s.stopping()) && s.d.inside.watched(): // see Watches
		s.d.inside.watcher.keepAsking()
	case err == nil && !s.w.Job.Follows && s.begun < s.w.Job.Total() && !s.stopping() && !s.job.single(s.w.Job): // the next window uses the connection
	case err == nil, settled && (unread || stopped), lost && !s.partial, s.discarded && !s.unsent(), errors.Is(err, device.ErrFormat):
		s.finishJob()
	case s.ctx.Err() != nil && (!s.partial || s.exposesSent() && s.d.socket && !s.d.crashResets) && !s.delivery.resets && !s.losesPackets():
		// Close normally. A reset could destroy units that were already sent, and this leader can no longer report the loss.
		// If packets are being lost, the connection is reset instead, to free the printer for the next leader.
		s.delivery.orphaned = s.begun > s.acknowledged
		s.d.inside.leave(true)
		s.d.close(s.connection)
		s.d.conn = nil
	default:
		s.d.abort()
	}
	if failed := !stopped && !unread && s.ctx.Err() == nil; s.mayHaveDropped(failed) {
		if s.sent.Risk = risk.After(risk.Facts{Event: risk.WasReset}); s.begun > s.w.From { // the job must not complete
			s.sent.Out, settled, err = min(s.sent.Out, s.begun-1), false, cmp.Or(err, s.ctx.Err(), errUnread)
		}
	}
	if unread {
		err = document.error
	}
	switch {
	case err == nil, stopped && settled:
		return s.sent, nil
	case errors.Is(err, device.ErrFormat), settled && (unread || s.ctx.Err() != nil):
		return s.sent, err
	case lost && !s.d.losses.add(lostUnit{s.w.Job.ID, s.sent.Out + 1}) && !s.w.Job.Limited:
		return s.sent, fmt.Errorf("%w: %s has stopped at the same place %d times: %w", device.ErrFormat, s.d.name, maxLosses, err)
	case s.begun == s.w.From && !lost:
		s.noteBreak(s.monitor.betweenUnits(risk.Broke))
		return s.sent, s.d.unreachable(readable(err))
	}
	s.sent.Unclear, s.sent.Part = !settled, s.part
	// With start=on the counter is trusted to the page, so a lost connection takes nothing back.
	s.sent.Broken = s.d.pjl.counts && s.ctx.Err() == nil && !stopped && !(s.d.o.Start && jobPerUnit(s.w.Job))
	s.d.losses.hideCounter = lost || s.d.pjl.counts && (s.d.counting.inexact || s.progress.jammed)
	if stopped {
		return s.sent, nil
	}
	s.noteBreak(risk.Facts{Event: risk.Broke, Missing: lost, Unreported: true})
	return s.sent, fmt.Errorf("%w: %s: %w", device.ErrUnclear, s.d.name, readable(err))
}
