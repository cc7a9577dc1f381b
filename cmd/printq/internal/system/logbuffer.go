package system

import (
	"bytes"
	"io"
	"sync"
	"time"
)

// This file keeps a slow or stalled reader of log messages from delaying a server.
//
// Messages are written whole and in order. When the buffer is full, the oldest are dropped and counted, so that the message
// that explains an exit is kept.

const (
	maxBytes     = 1 << 20 // of messages that wait
	flushTimeout = 2 * time.Second
)

// A LogBuffer is an io.Writer that never blocks. Each Write is one message.
type LogBuffer struct {
	out    io.Writer
	notice func(dropped uint64) []byte
	done   chan struct{} // closed when run has returned

	mu       sync.Mutex // guards the fields below
	changed  sync.Cond
	messages [][]byte
	size     int // of messages, in bytes
	dropped  uint64
	closed   bool
}

// NewLogBuffer returns a LogBuffer that writes to out until it is closed. The function notice returns the message that stands in for dropped ones.
func NewLogBuffer(out io.Writer, notice func(dropped uint64) []byte) *LogBuffer {
	b := &LogBuffer{out: out, notice: notice, done: make(chan struct{})}
	b.changed.L = &b.mu
	go b.run()
	return b
}

// Write queues a message. It never fails.
func (b *LogBuffer) Write(message []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.messages) > 0 && b.size+len(message) > maxBytes {
		b.pop()
		b.dropped++
	}
	b.messages = append(b.messages, bytes.Clone(message))
	b.size += len(message)
	b.changed.Signal()
	return len(message), nil
}

// Dropped returns how many messages were lost to a full buffer or a failed write.
func (b *LogBuffer) Dropped() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.dropped
}

// Close waits up to two seconds for the queued messages to be written. A blocked write cannot be interrupted, so its goroutine may remain.
func (b *LogBuffer) Close() {
	b.mu.Lock()
	b.closed = true
	b.changed.Signal()
	b.mu.Unlock()
	select {
	case <-b.done:
	case <-time.After(flushTimeout):
	}
}

func (b *LogBuffer) run() {
	defer close(b.done)
	var reported uint64
	for {
		message, dropped, ok := b.next()
		if !ok {
			return
		}
		if dropped > reported {
			message = append(b.notice(dropped-reported), message...)
		}
		if _, err := b.out.Write(message); err == nil {
			reported = dropped
			continue
		}
		b.mu.Lock()
		b.dropped++
		b.mu.Unlock()
	}
}

// next waits for a message, and returns it with the number of all drops before it. It reports false once the buffer is closed and empty.
func (b *LogBuffer) next() (message []byte, dropped uint64, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.messages) == 0 {
		if b.closed {
			return nil, 0, false
		}
		b.changed.Wait()
	}
	return b.pop(), b.dropped, true
}

// pop removes the oldest message. The caller holds mu.
func (b *LogBuffer) pop() []byte {
	message := b.messages[0]
	b.messages[0], b.messages = nil, b.messages[1:]
	b.size -= len(message)
	return message
}
