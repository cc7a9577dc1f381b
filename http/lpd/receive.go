package lpd

import (
	"cmp"
	"context"
	"errors"
	"io"
	"runtime"
	"sync"
	"time"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/internal/memlimit"
	"printq/node"
	"printq/printer/document"
	"printq/queue/queuepb"
)

var errNoTurn = errors.New("this member no longer accepts jobs: try again, or ask another member")

// A job is what has arrived of an LPD job.
type job struct {
	control  *control // nil if it has not arrived
	files    map[string]*tcpserver.Document
	inMemory int64 // bytes of files
	firstTry time.Time
	memory   memlimit.Reservation
	untrack  func() // ends trackWait
}

func (j *job) empty() bool { return j.control == nil && len(j.files) == 0 }

// complete reports whether all files to print have arrived.
func (j *job) complete() bool {
	if j.control == nil {
		return false
	}
	for _, p := range j.control.prints {
		if j.files[p.file] == nil {
			return false
		}
	}
	return true
}

// receive takes jobs one after another until the client ends the connection.
func (n *session) receive(ctx context.Context) error {
	ctx, cancel := n.outlastPort(ctx)
	defer cancel()
	n.Busy(true)
	if err := n.acknowledge(); err != nil {
		return err
	}
	for {
		submitted, err := n.receiveJob(ctx)
		if err != nil || submitted == nil {
			return err
		}
		if more, err := n.deliver(ctx, submitted); !more {
			return err
		}
	}
}

// deliver sends the last acknowledgement of a job, and records whether the client has seen it. It reports whether the client continues.
func (n *session) deliver(ctx context.Context, c *committed) (more bool, err error) {
	left, receipt := n.departure(), &queuepb.Seen{}
	seen, err := n.acknowledgeJob(ctx)
	if err == nil && (left == wire.NeverWaited || left == wire.Connected && seen) {
		receipt.Jobs = c.unseen
	} else {
		n.endStreak()
	}
	// If it is unclear why the client has left, the same job may be wanted again. So it is held instead of being taken for a retry.
	if seen || left == wire.NeverWaited || left == wire.Unclear && c.unseen != nil {
		n.sent.confirm(c.identity, n.options.RepeatWindow)
	}
	if err != nil {
		if next, _ := n.r.Peek(1); len(next) == 1 && (next[0] == subControl || next[0] == subData) {
			n.trackCutOff(err) // the client has sent another job without waiting
		}
		return false, err
	}
	if seen && runtime.GOOS == "linux" { // other systems do not report a client that has left to try another member
		receipt.Submitted = c.first
	}
	var recording sync.WaitGroup // the host's next connection need not wait for this commit
	defer recording.Wait()
	recording.Go(func() { n.recordReceipt(ctx, c.first, receipt) })
	n.Busy(false)
	wire.PlaceOf(ctx).Rest()
	_, err = n.r.Peek(1)
	n.Busy(true)
	if err != nil {
		wire.PlaceOf(ctx).Leave()
	}
	return err == nil, nil
}

// acknowledgeJob sends the last acknowledgement, and reports whether the client has seen it.
func (n *session) acknowledgeJob(ctx context.Context) (seen bool, err error) {
	if n.r.Buffered() > 0 { // the client continues without it, and its host may delay each acknowledgement
		err := n.acknowledge()
		return err == nil, err
	}
	return wire.Deliver(ctx, func() wire.Hangup { return wire.HangupOf(n.Conn.Conn) }, n.acknowledge, func() {
		n.endStreak()
		wire.PlaceOf(ctx).Leave() // a retry must not wait for this connection
	})
}

