package render

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// childEnvironment makes each garbage collection finish before the goroutine that caused it continues.
//
// A child must collect garbage within a page: wazero copies its stack for each line of a JPEG, which adds up to hundreds of megabytes.
// But PDFium cannot be interrupted. A concurrent collection would spin until PDFium returns, and would stop the goroutine that notices
// the parent's death.
const childEnvironment = "GODEBUG=gcstoptheworld=1"

const (
	// maxGarbage is how many bytes may be left for the next request. A collection takes 3 ms, and a label takes four requests: one
	// after each would double its time.
	maxGarbage = 8 << 20
	// maxUncollected keeps Go's periodic collection, which starts after two minutes without one, away from a running PDFium.
	maxUncollected = time.Minute
)

// A collector collects garbage between requests. Go would otherwise pace itself by the largest heap of the page before.
type collector struct {
	allocated uint64
	at        time.Time
}

func (c *collector) collectIfDue() {
	if now := allocated(); now-c.allocated > maxGarbage || time.Since(c.at) > maxUncollected {
		runtime.GC()
		c.allocated, c.at = now, time.Now()
	}
}

// collectGarbage makes the garbage collector run more often until the returned function is called.
func collectGarbage() (stop func()) {
	before := debug.SetGCPercent(25)
	return func() { debug.SetGCPercent(before) }
}

// allocated returns how many bytes have been allocated on the heap so far.
func allocated() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
