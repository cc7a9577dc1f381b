package lpd

import (
	"context"
	"errors"
	"io"
	"time"

	"printq/http/internal/wire"
	"printq/internal/wait"
)

// Some clients close the connection without reading the last acknowledgement, so a refusal does not reach them.

var errMaybeRetried = errors.New("the same job was accepted while this member could not commit jobs")

// outlastPort returns a context that ends with ctx, unless the client has closed right after its data. Its job then gets the
// commit timeout, or the time until the server stops.
func (n *session) outlastPort(ctx context.Context) (context.Context, context.CancelFunc) {
	kept, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		defer cancel()
		if a := wire.ArrivalsOf(n.Conn.Conn); a.Closed && a.Waited <= wire.PromptClose {
			n.outlasted.Store(true)
			defer context.AfterFunc(n.serving, cancel)()
			_ = wait.Sleep(kept, n.options.CommitTimeout)
		}
	})
	return kept, func() { stop(); cancel() }
}

// stillReads reports whether a client has closed only its sending side. Its host then acknowledges what was just written, instead of
// resetting the connection.
func (n *session) stillReads(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for !wire.Acknowledged(n.Conn.Conn) {
		if !wire.ArrivalsOf(n.Conn.Conn).Closed || wait.Sleep(ctx, 5*time.Millisecond) != nil {
			return false
		}
	}
	return true
}

// maxBuffered limits how much refuseData reads to find the end of the connection. It exceeds the size of the socket buffers.
const maxBuffered = 16 << 20

// refuseData refuses a job after its data was asked for, and tracks it if the client has closed the connection.
func (n *session) refuseData(cause error) error {
	if n.options.Tracker != nil {
		n.SetIdle(wire.PromptClose / 2)
		if _, err := n.r.Discard(maxBuffered); err == io.EOF {
			n.options.Tracker.Track(n.Host(), n.printer+" over LPD")(cause)
		}
		n.SetIdle(n.options.IdleTimeout)
	}
	return refuse("%w", cause)
}
