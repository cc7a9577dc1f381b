package harness

import (
	"context"
	"testing"
	"time"

	"printq/integration/testsize"
)

// slack is how much slower than a quiet machine a machine may be.
const slack = 6

// Within returns a context for everything that a test waits for. It lasts for slack times as long as d, which must be
// generous on a quiet machine, and ten times longer with PRINTQ_LONG=1. It always ends before go test's own timeout,
// so that the test can say what it was waiting for.
func Within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	d *= slack
	if testsize.Long() {
		d *= 10
	}
	end := time.Now().Add(d)
	if last, ok := t.Deadline(); ok {
		const toReport = 20 * time.Second
		if last = last.Add(-toReport); last.Before(end) {
			end = last
		}
	}
	ctx, cancel := context.WithDeadline(t.Context(), end)
	t.Cleanup(cancel)
	return ctx
}

// Until polls for a condition that no call can wait for. The longer it has waited, the less often it polls, because each poll takes
// processor time from the processes that it waits for.
func Until(ctx context.Context, t *testing.T, what string, is func() bool) {
	t.Helper()
	const shortest, longest = 5 * time.Millisecond, 100 * time.Millisecond
	for began := time.Now(); !is(); {
		select {
		case <-time.After(min(max(time.Since(began)/8, shortest), longest)):
		case <-ctx.Done():
			t.Fatalf("waited until %s: %v", what, context.Cause(ctx))
		}
	}
}

// Since returns the time since t, rounded for a test's output.
func Since(t time.Time) time.Duration { return time.Since(t).Round(time.Millisecond) }

// Sleep waits for d, or until ctx ends.
func Sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
