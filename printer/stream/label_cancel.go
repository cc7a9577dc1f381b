package stream

import (
	"cmp"
	"context"
	"errors"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/unsent"
)

// A label printer reads the cancel command only after all data that was sent before it. This file stops the transfer of a
// canceled, held or moved document early, so that the command reaches the printer in time.

// sendsLabelFile reports whether the unit has several labels, and the printer can be cleared if it is cut off.
// ZPL is excluded, because it is normally sent one label at a time.
func (s *sending) sendsLabelFile() bool {
	return s.dropsLabels() && !s.d.o.HostStatus && s.w.Job.Units == 1 && s.severalPrints && s.w.Job.KeepsTorn
}

// cancelIsDue reports whether a file of several labels is no longer wanted, and must stop now.
func (s *sending) cancelIsDue() bool {
	return s.sendsLabelFile() && s.begun > s.sent.Out && wait.Closed(s.w.Discard) && s.stopping() && time.Since(s.stopped) >= finishTime
}

// prints returns how many print commands the connection's tracker has seen.
func (c *connection) prints() (n int) {
	if c.tracker != nil {
		n, _ = c.tracker.Prints()
	}
	return n
}

// cancelIsDelayed reports whether unwanted labels are waiting in the system's buffer for a network printer.
func (s *sending) cancelIsDelayed() bool {
	return s.d.socket && s.progress.inFlight > lastChunkSize && s.cancelIsDue()
}

// cutShort gives up a long document of which a part was sent. A label printer would print all that it has received.
func (s *sending) cutShort() error {
	if !s.dropsLabels() || !wait.Closed(s.w.Discard) {
		return errStopped
	}
	write := s.writeCommands
	if s.discarded = true; s.w.Job.KeepsTorn && !s.oneSheet() { // the zeros count as progress, so that the cancel reaches earlier labels
		s.at, write = nil, func(p []byte) error { return s.writeBlocking(s.begun, p) }
	}
	err := write(append(s.endLabel(s.begun), s.d.o.cancelCommand()...))
	if errors.Is(err, errStopped) && s.cancelIsDue() {
		return unsent.ErrLabelsDropped
	}
	for err == nil && s.unsent() {
		err = cmp.Or(wait.Sleep(s.ctx, settleInterval), s.check())
	}
	if err == nil && s.sendsLabelFile() {
		if _, err := s.monitor.backlog(s.ctx); errors.As(err, new(silenceError)) { // the printer has not read the command
			return unsent.ErrLabelsDropped
		}
	}
	return cmp.Or(err, errStopped)
}

// cancelFirst sends an owed cancel command together with the padding. Canceled labels would print while a first query times out.
func (d *Device) cancelFirst(ctx context.Context, o device.Opening) {
	zeros, query := d.paddingFor(tornBytes(o))
	if zeros > 0 && d.labels.cancelOwed && wait.Closed(o.Discard) && d.padding.began.IsZero() && !d.mayHoldOthersLabels() {
		d.labels.drain.canceled = true
		d.padUntilAnswer(ctx, zeros, d.o.cancelCommand()+query)
		d.padding.bytes = 0 // the printer may still be reading the old connection, so withPadding must not skip its own attempt
	}
}
