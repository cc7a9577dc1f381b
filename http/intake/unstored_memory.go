package intake

import "printq/queue"

// The memory of a raw or LPD job that is being received.
const (
	// SmallJob is how many bytes of a document fit into the buffers that every connection has.
	SmallJob = 3 << 10
	// JobBytes is reserved for a larger job: one chunk is read while another is committed.
	JobBytes = 2 * queue.MaxInline
	// GuaranteedJobs is how many larger jobs a port receives at once however low memory is.
	GuaranteedJobs = 8
)
