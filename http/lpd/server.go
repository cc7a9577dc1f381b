package lpd

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"time"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/internal/memlimit"
	"printq/queue"
)

// A Server takes jobs for all printers.
type Server struct {
	options Options
	streak  atomic.Uint64 // see Submit.Streak
	waiting atomic.Int64  // bytes of documents in memory that wait for the rest of their jobs
	sent    acknowledged
	refused refusals
	lines   wire.Lines // keep each host's jobs for a printer in order

	documents, listings memlimit.Pool
}

// New returns a server that is not serving yet.
func New(o Options) (*Server, error) {
	if err := o.fill(); err != nil {
		return nil, err
	}
	s := &Server{options: o, refused: refusals{jobs: map[refusedJob]refusedTimes{}}}
	s.documents.Guaranteed, s.listings.Guaranteed = intake.GuaranteedJobs, memlimit.GuaranteedListings
	s.endStreak()
	return s, nil
}

// Serve takes jobs on l until ctx ends, and closes l. Jobs in progress then have Options.DrainTimeout to finish. If the
// caller closes l, they are refused at once, so that their clients try another member, and Serve returns net.ErrClosed.
// Only a job whose client has closed right after its data continues.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	o := &s.options
	return tcpserver.Serve(wire.WithLines(ctx, &s.lines), l, tcpserver.Options{
		Name: "lpd", Limiter: o.Limiter, Idle: o.IdleTimeout, Drain: o.DrainTimeout, Logger: o.Logger,
	}, func(work context.Context, c *tcpserver.Conn) { s.serve(work, ctx, c) })
}

// A session is a connection, which carries one command.
type session struct {
	*Server
	*tcpserver.Conn
	r       *bufio.Reader
	printer string    // the command's queue
	gaps    wire.Gaps // since the last acknowledgement
	jobSent time.Time // when the current job began to reach this host
	listing memlimit.Reservation

	serving   context.Context // of Serve
	outlasted atomic.Bool     // the job was kept when the port closed
}

func (s *Server) serve(ctx, serving context.Context, c *tcpserver.Conn) {
	n := &session{Server: s, Conn: c, serving: serving}
	n.r = bufio.NewReaderSize(n, 32<<10)
	// The answer to a keepalive would make a client's prompt close look like a timeout. The idle timeout ends dead connections.
	if tcp, ok := c.Conn.(interface{ SetKeepAlive(bool) error }); ok {
		_ = tcp.SetKeepAlive(false) // it fails only on a closed connection
	}
	err := n.serveCommand(ctx)
	n.listing.Release()
	var refused refusal
	switch {
	case err == nil, errors.Is(err, io.EOF), errors.Is(err, tcpserver.ErrStopping):
		c.End()
		return
	case errors.As(err, &refused):
		s.refused.noteResult(c.Host(), n.printer, err)
		n.refuse(err)
		c.End()
	default: // CUPS takes an orderly end for success
		c.Reset()
	}
	s.options.Logger.Warn("cannot take a job over lpd", "printer", n.printer, "host", c.Host(), "error", err)
}

// refuse answers with an octet other than 0 and the reason.
func (n *session) refuse(err error) {
	_, _ = io.WriteString(n.Conn, "\x01"+err.Error()+"\n")
}

func (n *session) acknowledge() error {
	n.gaps.Begin(time.Now()) // a client that continues has not timed out before
	_, err := n.Write([]byte{0})
	return err
}

// line reads the line of a command or subcommand. It returns io.EOF if there is none.
func (n *session) line() ([]byte, error) {
	line, err := n.r.ReadSlice('\n')
	switch {
	case err == io.EOF && len(line) > 0:
		return nil, io.ErrUnexpectedEOF
	case errors.Is(err, bufio.ErrBufferFull), err == nil && len(line) > maxCommand:
		return nil, refuse("%w: its line has more than %d bytes", errCommand, maxCommand)
	case err != nil:
		return nil, err
	}
	return line[:len(line)-1], nil
}

func (n *session) serveCommand(ctx context.Context) error {
	line, err := n.line()
	if err != nil {
		return err
	}
	if err := n.Refused(); err != nil {
		return refuse("%w", err)
	}
	c, err := parseCommand(line)
	if err != nil {
		return err
	}
	c.queue = n.options.Access.PrinterNamed(c.queue)
	if ctx, err = tcpserver.Admit(ctx, n.options.Access, n.Conn, queue.ViaLPD, rights[c.code], c.queue); err != nil {
		return refuse("%w", err)
	}
	n.printer = tcpserver.Text([]byte(c.queue))
	if place := wire.PlaceOf(ctx); c.code != receiveJob {
		place.Leave()
	} else if place.Branch(ctx, n.printer) != nil {
		return refuse("%w", errNoTurn)
	}
	switch err := tcpserver.CheckPrinter(ctx, n.options.Node, c.queue, n.options.CommitTimeout); {
	case errors.Is(err, queue.ErrNoPrinter):
		return refuse("%w", err)
	case err != nil:
		return refuse("%w: try again, or ask another member", err)
	}
	switch c.code {
	case receiveJob:
		return n.receive(ctx)
	case shortState, longState:
		return n.state(ctx, c)
	case removeJobs:
		return n.remove(ctx, c)
	}
	// printWaiting: jobs start by themselves.
	return n.acknowledge()
}
