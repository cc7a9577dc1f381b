package tunnel

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"printq/internal/wait"
)

// A silent line keeps what was written, and delivers it when it is back, ahead of the news that the stream was closed meanwhile. So an agent
// holds back the bytes that end a pause, and asks whether they are still wanted. The response has frames for that: a length in two bytes, and
// as many from the printer. An empty frame is the question, and a request to wantedPath the answer.

// wantedPath is where a member says that the late bytes of a forwarded connection are wanted.
const wantedPath = "/v1/forward/wanted"

const (
	streamHeader = "Printq-Stream" // names a stream whose response has frames
	latePause    = time.Second
	// silentAfter is how long an agent may take to answer on a line that works.
	silentAfter = 2 * time.Second
	// A member that has stood still for hangTime may have been deposed. It learns that within stepDownTime, and closes its streams.
	hangTime, stepDownTime = time.Second, 2500 * time.Millisecond
)

var errUnwanted = errors.New("the job has expired or was stopped while the line was silent")

// A Job is what a connection is for. The zero Job is always wanted.
type Job struct {
	Stop    <-chan struct{} // closed when it is called off
	Expires time.Time       // when its time to live ends; zero: never
}

func (j Job) expired() bool { return !j.Expires.IsZero() && !time.Now().Before(j.Expires) }

// wanted answers the agent's question. A job that has begun in time goes on, so its time to live counts only if it has ended while the
// line held the bytes. If that was longer ago, closeIfSilent has acted.
func (s *stream) wanted() bool {
	resumed := s.resumed.Load()
	ownPause := resumed != nil && time.Since(*resumed) < latePause
	justExpired := s.job.expired() && time.Since(s.job.Expires) < silentAfter+latePause
	return !wait.Closed(s.job.Stop) && (ownPause || !justExpired)
}

// A frameWriter is the agent's end of a response with frames. It is safe for concurrent use.
type frameWriter struct {
	mu sync.Mutex // guards w
	w  io.Writer
}

func (f *frameWriter) Write(p []byte) (written int, err error) {
	for n := 0; written < len(p) && err == nil; written += n {
		n = min(len(p)-written, math.MaxUint16)
		err = f.frame(p[written:][:n])
	}
	return written, err
}

func (f *frameWriter) frame(p []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, err := f.w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(p))), p...))
	return err
}

// passWanted copies a member's bytes to a printer. It also asks after the agent has slept, since the bytes in its buffers are old then.
func passWanted(ctx context.Context, printer io.Writer, member io.Reader, questions *frameWriter, answers <-chan struct{}, freezes *wait.FreezeDetector) error {
	var woke time.Time // at the last question
	for buffer := make([]byte, 2*maxFrame); ; {
		began := time.Now()
		n, end := member.Read(buffer)
		// An answer may be caught in the next cut, so a late one does not count. The limit grows for a line that is always slow.
		for asked := 0; n > 0 && (wait.Elapsed(began) > time.Duration(max(1, asked))*latePause || freezes.Woke().After(woke)); asked++ {
			began, woke = time.Now(), freezes.Woke()
			if err := questions.frame(nil); err != nil {
				return err
			}
			if err := wait.For(ctx, answers); err != nil {
				return err
			}
		}
		if n > 0 {
			if _, err := printer.Write(buffer[:n]); err != nil {
				return err
			}
		}
		if end == io.EOF {
			return nil
		} else if end != nil {
			return end
		}
	}
}

// readFrames copies the printer's bytes from a response, and answers its questions until ctx ends.
func (s *stream) readFrames(ctx context.Context, to io.Writer, response *http.Response, agent http.RoundTripper) error {
	freezes := wait.DetectFreezes(ctx, hangTime)
	for {
		var n uint16
		err := binary.Read(response.Body, binary.BigEndian, &n)
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case n == 0:
			if !s.wanted() || freezes.Settle(ctx, stepDownTime) != nil || ctx.Err() != nil || !s.wanted() { // the job may end while Settle waits
				return errUnwanted
			}
			err = sayWanted(ctx, agent, response.Header.Get(streamHeader))
		default:
			if _, err = io.CopyN(to, response.Body, int64(n)); err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
		}
		if err != nil {
			return err
		}
	}
}

// sayWanted returns when the agent has answered, whatever it says.
func sayWanted(ctx context.Context, agent http.RoundTripper, stream string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+Host+wantedPath, nil)
	if err != nil {
		return err
	}
	r.Header.Set(streamHeader, stream)
	response, err := agent.RoundTrip(r)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// closeIfSilent closes a connection if its line is silent at a time in the future.
func closeIfSilent(lifetime context.Context, c net.Conn, agent http.RoundTripper, at time.Time) {
	if wait.Sleep(lifetime, time.Until(at)) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(lifetime, silentAfter)
	defer cancel()
	if sayWanted(ctx, agent, "") != nil {
		_ = c.Close() // its user gets the error
	}
}
