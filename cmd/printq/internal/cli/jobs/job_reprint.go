package jobs

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newJobReprintCmd(a *cli.App) *cobra.Command {
	var body api.Reprint
	var key string
	c := &cobra.Command{
		Use: "reprint ID", Short: "Print a job's document again, as a new job",
		Example: "  printq job reprint 17 --from 5 -p backup", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			err := PostJob(ctx, a, c, client.Request{Path: client.JobPath(id) + "/reprint", Key: key, Repeatable: true}, body)
			return explainEnded(ctx, c, id, err)
		}),
	}
	c.Flags().Uint32Var(&body.From, "from", 1, "start at page or sheet `N`; in ZPL, at format N with all its labels")
	c.Flags().StringVarP(&body.Printer, "printer", "p", "", "print on `PRINTER` instead of the job's own printer")
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &body.Cause)
	return c
}
