package jobs

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newJobMoveCmd(a *cli.App) *cobra.Command {
	var body api.Move
	var key string
	c := &cobra.Command{
		Use: "move ID --to PRINTER", Short: "Move a job to another printer",
		Long: `Move a job to another printer, where it starts at page 1. If it is printing, it stops first.

Use --force if the old printer does not answer. Pages that it may have printed are then recorded as in doubt.`,
		Example: "  printq job move 17 --to backup --why 'out of toner'", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			if body.Printer == "" {
				return cli.Usage("--to is missing: name the printer to move the job to; printq printers lists them")
			}
			return PostJob(ctx, a, c, client.Request{Path: client.JobPath(id) + "/move", Key: key, Repeatable: true}, body)
		}),
	}
	c.Flags().StringVar(&body.Printer, "to", "", "move the job to `PRINTER`")
	c.Flags().BoolVar(&body.Force, "force", false, "do not wait for the old printer")
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &body.Cause)
	return c
}
