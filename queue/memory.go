package queue

import (
	"unsafe"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// This file estimates how much memory jobs use (R33). TestMemoryEstimate compares the estimates with the heap. No decision of Apply
// depends on them, so they may change without a new cluster version.

// The size in bytes of each kind of object and its index entries, not counting strings.
const (
	liveJobMemory  = int(unsafe.Sizeof(job{})) + 480
	endedJobMemory = 304
	keyMemory      = 128
	unseenMemory   = 384
	elementMemory  = 112 // one element of a list in a job, such as an option
	attemptMemory  = 384
	idListMemory   = 96 // one list of an endedIndex, without its ids
)

// Memory estimates the bytes of memory that all jobs and idempotency keys take.
func (s *State) Memory() int64 {
	lists := len(s.ended.ids.byKey) + len(s.ended.ids.byName)
	ended := len(s.ended.byID)*endedJobMemory + lists*idListMemory
	return s.memory + int64(ended) + int64(len(s.unseen.byJob))*unseenMemory
}

// MemoryFootprint is like Footprint, but measures memory. KeptJobs counts all ended jobs that still have a record, and KeptBytes
// includes the idempotency keys that have outlived their jobs.
func (s *State) MemoryFootprint(printer string) (f Footprint) {
	if p := s.printers[printer]; p != nil {
		f.Jobs, f.Bytes = int64(p.live()), p.memory
	} else {
		f.Removed = true
	}
	if i, found := s.ended.find(printer); found {
		p := s.ended.byPrinter[i]
		f.KeptJobs, f.KeptBytes = p.count, p.count*endedJobMemory+p.keyMemory
	}
	return f
}

// MemoryFootprints returns the MemoryFootprint of each printer, by name.
func (s *State) MemoryFootprints() map[string]Footprint { return s.footprints(s.MemoryFootprint) }

// countMemory updates the estimates after a job has changed.
func (s *State) countMemory(j *job) {
	var now int32
	if j.State != 0 && !j.state().Ended() {
		now = int32(memoryOfLive(&j.Job))
	}
	if grown := int64(now - j.memory); grown != 0 {
		j.memory = now
		j.printer.memory += grown
		s.memory += grown
	}
}

func memoryOfLive(j *Job) int {
	text := len(j.Printer) + len(j.Name) + len(j.User) + len(j.Format) + len(j.Key) + len(j.OfKey) + len(j.Owner) + len(j.OwnerName) + len(j.PageRanges)
	elements := len(j.Document) + len(j.Quantities) + len(j.Warnings) + len(j.Receipts)
	for _, options := range [...][]*queuepb.Option{j.Options, j.Moot, j.Asked.GetOptions()} {
		elements += len(options)
		for _, o := range options {
			text += len(o.GetName()) + len(o.GetValue())
		}
	}
	for _, w := range j.Warnings {
		text += proto.Size(w)
	}
	for _, r := range j.Receipts {
		text += proto.Size(r)
	}
	return liveJobMemory + allocated(text) + elements*elementMemory + len(j.Attempts)*attemptMemory + memoryOfKey(j)
}

func memoryOfKey(j *Job) int {
	if j.Key == "" {
		return 0
	}
	return keyMemory + allocated(len(j.GetKeyOwner())+len(j.Key))
}

// allocated adds what the allocator may waste by rounding up.
func allocated(bytes int) int { return bytes + bytes/8 }
