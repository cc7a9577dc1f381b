package printer

import (
	"context"
	"io"

	"printq/printer/agent"
	"printq/printer/check"
	"printq/printer/device"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/queue/queuepb"
)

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
			return &checkConn{conn, leads, context.AfterFunc(ctx, func() { device.ResetConn(conn) })}, nil
		}
		return d.options.Check(ctx, op.Work.Job, p)
	}
	switch device := w.device.(type) {
	case *stream.Device:
		supplant := func(conn io.Closer) func() { return reach.Supplant(conn.(*checkConn).ReadWriteCloser) }
		return run(check.Printer{Speaks: device.Languages(), Dial: device.Dial, Supplant: supplant, Uptime: device.Uptime, QLStatus: device.QLStatus})
	case *ipp.Printer:
		return run(check.Printer{IPP: device})
	case *agent.Device:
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
	c.unwatch()
	if c.leads() != nil {
		device.ResetConn(c.ReadWriteCloser)
		return nil
	}
	return c.ReadWriteCloser.Close()
}
