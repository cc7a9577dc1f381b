package people

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/client"
)

func CACmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "ca", Short: "Print the certificate that other software has to trust",
		Long: `Print the certificate of the cluster's authority, in PEM. Software that trusts it trusts all members, also after they have
renewed their own certificates. The command printq needs it only for the first sign-in with a password: see printq login.`,
		Example: `  printq ca > printq.pem
  curl --cacert printq.pem https://print-1:8631/livez`,
		Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error { return cli.CopyFrom(ctx, c, "/ca.pem", a.Stdout) }),
	}
}
