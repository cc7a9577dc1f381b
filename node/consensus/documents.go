package consensus

import (
	"printq/log"
	"printq/queue"
)

func (c *Core) retain(x queue.Extent) {
	c.log.RetainPart(x.Index, log.Part{Offset: x.Offset, Length: x.Length})
}

func (c *Core) release(x queue.Extent) {
	c.space.released += int64(x.Length)
	c.log.ReleasePart(x.Index, log.Part{Offset: x.Offset, Length: x.Length})
}

// released lists the documents that a durable batch has released, together with that batch's applied index.
type released struct {
	applied   uint64
	documents []queue.Extent
}

// Pin keeps the log's base and every document in place while a snapshot is being streamed. Each call needs a matching Unpin. Compact
// overrides a pin.
func (c *Core) Pin() { c.batch.pins++ }

// Unpin ends one Pin.
func (c *Core) Unpin() {
	c.batch.pins--
	c.releaseDocuments()
}

func (c *Core) releaseDocuments() {
	b := &c.batch
	for len(b.released) > 0 && (b.pins == 0 || b.released[0].applied <= b.floor) {
		for _, x := range b.released[0].documents {
			c.release(x)
		}
		b.released[0], b.released = released{}, b.released[1:]
	}
}

// Compact drops the applied entries up to index, and the documents that were released by then, even if a slow member or a snapshot
// still needs them. The log's base moves only when a batch has been written, so call Compact again until it reports done.
func (c *Core) Compact(index uint64) (done bool) {
	b := &c.batch
	b.floor = max(b.floor, min(index, c.applied.Index))
	c.releaseDocuments()
	if b.durable.Base.Index >= b.floor {
		return true
	}
	if b.writing == nil || b.writing.Base.Index < b.floor {
		b.touch(c.ticks)
	}
	return false
}
