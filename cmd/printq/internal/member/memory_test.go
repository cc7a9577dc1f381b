package member

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"
)

// TestLimitMemory checks that the soft limit follows the live heap, up to the ceiling and down.
func TestLimitMemory(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	before := debug.SetMemoryLimit(-1)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); limitMemory(ctx, 1<<30) }()
	t.Cleanup(func() { cancel(); <-ended; debug.SetMemoryLimit(before) })

	queue := make([]byte, 400<<20) // never touched, so it takes no memory
	collectUntil(t, func(limit int64) bool { return limit >= 900<<20 && limit < 1<<30 })
	more := make([]byte, 200<<20)
	collectUntil(t, func(limit int64) bool { return limit == 1<<30 })
	runtime.KeepAlive(more)
	runtime.KeepAlive(queue)
	collectUntil(t, func(limit int64) bool { return limit == minMemoryLimit })
}

// collectUntil runs garbage collections until the limit is as wanted.
func collectUntil(t *testing.T, wanted func(limit int64) bool) {
	t.Helper()
	for range 1000 {
		if wanted(debug.SetMemoryLimit(-1)) {
			return
		}
		runtime.GC()
	}
	t.Fatalf("the limit is %d MiB after a thousand collections", debug.SetMemoryLimit(-1)>>20)
}
