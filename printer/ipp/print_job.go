package ipp

import (
	"context"
	"fmt"

	"github.com/OpenPrinting/goipp"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/queue"
)

// Traits implements device.Stream. An IPP printer has none, because it describes itself.
func (*Printer) Traits() queue.Traits { return 0 }

// Ready implements device.Stream: it checks that the printer accepts jobs.
func (p *Printer) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	defer p.closeConnections()
	capabilities, err := p.getCapabilities(ctx)
	if err != nil {
		return device.Readiness{}, err
	}
	// Each sheet of a PDF is a document, unless the driver joins those of a copy. So is each copy that the printer cannot make.
	single := !j.Expanded && document.Canonical(j.Format) == document.PDF && (j.Units > 1 || j.Copies > capabilities.maxCopies())
	if single || getsEveryCopy(j) {
		j.Copies, j.Start = 1, 0
	}
	if err := capabilities.check(j); err != nil {
		return device.Readiness{}, err
	}
	return device.Readiness{Single: single}, p.checkReady(ctx)
}

// getsEveryCopy reports whether the printer is not asked to make the copies of a job.
func getsEveryCopy(j device.Job) bool {
	return j.Expanded || j.Frame != nil || setting.NeedsCollation(j.Format)
}

// Send implements device.Stream: it prints the window with one Print-Job request. The units count as out when the
// printer has accepted them.
func (p *Printer) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	sent := device.Sent{Whole: w.From, Out: w.From}
	defer p.closeConnections()
	capabilities, err := p.getCapabilities(ctx)
	if err != nil {
		return sent, err
	}
	c, err := p.connect()
	if err != nil {
		return sent, err
	}
	job := w.Job
	job.Start = w.From
	if !w.Last() || getsEveryCopy(job) {
		job.Units = w.To - w.From
		job.Copies = 1
		job.Start = 0
	}
	_, units := remaining(job)
	body, err := joinUnits(ctx, w, units)
	if err == nil {
		err = capabilities.prepare(body, job)
	}
	if err != nil {
		return sent, fmt.Errorf("document of job %d: %w", w.Job.ID, err)
	}
	if wait.Closed(w.Stop) {
		return sent, nil
	} else if job.Expired() {
		return sent, fmt.Errorf("%w: the job has expired before the printer was ready for it", device.ErrUnreachable)
	}
	body.Reader = device.MotionReader(ctx, body.Reader)
	sending, cancel := untilStopped(ctx, w.Stop, 0)
	defer cancel()
	operation := goipp.Attributes{requestingUser(), name("job-name", job.Title()), boolean("ipp-attribute-fidelity", false)}
	_, err = c.do(sending, request{
		op: goipp.OpPrintJob, once: true,
		operation: append(operation, capabilities.documentAttributes(job)...), job: capabilities.jobTemplate(job),
	}, body)
	switch {
	case err == nil:
		sent.Whole, sent.Out = w.To, w.To
		if w.Progress != nil {
			w.Progress(sent)
		}
		return sent, nil
	case sending.Err() != nil && ctx.Err() == nil: // Stop was closed
		sent.Unclear = true
		return sent, nil
	}
	return sent, err
}

// joinUnits returns that many units of a window as one document. It reads the first at once, while the printer is untouched.
func joinUnits(ctx context.Context, w device.Window, units int) (*documentBody, error) {
	if w.Document != nil {
		all, err := w.Document(ctx)
		return &documentBody{size: all.Size, Reader: all.Body}, err
	}
	first, err := w.Next(ctx)
	if err != nil {
		return nil, err
	}
	j, number := w.Job, 0
	next := func(ctx context.Context) (device.Piece, error) {
		if number++; number == 1 {
			return first, nil
		}
		return w.Next(ctx)
	}
	all := device.Piece{Size: -1, Body: device.Join(ctx, units, next)}
	switch {
	case j.Frame != nil:
		all = all.Within(j.Frame, true, true)
	case units == 1:
		all = first
	case setting.IsRaster(j.Format):
		all.Body = setting.CollateRaster(ctx, j, w.From, w.To, next)
	}
	return &documentBody{size: all.Size, Reader: all.Body}, nil
}
