package transport

import (
	"cmp"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"printq/internal/connect"
)

const (
	// flushSlice limits one write of a wire. The bytes on their way can be counted only between two writes.
	flushSlice = WriteSlice / 10
	// maxQueue limits the queue. Print data alone never reaches the limit, but a printer could, by requesting TLS key updates and never
	// reading the replies.
	maxQueue = 4 * MaxWrite
)

// A wire is the socket below a tls.Conn. It queues the encrypted bytes, and converts counts of encrypted bytes into counts of
// plaintext.
type wire struct {
	net.Conn
	queues bool // Write queues its data; set after the handshake

	lock    chan struct{} // guards the fields below, and writes to the socket; it is fair, unlike a mutex
	queue   []byte
	sent    int64    // encrypted bytes that the system has taken
	records []record // the records that are not known to be acknowledged
	ends    bool     // FIN is to follow the queue
	err     error    // the first error of a write to the socket
}

// A record is a TLS record with size bytes of plaintext. It has been sent when wire.sent reaches end.
type record struct {
	size int
	end  int64
}

func (w *wire) hold() (release func()) {
	w.lock <- struct{}{}
	return func() { <-w.lock }
}

func (w *wire) Write(p []byte) (int, error) {
	if !w.queues {
		return w.Conn.Write(p)
	}
	defer w.hold()()
	if len(w.queue) > maxQueue {
		return 0, ErrNoAnswer
	}
	w.queue = append(w.queue, p...)
	return len(p), nil
}

// SetWriteDeadline ignores the deadlines that a tls.Conn sets for close_notify.
func (*wire) SetWriteDeadline(time.Time) error { return nil }

// Read also returns a reset that a write has received. The system reports it only once, and then an EOF.
func (w *wire) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	if errors.Is(err, io.EOF) {
		defer w.hold()()
		if connect.IsReset(w.err) && !errors.Is(w.err, syscall.EPIPE) { // EPIPE follows an orderly close
			err = w.err
		}
	}
	return n, err
}

// endRecord notes that the queue ends with a record of this much data.
func (w *wire) endRecord(size int) {
	defer w.hold()()
	w.records = append(w.records, record{size, w.sent + int64(len(w.queue))})
}

// endQueue makes flush send FIN after the queue.
func (w *wire) endQueue() {
	defer w.hold()()
	w.ends = true
}

// flush gives the queue to the system. A zero deadline means none.
func (w *wire) flush(deadline time.Time) error {
	for {
		if done, err := w.flushSome(); done {
			return err
		}
		if !deadline.IsZero() && !time.Now().Before(deadline) {
			return os.ErrDeadlineExceeded
		}
	}
}

func (w *wire) flushSome() (done bool, err error) {
	defer w.hold()()
	if len(w.queue) > 0 && w.err == nil {
		_ = w.Conn.SetWriteDeadline(time.Now().Add(flushSlice)) // if it is closed, the write fails
		n, err := w.Conn.Write(w.queue)
		w.queue, w.sent = w.queue[n:], w.sent+int64(n)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return false, nil
		}
		w.err = err
	}
	if half, ok := w.Conn.(interface{ CloseWrite() error }); ok && w.ends && w.err == nil {
		w.ends, err = false, half.CloseWrite()
	}
	return true, cmp.Or(w.err, err)
}

// dataAfter returns the plaintext size of the records that end after the first n encrypted bytes.
func (w *wire) dataAfter(n int64) (size int) {
	for i := len(w.records) - 1; i >= 0 && w.records[i].end > n; i-- {
		size += w.records[i].size
	}
	return size
}

// unsent returns the size of the records that the system has not taken completely.
func (w *wire) unsent() int {
	defer w.hold()()
	_, _, _ = w.count() // drop acknowledged records, in case nobody calls unacknowledged
	return w.dataAfter(w.sent)
}

// unacknowledged implements Conn.Unacknowledged. A record that lacks even one byte counts in full, because the printer cannot decrypt
// it.
func (w *wire) unacknowledged() (n int, known bool, err error) {
	defer w.hold()()
	return w.count()
}

func (w *wire) count() (n int, known bool, err error) {
	missing, known, err := unacknowledged(w.Conn)
	arrived := w.sent - int64(missing)
	for err == nil && len(w.records) > 0 && w.records[0].end <= arrived {
		w.records = w.records[1:]
	}
	n = w.dataAfter(arrived)
	if !known { // an estimate may rise again
		n = max(n, min(missing, 1))
	}
	return n, known, cmp.Or(err, w.err)
}

// buffers is like Conn.buffers, in encrypted bytes. The queue counts as unacknowledged.
func (w *wire) buffers() (b buffers, known bool) {
	defer w.hold()()
	b, known = buffersOf(w.Conn)
	b.acknowledged = w.sent - int64(b.unacknowledged)
	b.unacknowledged += len(w.queue)
	return b, known
}
