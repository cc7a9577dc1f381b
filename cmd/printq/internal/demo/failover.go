package demo

import (
	"context"
	"fmt"
	"time"

	"printq/http/api"
	"printq/http/client"
	"printq/internal/wait"
)

// A failover is a leader that was killed while a page of a job printed, and the one that took over.
type failover struct {
	killed, next int // members
	job          *api.Job
	gap          time.Duration // the longest between two accepted jobs until the killed member was back
}

func (f failover) String() string {
	return fmt.Sprintf("member %d led and was killed while page %d of %d of job %d printed; member %d took over",
		f.killed, f.job.Printed+1, f.job.Units, f.job.ID, f.next)
}

// killLeader kills the leader while the job prints. It starts it again once the others accept jobs.
func killLeader(ctx context.Context, c *cluster, t *traffic, o Options, job *api.Job) (f failover, err error) {
	if f.job, err = waitUntilPrinting(ctx, c, job); err != nil {
		return f, err
	}
	m, err := c.leader(ctx)
	if err != nil {
		return f, err
	}
	m.kill()
	killed := time.Now()
	o.Progress("member %d, the leader, was killed while page %d of %d of job %d printed", m.id, f.job.Printed+1, f.job.Units, job.ID)
	// An answer of the killed leader may still be on its way, so the first 20 ms do not count.
	for !t.acceptedSince(killed.Add(20 * time.Millisecond)) {
		if err := pause(ctx); err != nil {
			return f, fmt.Errorf("no job has been accepted since member %d was killed: %w", m.id, err)
		}
	}
	next, err := c.leader(ctx)
	if err != nil {
		return f, err
	}
	f.killed, f.next = m.id, next.id
	o.Progress("member %d leads", next.id)
	if err := c.start(m); err != nil {
		return f, err
	}
	if err := m.waitReady(ctx); err != nil {
		return f, err
	}
	o.Progress("member %d is back", m.id)
	f.gap = t.longestGap()
	return f, nil
}

// waitUntilPrinting waits until a fifth of the job is printed, and returns the job as it is then.
func waitUntilPrinting(ctx context.Context, c *cluster, job *api.Job) (*api.Job, error) {
	for job.Printed < job.Units/5 {
		if api.Ended(job.State) {
			return nil, fmt.Errorf("job %d is %s before a fifth of it was printed: %s", job.ID, job.State, job.Reason)
		}
		if err := pause(ctx); err != nil {
			return nil, fmt.Errorf("job %d does not print: it is %s, %d pages are out (%s %s): %w",
				job.ID, job.State, job.Printed, job.Reason, job.Waits, err)
		}
		next := new(api.Job)
		if err := c.client.Get(ctx, client.JobPath(job.ID), nil, next); err != nil {
			return nil, err
		}
		job = next
	}
	return job, nil
}

func pause(ctx context.Context) error { return wait.Sleep(ctx, 5*time.Millisecond) }
