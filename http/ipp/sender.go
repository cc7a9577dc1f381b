package ipp

import (
	"context"
	"errors"
	"io"
	"net"
	nethttp "net/http"
	"sync"
	"time"

	"printq/http/intake"
	"printq/http/wire"
	"printq/internal/wait"
	"printq/node"
)

// A sender reads the body of a request, and observes whether the client of a Print-Job waits for the response.
type sender struct {
	request *nethttp.Request
	conn    *wire.Conn         // nil: unknown
	socket  net.Conn           // of conn
	state   func() wire.Hangup // of the connection; nil: unknown
	sent    time.Time          // when the request reached this host
	printer string             // once it is known to exist
	gaps    wire.Gaps
	untrack func() // ends trackWait

	mu      sync.Mutex // guards the fields below
	watched bool
	hangup  wire.Hangup
	end     error // of the body; io.EOF: it is complete
}

func newSender(r *nethttp.Request) *sender {
	s := &sender{request: r, conn: wire.From(r.Context()), untrack: func() {}}
	if s.conn != nil {
		s.socket = s.conn.Conn
		if r.Header.Get("Expect") != "" && r.ProtoAtLeast(1, 1) && r.ContentLength != 0 {
			s.conn.HoldContinue()
		}
	}
	s.sent = time.Now().Add(-wire.HangupOf(s.socket).Age)
	s.gaps.Begin(s.sent)
	return s
}

func (s *sender) Read(p []byte) (int, error) {
	n, err := s.request.Body.Read(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil || s.watched {
		s.conn.SkipContinue()
	}
	if s.end == nil {
		s.gaps.Note()
		s.end = err
	}
	return n, err
}

// departure tells how the client has left. The first observation counts, because later packets change what the kernel reports.
func (s *sender) departure() wire.Departure {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := s.hangup.Departure(); d != wire.Connected || !s.watched {
		return d
	}
	h := s.state()
	if !h.Closed && s.end == io.EOF {
		h.Waited = s.gaps.Idle()
	}
	if err := context.Cause(s.request.Context()); err != nil && !errors.Is(err, wire.ErrPortClosed) && !h.Reset {
		h.Closed = true
	}
	h.Backlog = s.gaps.Backlog(h.Age)
	s.hangup = h
	return h.Departure()
}

// watch returns the context for a Print-Job, which outlasts the request if the client may assume success. The caller calls stop before
// it responds: a response can cause a reset.
func (h *Handler) watch(q *request) (ctx context.Context, stop func()) {
	s, parent := q.sender, q.sender.request.Context()
	s.watched = true
	if q.body.Buffered() > 0 { // only the document counts: libcups sends the attributes, and then waits
		s.conn.SkipContinue()
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	var watcher sync.WaitGroup
	watcher.Go(func() {
		defer cancel()
		for parent.Err() == nil && s.departure() == wire.Connected {
			select {
			case <-ctx.Done():
				return
			case <-parent.Done():
			case <-time.After(time.Second): // net/http notices nothing while the body is unread
			}
		}
		h.missResponse(q)
		if keeps(s.departure()) {
			_ = wait.Sleep(ctx, 2*h.options.CommitTimeout) // for its turn and for its commit
		}
	})
	return ctx, func() {
		cancel()
		watcher.Wait()
		s.departure()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.watched = false
	}
}

// trackWait lets a Print-Job for printer raise an alarm if the member stops while the client may assume success.
func (s *sender) trackWait(t intake.LossTracker, printer string) {
	s.printer = printer
	s.untrack = intake.WatchUnstored(t, intake.UnstoredClient{
		Host: s.host(), Protocol: "IPP",
		Left:        func() bool { return s.departure().Unaware() },
		MayHaveLeft: func() bool { return s.gaps.MayHideClose(s.socket) },
	}, printer, s.sent)
}

func (s *sender) host() string {
	host, _, _ := net.SplitHostPort(s.request.RemoteAddr)
	return host
}

// reportFailure logs a Print-Job whose refusal has been written, and tracks it if the client may assume success.
func (h *Handler) reportFailure(w nethttp.ResponseWriter, s *sender, err error) {
	host, d := s.host(), s.departure()
	h.options.Logger.Warn("cannot take a job over ipp", "printer", s.printer, "host", host, "disconnected", d != wire.Connected, "error", err)
	if s.printer == "" || h.options.Tracker == nil {
		return
	}
	lost := d.Unaware()
	switch {
	case s.end == nil && d == wire.Connected && s.socket != nil: // its close may be queued behind the unread document
		lost = nethttp.NewResponseController(w).Flush() != nil || wire.Bounced(s.socket)
	case s.end != nil && s.end != io.EOF: // a client that closes in good order in the middle of a document has canceled it
		lost = s.hangup.Reset
	}
	if lost {
		h.options.Tracker.Track(host, s.printer+" over IPP")(intake.Failed(err, s.sent, errors.Is(err, node.ErrUnknown)))
	}
}
