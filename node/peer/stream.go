package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"printq/internal/wait"
)

// maxAnswer bounds the answer to a probe, in bytes.
const maxAnswer = 64 << 10

// A stream whose header begins with questionMark is small, but may wait long for its answer. Such streams have a limit of
// their own, so that they never keep a member from its snapshot.
const (
	questionMark = '?'
	maxQuestions = 96
)

// maxPause is how long the reader of a stream that is kept alive may be busy between two reads. After that it counts as hung.
const maxPause = 10 * time.Minute

// Stream asks a member for a stream, which the header names. The caller must close the reader. Reading fails when ctx
// ends, when nothing arrives for Options.IdleTimeout, and when Run ends.
func (t *Transport) Stream(ctx context.Context, to uint64, header []byte) (io.ReadCloser, error) {
	t.mu.RLock()
	var o *outgoing
	if p := t.peers[to]; p != nil {
		o = p.out
	}
	t.mu.RUnlock()
	if o == nil || o.addr == "" {
		return nil, fmt.Errorf("open stream: %w %d", errNoAddress, to)
	}
	greeting, cancel := context.WithTimeout(ctx, t.opts.HandshakeTimeout)
	defer cancel()
	conn, _, err := t.dialMember(greeting, o, hello{purpose: stream, header: header})
	if err != nil {
		return nil, fmt.Errorf("open stream from member %d: %w", to, err)
	}
	return t.newStreamReader(ctx, conn, fmt.Sprint("member ", to)), nil
}

// A streamReader reads a stream from another member.
type streamReader struct {
	t      *Transport
	ctx    context.Context
	conn   *secureConn
	from   string
	chunks chunkReader
	detach func() bool // from the context

	readAt   atomic.Pointer[time.Time] // when the last chunk was asked for
	paused   time.Duration             // the last time between two chunks that reached the idle timeout
	beats    sync.WaitGroup
	endBeats context.CancelFunc
}

func (t *Transport) newStreamReader(ctx context.Context, conn *secureConn, from string) *streamReader {
	s := &streamReader{t: t, ctx: ctx, conn: conn, from: from}
	s.chunks = chunkReader{r: conn, before: s.beginChunk}
	s.detach = context.AfterFunc(ctx, func() { conn.Close() })
	s.readAt.Store(new(time.Now()))
	ctx, s.endBeats = context.WithCancel(ctx)
	s.beats.Go(func() { wait.Every(ctx, t.opts.IdleTimeout/4, s.beat) })
	return s
}

func (s *streamReader) beginChunk() {
	now := time.Now()
	if pause := now.Sub(*s.readAt.Swap(&now)); pause >= s.t.opts.IdleTimeout {
		s.paused = pause
	}
	s.conn.SetReadDeadline(now.Add(s.t.opts.IdleTimeout))
}

// beat tells the writer that this side is still working. The next read reports a broken connection.
func (s *streamReader) beat() {
	if s.chunks.keptAlive.Load() && time.Since(*s.readAt.Load()) < maxPause {
		s.conn.Write([]byte{0})
	}
}

func (s *streamReader) Read(p []byte) (int, error) {
	n, err := s.chunks.Read(p)
	if err == nil || err == io.EOF {
		return n, err
	}
	var text errText
	if errors.As(err, &text) {
		return n, remoteError(string(text))
	}
	closed := errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
	waitedInVain := s.paused >= maxPause || s.paused > 0 && !s.chunks.keptAlive.Load()
	switch {
	case s.ctx.Err() != nil:
		err = s.ctx.Err()
	case closed && waitedInVain:
		err = fmt.Errorf("%w: the sender stopped waiting, because member %d read nothing for %v: check the disk and memory of member %[2]d",
			err, s.t.opts.ID, s.paused.Round(time.Second))
	case closed:
		err = fmt.Errorf("%w: the sender has stopped, or the network broke the connection", err)
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = fmt.Errorf("%w: nothing arrived for %v: check the network and the sender's disk", err, s.t.opts.IdleTimeout)
	}
	return n, fmt.Errorf("stream from %s: %w", s.from, err)
}

func (s *streamReader) Close() error {
	s.detach()
	s.endBeats()
	s.t.release(s.conn.NetConn())
	s.beats.Wait()
	return nil
}

// Probe asks the member at an address for a short answer. Both sides prove that they know the cluster's secret. A refusal
// is an error with a method Refusal() string.
func (t *Transport) Probe(ctx context.Context, addr string) ([]byte, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, t.opts.ProbeTimeout)
		defer cancel()
	}
	conn, _, err := t.dial(ctx, addr, func(conn *secureConn) (hello, error) {
		proof, err := conn.prove(t.opts.Secret)
		return hello{purpose: probe, header: proof}, err
	})
	if err != nil {
		return nil, fmt.Errorf("probe: %w", err)
	}
	s := t.newStreamReader(ctx, conn, addr)
	defer s.Close()
	bytes, err := io.ReadAll(io.LimitReader(s, proofSize+maxAnswer+1))
	if err == nil {
		err = conn.check(t.opts.Secret, bytes[:min(len(bytes), proofSize)])
	}
	if err != nil {
		return nil, fmt.Errorf("probe %s: %w", addr, err)
	}
	if len(bytes) > proofSize+maxAnswer {
		return nil, fmt.Errorf("probe %s: the answer is longer than %d bytes", addr, maxAnswer)
	}
	return bytes[proofSize:], nil
}

func (t *Transport) serveStream(conn *secureConn, from uint64, header []byte) {
	places := t.streams
	if len(header) > 0 && header[0] == questionMark {
		places = t.questions
	}
	select {
	case places <- struct{}{}:
	default:
		t.refuse(conn, reply{refusal: fmt.Sprintf("all %d streams of member %d are in use: try again later", cap(places), t.opts.ID)})
		return
	}
	defer func() { <-places }()
	t.answer(conn, func(ctx context.Context, w *chunkWriter) error {
		return t.handler.ServeStream(ctx, from, header, w, w.KeepAlive)
	})
}

func (t *Transport) serveProbe(conn *secureConn) {
	t.answer(conn, func(ctx context.Context, w *chunkWriter) error {
		bytes, err := t.handler.ServeProbe(ctx)
		if err != nil {
			return err
		}
		if len(bytes) > maxAnswer {
			return fmt.Errorf("the answer to the probe has %d bytes: the limit is %d", len(bytes), maxAnswer)
		}
		proof, err := conn.prove(t.opts.Secret)
		if err != nil {
			return err
		}
		_, err = w.Write(append(proof, bytes...))
		return err
	})
}

// answer sends what a function writes. The function's context ends when the other side closes the connection, or Run
// ends.
func (t *Transport) answer(conn net.Conn, produce func(context.Context, *chunkWriter) error) {
	if err := t.welcome(conn); err != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		defer cancel()
		for beat := make([]byte, 1); ; {
			if _, err := conn.Read(beat); err != nil {
				return
			}
			conn.SetDeadline(time.Now().Add(t.opts.IdleTimeout))
		}
	}()
	w := newChunkWriter(conn, t.opts.IdleTimeout)
	if err := w.end(produce(ctx, w)); err == nil {
		// The other side closes the connection when it has read everything.
		conn.SetReadDeadline(time.Now().Add(t.opts.IdleTimeout))
		<-closed
	}
	conn.Close()
	<-closed
}
