package member

import (
	"os"
	"runtime"
	"sync"
)

// spareProcessors is how many goroutines may wait for the disk without keeping others from running. A thread in a sync
// keeps its place among Go's GOMAXPROCS until the runtime takes it back, up to a millisecond later. On two cores, two
// syncs at a time held up everything else: with spare places, a hundred trays print 1.6 times as many pages.
const spareProcessors = 2

// cores returns how many cores the process may use: GOMAXPROCS as Go has derived it from the machine, the affinity mask and the
// cgroup's quota, before addProcessors raised it.
var cores = sync.OnceValue(func() int { return runtime.GOMAXPROCS(0) })

// addProcessors raises GOMAXPROCS above the number of cores. GOMAXPROCS in the environment takes precedence.
func addProcessors() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(cores() + spareProcessors)
	}
}
