package printer

import (
	"context"
	"errors"
	"io"
	"strings"

	"printq/internal/check"
	"printq/printer/head"
	"printq/printer/internal/unsent"
	"printq/printer/ipp"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file is the driver's part of rule R22. The entry that gave a check its device is all the permission that it needs: the log
// ends a check with its claim, so no other session can find it, and this one runs it once.

// check runs a check, and then proposes its end.
func (p *planner) check(w *queue.Work) {
	if end := p.session.checked; end != nil {
		p.end(w, &queuepb.Done{Failure: end.Failure, FailureValues: end.FailureValues, Check: end.Check, Torn: end.Torn})
		return
	}
	p.trouble, p.retry = trouble{}, backoff{} // the person sees what the printer lacks
	p.begin(&Operation{Kind: RunCheck, Work: w, testPages: new(p.session.state.Drawing), epoch: p.drive.Epoch})
}

// checkEnd says how a check has ended.
func checkEnd(op *Operation, r Result) *queuepb.Done {
	err := r.Err
	switch {
	case err == nil:
		return &queuepb.Done{Check: r.checked, Torn: r.torn}
	case op.aborted, errors.Is(err, ErrNotLeader), errors.Is(err, context.Canceled):
		return &queuepb.Done{Failure: queue.CheckInterrupted}
	}
	return &queuepb.Done{Failure: queue.CheckFailed, FailureValues: []string{truncate(strings.ToValidUTF8(err.Error(), "?"))}, Torn: r.torn}
}

// runCheck hands the printer to Options.Check.
func (w *worker) runCheck(ctx context.Context, d *Driver, op *Operation, r *Result) error {
	if d.options.Check == nil {
		return check.ErrUnsupported
	}
	if err := op.awaitTestLabel(ctx); err != nil {
		return err
	}
	w.disconnect()
	leads := func() error { return d.checkLeads(ctx, op) }
	run := func(p check.Printer) error {
		p.Drawing, p.Holds = *op.testPages, leads
		p.Torn, p.TornBytes = op.Work.Torn, op.Work.TornBytes
		p.Finished = func(result *queuepb.CheckResult) { r.checked = result }
		p.LeavesTorn = func(torn bool) { r.torn = &torn }
		dial := p.Dial
		p.URI, p.Dial = w.uri, func(limited context.Context) (io.ReadWriteCloser, error) {
			if err := leads(); err != nil {
				return nil, err
			}
			conn, err := dial(limited)
			if err != nil {
				return nil, err
			}
			return &checkConn{conn, leads, context.AfterFunc(ctx, func() { unsent.Reset(conn) })}, nil
		}
		return d.options.Check(ctx, op.Work.Job, p)
	}
	switch device := w.device.(type) {
	case *stream.Device:
		return run(check.Printer{Speaks: device.Languages(), Dial: device.Dial, Uptime: device.Uptime, QLStatus: device.QLStatus})
	case *ipp.Printer:
		return run(check.Printer{IPP: device})
	case *head.Device:
		return device.Check(ctx, op.Token, op.epoch, run)
	}
	return check.ErrUnsupported
}

// A checkConn sends nothing once its check or the term has ended (R6, R15).
type checkConn struct {
	io.ReadWriteCloser
	leads   func() error
	unwatch func() bool
}

func (c *checkConn) Write(b []byte) (int, error) {
	if err := c.leads(); err != nil {
		return 0, err
	}
	return c.ReadWriteCloser.Write(b)
}

func (c *checkConn) Close() error {
	if c.unwatch(); c.leads() != nil {
		unsent.Reset(c.ReadWriteCloser)
		return nil
	}
	return c.ReadWriteCloser.Close()
}
