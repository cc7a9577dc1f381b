package raw

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"time"

	"printq/http/access"
	"printq/http/tcpserver"
	"printq/internal/disk/ration"
	"printq/internal/wait/turn"
	"printq/queue"
)

// A Server takes the jobs of one printer.
type Server struct {
	options  Options
	finder   jobFinder
	refusals refusals
	node     tcpserver.Node // Options.Node without its guard
	// lines keep each host's jobs in order, also when the port closes and opens again.
	lines *turn.Lines
	// spaceRetries counts the retries of jobs that wait for disk space.
	spaceRetries atomic.Uint64
	// unstored counts the jobs that have begun to arrive and are not committed.
	unstored atomic.Int64
}

// New returns a server that is not serving yet.
func New(o Options) (*Server, error) {
	unguarded := o.Node
	finder, _ := unguarded.(jobFinder)
	if err := o.fill(); err != nil {
		return nil, err
	}
	return &Server{options: o, finder: finder, node: unguarded, lines: new(turn.Lines)}, nil
}

// Serve takes jobs on l until ctx ends, and closes l. Idle connections are then reset. Jobs in progress have
// Options.DrainTimeout to finish. If the caller closes l, idle connections are reset, jobs in progress go on, and Serve
// returns net.ErrClosed.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	o := &s.options
	return tcpserver.Serve(turn.WithLines(ctx, s.lines), l, tcpserver.Options{
		Name: "raw", Limiter: o.Limiter, Idle: o.IdleTimeout, Drain: o.DrainTimeout, Persist: true, Logger: o.Logger,
	}, s.serve)
}

// BetweenJobs is how long a connection may be idle between jobs, with Options.End.
const BetweenJobs = 24 * time.Hour

// serve takes the jobs of a connection. Closing it in good order acknowledges them.
func (s *Server) serve(ctx context.Context, c *tcpserver.Conn) {
	err := s.receive(ctx, c)
	if err == nil {
		c.End()
		return
	}
	c.Reset()
	if !errors.Is(err, tcpserver.ErrStopping) {
		s.options.Logger.Warn("reset a raw connection without a job", "printer", s.options.Printer, "host", c.Host(), "error", err)
	}
}

// receive answers questions and submits jobs until the client ends its side.
func (s *Server) receive(ctx context.Context, c *tcpserver.Conn) error {
	o := &s.options
	printer := o.Access.PrinterNamed(o.Printer)
	n := &session{r: bufio.NewReaderSize(c, maxLine), w: c, end: o.End, finder: s.finder, status: func() status { return s.status(printer) }}
	ctx, denied := tcpserver.Admit(ctx, o.Access, c, queue.ViaRaw, access.Print, printer)
	denied = cmp.Or(c.Refused(), denied)
	n.awaitMemory = func() error { return s.awaitMemory(ctx) }
	n.idle = func(idle bool) {
		c.Busy(!idle)
		if idle && n.answered && n.r.Buffered() == 0 { // a client that polls the status holds up no job
			turn.From(ctx).Rest()
		}
		if c.SetIdle(o.IdleTimeout); idle && o.End != "" && denied == nil {
			c.SetIdle(BetweenJobs)
		}
	}
	n.idle(true)
	if _, err := n.r.Peek(1); err != nil {
		return ignoreEOF(err)
	}
	if denied != nil {
		return s.refuse(c, denied)
	}
	n.idle(false)
	if err := checkForeign(n.r); errors.Is(err, errProxy) {
		return s.refuse(c, err)
	} else if err != nil {
		return err
	}
	if err := tcpserver.CheckPrinter(ctx, o.Node, printer, o.CommitTimeout); err != nil {
		return s.refuse(c, err)
	}
	n.known = n.status()
	for {
		body, name, err := n.nextJob()
		if err != nil {
			return ignoreEOF(err)
		}
		id, err := s.submit(ctx, n, tcpserver.Job{Printer: printer, Name: cmp.Or(name, "raw from "+c.Host()), User: c.Host()}, body)
		if err != nil {
			return s.refuse(c, err)
		}
		n.submitted(id)
	}
}

func (s *Server) track(host string) (done func(error)) {
	if s.options.Tracker == nil {
		return func(error) {}
	}
	return s.options.Tracker.Track(host, s.options.Printer)
}

// refuse counts and tracks a job of c that is not committed, and returns the cause.
func (s *Server) refuse(c *tcpserver.Conn, cause error) error {
	defer s.track(c.Host())(cause)
	return s.refusals.add(c, cause)
}

func (s *Server) submit(ctx context.Context, from *session, j tcpserver.Job, body io.Reader) (id uint64, err error) {
	done := s.track(j.User)
	defer func() { done(err) }()
	s.unstored.Add(1)
	defer s.unstored.Add(-1)
	job := s.newUnstoredJob(j.Printer, j.User)
	ctx = ration.Unless(ctx, job.stillWanted)
	n := tcpserver.Guard(orderedNode{Node: s.node, ctx: ctx, session: from, job: job, timeout: s.options.CommitTimeout}, s.options.Access)
	doc, err := tcpserver.ReceiveFor(ctx, n, j.Printer, body, s.options.MaxDocument)
	if err != nil {
		return 0, err
	}
	try := func() error {
		a, err := tcpserver.Submit(ctx, n, j, doc, s.options.CommitTimeout)
		id = a.Job
		return err
	}
	if err = ration.Await(ctx, try(), try); err == nil {
		s.options.Logger.Debug("submitted a job over raw TCP", "printer", j.Printer, "host", j.User, "job", id)
	}
	return id, err
}

func (s *Server) status(printer string) status {
	p, err := s.options.Node.Printer(printer)
	if err != nil {
		return status{stopped: true}
	}
	return statusOf(p)
}

func ignoreEOF(err error) error {
	if err == io.EOF {
		return nil
	}
	return err
}
