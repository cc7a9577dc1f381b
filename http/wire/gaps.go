package wire

import (
	"context"
	"net"
	"sync"
	"time"

	"printq/internal/wait"
)

// Gaps detects long pauses between the bytes of a request. During a pause, the client may time out and close the connection
// while some of its data is still unsent. The close then arrives directly after that data, as if the client had closed without
// waiting for a response (see PromptClose). The server cannot tell which side caused a pause, because the server's own process
// may have been suspended during a read.
type Gaps struct {
	mu       sync.Mutex // guards the fields below
	lastRead time.Time
	resumed  time.Time // the end of the first long pause
}

// Begin forgets earlier pauses, and measures the next pause from t.
func (g *Gaps) Begin(t time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lastRead, g.resumed = t, time.Time{}
}

// Note records a read. The caller must call Note after each read.
func (g *Gaps) Note() {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	if g.resumed.IsZero() && now.Sub(g.lastRead) > PromptClose {
		g.resumed = now
	}
	g.lastRead = now
}

// Idle returns the time since the last read.
func (g *Gaps) Idle() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	return time.Since(g.lastRead)
}

// Backlog reports whether data that arrived age ago came after a long pause, with a tolerance of closeLag.
func (g *Gaps) Backlog(age time.Duration) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.resumed.IsZero() && age < time.Since(g.resumed)+closeLag
}

// MayHideClose reports whether c has unread data, and the last read was more than PromptClose ago. The client's close may be
// queued behind that data.
func (g *Gaps) MayHideClose(c net.Conn) bool { return g.Idle() > PromptClose && hasUnread(c) }

// AwaitQueuedClose gives a close that was queued behind the data time to arrive. If there was a long pause, it sleeps until
// closeLag after the last read, or until ctx ends.
func (g *Gaps) AwaitQueuedClose(ctx context.Context) {
	if g.Backlog(0) {
		_ = wait.Sleep(ctx, closeLag-g.Idle())
	}
}
