package raw

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"printq/http/tcpserver"
	"printq/http/wire"
)

// While memory is low, data waits in its socket. What does not fit there waits in the sender's kernel, which may discard it and reset
// the connection after the sending program has reported success.

var errUnread = errors.New("the member stopped while the connection waited for memory")

// longPause is how long one side must have waited for the other to count as held up.
const longPause = time.Second

// awaitMemory reserves the job's buffers. If memory is low, the job first waits for the sender's earlier jobs, which need it sooner.
func (j *unstoredJob) awaitMemory(ctx context.Context, from *session) error {
	if j.memory.Try() {
		return nil
	}
	j.delayed, from.heldUp = true, true
	if err := wire.PlaceOf(ctx).Await(ctx); err != nil {
		return err
	}
	return j.memory.Wait(ctx)
}

// A delayer notes when a connection arrived that has to wait for memory, so that cancels, the ttl and the alarm cover its job.
type delayer struct{ *Server }

func (s delayer) Delay(c *tcpserver.Conn) func(context.Context, *tcpserver.Conn) {
	job, done := s.newUnstoredJob(s.options.Access.PrinterNamed(s.options.Printer), c.Host()), s.track(c.Host())
	job.delayed = true
	return func(ctx context.Context, c *tcpserver.Conn) {
		defer done(nil) // serve reports failures itself
		s.serve(ctx, c, job)
	}
}

// cutOff examines the error that ended a session between jobs. It returns an error if further jobs may have been lost.
func (s *session) cutOff(err error) error {
	if err == io.EOF && errors.Is(s.writeErr, syscall.ECONNRESET) { // the write has taken the error of the reset
		err = s.writeErr
	}
	ended := err == io.EOF || errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, tcpserver.ErrStopping)
	if ended || !s.heldUp || s.jobs == 0 {
		return nil
	}
	return fmt.Errorf("the connection broke after it had to wait, so anything after its first %d jobs is lost: %w", s.jobs, err)
}
