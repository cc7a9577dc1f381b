package wire

import (
	"context"
	"fmt"
	"time"
)

// PromptClose is how soon after its data a client closes the connection if it does not wait for a response.
const PromptClose = 500 * time.Millisecond

// closeLag is how soon a close that was queued behind data follows that data.
const closeLag = 100 * time.Millisecond

// ErrPortClosed is the cause with which requests are canceled when their listener closes.
var ErrPortClosed = fmt.Errorf("the port has closed: %w", context.Canceled)

// A Departure tells whether a client has left before the result of its job, and why.
type Departure int

const (
	Connected   Departure = iota
	NeverWaited           // it assumes success, and will not send the job again
	GaveUp                // it knows of a failure, and may send the job again
	Unclear               // either of the two
)

// Unaware reports whether the client may assume success. Its job must then be committed, or raise an alarm.
func (d Departure) Unaware() bool { return d == NeverWaited || d == Unclear }

// MayRetry reports whether the client has left and may send the job again.
func (d Departure) MayRetry() bool { return d == GaveUp || d == Unclear }

// A Hangup is what is known about the end of a connection. The zero value means that it is open.
type Hangup struct {
	Closed, Reset bool          // the client has closed its side in good order, or the connection is broken
	InTransit     bool          // the client's host has not acknowledged everything that was written
	Full          bool          // the client's host takes no more data until the client reads
	Age           time.Duration // of the last data
	Waited        time.Duration // from the last data to the end; 0: unknown
	Backlog       bool          // the last data came after a long pause, and the close may have waited behind it
}

// Departure decides whether the client has waited for its result.
func (h Hangup) Departure() Departure {
	switch {
	case !h.Closed && !h.Reset:
		return Connected
	case h.Waited > PromptClose:
		return GaveUp
	case h.Reset, h.Backlog:
		return Unclear
	}
	return NeverWaited
}
