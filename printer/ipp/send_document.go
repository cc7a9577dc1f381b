package ipp

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/internal/wait"
	"printq/printer/device"
)

// A transfer is a Send-Document request under way. The monitor that started it waits until done is closed.
type transfer struct {
	cancel  context.CancelFunc
	done    chan struct{}
	created bool  // delivery.created before the transfer
	err     error // valid once done is closed
}

// sendDocument starts to send the document.
func (m *monitor) sendDocument(ctx context.Context) error {
	if m.document == nil {
		piece, n, err := m.remote.Document(ctx)
		body := &documentBody{Reader: piece.Body, size: piece.Size}
		if err == nil {
			err = m.capabilities.prepare(body, m.remote.Job)
		}
		if err != nil {
			return fmt.Errorf("document of job %d: %w", m.remote.Job.ID, err)
		}
		if copies, _ := remaining(m.remote.Job); n != copies {
			return fmt.Errorf("document of job %d: %d copies are left, but the printer was asked for %d", m.remote.Job.ID, n, copies)
		}
		m.document, m.delivery.size = body, body.size
	}
	operation := goipp.Attributes{integer("job-id", m.id), requestingUser()}
	operation = append(operation, m.capabilities.documentAttributes(m.remote.Job)...)
	operation.Add(boolean("last-document", true))
	sending, cancel := untilStopped(ctx, m.remote.Stop, m.printer.options.Grace) // even while a poll hangs
	t := &transfer{cancel: cancel, done: make(chan struct{}), created: m.delivery.created}
	m.transfer = t
	m.delivery.created = false
	m.changed = time.Now()
	go func() {
		defer close(t.done)
		_, t.err = m.client.do(sending, request{op: goipp.OpSendDocument, operation: operation, once: true}, m.document)
	}()
	return nil
}

// documentAttributes names the format as the printer spells it, such as application/PCLm.
func (c *capabilities) documentAttributes(j device.Job) (attributes goipp.Attributes) {
	j.Format = c.spell(j.Format)
	if j.Name != "" {
		attributes.Add(name("document-name", j.Name))
	}
	if j.Format != "" {
		attributes.Add(goipp.MakeAttr("document-format", goipp.TagMimeType, goipp.String(texts.Clip(j.Format, 255))))
	}
	return attributes
}

// finishTransfer records how the transfer ended, if it has. It returns an error if the printer refused the document.
func (m *monitor) finishTransfer() error {
	t := m.transfer
	if t == nil {
		return nil
	}
	if !wait.Closed(t.done) {
		return nil
	}
	t.cancel()
	m.transfer = nil
	m.changed = time.Now()
	m.interval = m.printer.options.PollMin
	sent := m.document.sent.Load()
	m.delivery.offered = m.delivery.offered || sent > 0
	if errors.Is(t.err, device.ErrRejected) {
		m.delivery.refusal = statusOf(t.err)
	}
	switch {
	case t.err == nil:
		m.delivery.accepted = true
		m.report()
	case acceptsNoDocument(t.err):
		m.closed = true // the next poll tells why
	case m.document.err != nil && !errors.Is(t.err, context.Canceled):
		m.delivery.broken = true
		return fmt.Errorf("document of job %d: %w", m.remote.Job.ID, m.document.err)
	case errors.Is(t.err, device.ErrUnreachable) && sent == 0 && statusOf(t.err) == 0:
		m.delivery.created = t.created
		m.reportWaiting(connecting, t.err.Error())
	case errors.Is(t.err, device.ErrUnclear), errors.Is(t.err, context.Canceled), errors.Is(t.err, context.DeadlineExceeded):
		m.delivery.unclear = m.document.size >= 0 && sent == m.document.size
		m.delivery.broken = !m.delivery.unclear
	default:
		m.delivery.created = t.created
		m.printer.capacity.noteBusy(t.err, len(m.remote.Others))
		return t.err
	}
	return nil
}

// unreadable returns why the document could not be sent to a job that has ended, if it was not the printer's fault.
func (m *monitor) unreadable(ctx context.Context) error {
	m.awaitTransfer(ctx)
	err := m.finishTransfer()
	if m.document == nil || m.transfer != nil || m.document.err == nil {
		return nil
	}
	return err
}

// acceptsNoDocument reports whether a document was refused because of the state of its job.
func acceptsNoDocument(err error) bool {
	switch statusOf(err) {
	case goipp.StatusErrorNotPossible, goipp.StatusErrorTimeout, goipp.StatusErrorJobCanceled, goipp.StatusErrorMultipleJobsNotSupported:
		return true
	}
	return isNoSuchJob(err)
}

// awaitTransfer gives a document that is almost sent a little more time after the caller has stopped waiting for the
// job.
func (m *monitor) awaitTransfer(ctx context.Context) {
	if m.transfer == nil {
		return
	}
	timer := time.NewTimer(m.printer.options.Grace)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	case <-m.transfer.done:
	}
}
