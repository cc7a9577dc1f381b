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
	maybeWaited           // it probably never waited, but its close may have queued behind unread data
	resetAtOnce           // it probably never waited, and closed without reading "100 Continue"
)

// A sender reads the body of a request, and finds out whether the client of a Print-Job waits for the response.
type sender struct {
	request *nethttp.Request
	printer string            // once it is known to exist
	left    func() departure  // set by watch; only valid once the request's context has ended
	before  httpwire.Arrivals // at the beginning of the request

	mu       sync.Mutex // guards the fields below
	lastRead time.Time
	complete bool
	stall    time.Duration // the longest pause between two reads
}

func newSender(r *nethttp.Request) *sender {
	s := &sender{request: r, lastRead: time.Now()}
	if s.expectsContinue() { // a client that has closed answers it with a reset, which hides how long it waited
		s.before = s.arrivals()
	}
	return s
}

func (s *sender) expectsContinue() bool { return s.request.Header.Get("Expect") != "" }

// arrivals returns what the kernel knows of the connection.
func (s *sender) arrivals() httpwire.Arrivals {
	if c := httpwire.From(s.request.Context()); c != nil && !s.before.Closed {
		return httpwire.ArrivalsOf(c.Conn)
	}
	return s.before
}

func (s *sender) Read(p []byte) (int, error) {
	s.mu.Lock()
	if !s.complete {
		s.stall = max(s.stall, time.Since(s.lastRead))
	}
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
// mayRetry is called when a job is kept although its client may send it again.
func (s *sender) watch(q *request, limit time.Duration, mayRetry func()) (context.Context, context.CancelFunc) {
	parent := s.request.Context()
	s.before = s.arrivals()
	s.left = sync.OnceValue(func() departure { return s.classify(q) })
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	if s.before.Waited > httpwire.PromptClose { // net/http may notice the close only after the job is proposed
		cancel()
	}
	stop := context.AfterFunc(parent, func() {
		switch s.left() {
		case neverWaited:
			_ = wait.Sleep(ctx, limit)
		case maybeWaited:
			mayRetry()
			_ = wait.Sleep(ctx, limit)
		case resetAtOnce: // if the network caused the reset, a late commit could follow a retry at another member
			mayRetry()
			_ = wait.Sleep(ctx, httpwire.PromptClose)
		default:
		}
		cancel()
	})
	return ctx, func() { stop(); cancel() }
}

// classify is called when the request's context ends.
func (s *sender) classify(q *request) departure {
	if q.inTransit == nil || errors.Is(context.Cause(s.request.Context()), httpwire.ErrPortClosed) {
		return gaveUp
	}
	_, reset := q.inTransit()
	s.mu.Lock()
	defer s.mu.Unlock()
	unread := max(s.stall, s.before.Age)
	late := !s.before.Closed && unread > httpwire.PromptClose
	switch {
	case reset && !s.expectsContinue(), s.arrivals().Waited > httpwire.PromptClose, s.complete && time.Since(s.lastRead) > httpwire.PromptClose:
		return gaveUp
	case unread > maxStall, reset && late:
		return unclear
	case reset:
		return resetAtOnce
	case late:
		return maybeWaited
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
	unaware := s.complete && d != connected && d != gaveUp
	if unaware && s.printer != "" && h.options.Tracker != nil {
		h.options.Tracker.Track(host, s.printer+" over IPP")(err)
	}
}
