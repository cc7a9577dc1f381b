// Package winport connects to printers on the ports of a Windows computer, without the spooler.
//
// Ports are opened without sharing, so no other program can print in the middle of a job. A write is canceled only when its
// connection closes, and is never repeated: drivers do not reliably report how much of a canceled write was sent.
//
// Only the files for Windows make system calls. The rest runs, and is tested, on every system.
package winport

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"printq/internal/wait"
)

const (
	// readPause is the time between reads while the printer has nothing to say.
	readPause = 10 * time.Millisecond
	// A new connection drops old answers until the printer has been silent for quietTime, but for no longer than staleLimit.
	quietTime, staleLimit = 3 * readPause, time.Second
	// adapterTime is the longest that Close waits for a serial adapter to empty its own buffer, which drivers do not report.
	adapterTime = time.Second
	// closeLimit is how long Close waits for the driver. After that, the port is busy until the driver releases it.
	closeLimit = 5 * time.Second
	// Progress shows only when a write completes, so writes to a serial line are small.
	blockSize, serialBlockSize = 4096, 256
)

// A Driver is an open port. Its methods may be called concurrently.
type Driver interface {
	// Read may wait for data, or return zero bytes at once.
	io.Reader
	// Write waits until the driver has taken all data.
	io.Writer
	// Queued returns how many bytes the driver has taken but not sent.
	Queued() (int, error)
	// Close ends all reads and writes. With discard, it also drops the queued bytes.
	Close(discard bool) error
}

// A Conn is a connection to a printer. One goroutine may read while another writes and a third closes it.
type Conn struct {
	name     string
	driver   Driver
	byteTime time.Duration // on a serial line; else 0
	closed   chan struct{}
	closing  sync.Once

	answers chan []byte // nil if the port is not read; closed after readErr is set
	readErr error
	unread  []byte

	deadline time.Time
	idle     chan struct{} // closed when the last write has completed

	mu       sync.Mutex // guards what follows
	writing  int        // the size of the write in progress
	writeErr error
	sentAt   time.Time // when the line will have carried all completed writes
	discard  bool
}

// NewConn returns the connection through a driver. baud is 0 unless the port is serial. If read is set, NewConn first drops
// what the printer still has to say to the port's previous user.
func NewConn(name string, d Driver, baud int, read bool) *Conn {
	c := &Conn{name: name, driver: d, closed: make(chan struct{}), idle: make(chan struct{})}
	close(c.idle)
	if baud > 0 {
		c.byteTime = 11 * time.Second / time.Duration(baud) // with start, parity and stop bits
	}
	if read {
		c.answers = make(chan []byte)
		go c.receive()
		c.dropStale()
	}
	return c
}

// Name returns a name that is the same however the port was addressed.
func (c *Conn) Name() string { return c.name }

// WriteOnly reports whether the port is not read.
func (c *Conn) WriteOnly() bool { return c.answers == nil }

func (c *Conn) receive() {
	defer close(c.answers)
	for buffer := make([]byte, blockSize); ; {
		n, err := c.driver.Read(buffer)
		if err != nil {
			c.readErr = lost(err)
			return
		}
		answers, pause := c.answers, (<-chan time.Time)(nil)
		if n == 0 {
			answers, pause = nil, time.After(readPause)
		}
		select {
		case answers <- bytes.Clone(buffer[:n]):
		case <-pause:
		case <-c.closed:
			return
		}
	}
}

func (c *Conn) dropStale() {
	for more, until := true, time.Now().Add(staleLimit); more && time.Now().Before(until); {
		select {
		case _, more = <-c.answers:
		case <-time.After(quietTime):
			return
		}
	}
}

// Read waits until the printer sends something, the port fails, or the connection is closed.
func (c *Conn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		select {
		case c.unread = <-c.answers:
		case <-c.closed:
		}
	}
	if wait.Closed(c.closed) {
		return 0, os.ErrClosed
	} else if len(c.unread) == 0 {
		return 0, c.readErr
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// SetWriteDeadline limits how long later calls of Write wait.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.deadline = t
	return nil
}

// Write returns how many bytes it has given to the driver, any of which may reach the printer. After the deadline, the last
// block stays with the driver, and counts as unacknowledged.
func (c *Conn) Write(p []byte) (n int, err error) {
	var late <-chan time.Time
	if !c.deadline.IsZero() {
		late = time.After(time.Until(c.deadline))
	}
	for {
		select {
		case <-c.idle:
		case <-late:
			return n, os.ErrDeadlineExceeded
		case <-c.closed:
			return n, os.ErrClosed
		}
		size, err := c.startWrite(p[n:])
		if size == 0 {
			return n, err
		}
		n += size
	}
}

// startWrite begins to write the first block of p, and returns its size. It returns the error of any earlier write.
func (c *Conn) startWrite(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if wait.Closed(c.closed) {
		return 0, os.ErrClosed
	} else if c.writeErr != nil || len(p) == 0 {
		return 0, c.writeErr
	}
	if c.writing = min(len(p), blockSize); c.byteTime > 0 {
		c.writing = min(len(p), serialBlockSize)
	}
	c.idle = make(chan struct{})
	go c.write(bytes.Clone(p[:c.writing]), c.idle)
	return c.writing, nil
}

func (c *Conn) write(block []byte, done chan<- struct{}) {
	defer close(done)
	n, err := c.driver.Write(block)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || n != len(block) {
		c.writeErr = lost(cmp.Or(err, io.ErrShortWrite))
		return
	}
	backlog := max(time.Until(c.sentAt), 0) + time.Duration(n)*c.byteTime
	c.writing, c.sentAt = 0, time.Now().Add(min(backlog, adapterTime))
}

// Unacknowledged returns how many written bytes the driver has not sent yet, at most.
func (c *Conn) Unacknowledged() (int, error) {
	c.mu.Lock()
	writing, writeErr := c.writing, c.writeErr // first, because a block moves from here into the queue
	c.mu.Unlock()
	queued, err := c.driver.Queued()
	return writing + queued, cmp.Or(writeErr, lost(err))
}

// Discard makes Close drop the bytes that are still in the driver.
func (c *Conn) Discard() {
	n, err := c.Unacknowledged()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.discard = n > 0 || err != nil
}

// Close releases the port, and cancels the write in progress. To lose nothing, first wait until Unacknowledged returns 0.
func (c *Conn) Close() (err error) {
	c.closing.Do(func() {
		close(c.closed)
		c.mu.Lock()
		discard, sentAt := c.discard || c.writing > 0, c.sentAt
		c.mu.Unlock()
		if !discard {
			time.Sleep(time.Until(sentAt))
		}
		done := make(chan error, 1)
		go func() { done <- c.driver.Close(discard) }()
		select {
		case err = <-done:
		case <-time.After(closeLimit):
			err = errors.New("the driver does not release the port")
		}
	})
	return err
}

// lost explains a driver's error, if there is one.
func lost(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the port failed, so the printer may be unplugged or turned off: %w", err)
}
