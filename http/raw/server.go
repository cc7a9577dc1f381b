package raw

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/internal/memlimit"
	"printq/node"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// A Server takes the jobs of one printer.
type Server struct {
	options  Options
	refusals refusals
	// lines keep each host's jobs in order, also when the port closes and opens again.
	lines *wire.Lines
	// spaceRetries counts the retries of jobs that wait for disk space.
	spaceRetries atomic.Uint64
	// memory bounds the buffers of jobs that are not committed.
	memory *memlimit.Pool
}

// New returns a server that is not serving yet.
func New(o Options) (*Server, error) {
	if err := o.fill(); err != nil {
		return nil, err
	}
	memory := &memlimit.Pool{Guaranteed: intake.GuaranteedJobs}
	return &Server{options: o, lines: new(wire.Lines), memory: memory}, nil
}

// Serve takes jobs on l until ctx ends, and closes l. Idle connections are then reset. Jobs in progress have
// Options.DrainTimeout to finish. If the caller closes l, idle connections are reset, jobs in progress go on, and Serve
// returns net.ErrClosed.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	o := &s.options
	return tcpserver.Serve(wire.WithLines(ctx, s.lines), l, tcpserver.Options{
		Name: "raw", Limiter: o.Limiter, Idle: o.IdleTimeout, Drain: o.DrainTimeout, Persist: true, Logger: o.Logger, Delayer: delayer{s},
	}, func(ctx context.Context, c *tcpserver.Conn) { s.serve(ctx, c, nil) })
}

// BetweenJobs is how long a connection may be idle between jobs.
const BetweenJobs = 24 * time.Hour

// serve takes the jobs of a connection. Closing it in good order acknowledges them. For arrival, see session.
func (s *Server) serve(ctx context.Context, c *tcpserver.Conn, arrival *unstoredJob) {
	err := s.receive(ctx, c, arrival)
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
func (s *Server) receive(ctx context.Context, c *tcpserver.Conn, arrival *unstoredJob) error {
	o := &s.options
	printer := o.Access.PrinterNamed(o.Printer)
	n := &session{r: bufio.NewReaderSize(c, maxLine), w: c, within: c.Within, end: o.End, finder: o.Node, status: func() status { return s.status(printer) }}
	ctx, denied := tcpserver.Admit(ctx, o.Access, c, queue.ViaRaw, access.Print, printer)
	denied = cmp.Or(c.Refused(), denied)
	n.arrival, n.heldUp = arrival, arrival != nil
	n.idle = func(idle bool) {
		c.Busy(!idle)
		if idle && n.answered && n.r.Buffered() == 0 { // a client that polls the status holds up no job
			wire.PlaceOf(ctx).Rest()
		}
		n.mayRest(idle)
	}
	n.mayRest = func(may bool) {
		c.SetIdle(o.IdleTimeout)
		if may && denied == nil {
			c.SetIdle(BetweenJobs)
		}
	}
	n.idle(true)
	if _, err := n.r.Peek(1); arrival != nil && errors.Is(err, net.ErrClosed) {
		return s.refuse(c, intake.Failed(errUnread, arrival.began, false))
	} else if err != nil {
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
	return s.receiveJobs(ctx, c, n, printer)
}

func (s *Server) receiveJobs(ctx context.Context, c *tcpserver.Conn, n *session, printer string) error {
	var job *unstoredJob
	n.awaitMemory = func() error {
		n.mayRest(false)
		return job.awaitMemory(ctx, n)
	}
	n.batch = s.newBatch(ctx)
	defer n.batch.close()
	for {
		body, name, err := n.nextJob()
		if err != nil {
			if lost := n.cutOff(err); lost != nil {
				return s.refuse(c, intake.Failed(lost, job.began, true))
			}
			return ignoreEOF(err)
		}
		if job = n.arrival; job == nil {
			job = s.newUnstoredJob(printer, c.Host())
		}
		done := s.track(c.Host())
		id, err := s.submit(ctx, n, job, cmp.Or(name, "raw from "+c.Host()), body)
		if err != nil && n.staysOpen {
			err = fmt.Errorf("%w (what the connection sent before its last pause was accepted)", err)
		}
		if err != nil && (n.end != "" || n.paused || n.r.Buffered() > 0) { // a status query also ends a job
			err = intake.WithLaterJobs(err)
		}
		done(err)
		if err != nil {
			return s.refusals.add(c, err)
		}
		n.heldUp, n.arrival = n.heldUp || job.hasWaited(), nil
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
	if s.options.End != "" {
		cause = intake.WithLaterJobs(cause)
	}
	defer s.track(c.Host())(cause)
	return s.refusals.add(c, cause)
}

func (s *Server) submit(ctx context.Context, from *session, job *unstoredJob, name string, body io.Reader) (id uint64, err error) {
	defer job.memory.Release()
	j := tcpserver.Job{Printer: job.printer, Name: name, User: job.host}
	if from.resumes {
		j.Request = &intake.Request{Declared: from.language}
		if !document.HasLabelLines(from.language) { // whose commands always begin like text
			j.Request.Options = ticket.Options{ticket.Raw: "true"}
		}
	}
	ctx = node.AwaitUnless(ctx, func(ctx context.Context) error {
		from.heldUp = true
		return job.stillWanted(ctx)
	})
	n := tcpserver.Guard(orderedNode{Node: s.options.Node, ctx: ctx, session: from, job: job, timeout: s.options.CommitTimeout}, s.options.Access)
	doc, err := tcpserver.Receive(ctx, n, j, body, s.options.MaxDocument)
	if err != nil {
		if errors.Is(err, node.ErrUnknown) { // only of a chunk, which cannot print without a job
			err = fmt.Errorf("it will not print, because a part of its document was not confirmed (%w)", err)
		}
		return 0, intake.Failed(err, job.began, false)
	}
	from.noteFormat(doc.Format)
	try := func() error {
		a, err := tcpserver.Submit(ctx, n, j, doc, s.options.CommitTimeout)
		id = a.Job
		return err
	}
	if err = node.AwaitSpace(ctx, try(), try); err != nil {
		return 0, intake.Failed(err, job.began, errors.Is(err, node.ErrUnknown))
	}
	s.options.Logger.Debug("submitted a job over raw TCP", "printer", j.Printer, "host", j.User, "job", id)
	return id, nil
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
