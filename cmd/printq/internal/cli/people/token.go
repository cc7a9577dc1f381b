package people

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/texts"
)

func TokenCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "token", Short: "Create, list or revoke access tokens",
		Long: `An access token identifies a person or a program. The token's roles determine what it can do:

  submit    print; view, hold, release and cancel your own jobs
  operate   pause printers; move, resolve and cancel any job
  admin     change settings, devices, tokens and roles
  audit     read the audit log and the metrics
  metrics   read only the metrics

A role other than metrics can apply to all printers (submit), to one printer (submit:labels), or to
printers whose names start with a prefix (submit:ward4-*).`,
	}
	c.AddCommand(newTokenNewCmd(a), newTokenListCmd(a), newTokenQRCmd(a), newTokenRevokeCmd(a), newTokenConfirmCmd(a))
	return c
}

func newTokenNewCmd(a *cli.App) *cobra.Command {
	var body api.NewToken
	var lasts string
	c := &cobra.Command{
		Use: "new NAME", Short: "Create an access token",
		Long: `Create an access token for a person or a program. Save the token, because you cannot display it
again.

To use the token on the command line, run printq login. In a print dialog, enter the token as the
password, with any user name.

Jobs belong to NAME, so a name is refused if a token or a kept job has it. To give the same person
or program a new token, use --rotate, which keeps the roles. Then revoke the old token by its ID.`,
		Example: `  printq token new ann
  printq token new epic --role submit:labels --role submit:wristbands --expires 365d`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			body.Name = args[0]
			if lasts != "" {
				d, err := texts.Duration(lasts)
				if err != nil || d <= 0 {
					return cli.Usage("--expires must be a time such as 12h or 365d, got %q", lasts)
				}
				body.Expires = time.Now().Add(d).UTC().Round(time.Second)
			}
			cl, err := a.Client()
			if err != nil {
				return err
			}
			if body.Rotate && !c.Flags().Changed("role") {
				var earlier api.AccessTokens
				if err := cl.Call(c.Context(), &client.Request{Method: http.MethodGet, Path: "/v1/tokens"}, nil, &earlier); err != nil {
					return err
				}
				for _, t := range earlier.Tokens { // the newest is last
					if t.Name == body.Name {
						body.Roles = t.Roles
					}
				}
			}
			var made api.AccessToken
			if err := cl.Call(c.Context(), &client.Request{Method: http.MethodPost, Path: "/v1/tokens"}, body, &made); err != nil {
				return err
			}
			noteEmptyPatterns(c.Context(), a, made.Roles...)
			if a.Flags.Output != "table" {
				return cli.PrintOne(a, made, nil)
			}
			_, err = fmt.Fprintln(a.Stdout, made.Token)
			return err
		},
	}
	c.Flags().StringSliceVar(&body.Roles, "role", []string{"submit"}, "grant `ROLE`, ROLE:PRINTER or ROLE:PREFIX* to the token; repeatable")
	c.Flags().StringVar(&lasts, "expires", "", "expire the token after `TIME`, such as 12h or 365d (default never)")
	c.Flags().BoolVar(&body.Rotate, "rotate", false, "reuse the name of an earlier token, and give the new token access to its jobs")
	a.CauseFlags(c, &body.Cause)
	return c
}

var tokenColumns = []cli.Column[api.AccessToken]{
	{Name: "ID", Value: func(t *api.AccessToken) any { return t.ID }},
	{Name: "NAME", Value: func(t *api.AccessToken) any { return t.Name }},
	{Name: "ROLES", Value: func(t *api.AccessToken) any { return strings.Join(t.Roles, " ") }},
	{Name: "EXPIRES", Value: func(t *api.AccessToken) any { return date(t.Expires) }},
	{Name: "MADE", Value: func(t *api.AccessToken) any { return date(t.Made) }},
	{Name: "BY", Value: func(t *api.AccessToken) any { return cmp.Or(t.ByName, t.By) }},
}

func date(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.DateOnly)
}

func newTokenListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the access tokens", Example: "  printq token list", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			list, err := listTokens(ctx, c)
			if err != nil {
				return err
			}
			return cli.PrintList(a, list, tokenColumns)
		}),
	}
}

func listTokens(ctx context.Context, c *client.Client) ([]api.AccessToken, error) {
	var list api.AccessTokens
	err := c.Get(ctx, "/v1/tokens", nil, &list)
	return list.Tokens, err
}

func newTokenRevokeCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: "revoke TOKEN", Short: "Revoke access tokens by ID or name",
		Long:    "Revoke one access token by its ID, or all tokens with a given name. Their jobs are kept.",
		Example: "  printq token revoke ann\n  printq token revoke 3 --why 'the phone is lost'", Args: cobra.ExactArgs(1),
		RunE: onTokens(a, func(ctx context.Context, c *client.Client, t *api.AccessToken) error {
			return c.Call(ctx, &client.Request{Method: http.MethodDelete, Path: tokenPath(t)}, cause, nil)
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

func tokenPath(t *api.AccessToken) string { return "/v1/tokens/" + strconv.FormatUint(t.ID, 10) }

// onTokens makes the RunE of a command whose first argument is the id of an access token, or a name.
func onTokens(a *cli.App, do func(ctx context.Context, c *client.Client, t *api.AccessToken) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		cl, err := a.Client()
		if err != nil {
			return err
		}
		list, err := listTokens(c.Context(), cl)
		if err != nil {
			return err
		}
		found := false
		for i, t := range list {
			if t.Name == args[0] || strconv.FormatUint(t.ID, 10) == args[0] {
				found = true
				if err := do(c.Context(), cl, &list[i]); err != nil {
					return err
				}
			}
		}
		if !found {
			return &api.Problem{Type: api.ProblemNoToken, Status: http.StatusNotFound, Title: "No such access token", Detail: args[0] + ": see printq token list"}
		}
		return nil
	}
}
