package device

import (
	"context"
	"time"

	"printq/queue"
)

// This file lets a device record what it has seen at a printer before its operation returns, so that the next leader or
// agent knows it, too. A leader records it in the log, and an agent on its disk.

// WitnessTime is how long Open watches a stopped printer that has inherited labels. After such a wait, the driver opens it again at once.
const WitnessTime = 2 * time.Second

// AllowsCancel reports whether the Cancel key works at a label printer that has stopped for this reason.
func AllowsCancel(reason string) bool { return reason == "paused" || queue.SpoilsLabel(reason) }

// A Witness receives the reports of a device. Each function may be nil.
type Witness struct {
	Stopped    func(reason, detail string)
	Cleared    func()
	ExitResets func(bool)
	LateReset  func(job uint64)
}

type witnessKey struct{}

// WithWitness returns a context in which this package calls the functions of r.
func WithWitness(ctx context.Context, r Witness) context.Context {
	return context.WithValue(ctx, witnessKey{}, r)
}

// ReportStop reports why a printer has stopped, while Open continues to watch it.
func ReportStop(ctx context.Context, reason, detail string) {
	if r, ok := ctx.Value(witnessKey{}).(Witness); ok && r.Stopped != nil {
		r.Stopped(reason, detail)
	}
}

// ReportCleared reports that labels have left the printer's buffer without being seen to print. It waits briefly until that is durable.
func ReportCleared(ctx context.Context) {
	if r, ok := ctx.Value(witnessKey{}).(Witness); ok && r.Cleared != nil {
		r.Cleared()
	}
}

// ReportExitResets reports whether the connection will be reset if this process dies, so that the printer may drop earlier units.
func ReportExitResets(ctx context.Context, resets bool) {
	if r, ok := ctx.Value(witnessKey{}).(Witness); ok && r.ExitResets != nil {
		r.ExitResets(resets)
	}
}

// ReportLateReset reports that a printer without status has reset a job's connection after printq closed it.
// It may be called after ctx has ended. The result is false if ctx has no recorder for it.
func ReportLateReset(ctx context.Context, job uint64) bool {
	r, _ := ctx.Value(witnessKey{}).(Witness)
	if r.LateReset != nil {
		r.LateReset(job)
	}
	return r.LateReset != nil
}
