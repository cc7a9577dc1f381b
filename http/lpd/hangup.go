package lpd

import (
	"context"
	"errors"
	"io"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/internal/wait"
)

// Some clients close the connection without reading the last acknowledgement, so a refusal does not reach them.

var errMaybeRetried = errors.New("the same job was accepted while this member could not commit jobs")

func (n *session) departure() wire.Departure {
	h := wire.HangupOf(n.Conn.Conn)
	h.Backlog = n.gaps.Backlog(h.Age)
	return h.Departure()
}

// Read reads from the connection, and notes pauses.
func (n *session) Read(p []byte) (int, error) {
	defer n.gaps.Note()
	return n.Conn.Read(p)
}

// outlastPort returns a context that ends with ctx, unless the client may assume success. Its job then gets the
// commit timeout, or the time until the server stops.
func (n *session) outlastPort(ctx context.Context) (context.Context, context.CancelFunc) {
	kept, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		defer cancel()
		if n.departure().Unaware() {
			n.outlasted.Store(true)
			defer context.AfterFunc(n.serving, cancel)()
			_ = wait.Sleep(kept, n.options.CommitTimeout)
		}
	})
	return kept, func() { stop(); cancel() }
}

// maxBuffered limits how much refuseData reads to find the end of the connection. It exceeds the size of the socket buffers.
const maxBuffered = 16 << 20

// refuseData refuses a job whose data may have been sent, and tracks it if the client has left. mayPrint says that the job, or
// one of its files, may be committed nevertheless.
func (n *session) refuseData(cause error, mayPrint bool) error {
	if n.options.Tracker != nil {
		n.SetIdle(wire.PromptClose / 2)
		if unread, err := n.r.Discard(maxBuffered); err == io.EOF || n.departure().Unaware() {
			n.track(cause, mayPrint || n.departure() == wire.GaveUp, unread) // such a client may send it again by itself
		}
		n.SetIdle(n.options.IdleTimeout)
	}
	return refuse("%w", cause)
}

// trackCutOff tracks an incomplete job if a reset has cut it off. A client causes that by closing with unread acknowledgements.
func (n *session) trackCutOff(cause error) {
	if _, refused := errors.AsType[refusal](cause); !refused && n.options.Tracker != nil && wire.HangupOf(n.Conn.Conn).Reset {
		n.track(cause, false, n.r.Buffered())
	}
}

// trackWait lets the current job raise an alarm if the member stops while the client may assume success. A client behind a proxy
// always may: HAProxy passes the reset of a crashed member on as an orderly close, which CUPS takes for an acknowledgement.
func (n *session) trackWait() (stop func()) {
	_, proxied := n.Conn.Conn.(tcpserver.ProxiedConn)
	return intake.WatchUnstored(n.options.Tracker, intake.UnstoredClient{
		Host: n.Host(), Protocol: "LPD",
		Left:        func() bool { return proxied || n.departure().Unaware() },
		MayHaveLeft: func() bool { return n.gaps.MayHideClose(n.Conn.Conn) },
	}, n.printer, n.jobSent)
}

// track reports a failed job. The unread bytes of its connection may contain more jobs.
func (n *session) track(cause error, mayPrint bool, unread int) {
	if unread > 0 {
		cause = intake.WithLaterJobs(cause)
	}
	n.options.Tracker.Track(n.Host(), n.printer+" over LPD")(intake.Failed(cause, n.jobSent, mayPrint))
}
