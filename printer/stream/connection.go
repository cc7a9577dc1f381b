package stream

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
	"printq/printer/document"
)

// writeSlice limits one write, so that the context and the printer's messages are looked at while the printer takes
// nothing.
const writeSlice = 100 * time.Millisecond

var errNoAnswer = errors.New("no answer")

// A connection is one connection to a printer. A goroutine reads from it until end, which waits for that goroutine.
type connection struct {
	conn      Conn
	endTurn   func() // lets another name of the printer connect
	onReset   func() // reports a reset that follows printq's close; may be nil
	asked     bool   // the printer has to answer, in any dialect
	writeOnly bool   // nothing can be read
	atPort    bool   // conn is a USB, serial or parallel port
	atUSB     bool   // conn is a USB printer port

	monitor  monitor
	laser    laser         // the monitor, if the printer answers PJL; else nil
	listener *silence      // the reader of PJL; nil with the option status
	news     chan struct{} // has an element after an answer was queued for the monitor
	ended    chan struct{} // closed when reading has ended
	readErr  error         // why; valid once ended is closed
	closing  chan struct{} // closed when answers no longer matter
	quit     chan struct{}
	reading  sync.WaitGroup
	probed   atomic.Bool // the printer was asked whether it answers PJL
	heard    atomic.Bool // the printer has sent something since awaitEnd last looked

	unconfirmed bool // a unit was sent that the printer has not reported as printed
	unanswered  bool // the only probe of pjl=auto has timed out
	aborted     bool // printq has reset it
	jobSent     bool // the job's last unit was sent to a printer without status
	halfClosed  bool // our side of a socket is closed

	written     int64
	lastWrite   time.Time
	maxWindow   int  // the largest TCP window that the printer has offered
	bufferGrown bool // the system was asked for a larger send buffer
	delivery    delivery
	exposure    exposure
	job         pjlJob
	tracker     *document.LabelTracker // nil unless the job is for a label printer

	ahead    []uint64  // attempts that have made way for the next job, and have not ended
	passedAt time.Time // when the last of them did
}

func (d *Device) newConnection(conn Conn) *connection {
	c := &connection{
		conn: resumable(conn), closing: make(chan struct{}), news: make(chan struct{}, 1),
		ended: make(chan struct{}), quit: make(chan struct{}), lastWrite: time.Now(), endTurn: func() {},
		atPort: d.isPort(conn), atUSB: d.isUSB(conn),
	}
	c.monitor, c.asked = d.newMonitor(c), d.o.dialect() != nil
	if w, ok := conn.(interface{ WriteOnly() bool }); ok && w.WriteOnly() {
		c.writeOnly = true
		return c
	}
	read := c.monitor.read
	c.reading.Go(func() {
		defer close(c.ended)
		c.readErr = read()
	})
	return c
}

// answers reports whether the printer answers PJL.
func (c *connection) answers() bool { return c.laser != nil }

// readError returns why nothing more can be read, or nil.
func (c *connection) readError() error {
	if wait.Closed(c.ended) {
		return c.readErr
	}
	return nil
}

// Read is for the goroutine that reads.
func (c *connection) Read(p []byte) (int, error) {
	n, err := c.conn.Read(p)
	c.heard.Store(true)
	return n, err
}

// write writes as much as the printer takes within a writeSlice.
func (c *connection) write(p []byte) (int, error) {
	if err := c.conn.SetWriteDeadline(time.Now().Add(writeSlice)); err != nil && !errors.Is(err, os.ErrNoDeadline) {
		return 0, err
	}
	n, err := c.conn.Write(p)
	if n > 0 {
		c.written += int64(n)
		c.lastWrite = time.Now()
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return n, nil
	case errors.Is(err, syscall.EAGAIN): // a device that cannot be polled
		time.Sleep(writeSlice / 2)
		return n, nil
	case errors.As(err, new(*net.OpError)) && !errors.Is(err, syscall.EPIPE): // EPIPE follows an orderly close
		c.exposure.writeReset = true
	}
	return n, err
}

// writeAll writes all of p within the limit. It drops messages that the printer sends meanwhile.
func (c *connection) writeAll(ctx context.Context, limit time.Duration, p []byte) (int, error) {
	size := len(p)
	for until := time.Now().Add(limit); len(p) > 0; {
		c.monitor.skip() // before the write: the answer may arrive with its last byte
		n, err := c.write(p)
		p = p[n:]
		switch {
		case err != nil:
			return size - len(p), err
		case ctx.Err() != nil:
			return size - len(p), ctx.Err()
		case n == 0 && time.Now().After(until):
			return size - len(p), fmt.Errorf("%w: the printer takes no data", errNoAnswer)
		}
	}
	return size, nil
}

// unacknowledged returns how many bytes the other side has not acknowledged. If that is not known, a positive
// number means that some may be missing.
func (c *connection) unacknowledged() (n int, known bool, err error) {
	if conn, ok := c.conn.(interface{ Unacknowledged() (int, error) }); ok {
		n, err = conn.Unacknowledged()
		return n, true, err
	}
	return unacknowledged(c.conn)
}

// readable replaces errors that say little to people.
func readable(err error) error {
	if errors.Is(err, io.EOF) {
		return errors.New("the printer closed the connection")
	}
	if errors.Is(err, net.ErrClosed) { // by reach.Policy
		return errors.New("the connection was lost when the sending computer's network address changed")
	}
	return err
}

// control calls use with the descriptor of a file or socket. Unlike Fd, it leaves a file non-blocking.
func control(c syscall.Conn, use func(fd int) error) error {
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	if closed := raw.Control(func(fd uintptr) { err = use(int(fd)) }); closed != nil {
		return closed
	}
	return err
}
