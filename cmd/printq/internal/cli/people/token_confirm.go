package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newTokenConfirmCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	var yes bool
	c := &cobra.Command{
		Use: "confirm", Short: "Check and confirm the access tokens and roles after a restore",
		Long: `A restore brings back the tokens and roles that were revoked after the backup. Tokens and people can
therefore only submit jobs until you run this command on a member's machine.

The command lists the tokens and the groups' roles, lets you revoke tokens, and asks you to confirm.
Before you confirm, also repeat any printq grant --take, person block and person sign-out.`,
		Example: "  sudo printq token confirm", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			for confirmed := false; !confirmed; {
				tokens, err := printAccess(ctx, a, c)
				switch {
				case err != nil:
					return err
				case yes:
					confirmed = true
				case !a.Interactive():
					return cli.Usage("nothing was confirmed: check the list, run printq token revoke where needed, and then add --yes")
				default:
					if confirmed, err = revokeOrConfirm(ctx, a, c, tokens, cause); err != nil {
						return err
					}
				}
			}
			return c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/access/confirm", Repeatable: true}, cause, nil)
		}),
	}
	c.Flags().BoolVar(&yes, "yes", false, "confirm the list without asking")
	a.CauseFlags(c, &cause)
	return c
}

// printAccess lists the tokens and the groups that have roles, and returns the tokens.
func printAccess(ctx context.Context, a *cli.App, c *client.Client) ([]api.AccessToken, error) {
	var all struct {
		api.AccessTokens
		api.Groups
	}
	if err := cmp.Or(c.Get(ctx, "/v1/tokens", nil, &all.AccessTokens), c.Get(ctx, "/v1/groups", nil, &all.Groups)); err != nil {
		return nil, err
	}
	if a.Flags.Output != "table" {
		return all.Tokens, cli.PrintOne(a, all, nil)
	}
	if err := cli.PrintList(a, all.Tokens, tokenColumns); err != nil || len(all.Groups.Groups) == 0 {
		return all.Tokens, err
	}
	fmt.Fprintln(a.Stdout)
	return all.Tokens, cli.PrintList(a, all.Groups.Groups, groupColumns)
}

// revokeOrConfirm asks about the list, and revokes the token that the answer names.
func revokeOrConfirm(ctx context.Context, a *cli.App, c *client.Client, tokens []api.AccessToken, cause api.Cause) (confirmed bool, err error) {
	err = a.Ask(ctx, "Enter a token's ID to revoke it, or yes to confirm the list: ", "nothing was confirmed", func(answer string) error {
		if confirmed = answer == "yes" || answer == "y"; confirmed {
			return nil
		}
		for _, t := range tokens {
			if answer == fmt.Sprint(t.ID) {
				return c.Call(ctx, &client.Request{Method: http.MethodDelete, Path: tokenPath(&t)}, cause, nil)
			}
		}
		return errors.New("that is neither yes nor an ID in the list; Ctrl-C stops without confirming")
	})
	return confirmed, err
}
