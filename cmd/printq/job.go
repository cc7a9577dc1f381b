package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"printq/http/api"
	"printq/http/client"
)

func (a *app) newJobCmd() *cobra.Command {
	c := &cobra.Command{Use: "job", Short: "Show or change a job"}
	c.AddCommand(
		a.newJobShowCmd(), a.newJobEventsCmd(), a.newJobDocumentCmd(), a.newJobPriorityCmd(), a.newJobMoveCmd(), a.newJobReprintCmd(),
		a.newJobResolveCmd(), a.newJobStepAsideCmd(),
		a.newJobCancelCmd(), a.newJobHoldCmd(), a.newJobReleaseCmd(),
	)
	return c
}

// onJob makes the RunE of a command whose argument is the id of a job.
func (a *app) onJob(do func(ctx context.Context, c *client.Client, id uint64) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		id, err := parseJobID(args[0])
		if err != nil {
			return err
		}
		cl, err := a.client()
		if err != nil {
			return err
		}
		return do(c.Context(), cl, id)
	}
}

func parseJobID(arg string) (uint64, error) {
	id, err := strconv.ParseUint(arg, 10, 64)
	if err != nil || id == 0 {
		return 0, usage("job id must be a number from 1, got %q: printq jobs lists them", arg)
	}
	return id, nil
}

// postJob makes a request that changes or makes a job, and prints the job. A request without a key gets a random one.
// That alone does not make an answer to a doubt repeatable: cluster version 1 ignores its key.
func (a *app) postJob(ctx context.Context, c *client.Client, r client.Request, body any) error {
	r.Method, r.Key = http.MethodPost, cmp.Or(r.Key, rand.Text())
	var job api.Job
	if err := c.Call(ctx, &r, body, &job); err != nil {
		return err
	}
	defer a.reportParts(ctx, c, job)
	defer a.warnStopping(job)
	if m, is := body.(api.Move); is && m.Force {
		defer a.warnForced(job)
	}
	return printJobs(a, job)
}

// copyFrom writes the body of an answer to w.
func copyFrom(ctx context.Context, c *client.Client, path string, w io.Writer) error {
	resp, err := c.Do(ctx, &client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(w, resp.Body)
	return err
}

func keyFlag(c *cobra.Command, key *string) {
	c.Flags().StringVar(key, "key", "", "idempotency `KEY`: repeating the command with the same key does nothing more (default random)")
}

// causeFlags adds the flags that say for whom an action is, and why. Both are recorded in the job log.
func (a *app) causeFlags(c *cobra.Command, cause *api.Cause) {
	c.Flags().StringVar(&cause.For, "for", a.getenv("USER"), "record in the log that this is for `NAME`")
	c.Flags().StringVar(&cause.For, "by", cause.For, "alias of --for")
	_ = c.Flags().MarkHidden("by")
	c.Flags().StringVar(&cause.Why, "why", "", "record `REASON` in the log")
}
