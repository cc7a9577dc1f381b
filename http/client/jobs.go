package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"printq/http/api"
)

// Job returns a job as it is now.
func (c *Client) Job(ctx context.Context, id uint64) (*api.Job, error) {
	return c.callForJob(ctx, &Request{Method: http.MethodGet, Path: JobPath(id)}, nil)
}

// JobByKey returns the job that this user has made under an idempotency key, or [ErrNotFound] or [ErrJobGone]. A submit that is
// still on its way may make the job later, so it is only safe to submit again under the same key.
func (c *Client) JobByKey(ctx context.Context, key string) (*api.Job, error) {
	var list api.Jobs
	if err := c.Get(ctx, "/v1/jobs", url.Values{"key": {key}}, &list); err != nil {
		return nil, err
	}
	if len(list.Jobs) == 0 {
		return nil, fmt.Errorf("job with key %q: %w", key, ErrNotFound)
	}
	return &list.Jobs[0], nil
}

// Cancel cancels a job. One that is printing stops after its current page. If it has ended, the error is [ErrConflict].
func (c *Client) Cancel(ctx context.Context, id uint64) (*api.Job, error) {
	return c.callForJob(ctx, &Request{Method: http.MethodPost, Path: JobPath(id) + "/cancel", Key: rand.Text(), Repeatable: true}, nil)
}

// Act cancels, holds, releases, moves or reprints many jobs at once, and returns the result for each. action is that verb. The jobs
// change in their queue order, and a failover leaves none of them behind. A call that is repeated with the same key returns the first
// results. If key is empty, Act generates one for its own retries.
func (c *Client) Act(ctx context.Context, action, key string, jobs api.Action) (results []api.BatchItem, err error) {
	r := &Request{Method: http.MethodPost, Path: "/v1/jobs:" + url.PathEscape(action), Key: cmp.Or(key, rand.Text()), Repeatable: true}
	err = c.Call(ctx, r, jobs, &results)
	return results, err
}

// Resolve passes on what a person has found on the paper of a job in doubt, so that the job can go on. Set the answer's Doubt
// to the ID of the job's InDoubt: then it is retried, and never taken for a later doubt, which gives [ErrConflict].
func (c *Client) Resolve(ctx context.Context, id uint64, answer api.Resolve) (*api.Job, error) {
	r := &Request{Method: http.MethodPost, Path: JobPath(id) + "/resolve", Key: rand.Text(), Repeatable: answer.Doubt != 0}
	return c.callForJob(ctx, r, answer)
}

func (c *Client) callForJob(ctx context.Context, r *Request, in any) (*api.Job, error) {
	job := new(api.Job)
	if err := c.Call(ctx, r, in, job); err != nil {
		return nil, err
	}
	return job, nil
}

// Wait waits until a job has ended or needs a person. The error is nil only if the job is completed; see [ErrNeedsPerson] and
// [ErrNotCompleted]. With any error, Wait returns the job as last seen, or nil if it never saw it.
//
// A job whose printer is off, paused or out of paper goes on by itself later, so Wait keeps waiting until ctx ends. The job's
// Waits says why. To learn of a printer that needs a person, use [Client.WaitForAttention].
func (c *Client) Wait(ctx context.Context, id uint64) (*api.Job, error) {
	return c.wait(ctx, id, false)
}

// WaitForAttention is like [Client.Wait], but also returns [ErrNeedsPerson] as soon as the job's NeedsAttention is set, as when the
// printer has a jam or is paused. Such a job continues automatically once the cause is fixed, so do not submit it again.
func (c *Client) WaitForAttention(ctx context.Context, id uint64) (*api.Job, error) {
	return c.wait(ctx, id, true)
}

func (c *Client) wait(ctx context.Context, id uint64, attention bool) (*api.Job, error) {
	job, err := c.Job(ctx, id)
	done := func() bool { return api.Settled(job.State, job.Reason) || attention && job.NeedsAttention }
	for err == nil && !done() {
		job, err = c.nextChange(ctx, job, attention)
	}
	switch {
	case err != nil || job.State == "completed":
		return job, err
	case api.Ended(job.State):
		return job, fmt.Errorf("%w: job %d is %s (%s)", ErrNotCompleted, id, job.State, job.Reason)
	}
	return job, fmt.Errorf("%w: job %d: %s", ErrNeedsPerson, id, job.Waits)
}

// Follow waits until a job has ended in any way, also while it is held. It calls changed, which may be nil, with each new state
// that it sees, for example to show progress. It returns the job as last seen, even with an error.
func (c *Client) Follow(ctx context.Context, job *api.Job, changed func(*api.Job)) (_ *api.Job, err error) {
	for !api.Ended(job.State) {
		if job, err = c.nextChange(ctx, job, false); err != nil {
			return job, err
		}
		if changed != nil {
			changed(job)
		}
	}
	return job, nil
}

// pollWait is how long a server may delay its answer to a poll. pollPause is the time between polls that it answers at once.
const (
	pollWait  = 20 * time.Second
	pollPause = 50 * time.Millisecond
)

// nextChange returns the job after its next change, or after pollWait. With attention, it waits until the job is settled or needs a
// person instead. With an error it returns the job as last seen.
func (c *Client) nextChange(ctx context.Context, job *api.Job, attention bool) (*api.Job, error) {
	query := url.Values{"index": {strconv.FormatUint(job.Changed, 10)}, "wait": {pollWait.String()}}
	if attention {
		query = url.Values{"until": {"attention"}, "wait": {pollWait.String()}}
	}
	next, err := c.callForJob(ctx, &Request{Method: http.MethodGet, Path: JobPath(job.ID), Query: query, Wait: pollWait}, nil)
	if err != nil {
		return job, err
	}
	if next.Changed == job.Changed { // a server that is stopping answers at once
		select {
		case <-time.After(pollPause):
		case <-ctx.Done():
			return next, ctx.Err()
		}
	}
	return next, nil
}
