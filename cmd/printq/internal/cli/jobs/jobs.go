package jobs

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// jobColumns are the columns of printq jobs, and of every other table of jobs.
var jobColumns = []cli.Column[api.Job]{
	{Name: "ID", Value: func(j *api.Job) any { return j.ID }},
	{Name: "PRINTER", Value: func(j *api.Job) any { return j.Printer }},
	{Name: "STATE", Value: func(j *api.Job) any { return j.State }},
	{Name: "PRINTED", Value: func(j *api.Job) any { printed, all, _ := progress(j); return fmt.Sprintf("%d/%d", printed, all) }},
	{Name: "COPIES", Value: func(j *api.Job) any { return j.Copies }},
	{Name: "PRIORITY", Value: func(j *api.Job) any { return j.Priority }},
	{Name: "USER", Value: func(j *api.Job) any { return senderCell(j) }},
	{Name: "NAME", Value: func(j *api.Job) any { return j.Name }},
	{Name: "WHY", Value: func(j *api.Job) any { return whyAndWarnings(j) }},
}

func PrintJobs(a *cli.App, jobs ...api.Job) error { return cli.PrintList(a, jobs, jobColumns) }

// units is what a job prints in all copies: pages, or whole documents if their pages cannot be printed one by one.
func units(j *api.Job) uint64 { return uint64(j.Units) * uint64(j.Copies) }

// why says why a job does not print, or why it ended. It is empty if the state says it all.
func why(j *api.Job) string {
	switch {
	case stoppedAs[j.Stopping] != "":
		return strings.TrimSuffix("not "+stoppedAs[j.Stopping]+" yet; "+j.Waits, "; ")
	case j.Waits != "":
		return j.Waits
	case j.State == "processing" || j.State == "completed":
		return ""
	case j.Reason == queue.ReleaseExpired:
		return "nobody released it in time"
	}
	return j.Reason
}

// whyAndWarnings is why, with a pointer to the job's warnings, which are too long for a table.
func whyAndWarnings(j *api.Job) string {
	if len(j.Warnings) == 0 {
		return why(j)
	}
	return strings.TrimPrefix(fmt.Sprintf("%s; has warnings: printq job show %d", why(j), j.ID), "; ")
}

func JobsCmd(a *cli.App) *cobra.Command {
	var printer, state, user, owner string
	var limit int
	c := &cobra.Command{
		Use: "jobs", Short: "List jobs, newest first",
		Long: `List jobs, newest first.

USER is the verified owner. A name that the sender has only claimed follows in parentheses: ana(bob?), or (bob?) from a
client that has not signed in. PRINTED counts pages, sheets that hold several, or copies if the pages are not known.`,
		Example: `  printq jobs -p office --state pending,held,processing,stopped
  printq jobs --user ada -o ndjson`,
		Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			if limit < 1 {
				return cli.Usage("--limit must be at least 1, got %d", limit)
			}
			q := url.Values{}
			for name, value := range map[string]string{"printer": printer, "state": state, "user": user, "owner": owner} {
				if value != "" {
					q.Set(name, value)
				}
			}
			jobs, err := ListJobs(ctx, c, q, limit)
			if err != nil {
				return err
			}
			if err = PrintJobs(a, jobs...); err == nil && q.Has("cursor") {
				fmt.Fprintf(a.Stderr, "printq: there are more jobs than these %d: raise --limit to list them\n", len(jobs))
			}
			return err
		}),
	}
	p := c.Flags()
	p.StringVarP(&printer, "printer", "p", "", "list only jobs of `PRINTER`")
	p.StringVar(&state, "state", "", "list only jobs in one of `STATE,...`: pending, held, processing, stopped, completed, canceled, aborted")
	p.StringVar(&user, "user", "", "list only jobs of `USER`, whether verified or claimed")
	p.StringVar(&owner, "owner", "", "list only jobs whose verified owner is `OWNER`: the name of a token, or the id of a person")
	p.IntVar(&limit, "limit", 100, "list at most `N` jobs")
	return c
}

// ListJobs reads up to limit jobs, page by page. It leaves a cursor in q if there are more.
func ListJobs(ctx context.Context, c *client.Client, q url.Values, limit int) ([]api.Job, error) {
	const pageSize = 1000
	var jobs []api.Job
	for len(jobs) < limit {
		q.Set("limit", strconv.Itoa(min(limit-len(jobs), pageSize)))
		var list api.Jobs
		if err := c.Get(ctx, "/v1/jobs", q, &list); err != nil {
			return nil, err
		}
		jobs = append(jobs, list.Jobs...)
		if list.Cursor == "" {
			q.Del("cursor")
			break
		}
		q.Set("cursor", list.Cursor)
	}
	return jobs, nil
}