// receiveJob takes one job. It returns nil if the client has no more jobs.
func (n *session) receiveJob(ctx context.Context) (_ *committed, err error) {
	j, began := &job{files: map[string]*tcpserver.Document{}, untrack: func() {}}, false
	j.memory = memlimit.Reservation{Pool: &n.documents, Bytes: intake.JobBytes, Owner: n.Host() + " " + n.printer}
	defer func() {
		j.memory.Release()
		n.waiting.Add(-j.inMemory)
		if began && err != nil {
			n.trackCutOff(err)
		}
		j.untrack()
	}()
	for {
		line, err := n.line()
		if err == io.EOF && !j.empty() {
			return nil, io.ErrUnexpectedEOF
		}
		if err == io.EOF {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		f, err := parseFile(line)
		if err != nil {
			return nil, err
		}
		began = f.code != subAbort
		if f.code == subAbort { // this ends the connection
			return nil, n.acknowledge()
		}
		if err := n.receiveFile(ctx, j, f); err != nil {
			return nil, err
		}
		if j.complete() {
			return n.submit(ctx, j)
		}
		if err := n.acknowledge(); err != nil {
			return nil, err
		}
	}
}

// receiveFile takes a file. The caller acknowledges it.
func (n *session) receiveFile(ctx context.Context, j *job, f file) error {
	var noSpace error
	if j.empty() {
		n.jobSent = time.Now().Add(-wire.HangupOf(n.Conn.Conn).Age)
		j.untrack = n.trackWait()
		noSpace = n.checkSpace()
		j.firstTry = n.refused.firstTry(refusedJob{n.Host(), n.printer, f.name}, noSpace != nil, n.options.RepeatWindow)
	}
	if f.code == subControl {
		return cmp.Or(n.receiveControl(j, f), noSpace)
	}
	if noSpace != nil {
		return noSpace
	}
	if f.size > n.options.MaxDocument {
		return tooLarge{refuse("data file %s has %d bytes: it may have %d", f.name, f.size, n.options.MaxDocument)}
	}
	if j.files[f.name] == nil && len(j.files) == maxFiles {
		return refuse("the job has more than %d files", maxFiles)
	}
	if f.size == 0 && j.control == nil {
		return refuse("data file %s ends with the connection: send its control file before it", f.name)
	}
	// The job waits before its data, while the client would still notice a refusal.
	if wire.PlaceOf(ctx).Await(ctx) != nil {
		if n.r.Buffered() > 0 { // this client has not waited
			return n.refuseData(errNoTurn, false)
		}
		return refuse("%w", errNoTurn)
	}
	if f.size == 0 || f.size > intake.SmallJob {
		if err := j.memory.WaitAtMost(ctx, n.options.CommitTimeout); err != nil {
			return n.refuseData(err, false)
		}
	}
	if err := n.acknowledge(); err != nil {
		return err
	}
	var body io.Reader = &exactly{n.r, f.size}
	if f.size == 0 {
		body = n.r
	}
	doc, err := tcpserver.ReceiveKeyed(ctx, n.options.Node, n.printer, body, n.options.MaxDocument)
	if _, broken := errors.AsType[*document.ReadError](err); broken {
		return err
	}
	if err != nil {
		return n.refuseData(err, false)
	}
	if f.size > 0 {
		if err := n.endFile(f); err != nil {
			return err
		}
	}
	return n.keep(j, f, doc)
}

// checkSpace refuses a job before its data, because some clients do not wait for the last acknowledgement.
func (n *session) checkSpace() error {
	if err := n.options.Node.Ready(); errors.Is(err, node.ErrDiskFull) && !node.Spares(err, n.printer) {
		return refuse("%w", err)
	}
	return nil
}

// endFile reads the octet that marks a file as complete. A client that does not wait for acknowledgements (CUPS with
// mode=stream) may end the connection instead, since all announced bytes have arrived.
func (n *session) endFile(f file) error {
	switch octet, err := n.r.ReadByte(); {
	case err == io.EOF:
		return nil
	case err != nil:
		return err
	case octet != 0:
		return refuse("file %s ends with octet %d: it is not whole, or its announced size is wrong", f.name, octet)
	}
	return nil
}

func (n *session) keep(j *job, f file, doc *tcpserver.Document) error {
	if old := j.files[f.name]; old != nil {
		n.waiting.Add(-int64(len(old.Inline)))
		j.inMemory -= int64(len(old.Inline))
	}
	j.files[f.name] = doc
	size := int64(len(doc.Inline))
	j.inMemory += size
	if n.waiting.Add(size) > n.options.MaxWaiting {
		return n.refuseData(errors.New("too many documents wait for the rest of their jobs: try again later"), false)
	}
	return nil
}

func (n *session) receiveControl(j *job, f file) error {
	if f.size == 0 || f.size > maxControl {
		return refuse("control file %s has %d bytes: it may have 1 to %d", f.name, f.size, maxControl)
	}
	if j.control != nil {
		return refuse("control file %s arrived before the files of %s", f.name, j.control.name)
	}
	if err := n.acknowledge(); err != nil {
		return err
	}
	text := make([]byte, f.size)
	if _, err := io.ReadFull(&exactly{n.r, f.size}, text); err != nil {
		return err
	}
	if err := n.endFile(f); err != nil {
		return err
	}
	c, err := parseControl(f.name, text)
	if err != nil {
		return err
	}
	j.control = c
	return nil
}

// exactly reads a fixed number of bytes. An earlier end is io.ErrUnexpectedEOF.
type exactly struct {
	r    io.Reader
	left int64
}

func (e *exactly) Read(p []byte) (int, error) {
	if e.left == 0 {
		return 0, io.EOF
	}
	n, err := e.r.Read(p[:min(int64(len(p)), e.left)])
	e.left -= int64(n)
	if err == io.EOF && e.left > 0 {
		err = io.ErrUnexpectedEOF
	} else if err == io.EOF {
		err = nil
	}
	return n, err
}
