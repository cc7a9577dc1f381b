package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"reflect"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
)

// The core tells its driver to discard through fields that are not part of the Go API.

func toDiscard(todo printer.Todo) uint64 { return reflect.ValueOf(todo).FieldByName("discard").Uint() }

func opensToDiscard(op *printer.Operation) bool {
	return reflect.ValueOf(op).Elem().FieldByName("discards").Bool()
}

// batchOf lowers the quantity of a unit as the driver does, and returns what the device reads in the result.
func (t *tray) batchOf(w *queue.Work, unit int, body []byte) *batch {
	l := t.w.committed.labelsOf(w.Job)
	if l == nil {
		return nil
	}
	if w.Omit > 0 && unit == w.Start+1 {
		_, rest, err := document.Omit(w.Format, w.Omit, 0, func() (int64, io.Reader, error) { return int64(len(body)), bytes.NewReader(body), nil })
		if err != nil {
			t.w.violated(piecesInvariant, "job %d unit %d: %v", w.Job, unit, err)
		}
		body = readAll(rest)
		t.w.counts.add("labels: attempt begins inside a unit, " + t.kind.String())
	}
	b, quantity := &batch{attemptKey: attemptKey{w.Job, w.Attempt}, format: l.formats[unit-1], tray: t, unit: unit}, 0
	_, command, _ := bytes.Cut(body, []byte("^PQ"))
	if _, err := fmt.Sscanf(string(command), "%d", &quantity); err != nil {
		t.w.violated(piecesInvariant, "job %d unit %d has no quantity: %q", w.Job, unit, body)
	}
	b.from = b.to - quantity
	return b
}

// quantities returns printer.Result.Quantity.
func (p *plainPrinter) quantities(w *queue.Work) func(unit int) int {
	l := p.w.committed.labelsOf(w.Job)
	if l == nil {
		return p.quantity
	}
	return func(unit int) int { return l.in(unit) - max(l.in(unit-1), l.in(w.Start)+w.Omit) }
}

// partReported handles that a device has reported labels inside a unit.
func (s *simDriver) partReported(h *deviceHandler, x *execution, sent device.Sent) {
	if h.current == x && sent.Out >= x.out {
		h.core.Progress(x.op.ID, sent)
		s.step(h)
	}
}

// discard keeps telling the device of an operation to drop its labels, until the operation ends.
func (s *simDriver) discard(h *deviceHandler, x *execution) {
	s.m.after(s.w.between(time.Millisecond, 80*time.Millisecond), func() {
		switch l := h.link; {
		case x.done:
			return
		case h.tray.head != nil && !opensToDiscard(x.op): // it gives way to a request that tells the head
			x.aborted = true
			s.finish(h, x, printer.Result{ID: x.op.ID, Err: context.Canceled})
		case l != nil && l.p.confirms() && !l.closedByMember && x.acknowledged == x.sent && x.ctx.Err() == nil:
			l.send(func() { l.takeDiscard(x) })
		}
		s.discard(h, x)
	})
}

// takeDiscard handles the arrival of that command at a printer.
func (l *link) takeDiscard(x *execution) {
	if l.p.serving != l {
		return
	}
	if x.op.MaySlide || x.op.Follows {
		l.discardRun(x)
		return
	}
	if x.op.Kind == printer.OpenDevice && !x.done {
		l.p.discardSingles(false)
	}
	switch sent, ok := l.p.discard(); {
	case !ok:
	case x.op.Kind == printer.SendWindow:
		l.sendBack(func() { l.driver.finish(l.handler, x, printer.Result{ID: x.op.ID, Sent: sent}) })
	default:
		l.p.w.counts.add("labels: discarded under a later claim")
	}
}
