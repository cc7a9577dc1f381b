package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/texts"
)

// A waitTime is the value of --wait: a duration, or forever.
type waitTime time.Duration

const (
	forever     = "forever"
	waitForever = waitTime(1<<63 - 1)
)

// Set implements pflag.Value.
func (w *waitTime) Set(text string) error {
	if text == forever {
		*w = waitForever
		return nil
	}
	d, err := texts.Duration(text)
	*w = waitTime(d)
	return err
}

// Type implements pflag.Value.
func (w *waitTime) Type() string { return "time" }

func (w *waitTime) String() string {
	if *w == 0 {
		return ""
	}
	return time.Duration(*w).String()
}

// await follows a job to its end, and says at once when it needs a person. With attention, it stops there instead.
// It returns the job as last seen, even with an error.
func await(ctx context.Context, a *cli.App, c *client.Client, job *api.Job, wait time.Duration, attention bool) (*api.Job, error) {
	bar := a.NewBar(fmt.Sprintf("job %d", job.ID), int64(progressOf(job).Total))
	defer bar.Done()
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	known := job.Warnings
	need := ""
	step := ""
	tell := func(j *api.Job) {
		if j.NeedsPerson != "" && (j.NeedsPerson != need || j.NextStep != step) {
			bar.Clear()
			fmt.Fprintln(a.Stderr, cli.Printable(fmt.Sprintf("printq: job %d needs a person, and --wait goes on waiting: %s", j.ID, why(j))))
		}
		need, step = j.NeedsPerson, j.NextStep
	}
	follow := c.Follow
	if attention {
		follow, tell = followUntilAttention(c), func(*api.Job) {}
	}
	tell(job)
	job, err := follow(limited, job, func(j *api.Job) {
		if !slices.Equal(j.Warnings, known) {
			bar.Clear()
			a.Warn(fmt.Sprint("job ", j.ID), j.Warnings, known...)
			known = j.Warnings
		}
		tell(j)
		bar.Set(int64(progressOf(j).Out), why(j))
	})
	state := job.State
	if w := why(job); w != "" {
		state += " (" + w + ")"
	}
	switch {
	case err != nil && ctx.Err() == nil && limited.Err() != nil:
		return job, fmt.Errorf("%w: after %v job %d is still %s", cli.ErrWait, wait, job.ID, state)
	case err != nil:
		return job, fmt.Errorf("job %d is accepted, but its state cannot be read: %w", job.ID, err)
	case !api.Ended(job.State):
		return job, fmt.Errorf("%w: job %d is %s", client.ErrNeedsPerson, job.ID, state)
	case job.State != "completed":
		return job, fmt.Errorf("%w: job %d is %s: see printq job events %d", cli.ErrAborted, job.ID, state, job.ID)
	}
	return job, nil
}

// followUntilAttention returns a replacement for c.Follow that also returns when the job is held or needs a person.
func followUntilAttention(c *client.Client) func(context.Context, *api.Job, func(*api.Job)) (*api.Job, error) {
	return func(ctx context.Context, job *api.Job, changed func(*api.Job)) (*api.Job, error) {
		last, err := c.WaitForAttention(ctx, job.ID)
		job = cmp.Or(last, job)
		changed(job)
		if errors.Is(err, client.ErrNeedsPerson) || errors.Is(err, client.ErrNotCompleted) { // the job's state says so, too
			err = nil
		}
		return job, err
	}
}
