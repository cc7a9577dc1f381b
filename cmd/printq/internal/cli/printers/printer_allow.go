package printers

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newPrinterAllowCmd(a *cli.App) *cobra.Command {
	var body api.AllowNetwork
	c := &cobra.Command{
		Use: "allow NAME NETWORK", Short: "Let clients of a network print without an access token",
		Long: `Let clients print by their address. This is for what cannot say who it is: software that prints over raw TCP or LPD, and
the IPP clients of Windows and Android. They can see and cancel the jobs that they have sent, but not get their documents.

IPP needs TLS unless the network is allowed with --plain. Anyone on the way can then read and change its documents. Passwords
and access tokens are never accepted without TLS. To require TLS again, repeat the command without --plain.`,
		Example: `  printq printer allow labels 10.1.0.0/16
  printq printer allow labels 10.1.0.7 --plain
  printq printer allow labels 10.1.0.0/16 --end`,
		Args: cobra.ExactArgs(2),
	}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		body.Network = args[1]
		return a.WithName(func(ctx context.Context, c *client.Client, name string) error {
			r := &client.Request{Method: http.MethodPost, Path: client.PrinterPath(name) + "/networks", Repeatable: !body.End}
			return changePrinter(ctx, a, c, r, body, "networks", "plain_networks")
		})(cmd, args)
	}
	c.Flags().BoolVar(&body.End, "end", false, "end the permission")
	c.Flags().BoolVar(&body.Plain, "plain", false, "also allow IPP without TLS")
	a.CauseFlags(c, &body.Cause)
	return c
}
