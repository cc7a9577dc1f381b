package member

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// minMemoryLimit is the soft memory limit, in bytes, of a member with few jobs. Such a member holds a few tens of
// megabytes, while documents pass through it as garbage at hundreds of megabytes a second: without a limit the process
// grows to several times what it holds.
const minMemoryLimit = 320 << 20

// limitMemory adapts the soft memory limit after each garbage collection, until ctx ends. The limit stays well above the
// live heap: close to it the collector would run all the time, and a submit to a queue of a million jobs cost twice as
// much. GOMEMLIMIT in the environment takes precedence. Either limit is lowered to the ceiling, in bytes.
func limitMemory(ctx context.Context, ceiling int64) {
	if os.Getenv("GOMEMLIMIT") != "" {
		debug.SetMemoryLimit(ceiling) // it is not above GOMEMLIMIT
		return
	}
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	limit := int64(0)
	for {
		metrics.Read(sample)
		live := int64(sample[0].Value.Uint64())
		// Setting the limit stops the world, so small changes are not worth it.
		if want := max(minMemoryLimit, 2*live+live/4); want > limit+limit/8 || want < limit-limit/8 {
			limit = want
			debug.SetMemoryLimit(min(limit, ceiling))
		}
		select {
		case <-ctx.Done():
			return
		case <-nextCollection():
		}
	}
}

// nextCollection returns a channel that the next garbage collection closes, when it finds an unreachable object.
func nextCollection() <-chan struct{} {
	done := make(chan struct{})
	runtime.AddCleanup(&struct{ self *int }{}, func(done chan struct{}) { close(done) }, done)
	return done
}
