package jobs

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/client"
)

func newJobEventsCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "events ID", Short: "Print the log lines about a job", Example: "  printq job events 17", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			return cli.CopyFrom(ctx, c, client.JobPath(id)+"/events", a.JSONOut())
		}),
	}
}
