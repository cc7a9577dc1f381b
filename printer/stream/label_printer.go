package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/printer/device"
	"printq/printer/zpl"
)

// With status=zpl a label printer is asked for its state with ~HS. The answer does not say which question it belongs
// to. So before a label there is one question at a time, and no label is sent before the answer. After the label any
// answer will do, because all questions since then were sent after the label.

const (
	// idleAnswersNeeded is how many times in a row the printer must say that nothing is left to print, idleInterval
	// apart. Some printers may answer before they know what else is in their receive buffer. The shorter this takes,
	// the fewer labels are in doubt when a leader dies.
	idleAnswersNeeded = 2
	idleInterval      = 25 * time.Millisecond
	// maxInterval is the longest time between questions while something is left to print.
	maxInterval = 200 * time.Millisecond
	// hostStatusTimeout is how long the answer may take before the first byte of a label. Some printers do not answer
	// while they have stopped, nor afterwards.
	hostStatusTimeout = 30 * time.Second
)

// A labelPrinter is what a label printer has answered on a connection. The zero value is for a printer that is not
// asked.
type labelPrinter struct {
	answers         chan zpl.Status // nil: the printer is not asked
	asked, answered int
	lastAsked       time.Time
	interval        time.Duration // until the next question
	status          zpl.Status
	idleAnswers     int // in a row, that nothing is left to print
}

func newLabelPrinter() labelPrinter { return labelPrinter{answers: make(chan zpl.Status, 16)} }

func (c *connection) readHostStatus() {
	defer close(c.ended)
	r := zpl.NewReader(c)
	for {
		s, err := r.Next()
		if err != nil {
			c.readErr = err
			return
		}
		select {
		case c.labels.answers <- s:
		case <-c.quit:
			return
		}
	}
}

// unanswered reports whether an answer is missing.
func (l *labelPrinter) unanswered() bool { return l.asked > l.answered }

func (l *labelPrinter) receive(s zpl.Status) {
	l.status, l.answered = s, min(l.answered+1, l.asked)
	if s.Idle() {
		l.idleAnswers, l.interval = l.idleAnswers+1, idleInterval
	} else {
		l.idleAnswers, l.interval = 0, min(max(2*l.interval, idleInterval), maxInterval)
	}
}

func (l *labelPrinter) receiveAll() {
	for len(l.answers) > 0 {
		l.receive(<-l.answers)
	}
}

// waitingFor returns why the printer does not print, as it reports or as its silence suggests.
func (l *labelPrinter) waitingFor() (reason, detail string) {
	switch silent := time.Since(l.lastAsked); {
	case l.unanswered() && silent > stallTime:
		return timedOut, fmt.Sprintf("the printer has not answered for %v: it may be out of labels or ribbon, or its print head may be open",
			silent.Round(time.Second))
	case l.status.Stopped():
		return l.status.Reason(), fmt.Sprintf("the printer reports: %v", l.status)
	}
	return "", ""
}

// probeLabelPrinter makes sure that the printer answers ~HS.
func (c *connection) probeLabelPrinter(ctx context.Context, limit time.Duration) error {
	if c.writeOnly {
		return errors.New("it cannot be read from: remove status=zpl")
	}
	if _, err := c.writeAll(ctx, limit, []byte(zpl.HostStatus)); err != nil {
		return err
	}
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-c.labels.answers:
		return nil
	case <-c.ended:
		return c.readErr
	case <-timer.C:
		return fmt.Errorf("%w to ~HS within %v", errNoAnswer, limit)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// noHostStatus explains an error of probeLabelPrinter.
func (d *Device) noHostStatus(err error) error {
	if errors.Is(err, errNoAnswer) || errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: %s: %w: it is serving another host, has stopped, or does not know ~HS (then remove status=zpl)",
			device.ErrUsed, d.name, readable(err))
	}
	return d.unreachable(err)
}

// awaitLabelPrinter waits until the printer would print the next label at once. Nothing of the label is sent meanwhile.
func (s *sending) awaitLabelPrinter() error {
	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		if !s.labels.unanswered() {
			if err := s.askLabelPrinter(); err != nil {
				return err
			}
		}
		if err := sleep(s.ctx, pause); err != nil {
			return err
		}
		if err := s.check(); err != nil {
			return err
		}
		switch {
		case !s.labels.unanswered() && !s.labels.status.Stopped() && s.labels.status.Formats == 0:
			s.labels.idleAnswers, s.labels.interval = 0, 0 // ask again right after the label
			s.progress.start()
			return nil
		case s.stopping():
			return errStopped
		case s.labels.unanswered() && time.Since(s.labels.lastAsked) > hostStatusTimeout:
			return fmt.Errorf("%w to ~HS within %v", errNoAnswer, hostStatusTimeout)
		}
	}
}

func (s *sending) askLabelPrinter() error {
	s.labels.asked++
	s.labels.lastAsked = time.Now()
	return s.writeCommands([]byte(zpl.HostStatus))
}

// pollLabelPrinter asks what is left to print, after all labels of the window were sent.
func (s *sending) pollLabelPrinter() error {
	since := time.Since(s.labels.lastAsked)
	if since < s.labels.interval || s.labels.unanswered() && since < stallTime+time.Second {
		return nil
	}
	return s.askLabelPrinter()
}
