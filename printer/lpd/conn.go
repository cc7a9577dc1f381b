package lpd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

const (
	answerTimeout = 5 * time.Minute  // for each acknowledgement before the data, as in CUPS (backend/lpd.c)
	stallTime     = 10 * time.Second // after which a server that takes no data or does not answer is reported
	closeTimeout  = time.Second      // for the server to close its side
)

var (
	errRefused = errors.New("the server refuses it")
	errStopped = errors.New("the job was stopped before its data")
)

// A conn is a connection on which the server has agreed to receive a job. It is reset when its context ends.
type conn struct {
	net.Conn
	queue   *Queue
	release func() bool                 // from the context
	waits   func(reason, detail string) // nil: nobody is told
}

// begin connects and sends the command "receive a printer job" (RFC 1179 §5.2). Its error is device.ErrUnreachable.
func (q *Queue) begin(ctx context.Context, waits func(reason, detail string)) (*conn, error) {
	socket, err := q.connect(ctx)
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: socket, queue: q, waits: waits}
	c.release = context.AfterFunc(ctx, func() { device.ResetConn(socket) })
	if err = c.ask([]byte("\x02" + q.name + "\n")); err == nil {
		return c, nil
	}
	c.abort()
	if errors.Is(err, errRefused) {
		return nil, q.refusal()
	}
	return nil, fmt.Errorf("%w: %v: begin a job: %w", device.ErrUnreachable, q, err)
}

// refusal returns the trouble of a server that refuses to begin a job. It gives no reason.
func (q *Queue) refusal() *device.Trouble {
	detail := fmt.Sprintf("%v refuses jobs: check that the queue has this name, is enabled, and allows this host", q)
	switch q.ports {
	case portRanges["none"]:
		detail += "; if it insists on a privileged port, add reserve=any to the device, or reserve=rfc1179 for ports 721 to 731"
	case portRanges["any"]:
		detail += "; if it insists on a port from 721 to 731, give the device reserve=rfc1179"
	}
	return &device.Trouble{Reason: "other", Detail: detail}
}

// submit sends the control file and the data file of a job, whose names end with suffix.
func (c *conn) submit(ctx context.Context, suffix string, w device.Window, data *dataFile) error {
	control := controlFile(w.Job, "df"+suffix)
	for _, message := range [][]byte{
		fmt.Appendf(nil, "\x02%d cf%s\n", len(control), suffix),
		append(control, 0),
		fmt.Appendf(nil, "\x03%d df%s\n", data.size, suffix),
	} {
		if err := c.ask(message); err != nil {
			return fmt.Errorf("%w: %v: announce the job: %w", device.ErrUnreachable, c.queue, err)
		}
	}
	if wait.Closed(w.Stop) {
		return errStopped
	} else if w.Job.Expired() {
		return fmt.Errorf("%w: %v: the job has expired before the server accepted it", device.ErrUnreachable, c.queue)
	}
	p := &patient{Conn: c.Conn, waits: c.waits, detail: "the printer does not take the rest of the job: check that it has paper and is on line"}
	defer p.report(false)
	_, err := io.Copy(p, device.MotionReader(ctx, data.reader()))
	if err == nil {
		p.detail = "the whole job is sent, but the LPD server has not acknowledged it: check that the printer has paper and is on line"
		err = exchange(p, []byte{0})
	}
	if err != nil {
		return fmt.Errorf("%w: %v: send the job: %w", device.ErrUnclear, c.queue, err)
	}
	return nil
}

// ask is exchange for the messages before the data.
func (c *conn) ask(message []byte) error {
	p := &patient{
		Conn: c.Conn, waits: c.waits, until: time.Now().Add(answerTimeout),
		detail: "the LPD server has not accepted the job yet: it may be busy with another one. Nothing has printed",
	}
	defer p.report(false)
	return exchange(p, message)
}

// exchange sends a message and reads its acknowledgement.
func exchange(server io.ReadWriter, message []byte) error {
	if _, err := server.Write(message); err != nil {
		return err
	}
	var answer [1]byte
	switch _, err := io.ReadFull(server, answer[:]); {
	case errors.Is(err, io.EOF):
		return errors.New("the server closed the connection")
	case err != nil:
		return err
	case answer[0] != 0:
		return errRefused
	}
	return nil
}

// finish ends the connection in order. Some servers begin to print only then, and others take no next connection before.
func (c *conn) finish() {
	c.release()
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil {
		_ = c.SetDeadline(time.Now().Add(closeTimeout))
		_, _ = io.Copy(io.Discard, c.Conn) // what the server has acknowledged stands
	}
	_ = c.Close()
}

func (c *conn) abort() {
	c.release()
	device.ResetConn(c.Conn)
}

// A patient is a connection that waits for the server, and reports that it does. A printer without paper
// stops reading.
type patient struct {
	net.Conn
	waits   func(reason, detail string) // nil: nobody is told
	detail  string                      // what they are told
	until   time.Time                   // zero: however long it takes
	stalled bool
}

func (p *patient) Read(b []byte) (int, error) { return p.await(p.Conn.Read, b) }

func (p *patient) Write(b []byte) (written int, err error) {
	for n := 0; written < len(b) && err == nil; written += n {
		n, err = p.await(p.Conn.Write, b[written:])
	}
	return written, err
}

// await calls transfer until it has moved a byte or failed.
func (p *patient) await(transfer func([]byte) (int, error), b []byte) (int, error) {
	for {
		if err := p.SetDeadline(time.Now().Add(stallTime)); err != nil {
			return 0, err
		}
		n, err := transfer(b)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			p.report(false)
			return n, err
		}
		p.report(n == 0)
		if n > 0 {
			return n, nil
		}
		if !p.until.IsZero() && !time.Now().Before(p.until) {
			return 0, fmt.Errorf("the server has not answered for %v", answerTimeout)
		}
	}
}

func (p *patient) report(stalled bool) {
	switch {
	case p.waits == nil || stalled == p.stalled:
	case stalled:
		p.waits("timed-out", p.detail)
	default:
		p.waits("", "")
	}
	p.stalled = stalled
}
