package main

import (
	"context"

	"github.com/spf13/cobra"

	"printq/http/client"
)

func (a *app) newJobEventsCmd() *cobra.Command {
	return &cobra.Command{
		Use: "events ID", Short: "Print the log lines about a job", Example: "  printq job events 17", Args: cobra.ExactArgs(1),
		RunE: a.onJob(func(ctx context.Context, c *client.Client, id uint64) error {
			return copyFrom(ctx, c, client.JobPath(id)+"/events", a.jsonOut())
		}),
	}
}
