// Package lpd takes jobs over the line printer daemon protocol (RFC 1179). A queue is a printer of the same name.
//
// A client can rely on the following:
//
//  1. The octet 0 after the last file of a job means that the job is committed: no minority of members can lose it. A
//     job is complete when its control file and every data file that it prints have arrived, in any order.
//  2. Any other octet means that nothing was stored, or that the outcome is not known yet. Sending the job again is
//     safe, to this member or another. A line of text follows the octet, as in LPRng.
//  3. A job that is sent again because its acknowledgement was lost prints once: see below.
//  4. A connection that breaks or stalls before the end of a job makes no job. A file ends with the octet 0 after it. A
//     client that does not wait for acknowledgements may instead send all the bytes that it announced and end the
//     connection in good order.
//  5. lpq and lprm work, with printq's job numbers. Nobody can prove over this protocol who they are, so lprm removes
//     only jobs without an owner that came from the same address and for the same user. lpq shows the names of these if it
//     is asked for that user, and no others. The name root gives no rights.
//  6. The jobs of one host for one printer are committed in the order of their connections. A connection that is idle does not
//     hold up later ones.
//
// # Repeated jobs
//
// Two jobs are the same if they have the same host, printer, control file (its name and the lines that matter here) and
// documents. Most clients reuse a job number only after a thousand jobs, but some always use the same one; for them,
// the same label twice means two labels. So a job is a repeat only if the acknowledgement has not reached the client's
// host, and only if the first job is younger than ten minutes. How the connection ends afterwards does not matter.
//
// The member that sent an acknowledgement records in the log that it was received. If it fails first, and the client
// sends the same label under the same number through another member within ten minutes, it prints once. Everything else
// rests on idempotency keys, which all members share. If a client leaves without the acknowledgement and takes a new number for its
// repeat, the later job is held as a possible duplicate.
//
// # How a job is printed
//
// Each data file that the control file prints becomes a job, in that order. A file that is printed several times
// becomes one job with copies. The format is detected, whatever filter a print line names. The lines r, W, Z and O become
// options, and those that ask for a banner, mail, an indent or another filter become warnings. The job's name is the source of
// the file (N), or else the job name (J). Its user is P.
//
// A data file of 0 bytes, or of the size that Windows announces without byte counting, ends with the connection; its control
// file must come first. Source ports are not checked.
package lpd

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/node"
)

// A Node is the member that takes the jobs.
type Node interface {
	tcpserver.Node
	Applied() node.Position
	// Ready returns node.ErrDiskFull if the cluster is short of disk space.
	Ready() error
	Job(id uint64) (*node.JobStatus, error)
	// Jobs returns the matching jobs, newest first.
	Jobs(f node.JobFilter) ([]*node.JobStatus, error)
}

// Options of a Server. Every field except Node and Access has a default.
type Options struct {
	// Node takes the jobs.
	Node Node
	// Access decides who may do what. Clients cannot say who they are: their addresses count.
	Access *access.Gate
	// MaxDocument is the size of the largest document in bytes. 0: 4 GiB - 1.
	MaxDocument int64
	// Limiter limits the connections. nil: a new one, for this server alone.
	Limiter *wire.Limiter
	// MaxWaiting limits the small documents that wait in memory for the rest of their jobs, in bytes over all
	// connections. 0: 32 MiB. Beyond it, documents are refused.
	MaxWaiting int64
	// IdleTimeout is how long a connection may send nothing. 0: 60 s.
	IdleTimeout time.Duration
	// CommitTimeout is how long a job may take to be committed. 0: 30 s. After that it is refused, and its outcome is
	// unknown.
	CommitTimeout time.Duration
	// DrainTimeout is how long jobs in progress may go on after the context of Serve has ended. 0: 10 s.
	DrainTimeout time.Duration
	// RepeatWindow is the age up to which a job may be repeated. 0: 10 min.
	RepeatWindow time.Duration
	// Tracker is told of slow and failed jobs whose clients have left without waiting for the result. nil: none.
	Tracker intake.LossTracker
	// Logger is slog.Default() if nil.
	Logger *slog.Logger
}

func (o *Options) fill() error {
	switch {
	case o.Node == nil || o.Access == nil:
		return errors.New("lpd: Node and Access are required")
	case o.MaxDocument < 0 || o.MaxWaiting < 0:
		return fmt.Errorf("lpd: limits must not be negative: %d bytes, %d bytes waiting", o.MaxDocument, o.MaxWaiting)
	case o.IdleTimeout < 0 || o.CommitTimeout < 0 || o.DrainTimeout < 0 || o.RepeatWindow < 0:
		return fmt.Errorf("lpd: times must not be negative: %v, %v, %v, %v", o.IdleTimeout, o.CommitTimeout, o.DrainTimeout, o.RepeatWindow)
	}
	o.Node = guardedNode{o.Node, o.Access}
	o.MaxDocument = cmp.Or(o.MaxDocument, 1<<32-1)
	if o.Limiter == nil {
		o.Limiter = wire.NewLimiter(0)
	}
	o.MaxWaiting = cmp.Or(o.MaxWaiting, 32<<20)
	o.IdleTimeout = cmp.Or(o.IdleTimeout, time.Minute)
	o.CommitTimeout = cmp.Or(o.CommitTimeout, 30*time.Second)
	o.DrainTimeout = cmp.Or(o.DrainTimeout, 10*time.Second)
	o.RepeatWindow = cmp.Or(o.RepeatWindow, 10*time.Minute)
	o.Logger = cmp.Or(o.Logger, slog.Default())
	return nil
}
