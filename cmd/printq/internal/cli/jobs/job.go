// Package jobs has the commands that submit, preview, list and change jobs.
package jobs

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func JobCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{Use: "job", Short: "Show or change a job"}
	cli.AddGroup(c, cli.EveryDay, cli.AsList(JobsCmd(a)), newJobShowCmd(a), newJobResolveCmd(a), newJobCancelCmd(a), newJobReleaseCmd(a), newJobMoveCmd(a), newJobReprintCmd(a))
	cli.AddGroup(c, cli.LessOften, newJobHoldCmd(a), newJobStepAsideCmd(a), newJobPriorityCmd(a), newJobEventsCmd(a), newJobDocumentCmd(a))
	return c
}

// onJob makes the RunE of a command whose argument is the id of a job.
func onJob(a *cli.App, do func(ctx context.Context, c *client.Client, id uint64) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		id, err := parseJobID(args[0])
		if err != nil {
			return err
		}
		cl, err := a.Client()
		if err != nil {
			return err
		}
		return do(c.Context(), cl, id)
	}
}

func parseJobID(arg string) (uint64, error) {
	id, err := strconv.ParseUint(arg, 10, 64)
	if err != nil || id == 0 {
		return 0, cli.Usage("job id must be a number from 1, got %q: printq jobs lists them", arg)
	}
	return id, nil
}

// PostJob makes a request that changes or makes a job, and prints the job. A request without a key gets a random one.
func PostJob(ctx context.Context, a *cli.App, c *client.Client, r client.Request, body any) error {
	r.Method, r.Key = http.MethodPost, cmp.Or(r.Key, rand.Text())
	var job api.Job
	if err := c.Call(ctx, &r, body, &job); err != nil {
		return err
	}
	if m, ok := body.(api.Reprint); ok {
		defer warnLeftOut(a, &job, m.From)
	}
	defer reportParts(ctx, a, c, job)
	defer warnStopping(a, job)
	return printJobs(a, job)
}
