package raw

import (
	"context"
	"errors"
	"fmt"
	"time"

	"printq/http/intake"
	"printq/internal/memlimit"
	"printq/node"
	"printq/queue/queuepb"
)

var errExpired = errors.New("the printer's ttl passed while it waited for disk space or memory")

// An unstoredJob is a job that may have to wait for disk space or memory, or behind a job that does.
type unstoredJob struct {
	server        *Server
	printer, host string
	// When the job began, and the printer's last cancel and Server.spaceRetries at that time.
	began                    time.Time
	lastCancel, spaceRetries uint64

	memory  memlimit.Reservation
	delayed bool // by low memory
}

func (s *Server) newUnstoredJob(printer, host string) *unstoredJob {
	j := &unstoredJob{server: s, printer: printer, host: host, began: time.Now(), spaceRetries: s.spaceRetries.Load()}
	j.memory = memlimit.Reservation{Pool: s.memory, Bytes: intake.JobBytes, Owner: host}
	if p, err := s.options.Node.Printer(printer); err == nil {
		j.lastCancel = intake.LastCancel(p, host)
	}
	return j
}

// stillWanted is the check before each retry. It fails once the job is canceled or has expired, and while this member cannot tell.
func (j *unstoredJob) stillWanted(ctx context.Context) error {
	defer j.server.spaceRetries.Add(1)
	ctx, cancel := context.WithTimeout(ctx, j.server.options.CommitTimeout)
	defer cancel()
	if _, err := j.server.options.Node.Barrier(ctx); err != nil {
		return node.ErrNoQuorum
	}
	_, err := j.timeToLive()
	return err
}

// hasWaited reports whether this job has waited for memory, or any job has waited for space since this one began.
func (j *unstoredJob) hasWaited() bool {
	return j.delayed || j.server.spaceRetries.Load() != j.spaceRetries
}

// prepare is called right before the job is proposed. After a wait, it checks that the job is still
// wanted, and deducts the wait from its ttl. The job ahead has brought this member up to date.
func (j *unstoredJob) prepare(m *queuepb.Submit) error {
	if !j.hasWaited() {
		return nil
	}
	ttl, err := j.timeToLive()
	if ttl > 0 {
		m.Ttl = int64(ttl)
	}
	return err
}

// timeToLive returns what is left of the printer's ttl, or 0 if it has none. It fails if the job is no longer wanted.
func (j *unstoredJob) timeToLive() (time.Duration, error) {
	waited := time.Since(j.began)
	switch p, err := j.server.options.Node.Printer(j.printer); {
	case err != nil:
		return 0, err
	case intake.LastCancel(p, j.host) > j.lastCancel:
		return 0, node.ErrWaitCanceled
	case waited >= node.MaxSpaceWait:
		return 0, fmt.Errorf("%v for a day", node.ErrDiskFull) // not wrapped, or it would be retried
	case p.Settings.TTL == 0:
		return 0, nil
	case waited >= p.Settings.TTL:
		return 0, errExpired
	default:
		return p.Settings.TTL - waited, nil
	}
}
