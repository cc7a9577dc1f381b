package ipp

import (
	"context"
	"errors"
	"io"
	"net"
	nethttp "net/http"
	"sync"
	"time"

	httpwire "printq/http/internal/wire"
	"printq/internal/wait"
)

// maxStall is how long a request may lie unread before its client could have timed out unnoticed: a close queues behind the data.
const maxStall = 3 * time.Second

// A departure is the way in which a client has left before its response.
type departure int

const (
	connected   departure = iota
	neverWaited           // it closed right after its request, and will not send the job again
	gaveUp                // it knows of a failure, and may send the job again
	unclear               // either of the two
)

// A sender reads the body of a request, and finds out whether the client of a Print-Job waits for the response.
type sender struct {
	request *nethttp.Request
	printer string           // once it is known to exist
	left    func() departure // set by watch; only valid once the request's context has ended

	mu       sync.Mutex // guards the fields below
	lastRead time.Time
	complete bool
	stalled  bool
}

func (s *sender) Read(p []byte) (int, error) {
	s.mu.Lock()
	s.stalled = s.stalled || !s.complete && time.Since(s.lastRead) > maxStall
	s.mu.Unlock()
	n, err := s.request.Body.Read(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.complete {
		s.lastRead, s.complete = time.Now(), err == io.EOF
	}
	return n, err
}

// watch returns a context that ends with the request's, or limit later if the client never waited. The caller must cancel it.
func (s *sender) watch(q *request, limit time.Duration) (context.Context, context.CancelFunc) {
	parent := s.request.Context()
	var before httpwire.Arrivals
	if c := httpwire.From(parent); c != nil {
		before = httpwire.ArrivalsOf(c.Conn)
	}
	s.left = sync.OnceValue(func() departure { return s.classify(q, before) })
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	if before.Waited > httpwire.PromptClose { // net/http may notice the close only after the job is proposed
		cancel()
	}
	stop := context.AfterFunc(parent, func() {
		if s.left() == neverWaited {
			_ = wait.Sleep(ctx, limit)
		}
		cancel()
	})
	return ctx, func() { stop(); cancel() }
}

// classify is called when the request's context ends. before is from the beginning of the request.
func (s *sender) classify(q *request, before httpwire.Arrivals) departure {
	if q.inTransit == nil || errors.Is(context.Cause(s.request.Context()), httpwire.ErrPortClosed) {
		return gaveUp
	}
	_, reset := q.inTransit()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case reset, before.Waited > httpwire.PromptClose, s.complete && time.Since(s.lastRead) > httpwire.PromptClose:
		return gaveUp
	case s.stalled, before.Age > maxStall:
		return unclear
	}
	return neverWaited
}

func (s *sender) departure() departure {
	if s.left == nil || s.request.Context().Err() == nil {
		return connected
	}
	return s.left()
}

// reportFailure logs a Print-Job that has failed, and tracks it if the client cannot know.
func (h *Handler) reportFailure(s *sender, err error) {
	host, _, _ := net.SplitHostPort(s.request.RemoteAddr)
	d := s.departure()
	h.options.Logger.Warn("cannot take a job over ipp", "printer", s.printer, "host", host, "disconnected", d != connected, "error", err)
	unaware := s.complete && (d == neverWaited || d == unclear)
	if unaware && s.printer != "" && h.options.Tracker != nil {
		h.options.Tracker.Track(host, s.printer+" over IPP")(err)
	}
}
