package stream

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/printer/internal/witness"
	"printq/queue"
)

// Unless it waits for the close (waiteof), a job for a printer without status completes when the printer has received it.
// If the printer then resets the connection, it may have dropped the end of the job. A job that has ended cannot be put in doubt,
// so the reset is logged, and polls report it as a warning of the printer.

const (
	// lateResetTime is how long polls report such a reset.
	lateResetTime = time.Hour
	// maxLateResets is how many jobs the warning names.
	maxLateResets = 8
)

// lateResets holds the completed jobs whose connections were reset. Connections that close in the background also use it.
type lateResets struct {
	mu            sync.Mutex
	closesInOrder bool // the printer has done so before; some printers end every connection with a reset
	jobs          []uint64
	latest        time.Time
}

// watchForLateReset is called before the connection of a job is closed without waiting.
func (s *sending) watchForLateReset() {
	if !s.d.socket || s.d.o.noWaitEOF || !s.jobSent || !s.holdsUnits() || s.sent.Out < s.w.Job.Total() {
		return
	}
	ctx, resets, job := s.ctx, &s.d.lateResets, s.w.Job.ID
	s.onReset = func() {
		if resets.add(job) {
			witness.LateReset(ctx, job)
		}
	}
}

// endClosed ends a connection of which printq has closed its side, and notes how the printer has ended it.
func (d *Device) endClosed(c *connection) {
	if c.closedInOrder() {
		d.lateResets.mu.Lock()
		d.lateResets.closesInOrder = true
		d.lateResets.mu.Unlock()
	} else if c.onReset != nil && c.wasReset() {
		c.onReset()
	}
	c.end()
}

// add records a reset, and reports whether it is unusual for this printer.
func (r *lateResets) add(job uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closesInOrder {
		return false
	}
	if time.Since(r.latest) >= lateResetTime {
		r.jobs = nil
	}
	r.jobs, r.latest = append(r.jobs[max(0, len(r.jobs)+1-maxLateResets):], job), time.Now()
	return true
}

// warn adds recent resets to what a poll has found, unless the printer has stopped.
func (r *lateResets) warn(c *queue.Condition) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.latest) >= lateResetTime || queue.Blocked(c) {
		return
	}
	var jobs []string
	for _, id := range slices.Sorted(slices.Values(r.jobs)) {
		jobs = append(jobs, fmt.Sprint("job ", id))
	}
	c.Reasons = slices.Insert(c.Reasons, 0, witness.LateResetReason)
	c.Detail = fmt.Sprintf("check the printout of %s: the printer reset the connection, so the end may be missing", strings.Join(jobs, ", "))
}
