package printer

import (
	"context"
	"errors"
	"time"

	"printq/printer/device"
	"printq/printer/head"
	"printq/queue"
)

// One unit may keep a label printer busy for an hour. So after a cancel, hold or move, whichever operation has the device tells
// the printer to discard its labels. A change of leader alone never does.

// unwanted reports whether somebody has called off what the printer may still have.
func (c *Core) unwanted() bool {
	w := c.drive.Work
	return c.forced || w != nil && w.Stopping && !w.Withdrawn
}

// atPrinter reports whether the printer may have units that are not out.
func (c *Core) atPrinter() bool {
	w := c.drive.Work
	return c.forced || w != nil && (c.drive.Class == queue.Fenced || w.Intended > w.Printed)
}

// noteForced looks at a change of the device's state for an attempt that ends by force before the device is open.
func (c *Core) noteForced(next queue.Drive) {
	open := c.session.token == c.drive.Token && c.session.token != queue.Token{} && !c.session.broken
	if w := c.drive.Work; w != nil && !open && c.atPrinter() && c.calledOff(w, next) {
		c.forced, c.retry.until = true, time.Time{}
	}
}

// checkUnwanted passes the news on to the operation under way.
func (p *planner) checkUnwanted() {
	if p.op == nil || p.op.discards || !p.leads || !p.unwanted() {
		return
	}
	if p.op.Kind == SendWindow && p.op.stopped || p.op.Kind == PrintUnit || p.op.inherits {
		op := *p.op // the goroutine that runs the operation reads the old one
		op.discards = true
		p.op, p.todo.discard = &op, op.ID
	}
}

// untilUnwanted returns the context of a request that may wait for labels at a print head. It ends when they are called off,
// so that the next request can tell the head.
func (w *worker) untilUnwanted(ctx context.Context, op *Operation) (context.Context, func()) {
	if _, ok := w.device.(*head.Device); !ok || op.discards {
		return ctx, func() {}
	}
	return device.UntilStopped(ctx, op.discard, headGrace)
}

// headGrace lets a request that is about to succeed keep its connection.
const headGrace = 100 * time.Millisecond

// gaveWay reports whether an operation has ended because of untilUnwanted.
func (op *Operation) gaveWay(err error) bool {
	return op.discards && op.Kind != SendWindow && errors.Is(err, context.Canceled)
}
