package tunnel

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/texts"
	"printq/internal/wait"
)

// A stream is a request whose body and response are the two directions of a connection that the agent has made. The end of either is an
// orderly close of that direction. Anything else, such as a tunnel that breaks, resets the agent's connection.

// Stream asks an agent for a connection. ctx limits only the wait for it. If the agent does not answer with [Splice], the error is the text
// of its answer. The connection has the method CloseWrite.
func Stream(ctx context.Context, agent http.RoundTripper, path string, header http.Header) (net.Conn, error) {
	return openStream(ctx, agent, path, header, Job{})
}

// openStream is Stream for a job.
func openStream(ctx context.Context, agent http.RoundTripper, path string, header http.Header, job Job) (net.Conn, error) {
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	if job.expired() { // it has begun in time, or this connection only asks about it
		job.Expires = time.Time{}
	}
	out, body := net.Pipe()
	r, err := http.NewRequestWithContext(lifetime, http.MethodPost, "http://"+Host+path, body)
	var response *http.Response
	if err == nil {
		if header != nil {
			r.Header = header
		}
		stop := context.AfterFunc(ctx, cancel)
		if response, err = agent.RoundTrip(r); err == nil && response.StatusCode != http.StatusOK {
			err = ResponseError(response)
		}
		if !stop() {
			err = ctx.Err()
		} else if err == nil && (job.expired() || wait.Closed(job.Stop)) {
			err, _ = errUnwanted, response.Body.Close()
		}
	}
	if err != nil {
		cancel()
		_ = out.Close()
		return nil, err
	}
	in, feed := net.Pipe()
	s := &stream{Conn: in, out: out, cancel: cancel, response: response.Body, fed: make(chan struct{}), job: job}
	go func() {
		defer feed.Close()
		defer close(s.fed)
		if response.Header.Get(streamHeader) == "" {
			_, s.broken = io.Copy(feed, response.Body)
		} else if s.broken = s.readFrames(lifetime, feed, response, agent); s.broken != nil {
			cancel() // or the agent would wait for an answer
		}
	}()
	if !job.Expires.IsZero() {
		go closeIfSilent(lifetime, s, agent, job.Expires)
	}
	return s, nil
}

// ResponseError closes the body of an agent's answer, and returns its text as an error.
func ResponseError(r *http.Response) error {
	defer r.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(r.Body, maxProblem)) // a part is better than nothing
	if said := texts.ClipLine(string(text), maxProblem); said != "" {
		return errors.New(said)
	}
	return errors.New("the agent answers " + http.StatusText(r.StatusCode))
}

// A stream uses a pipe for each direction, because pipes have deadlines.
type stream struct {
	net.Conn // for reading
	out      net.Conn
	cancel   context.CancelFunc
	response io.Closer
	fed      chan struct{} // closed when the response has ended
	broken   error         // why the response has ended; nil if it was complete

	job              Job
	written, resumed atomic.Pointer[time.Time] // the end of the last write, and the beginning of the last one after a pause
}

func (s *stream) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	if errors.Is(err, io.EOF) && s.broken != nil {
		err = s.broken
	}
	return n, err
}

func (s *stream) Write(p []byte) (int, error) {
	if last := s.written.Load(); last != nil && time.Since(*last) > latePause/2 {
		s.resumed.Store(new(time.Now()))
	}
	defer func() { s.written.Store(new(time.Now())) }()
	return s.out.Write(p)
}

func (s *stream) SetWriteDeadline(t time.Time) error { return s.out.SetWriteDeadline(t) }

func (s *stream) SetDeadline(t time.Time) error {
	return errors.Join(s.SetReadDeadline(t), s.SetWriteDeadline(t))
}

// CloseWrite closes the sending side of the agent's connection after all that was written.
func (s *stream) CloseWrite() error { return s.out.Close() }

// Close drops what the agent has not passed on yet.
func (s *stream) Close() error {
	s.cancel()
	_, _ = s.Conn.Close(), s.response.Close() // this resets the request before the end of its body could pass for CloseWrite
	<-s.fed
	return s.out.Close()
}

// Splice answers a request of Stream with a connection, which it closes. It may end the handler with the panic http.ErrAbortHandler.
func Splice(w http.ResponseWriter, r *http.Request, c io.ReadWriteCloser) {
	splice(w, r, c, flushed{w}, func(context.Context) error {
		_, err := io.Copy(struct{ io.Writer }{c}, r.Body)
		return err
	})
}

// splice is Splice with a writer for the response, and a function that copies the request's body to c.
func splice(w http.ResponseWriter, r *http.Request, c io.ReadWriteCloser, answer io.Writer, pass func(context.Context) error) {
	_, err := flushed{w}.Write(nil)
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	var running sync.WaitGroup
	running.Go(func() {
		<-ctx.Done()
		if tcp, ok := c.(interface{ SetLinger(int) error }); ok && context.Cause(ctx) != io.EOF {
			_ = tcp.SetLinger(0) // it fails only if the connection is closed
		}
		_, _ = c.Close(), r.Body.Close()
	})
	running.Go(func() {
		// If the other end stops reading, its answer is still passed on.
		if pass(ctx) == nil {
			if half, ok := c.(interface{ CloseWrite() error }); ok {
				_ = half.CloseWrite() // a read reports what is wrong
			}
		}
	})
	if err == nil {
		_, err = io.Copy(answer, c)
	}
	cancel(cmp.Or(err, io.EOF))
	running.Wait()
	if err != nil {
		panic(http.ErrAbortHandler) // the only way to end a response that has begun with an error
	}
}

// flushed sends each write at once.
type flushed struct{ w http.ResponseWriter }

func (f flushed) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	if err == nil {
		err = http.NewResponseController(f.w).Flush()
	}
	return n, err
}
