package wire

import (
	"context"
	"net"
	"sync"
	"time"

	"printq/internal/wait"
)

// Gaps notices long pauses between the bytes of a request. During one, the client may time out with data still unsent. Its close then
// arrives right behind that data, and looks prompt. The server cannot tell who has caused a pause: it may be stopped inside a read.
type Gaps struct {
	mu       sync.Mutex // guards the fields below
	lastRead time.Time
	resumed  time.Time // the end of the first long pause
}

// Begin forgets earlier pauses, and measures from t.
func (g *Gaps) Begin(t time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lastRead, g.resumed = t, time.Time{}
}

// Note is called after each read.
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

// Backlog reports whether data of this age has arrived after a long pause.
func (g *Gaps) Backlog(age time.Duration) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.resumed.IsZero() && age < time.Since(g.resumed)+CloseLag
}

// MayHideClose reports whether the server has left data in c unread for a long time. The client's close may be queued behind that data.
func (g *Gaps) MayHideClose(c net.Conn) bool { return g.Idle() > PromptClose && hasUnread(c) }

// AwaitQueuedClose lets a close arrive that may have waited behind the data.
func (g *Gaps) AwaitQueuedClose(ctx context.Context) {
	if g.Backlog(0) {
		_ = wait.Sleep(ctx, CloseLag-g.Idle())
	}
}
