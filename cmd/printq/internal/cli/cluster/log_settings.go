package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newLogSettingsCmd(a *cli.App) *cobra.Command {
	var change api.LogChange
	c := &cobra.Command{
		Use: "settings", Short: "Show or change the audit log's retention and privacy settings",
		Long: `Show the audit log's settings. Add flags to change the settings for the whole cluster.

printq deletes lines that are older than --keep, and deletes the oldest lines when there are more
than --lines. Lowering either limit deletes lines permanently. Each line uses 400 to 700 bytes on
every member.

With --job-names=false, new lines omit job names. They also omit idempotency keys and messages from
printers, which can contain job names. Existing lines do not change.`,
		Example: `  printq log settings
  printq log settings --keep 365d --lines 200000000 --why 'for the auditors'
  printq log settings --job-names=false`,
		Args: cobra.NoArgs,
	}
	p := c.Flags()
	p.StringVar(&change.Keep, "keep", "", "keep lines for `TIME`, from 1h to 3660d (70d in a new cluster)")
	lines := p.Uint64("lines", 0, "keep at most `N` lines, from 10000 to 1000000000 (10000000 in a new cluster)")
	names := p.Bool("job-names", false, "include job names in new lines; use --job-names=false to omit them (true in a new cluster)")
	a.CauseFlags(c, &change.Cause)
	c.RunE = a.WithClient(func(ctx context.Context, cl *client.Client) error {
		if p.Changed("lines") {
			change.Lines = lines
		}
		if p.Changed("job-names") {
			change.JobNames = names
		}
		return logSettings(ctx, a, cl, change)
	})
	return c
}

func logSettings(ctx context.Context, a *cli.App, c *client.Client, change api.LogChange) (err error) {
	v := new(api.Cluster)
	if change == (api.LogChange{Cause: change.Cause}) {
		v, err = c.Cluster(ctx)
	} else {
		err = c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/log/settings", Repeatable: true}, change, v)
	}
	if err != nil {
		return err
	}
	if v.Log == (api.LogSettings{}) {
		return errors.New("the member is starting, and does not know the log's settings yet")
	}
	return cli.PrintOne(a, &v.Log, func(w io.Writer) {
		cli.Fact(w, "keep", inDays(v.Log.Keep))
		cli.Fact(w, "lines", v.Log.Lines)
		cli.Fact(w, "job names", v.Log.JobNames)
	})
}

// inDays writes a duration of whole days as people give it.
func inDays(duration string) string {
	const day = 24 * time.Hour
	if d, err := time.ParseDuration(duration); err == nil && d%day == 0 {
		return fmt.Sprintf("%dd", d/day)
	}
	return duration
}
