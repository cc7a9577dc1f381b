package zebra

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/stream/internal/labels"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/transport"
	"printq/printer/uri/field"
	"printq/queue"
)

// With status=zpl, printq asks the printer for its status with ~HS. An answer does not say which query it belongs to. So before a
// label, only one query is outstanding at a time, and the label is not sent until that query is answered. After the label any answer
// will do, because all outstanding queries were sent after the label.
//
// A printer that has stopped may ignore ~HS, so a silent printer is asked with ~HQES. Answers come in order, so an answer to ~HQES also
// shows that the printer has dropped the unanswered queries before it.

const (
	// While something is left to print, the time between status queries doubles from firstInterval to labels.MaxInterval.
	firstInterval = 3 * time.Millisecond
	// hostStatusTimeout is how long printq waits for the answer to the ~HS that precedes a label. Some printers ignore a ~HS that
	// arrives while they are stopped, and do not answer it later either.
	hostStatusTimeout = 30 * time.Second
	// errorsInterval is how long the printer may be silent before it is asked with ~HQES.
	errorsInterval = time.Second
	// partialTime is how long an unfinished format may stay in the printer before it is discarded. Until then another host
	// may still be sending it.
	partialTime = 3 * time.Second
)

// silenceCauses are the usual reasons why a label printer ignores ~HS.
const silenceCauses = "it may be out of labels or ribbon, or its print head may be open, or its rewinder full"

// probe makes sure that the printer answers ~HS, and returns its answer.
func (l *labelPrinter) probe(ctx context.Context) (zpl.Status, error) {
	d, identifies := l.d, !l.identified
	ask := func(question string, limit time.Duration) (zpl.Status, error) {
		if d.drain.batch != nil && question == zpl.HostStatus {
			return l.queryInherited(ctx, limit)
		}
		if !l.identified { // on each connection, because a printer can be replaced at any time
			l.identified, question = true, zpl.Identify+question
		}
		return l.query(ctx, question, limit)
	}
	status, err := hostStatus(d.Probe, ask, transport.ErrNoAnswer)
	if status.DPI > 0 {
		d.learned = field.LearnedResolution(status.DPI)
	}
	switch {
	case status.ErrorsOnly && status.Stopped():
		return status, send.Trouble(d.Name, status)
	case status.ErrorsOnly, errors.Is(err, transport.ErrNoAnswer):
		silent := device.ErrSilent
		if identifies && l.reader.Answered.Load() { // the printer ignores only ~HS, so keep the text but do not match ErrSilent
			silent = errors.New(silent.Error())
		}
		return status, fmt.Errorf("%s %w ~HS within %v: %s; otherwise %w by another host, or does not know ~HS (%s)",
			d.Name, silent, d.Probe, silenceCauses, device.ErrUsed, d.WithoutQueries())
	}
	return status, d.Broken(err)
}

// hostStatus sends ~HS, and then ~HQES if the printer stays silent. If no answer arrives within its limit, the function ask must
// return the error that is passed as late.
func hostStatus(probe time.Duration, ask func(question string, limit time.Duration) (zpl.Status, error), late error) (zpl.Status, error) {
	status, err := ask(zpl.HostStatus, probe)
	if errors.Is(err, late) {
		status, err = ask(zpl.ErrorStatus, min(probe, errorsInterval))
		if status.ErrorsOnly && !status.Stopped() { // the printer may have been refilled between the two queries
			status, err = ask(zpl.HostStatus, min(probe, errorsInterval))
		}
	}
	return status, err
}

// query sends a status query and returns the next answer.
func (l *labelPrinter) query(ctx context.Context, question string, limit time.Duration) (s zpl.Status, err error) {
	if _, err := l.c.WriteAll(ctx, limit, []byte(question)); err != nil {
		return s, err
	}
	if s, err = transport.TakeNext(ctx, l.c, l.answers, limit, transport.ErrNoAnswer); err == nil {
		l.d.noteAnswer()
	}
	return s, err
}

func (l *labelPrinter) ask(s *send.Window) error {
	if l.moved {
		l.moved = false
		device.NoteMotion(s.Context())
	}
	l.asked++
	l.lastAsked = time.Now()
	if l.silentSince.IsZero() {
		l.silentSince = l.lastAsked
	}
	return s.WriteCommands([]byte(zpl.HostStatus))
}

// askErrors sends ~HQES to find out why the printer has not answered ~HS. At most one ~HQES is outstanding.
func (l *labelPrinter) askErrors(s *send.Window) error {
	interval := errorsInterval
	if l.bounds.Labels > 0 && l.status.ErrorsOnly { // ask often, to see the buffer before the printer prints again
		interval = send.SettleInterval
	} else if l.run.several() && !l.status.Stopped() { // ask early, to keep a tight bound on how many labels can have printed
		interval = min(interval, max(labels.IdleInterval, 2*l.run.slowest))
	}
	if !l.unanswered() || l.errorsAfter > 0 || time.Since(l.lastAsked) < interval {
		return nil
	}
	l.errorsAfter = l.asked
	l.lastAsked = time.Now()
	l.errorsAsked = time.Now()
	return s.WriteCommands([]byte(zpl.ErrorStatus))
}

// Poll asks a label printer for its status on conn, and records the answer in c.
func Poll(d *send.Printer, conn net.Conn, c *queue.Condition) error {
	answers := zpl.NewReader(conn)
	ask := func(question string, limit time.Duration) (zpl.Status, error) {
		if question == zpl.ErrorStatus && d.Dialect != nil {
			question = zpl.Identify + question
		}
		_ = conn.SetDeadline(time.Now().Add(limit)) // if conn is closed, the write fails too
		if _, err := io.WriteString(conn, question); err != nil {
			return zpl.Status{}, err
		}
		return answers.Next()
	}
	status, err := hostStatus(d.Probe, ask, os.ErrDeadlineExceeded)
	status.Waiting = false // a label that waits to be taken is normal
	switch {
	case status.Reason() != "":
		c.Source = device.ByZPL
		c.Reasons = []string{status.Reason()}
		c.Detail = send.Reported(status)
	case err == nil && !status.ErrorsOnly:
		c.Source = device.ByZPL
	case d.Dialect == nil: // not every printer that reads ZPL answers
	case err == nil, errors.Is(err, os.ErrDeadlineExceeded):
		if answers.Answered.Load() {
			c.Source = device.ByZPL
		}
		c.Reasons = []string{send.TimedOut}
		c.Detail = "the printer does not answer ~HS: " + silenceCauses
	default:
		return d.ClosesAtOnce(transport.Readable(err))
	}
	return nil
}
