// Package motion tells the driver's watchdog that an operation moves inside a unit: bytes of the document flow, a page is
// rendered, or the printer counts one. Questions to a printer, and its answers, are no motion, except in a wait of fixed length.
package motion

import (
	"context"
	"io"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/queue"
)

// PageTime is how long a printer that says that it prints, but counts nothing, is believed for each page.
const PageTime = 15 * time.Second

// Underway wraps the error of a print agent whose unit is not out yet, but moves.
type Underway struct{ Err error }

func (u Underway) Error() string { return u.Err.Error() }

func (u Underway) Unwrap() error { return u.Err }

// IsDelay reports whether a device's reason describes a harmless delay. The driver clears it when the operation ends.
func IsDelay(reason string) bool {
	return reason == queue.Resetting || reason == queue.Delivering || reason == queue.LabelWaiting
}

type key struct{}

// Count returns a context whose motions are added to n.
func Count(ctx context.Context, n *atomic.Int64) context.Context {
	return context.WithValue(ctx, key{}, n)
}

// Note records a motion. Any goroutine may call it.
func Note(ctx context.Context) {
	if n, ok := ctx.Value(key{}).(*atomic.Int64); ok {
		n.Add(1)
	}
}

type preparationKey struct{}

// CountPreparation returns a context whose calls of Prepare are added to n, and not to its other motions.
func CountPreparation(ctx context.Context, n *atomic.Int64) context.Context {
	return context.WithValue(ctx, preparationKey{}, n)
}

// Prepare is like Note, but does not imply that the printer has received a part of the unit.
func Prepare(ctx context.Context) {
	if n, ok := ctx.Value(preparationKey{}).(*atomic.Int64); ok {
		n.Add(1)
	} else {
		Note(ctx)
	}
}

// Sleep waits for a fixed time, and notes a motion every second so that the wait raises no alarm.
func Sleep(ctx context.Context, d time.Duration) (err error) {
	for ; d > 0 && err == nil; d -= time.Second {
		Note(ctx)
		err = wait.Sleep(ctx, min(d, time.Second))
	}
	return err
}

// Reader returns a reader that notes a motion whenever r has given bytes.
func Reader(ctx context.Context, r io.Reader) io.Reader { return io.TeeReader(r, noter{ctx}) }

type noter struct{ ctx context.Context }

func (n noter) Write(p []byte) (int, error) {
	Note(n.ctx)
	return len(p), nil
}
