package node

import (
	"sync"

	"printq/internal/wait"
	"printq/node/consensus"
)

// An event is something for the loop to do with the core. An error ends the member.
type event func(*consensus.Core) error

// An inbox holds the events that wait for the loop. Frames from other members are bounded by their bytes, requests by
// the core, and the rest by the number of goroutines that wait for an answer.
type inbox struct {
	mu     sync.Mutex
	room   sync.Cond // signaled when the loop takes the events, and at close
	events []event
	bytes  int
	closed bool
	wake   chan struct{} // holds one token while there may be something to do
}

// maxInboxBytes bounds the frames that wait for the loop.
const maxInboxBytes = 32 << 20

func newInbox() *inbox {
	b := &inbox{wake: make(chan struct{}, 1)}
	b.room.L = &b.mu
	return b
}

// put adds an event that holds so many bytes of a frame. It reports false if the loop has ended.
func (b *inbox) put(bytes int, e event) bool {
	b.mu.Lock()
	for b.bytes > 0 && b.bytes+bytes > maxInboxBytes && !b.closed {
		b.room.Wait()
	}
	if b.closed {
		b.mu.Unlock()
		return false
	}
	b.events = append(b.events, e)
	b.bytes += bytes
	b.mu.Unlock()
	b.poke()
	return true
}

// poke wakes the loop.
func (b *inbox) poke() {
	wait.Signal(b.wake)
}

// take returns all events that wait.
func (b *inbox) take() []event {
	b.mu.Lock()
	defer b.mu.Unlock()
	events := b.events
	b.events, b.bytes = nil, 0
	b.room.Broadcast()
	return events
}

// close refuses further events.
func (b *inbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	b.room.Broadcast()
}
