// Package memlimit finds out how much memory this process may use, and divides it (R33). The limits are read once. On systems other
// than Linux, only GOMEMLIMIT is known.
package memlimit

import (
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// None is the value of a limit that is not set.
const None = math.MaxInt64

// Limits are in bytes.
type Limits struct {
	// Shared applies to this process and its children together: the machine's memory, or the limit of a cgroup.
	Shared int64
	// Process is what the resource limits (ulimit -d and -v) leave for the Go runtime.
	Process int64
	// Soft is GOMEMLIMIT. The process survives if it uses more.
	Soft int64
}

// Get returns the limits of this process. Call it before changing the runtime's memory limit.
func Get() Limits { return once() }

var once = sync.OnceValue(func() Limits {
	root := os.DirFS("/")
	return Limits{Shared: shared(root), Process: process(root, metric("/memory/classes/total:bytes")), Soft: debug.SetMemoryLimit(-1)}
})

// own leaves a quarter of the shared memory to renderers and the system.
func (l Limits) own() int64 { return min(l.Shared/4*3, l.Process) }

// Collector returns the size below which the garbage collector should keep the process. The margin is for fragmentation, and for
// what is allocated during a collection. Resource limits need a wider margin, because they also count pages that were freed.
func (l Limits) Collector() int64 { return min(l.own()/5*4, l.Process/3*2, l.Soft) }

// Buffer returns the current bound for a buffer of incoming documents, in bytes. It shrinks from most to least as the heap fills.
func (l Limits) Buffer(least, most int64) int64 {
	return max(least, min(l.Collector()/2-metric("/gc/heap/live:bytes"), most))
}

// Jobs returns how much memory jobs may take; 0: there is no limit. They get a third of what buffers and caches leave, because a
// snapshot or backup loads a second copy of them, and the garbage collector needs room, too.
func (l Limits) Jobs() int64 {
	const buffers = 96 << 20
	if l == (Limits{None, None, None}) {
		return 0
	}
	usable := min(l.own(), l.Soft)
	return max((usable-buffers)/3, usable/8, 4<<20)
}

// Small reports whether the normal buffers for replication could exhaust the memory that jobs leave.
func (l Limits) Small() bool { return min(l.own(), l.Soft) <= 1<<30 }

// ErrExceeded is wrapped by the error of [Limits.Check].
var ErrExceeded = errors.New("not enough memory for the stored jobs")

// Check returns an error if the heap has grown so far that the process could not work with it. Call it while loading jobs.
func (l Limits) Check() error {
	hard := min(l.Shared, l.Process)
	fits := func() bool { return metric("/gc/heap/live:bytes") <= hard/3*2 }
	if fits() {
		return nil
	}
	runtime.GC() // the first figure is from the last collection, which may be old
	if fits() {
		return nil
	}
	return fmt.Errorf("%w: this process may use %d MiB; restart it with more memory, then cancel jobs with printq job cancel --all --printer NAME", ErrExceeded, hard>>20)
}

func metric(name string) int64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}
