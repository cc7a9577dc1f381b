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
	// adapterTime is the longest that a serial adapter is given to empty its own buffer, which drivers do not report.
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
	// Queued returns how many bytes the driver has taken but not sent, and whether flow control has stopped the line.
	Queued() (n int, stopped bool, err error)
	// Cancel makes the reads and writes in progress return. With discard, it also drops the queued bytes.
	Cancel(discard bool)
	// Close is called only while no other call is in progress.
	io.Closer
}

// A Conn is a connection to a printer. One goroutine may read while another writes and a third closes it.
type Conn struct {
	port     *Shared
	driver   Driver
	byteTime time.Duration // on a serial line; else 0
	closed   chan struct{}
	closing  sync.Once
	running  sync.WaitGroup // the goroutines that read and write

	answers chan []byte // nil if the port is not read; closed when reading ends
	unread  []byte

	deadline time.Time
	idle     chan struct{} // closed when the last write has completed

	mu      sync.Mutex // guards what follows
	writing int        // the size of the write in progress
	err     error      // the first that the driver has returned before Close
	sentAt  time.Time  // when the line will have carried all completed writes
	checked time.Time  // when sentAt was last updated
	wrote   bool       // a write has completed
	discard bool
}

func newConn(port *Shared, d Driver, baud int, read bool) *Conn {
	c := &Conn{port: port, driver: d, closed: make(chan struct{}), idle: make(chan struct{})}
	close(c.idle)
	if baud > 0 {
		c.byteTime = 11 * time.Second / time.Duration(baud) // with start, parity and stop bits
	}
	if read {
		c.answers = make(chan []byte)
		c.running.Go(c.receive)
		c.dropStale()
	}
	return c
}

// WriteOnly reports whether the port is not read.
func (c *Conn) WriteOnly() bool { return c.answers == nil }

func (c *Conn) receive() {
	defer close(c.answers)
	for buffer := make([]byte, blockSize); ; {
		n, err := c.driver.Read(buffer)
		if err != nil {
			c.fail(err)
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
		c.mu.Lock()
		defer c.mu.Unlock()
		return 0, c.err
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

// startWrite begins to write the first block of p, and returns its size. It fails if the port has failed before.
func (c *Conn) startWrite(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if wait.Closed(c.closed) {
		return 0, os.ErrClosed
	} else if c.err != nil || len(p) == 0 {
		return 0, c.err
	}
	c.writing = min(len(p), blockSize)
	if c.byteTime > 0 {
		c.writing = min(len(p), serialBlockSize)
	}
	block, done := bytes.Clone(p[:c.writing]), make(chan struct{})
	c.idle = done
	c.running.Go(func() { c.write(block, done) })
	return c.writing, nil
}

func (c *Conn) write(block []byte, done chan<- struct{}) {
	defer close(done)
	if n, err := c.driver.Write(block); err != nil || n != len(block) {
		c.fail(cmp.Or(err, io.ErrShortWrite))
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	backlog := max(time.Until(c.sentAt), 0) + time.Duration(len(block))*c.byteTime
	c.writing = 0
	c.wrote = true
	c.checked = time.Now()
	c.sentAt = c.checked.Add(min(backlog, adapterTime))
}

// fail records an error of the driver, unless Close has caused it.
func (c *Conn) fail(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !wait.Closed(c.closed) {
		c.err = cmp.Or(c.err, lost(err))
	}
}

// Unacknowledged returns how many written bytes may not have reached the printer. It estimates those in a serial adapter from the
// time for which the line has been running.
func (c *Conn) Unacknowledged() (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if wait.Closed(c.closed) {
		return 0, os.ErrClosed
	}
	queued, stopped, err := c.driver.Queued()
	now := time.Now()
	if stopped {
		c.sentAt = now.Add(c.sentAt.Sub(c.checked))
	}
	if left := c.sentAt.Sub(now); left > 0 {
		queued += int((left + c.byteTime - 1) / c.byteTime)
	}
	if stopped && c.WriteOnly() && c.wrote { // closing the port would forget an XOFF, and the next job would overrun the printer
		queued = max(queued, 1)
	}
	c.checked, c.err = now, cmp.Or(c.err, lost(err))
	return c.writing + queued, c.err
}

// Discard makes Close drop the bytes that are still in the driver.
func (c *Conn) Discard() {
	n, err := c.Unacknowledged()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.discard = n > 0 || err != nil
}

// Close ends the connection, and cancels the write in progress. To lose nothing, first wait until Unacknowledged returns 0.
func (c *Conn) Close() (err error) {
	c.closing.Do(func() {
		close(c.closed)
		c.mu.Lock()
		discard := c.discard || c.writing > 0
		sentAt := c.sentAt
		failed := c.err != nil
		c.mu.Unlock()
		if !discard {
			time.Sleep(time.Until(sentAt))
		}
		done := make(chan error, 1)
		go func() {
			c.cancel(discard && c.mayPurge())
			done <- c.port.takeBack(c.driver, failed)
		}()
		select {
		case err = <-done:
		case <-time.After(closeLimit):
			err = errors.New("the driver does not release the port")
		}
	})
	return err
}

// mayPurge reports whether the driver's queue can hold only this connection's bytes. A driver that reports neither a queue nor a stopped
// line may hide both. Unless the printer answers, earlier jobs may then have completed while they are still in that queue.
func (c *Conn) mayPurge() bool {
	queued, stopped, _ := c.driver.Queued() // after an error, nothing is left to purge
	return !c.WriteOnly() || c.byteTime == 0 || queued > 0 || stopped
}

// cancel returns when all reads and writes have ended. It repeats the request, because one of them may have been about to begin.
func (c *Conn) cancel(discard bool) {
	ended := make(chan struct{})
	go func() {
		c.running.Wait()
		close(ended)
	}()
	for {
		c.driver.Cancel(discard)
		select {
		case <-ended:
			return
		case <-time.After(retryPause):
		}
	}
}

// lost explains a driver's error, if there is one.
func lost(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the port failed, so the printer may be unplugged or turned off: %w", err)
}
