package people

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

func GroupCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "group", Short: "List directory groups and their roles",
		Long: `People who sign in through LDAP or OpenID Connect get the roles of their groups. To grant a role to
a group, use printq grant --group. To see a person's groups, run printq sign-in check NAME.`,
	}
	c.AddCommand(&cobra.Command{
		Use: "list", Short: "List the groups that have roles", Example: "  printq group list", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			var list api.Groups
			if err := c.Get(ctx, "/v1/groups", nil, &list); err != nil {
				return err
			}
			if len(list.Groups) == 0 {
				defer a.Hint("no group has a role: to let all who can sign in print, run printq grant --group everyone submit")
			}
			return cli.PrintList(a, list.Groups, groupColumns)
		}),
	})
	return c
}

var groupColumns = []cli.Column[api.Group]{
	{Name: "GROUP", Value: func(g *api.Group) any { return g.Name }},
	{Name: "ROLES", Value: func(g *api.Group) any { return strings.Join(g.Roles, " ") }},
}

// changeGroupRole gives a group a role or takes it away, and prints the group.
func changeGroupRole(ctx context.Context, a *cli.App, body api.ChangeGroupRole) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	var list api.Groups
	if err := c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/groups/roles", Repeatable: !body.Take}, body, &list); err != nil {
		return err
	}
	if !body.Take {
		noteEmptyPatterns(ctx, a, body.Role)
		noteMissingGroup(ctx, a, c, body.Group)
	}
	changed := api.Group{Name: access.GroupName(body.Group), Roles: []string{}} // without roles it is not listed
	if i := slices.IndexFunc(list.Groups, func(g api.Group) bool { return g.Name == changed.Name }); i >= 0 {
		changed = list.Groups[i]
	}
	return cli.PrintList(a, []api.Group{changed}, groupColumns)
}

// noteMissingGroup warns if the directory lacks a group. That may be a typing error, or the group may be created later.
func noteMissingGroup(ctx context.Context, a *cli.App, c *client.Client, group string) {
	if access.GroupName(group) == queue.Everyone {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var found api.DirectoryGroups
	err := c.Get(ctx, "/v1/directory/groups", url.Values{"search": {group}, "limit": {"1"}}, &found)
	switch {
	case err != nil:
		fmt.Fprintln(a.Stderr, "printq: the role was given, but the group's name was not checked against the directory: see printq sign-in check")
	case found.Warning != "":
		fmt.Fprintf(a.Stderr, "printq: the role reaches nobody now, because %s\n", cli.Printable(found.Warning))
	}
}
