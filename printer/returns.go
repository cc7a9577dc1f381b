package printer

import (
	"time"

	"printq/queue"
)

// returns counts the attempts in a row that have failed at a fenced device. In a pool, each is closed and its job given back. The
// close succeeds and ends the trouble, so the job may return at once: without a backoff of its own, that would fill the log.
type returns struct {
	backoff
	attempt uint64 // the last one
}

// freeReturns is how many attempts may fail before the next one waits.
const freeReturns = 2

// noteReturn takes an operation that has failed.
func (c *Core) noteReturn(now time.Time, op *Operation, err error) {
	r := &c.returns
	if c.drive.Class != queue.Fenced || !r.begins(op) {
		return
	}
	pause := doubled(firstRetry, r.count)
	if !unmade(err) { // another device may print the job that waits here
		pause = min(pause, attendedRetry)
	}
	*r = returns{backoff{count: r.count + 1, until: now.Add(pause)}, op.Work.Attempt}
}

// begins reports whether an operation works on a new attempt.
func (r *returns) begins(op *Operation) bool {
	return (op.Kind == PrintUnit || op.Kind == CountPages) && op.Work.Attempt != r.attempt
}

// delays reports whether an operation has to wait.
func (r *returns) delays(now time.Time, op *Operation) bool {
	return r.begins(op) && r.count > freeReturns && now.Before(r.until)
}
