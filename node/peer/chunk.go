package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"printq/log"
)

// After the hello of a stream or a probe, chunks come back. The last one says how the stream ended, so that a broken
// connection is never taken for the end.
//
//	0  1  1: data, 2: the end of a complete stream, 3: an error, whose text is the rest
//	1  4  length of the rest
//	5  4  CRC-32C of the first byte and the rest
//	9
//
// A data chunk without data says that the writer is still working. It also asks the reader for a byte now and then, which says the
// same of the reader.
const (
	chunkHead = 9
	chunkSize = 256 << 10 // what a writer gathers
	maxChunk  = 1 << 20   // what a reader takes

	chunkData  = 1
	chunkWhole = 2
	chunkError = 3
)

// errChunk: what arrived is not a chunk.
var errChunk = errors.New("damaged stream")

// errText is the error with which the other side ended the stream.
type errText string

func (e errText) Error() string { return string(e) }

// A chunkWriter collects what is written and sends it in chunks. A slow writer's bytes are sent after a second, so that
// the reader does not take it for an idle one.
type chunkWriter struct {
	conn net.Conn
	idle time.Duration
	buf  []byte // begins with chunkHead bytes for the head
	sent time.Time
	err  error

	keptAlive time.Time
}

func newChunkWriter(conn net.Conn, idle time.Duration) *chunkWriter {
	return &chunkWriter{conn: conn, idle: idle, buf: make([]byte, chunkHead, chunkSize), sent: time.Now()}
}

func (w *chunkWriter) Write(p []byte) (int, error) {
	done := 0
	for done < len(p) && w.err == nil {
		n := min(len(p)-done, cap(w.buf)-len(w.buf))
		w.buf = append(w.buf, p[done:done+n]...)
		done += n
		if len(w.buf) == cap(w.buf) {
			w.send(chunkData)
		}
	}
	if time.Since(w.sent) > time.Second {
		w.Flush()
	}
	return done, w.err
}

// KeepAlive tells the reader that the stream is being prepared, at most once a second. After the first call, the reader may pause
// for up to maxPause.
func (w *chunkWriter) KeepAlive() {
	if time.Since(w.keptAlive) > time.Second {
		w.keptAlive = time.Now()
		w.Flush()
		w.send(chunkData)
	}
}

// Flush sends what was collected.
func (w *chunkWriter) Flush() error {
	if len(w.buf) > chunkHead {
		w.send(chunkData)
	}
	return w.err
}

// end ends the stream: complete if err is nil, otherwise with the error's text.
func (w *chunkWriter) end(err error) error {
	w.Flush()
	if err == nil {
		w.send(chunkWhole)
		return w.err
	}
	w.buf = append(w.buf, err.Error()[:min(len(err.Error()), maxRefusal)]...)
	w.send(chunkError)
	return w.err
}

func (w *chunkWriter) send(kind byte) {
	if w.err != nil {
		return
	}
	rest := w.buf[chunkHead:]
	w.buf[0] = kind
	binary.BigEndian.PutUint32(w.buf[1:], uint32(len(rest)))
	binary.BigEndian.PutUint32(w.buf[5:], chunkSum(kind, rest))
	w.sent = time.Now()
	w.conn.SetWriteDeadline(w.sent.Add(w.idle))
	_, w.err = w.conn.Write(w.buf)
	w.buf = w.buf[:chunkHead]
}

func chunkSum(kind byte, rest []byte) uint32 {
	return log.UpdateChecksum(log.Checksum([]byte{kind}), rest)
}

// A chunkReader reads the data of chunks. It returns io.EOF at the end of a complete stream, an errText if the other
// side sent an error, and io.ErrUnexpectedEOF if the connection ended in between.
type chunkReader struct {
	r    io.Reader
	buf  []byte // as long as the longest chunk so far
	rest []byte
	err  error
	// Called before each chunk is read; may be nil.
	before func()
	// The writer has called KeepAlive.
	keptAlive atomic.Bool
}

func (c *chunkReader) Read(p []byte) (int, error) {
	for len(c.rest) == 0 && c.err == nil && len(p) > 0 {
		c.rest, c.err = c.next()
	}
	if len(c.rest) == 0 {
		return 0, c.err
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	return n, nil
}

func (c *chunkReader) next() ([]byte, error) {
	if c.before != nil {
		c.before()
	}
	var head [chunkHead]byte
	if _, err := io.ReadFull(c.r, head[:]); err != nil {
		return nil, noEOF(err)
	}
	n := binary.BigEndian.Uint32(head[1:])
	if head[0] < chunkData || head[0] > chunkError || n > maxChunk {
		return nil, fmt.Errorf("%w: kind %d of %d bytes", errChunk, head[0], n)
	}
	if int(n) > len(c.buf) {
		c.buf = make([]byte, n)
	}
	rest := c.buf[:n]
	if _, err := io.ReadFull(c.r, rest); err != nil {
		return nil, noEOF(err)
	}
	if chunkSum(head[0], rest) != binary.BigEndian.Uint32(head[5:]) {
		return nil, fmt.Errorf("%w: checksum of %d bytes does not match", errChunk, n)
	}
	switch {
	case head[0] == chunkError:
		return nil, errText(rest)
	case head[0] == chunkWhole && n == 0:
		return nil, io.EOF
	case head[0] == chunkWhole:
		return nil, fmt.Errorf("%w: an end with %d bytes", errChunk, n)
	case n == 0:
		c.keptAlive.Store(true)
	}
	return rest, nil
}
