package device

import (
	"context"
	"io"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/queue"
)

// This file tells the driver's watchdog that an operation moves inside a unit: bytes of the document flow, a page is
// rendered, or the printer counts one. Questions to a printer, and its answers, are no motion, except in a wait of fixed length.

// PageTime is how long a printer that says that it prints, but counts nothing, is believed for each page.
const PageTime = 15 * time.Second

// Underway wraps an error that only means that the printer is still working. The caller tries again, and raises no alarm.
type Underway struct{ Err error }

func (u Underway) Error() string { return u.Err.Error() }

func (u Underway) Unwrap() error { return u.Err }

// IsDelay reports whether a device's reason describes a harmless delay. The driver clears it when the operation ends.
func IsDelay(reason string) bool {
	return reason == queue.Resetting || reason == queue.Delivering || reason == queue.LabelWaiting
}

type motionKey struct{}

// CountMotion returns a context whose motions are added to n.
func CountMotion(ctx context.Context, n *atomic.Int64) context.Context {
	return context.WithValue(ctx, motionKey{}, n)
}

// NoteMotion records a motion. Any goroutine may call it.
func NoteMotion(ctx context.Context) {
	if n, ok := ctx.Value(motionKey{}).(*atomic.Int64); ok {
		n.Add(1)
	}
}

type preparationKey struct{}

// CountPreparation returns a context whose calls of NotePreparation are added to n, and not to its other motions.
func CountPreparation(ctx context.Context, n *atomic.Int64) context.Context {
	return context.WithValue(ctx, preparationKey{}, n)
}

// NotePreparation is like NoteMotion, but does not imply that the printer has received a part of the unit.
func NotePreparation(ctx context.Context) {
	if n, ok := ctx.Value(preparationKey{}).(*atomic.Int64); ok {
		n.Add(1)
	} else {
		NoteMotion(ctx)
	}
}

// SleepInMotion waits for a fixed time, and notes a motion every second so that the wait raises no alarm.
func SleepInMotion(ctx context.Context, d time.Duration) (err error) {
	for ; d > 0 && err == nil; d -= time.Second {
		NoteMotion(ctx)
		err = wait.Sleep(ctx, min(d, time.Second))
	}
	return err
}

// MotionReader returns a reader that notes a motion whenever r has given bytes.
func MotionReader(ctx context.Context, r io.Reader) io.Reader { return io.TeeReader(r, noter{ctx}) }

type noter struct{ ctx context.Context }

func (n noter) Write(p []byte) (int, error) {
	NoteMotion(n.ctx)
	return len(p), nil
}
