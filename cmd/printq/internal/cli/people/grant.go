package people

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

func GrantCmd(a *cli.App) *cobra.Command {
	var body api.ChangeRole
	var group string
	var changed []api.AccessToken
	c := &cobra.Command{
		Use: "grant {TOKEN | --group NAME} ROLE", Short: "Grant or revoke a role for an access token or a group",
		Long: `Grant a role to an access token, or to a group in your organization's directory. TOKEN is a token's
ID, or a name to select all tokens with that name. Use --take to revoke the role.

The roles are submit, operate, admin, audit and metrics (see printq token --help). ROLE:PRINTER
limits a role to one printer. ROLE:PREFIX* covers all printers whose names start with PREFIX,
including printers that you add later.

Group names are not case-sensitive. The group "everyone" contains all people who can sign in. If the
LDAP directory does not have the group, the command grants the role and shows a warning.`,
		Example: `  printq grant ann operate
  printq grant ann operate:labels
  printq grant ann operate --take
  printq grant --group everyone submit
  printq grant --group 'Ward 4 nurses' 'operate:ward4-*'`,
		Args: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("group") {
				return cobra.ExactArgs(1)(c, args)
			}
			return cobra.ExactArgs(2)(c, args)
		},
	}
	give := onTokens(a, func(ctx context.Context, c *client.Client, t *api.AccessToken) error {
		err := c.Call(ctx, &client.Request{Method: http.MethodPost, Path: tokenPath(t) + "/roles", Repeatable: !body.Take}, body, t)
		changed = append(changed, *t)
		return err
	})
	c.RunE = func(c *cobra.Command, args []string) error {
		body.Role = args[len(args)-1]
		if c.Flags().Changed("group") {
			return changeGroupRole(c.Context(), a, api.ChangeGroupRole{Group: group, Role: body.Role, Take: body.Take, Cause: body.Cause})
		}
		if err := give(c, args); err != nil {
			if p, ok := errors.AsType[*api.Problem](err); ok && p.Type == api.ProblemNoToken {
				return fmt.Errorf("%w; for a group, add --group", err)
			}
			return err
		}
		if !body.Take {
			noteEmptyPatterns(c.Context(), a, body.Role)
		}
		return cli.PrintList(a, changed, tokenColumns)
	}
	c.Flags().StringVar(&group, "group", "", "grant the role to the group `NAME`")
	c.Flags().BoolVar(&body.Take, "take", false, "revoke the role")
	a.CauseFlags(c, &body.Cause)
	return c
}

// noteEmptyPatterns says which of the roles are for a pattern that matches no printer. That may be meant, or be a typing error.
func noteEmptyPatterns(ctx context.Context, a *cli.App, roles ...string) {
	var list api.Printers
	for _, role := range roles {
		_, pattern, _ := strings.Cut(role, ":")
		if !strings.HasSuffix(pattern, "*") {
			continue
		}
		if list.Printers == nil {
			if c, err := a.Client(); err != nil || c.Get(ctx, "/v1/printers", nil, &list) != nil {
				return // the role was given, which matters more
			}
		}
		if !slices.ContainsFunc(list.Printers, func(p api.Printer) bool { return queue.Matches(pattern, p.Name) }) {
			fmt.Fprintf(a.Stderr, "printq: no printer matches %s now: the role counts for those that are added later\n", cli.Printable(pattern))
		}
	}
}
