package main

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"printq/http/api"
	"printq/http/client"
)

func (a *app) newVersionCmd() *cobra.Command {
	c := &cobra.Command{
		Use: "version", Short: "Print the version, or hold the cluster version during an upgrade",
		Long: `Print the version of this program, and the commit that it was built from.

The members of a cluster go by the rules of one cluster version. After all of them were upgraded, the leader raises it by
itself, and the old program cannot be used any more. To try a new program first, hold the cluster version before the
upgrade, and release it when you are satisfied.`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.stdout, "printq", thisBuild())
			return err
		},
	}
	c.AddCommand(
		a.newVersionActionCmd("hold", "Keep the cluster version, so that the old program can be used again"),
		a.newVersionActionCmd("release", "Let the cluster version rise with the members' programs"),
	)
	return c
}

func (a *app) newVersionActionCmd(action, short string) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: action, Short: short, Example: "  printq version " + action, Args: cobra.NoArgs,
		RunE: a.withClient(func(ctx context.Context, c *client.Client) error {
			v := new(api.Cluster)
			r := &client.Request{Method: http.MethodPost, Path: "/v1/version/" + action, Repeatable: true}
			if err := c.Call(ctx, r, cause, v); err != nil {
				return err
			}
			return printOne(a, v, func(w io.Writer) { fact(w, "cluster version", clusterVersion(v)) })
		}),
	}
	a.causeFlags(c, &cause)
	return c
}

func clusterVersion(v *api.Cluster) string {
	if v.VersionHeld {
		return fmt.Sprintf("%d, held: printq version release lets it rise", v.Version)
	}
	return fmt.Sprint(v.Version)
}
