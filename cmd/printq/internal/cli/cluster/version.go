package cluster

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func VersionActionCmd(a *cli.App, action, short string) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: action, Short: short, Example: "  printq version " + action, Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			v := new(api.Cluster)
			r := &client.Request{Method: http.MethodPost, Path: "/v1/version/" + action, Repeatable: true}
			if err := c.Call(ctx, r, cause, v); err != nil {
				return err
			}
			return cli.PrintOne(a, v, func(w io.Writer) { cli.Fact(w, "cluster version", clusterVersion(v)) })
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

func clusterVersion(v *api.Cluster) string {
	if v.VersionHeld {
		return fmt.Sprintf("%d, held: printq version release lets it rise", v.Version)
	}
	return fmt.Sprint(v.Version)
}
