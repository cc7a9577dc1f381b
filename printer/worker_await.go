package printer

import (
	"cmp"
	"context"
	"time"

	"printq/internal/wait"
	"printq/printer/check"
	"printq/printer/language"
	"printq/printer/ticket"
)

// In this file, an operation waits until the log has recorded a fact. The Core proposes those facts in findings.go and cleared.go.

// awaitFinding waits for the log, if necessary, before a rendered unit of the given size is sent. It implements prepare.Host.Rendered.
func (op *Operation) awaitFinding(ctx context.Context, warnings []ticket.Warning, size int64) error {
	f := &finding{warnings: warnings}
	streamed := op.Kind == SendWindow || op.Kind == PrintUnit
	if streamed && recordsLabelSize(op.Drawing.Format) && size > op.Work.LabelBytes {
		f.labelBytes = size
	}
	if len(f.warnings) == 0 && f.labelBytes == 0 {
		return nil
	}
	return op.awaitLog(ctx, f)
}

// awaitTestLabel is like awaitFinding for the labels that a printer check renders.
func (op *Operation) awaitTestLabel(ctx context.Context) error {
	if !recordsLabelSize(op.testPages.Format) {
		return nil
	}
	return op.awaitLog(ctx, &finding{labelBytes: check.SheetSize(*op.testPages)})
}

// recordsLabelSize reports whether the log needs the size of labels that are rendered in this format.
func recordsLabelSize(format string) bool {
	return language.Of(format).Clear != ""
}

func (op *Operation) awaitLog(ctx context.Context, f *finding) error {
	f.release = make(chan struct{})
	op.finds(f)
	if err := wait.For(ctx, f.release); err != nil {
		return err
	}
	return cmp.Or(ctx.Err(), f.err)
}

// clearedTimeout limits the wait in awaitCleared, because the printer may meanwhile print the labels after the gap out of order.
const clearedTimeout = time.Second

// awaitCleared implements device.ReportCleared. It runs in the goroutine of the operation with that ID.
func (d *Driver) awaitCleared(ctx context.Context, w *worker, id uint64) {
	recorded := make(chan struct{})
	d.post(func(l *loop) {
		if op := w.core.op; op != nil && op.ID == id {
			w.core.editOperation().cleared = recorded
			l.step(w)
		}
	})
	ctx, cancel := context.WithTimeout(ctx, clearedTimeout)
	defer cancel()
	_ = wait.For(ctx, recorded) // after a timeout, the operation's result still reports the loss
}
