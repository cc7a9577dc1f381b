package main

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"printq/http/api"
	"printq/http/client"
)

func (a *app) newGrantCmd() *cobra.Command {
	var body api.ChangeRole
	var changed []api.AccessToken
	c := &cobra.Command{
		Use: "grant TOKEN ROLE", Short: "Give a role to a person or program, or take it away",
		Long: `Give a role to the access token with an id, or to all tokens of a name. A role is submit, operate, admin or audit; for one
printer it is ROLE:PRINTER. printq token --help says what each may do.`,
		Example: `  printq grant ann operate
  printq grant ann operate:labels
  printq grant ann operate --take`,
		Args: cobra.ExactArgs(2),
	}
	give := a.onTokens(func(ctx context.Context, c *client.Client, t *api.AccessToken) error {
		err := c.Call(ctx, &client.Request{Method: http.MethodPost, Path: tokenPath(t) + "/roles", Repeatable: !body.Take}, body, t)
		changed = append(changed, *t)
		return err
	})
	c.RunE = func(c *cobra.Command, args []string) error {
		body.Role = args[1]
		if err := give(c, args); err != nil {
			return err
		}
		return printList(a, changed, tokenColumns)
	}
	c.Flags().BoolVar(&body.Take, "take", false, "take the role away")
	a.causeFlags(c, &body.Cause)
	return c
}

func (a *app) newPrinterAllowCmd() *cobra.Command {
	var body api.AllowNetwork
	c := &cobra.Command{
		Use: "allow NAME NETWORK", Short: "Let clients of a network print without an access token",
		Long: `Let clients print by their address. This is for what cannot say who it is: software that prints over raw TCP or LPD, and
Windows' own IPP driver. Their jobs belong to nobody.`,
		Example: `  printq printer allow labels 10.1.0.0/16
  printq printer allow labels 10.1.0.0/16 --end`,
		Args: cobra.ExactArgs(2),
	}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		body.Network = args[1]
		return a.onPrinter(func(ctx context.Context, c *client.Client, name string) error {
			r := &client.Request{Method: http.MethodPost, Path: client.PrinterPath(name) + "/networks", Repeatable: !body.End}
			return a.changePrinter(ctx, c, r, body)
		})(cmd, args)
	}
	c.Flags().BoolVar(&body.End, "end", false, "end the permission")
	a.causeFlags(c, &body.Cause)
	return c
}
