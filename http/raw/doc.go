// Package raw takes documents over plain TCP, as printers do on port 9100 (AppSocket, JetDirect).
//
// A client can rely on the following:
//
//  1. A job is everything that the client sends until it ends its side of the connection (FIN), by shutdown or by
//     close. The server ends its side only after the job is committed, when no minority of members can lose it. So a
//     client that waits for the server's end knows that the job is safe.
//  2. In any other case the connection is reset: an address that may not print there, an unknown printer, no majority, a
//     day without disk space, a document that is too large, a minute without data in a job, too many connections, a stopping member. A reset
//     before the client's end means that the current job will not be printed. After it, the job may have been committed nevertheless,
//     and sending it again may print it twice: raw TCP has no name for a job by which a repeat could be recognised.
//  3. A connection that breaks or stalls before its end makes no job: half a document is not printed. But a client that
//     is killed looks like one that has finished, because its system ends the connection for it, and the protocol does
//     not say how long a document is.
//  4. A connection that sends nothing, or only asks questions, makes no job. So software may probe the port.
//  5. A connection that begins as an HTTP request or a TLS handshake makes no job. Otherwise any web page could print.
//     Neither does one that begins with a PROXY protocol header.
//  6. A job also ends before the connection does: where a second of silence or a status question follows a cut or a label, and at
//     each cut or label if [Options.End] says so. It is committed before the next answer, and a later reset does not undo it.
//     After silence, the device stays free for the connection's next labels or receipts for three more seconds.
//  7. The jobs of one host are committed in the order of their connections. A connection that is idle does not hold up later ones.
//
// # Label and receipt printers
//
// Status questions in ZPL, Set-Get-Do, EPL, TSPL and ESC/POS are answered from the state of the printer's devices. Those outside
// a label or a receipt do not reach the printer.
//
// # PJL
//
// Questions in front of a job are answered: ECHO, INFO ID, and INFO STATUS, which always reports ready, because the
// queue takes jobs whatever the printer does. Any other question is answered "?", as printers do for what they do not
// support. Questions and answers do not reach the printer. Everything else does, byte for byte, except for an exit
// sequence (UEL) that repeats the one right before it. Questions in the middle of a job belong to the document.
//
// The job's name comes from @PJL JOB NAME or @PJL SET JOBNAME, or else is "raw from HOST". Its user is the client's
// address. Its format is detected.
package raw

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"printq/http/access"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/node"
	"printq/queue/queuepb"
)

// An End is a place where a job ends although its connection stays open.
type End string

// The places where a job may end.
const (
	EndAtCut   End = "cut"   // after each cut of ESC/POS, and after a lone pulse for the cash drawer
	EndAtLabel End = "label" // after each ^XZ of ZPL
)

// A Node is the member that takes the jobs.
type Node interface {
	tcpserver.Node
	// ProposeInOrder commits the first commands, at least one, in one round of replication and without changing their order.
	ProposeInOrder(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error)
	Job(id uint64) (*node.JobStatus, error)
}

// A Tracker follows the jobs that are not committed.
type Tracker interface {
	// Track is called when a job begins, and its result when the job is committed (nil) or given up. Neither may block.
	Track(host, printer string) (done func(error))
}

// Options of a Server. Every field except Node, Printer and Access has a default.
type Options struct {
	// Node takes the jobs, for the given printer.
	Node    Node
	Printer string
	// Access decides who may do what. Clients cannot say who they are: their addresses count.
	Access *access.Gate
	// End makes a separate job of each label or receipt, without waiting for silence. "": none.
	End End
	// MaxDocument is the size of the largest document in bytes. 0: 4 GiB - 1.
	MaxDocument int64
	// Limiter limits the connections. nil: a new one, for this server alone.
	Limiter *wire.Limiter
	// IdleTimeout is how long a connection may send nothing within a job before it is reset. 0: 60 s.
	IdleTimeout time.Duration
	// CommitTimeout is how long a job may take to be committed, once the host's earlier jobs are done. 0: 30 s. After that its
	// outcome is unknown, and the connection is reset.
	CommitTimeout time.Duration
	// DrainTimeout is how long jobs in progress may go on after the context of Serve has ended. 0: 10 s.
	DrainTimeout time.Duration
	// Tracker is told of each job. nil: none.
	Tracker Tracker
	// Logger is slog.Default() if nil.
	Logger *slog.Logger
}

func (o *Options) fill() error {
	if o.Node == nil || o.Printer == "" || o.Access == nil {
		return errors.New("raw: Node, Printer and Access are required")
	}
	if o.MaxDocument < 0 || o.IdleTimeout < 0 || o.CommitTimeout < 0 || o.DrainTimeout < 0 {
		return fmt.Errorf("raw: limits must not be negative: %d bytes, %v, %v, %v",
			o.MaxDocument, o.IdleTimeout, o.CommitTimeout, o.DrainTimeout)
	}
	if o.End != "" && o.End != EndAtCut && o.End != EndAtLabel {
		return fmt.Errorf("raw: End must be %q or %q, got %q", EndAtCut, EndAtLabel, o.End)
	}
	o.MaxDocument = cmp.Or(o.MaxDocument, 1<<32-1)
	if o.Limiter == nil {
		o.Limiter = wire.NewLimiter(0)
	}
	o.IdleTimeout = cmp.Or(o.IdleTimeout, time.Minute)
	o.CommitTimeout = cmp.Or(o.CommitTimeout, 30*time.Second)
	o.DrainTimeout = cmp.Or(o.DrainTimeout, 10*time.Second)
	o.Logger = cmp.Or(o.Logger, slog.Default())
	return nil
}
