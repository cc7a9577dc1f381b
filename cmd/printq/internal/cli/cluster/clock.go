package cluster

import (
	"context"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func ClockCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	confirm := &cobra.Command{
		Use: "confirm", Short: "Say that the members' clocks are right", Args: cobra.NoArgs,
		Long: `Say that the members' clocks are right. Check them first.

If they have jumped ahead, whatever is too old by them is deleted. If the log's time is ahead of them, it is set back.`,
		Example: "  printq clock confirm --why 'time server repaired'",
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			v := new(api.Cluster)
			if err := c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/clock/confirm", Repeatable: true}, cause, v); err != nil {
				return err
			}
			return cli.PrintOne(a, v, func(w io.Writer) { cli.Fact(w, "clocks", "confirmed") })
		}),
	}
	a.CauseFlags(confirm, &cause)
	c := &cobra.Command{Use: "clock", Short: "Answer an alarm about the time"}
	c.AddCommand(confirm)
	return c
}
