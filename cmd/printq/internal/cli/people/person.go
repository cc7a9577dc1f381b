// Package people has the commands for access tokens, roles, groups and people, and for signing in.
package people

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/access/directory"
	"printq/http/api"
	"printq/http/client"
)

func PersonCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "person", Short: "List, block or sign out directory users",
		Long: `Manage people who sign in through LDAP or OpenID Connect. PERSON is a user name, or an ID from
printq person list.

printq records each person at their first sign-in. To look up someone who has not signed in yet, use
printq sign-in check.`,
	}
	c.AddCommand(newPersonListCmd(a), newPersonShowCmd(a),
		newPersonActionCmd(a, "block", "Block a person's access immediately",
			"End a person's sessions and refuse their sign-ins until you run printq person unblock, even if\n"+
				"their directory account is active. Their jobs are kept.\n\n"+
				"With LDAP, you can also block someone who has never signed in."),
		newPersonActionCmd(a, "unblock", "Let a blocked person sign in again", ""),
		newPersonActionCmd(a, "sign-out", "End all sessions of a person",
			"End a person's sessions in all browsers and on all computers, for example after a phone is lost.\nThe person can sign in again."),
	)
	return c
}

var personColumns = []cli.Column[api.Person]{
	{Name: "ID", Value: func(p *api.Person) any { return p.ID }},
	{Name: "USER", Value: func(p *api.Person) any { return p.Login }},
	{Name: "STATE", Value: func(p *api.Person) any { return personState(p) }},
	{Name: "ROLES", Value: func(p *api.Person) any { return strings.Join(p.Roles, " ") }},
	{Name: "NAME", Value: func(p *api.Person) any { return p.Name }},
}

func personState(p *api.Person) string {
	switch {
	case p.Blocked && p.Disabled:
		return "blocked, disabled"
	case p.Blocked:
		return "blocked"
	case p.Disabled:
		return "disabled"
	}
	return "active"
}

func newPersonListCmd(a *cli.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list [TEXT]", Short: "List the people who have signed in",
		Long: `List the people who have signed in. Add TEXT to search their names and user names.

"Blocked" means that a printq administrator blocked the person. "Disabled" means that the account is
disabled in the directory.`,
		Example: "  printq person list\n  printq person list brien", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if limit < 1 {
				return cli.Usage("--limit must be at least 1, got %d", limit)
			}
			list, err := findPeople(c.Context(), a, strings.Join(args, ""), limit)
			if err != nil {
				return err
			}
			if list.More {
				defer fmt.Fprintln(a.Stderr, "printq: there are more people: give a part of a name, or raise --limit")
			}
			return cli.PrintList(a, list.People, personColumns)
		},
	}
	c.Flags().IntVar(&limit, "limit", 100, "list at most `N` people")
	return c
}

func findPeople(ctx context.Context, a *cli.App, text string, limit int) (list api.People, err error) {
	c, err := a.Client()
	if err != nil {
		return list, err
	}
	query := url.Values{"limit": {strconv.Itoa(limit)}}
	if text != "" {
		query.Set("find", text)
	}
	err = c.Get(ctx, "/v1/people", query, &list)
	return list, err
}

func newPersonShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show PERSON", Short: "Show a person's account, groups and roles",
		Long:    "Show the account, groups and roles that printq has recorded for a person. To see the directory's\ncurrent data, run printq sign-in check NAME.",
		Example: "  printq person show mobrien", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			list, err := findPeople(c.Context(), a, args[0], 1000)
			if err != nil {
				return err
			}
			found := slices.DeleteFunc(list.People, func(p api.Person) bool { return p.ID != args[0] && !sameName(p.Login, args[0]) })
			if slices.ContainsFunc(found, func(p api.Person) bool { return !p.Disabled }) { // the name has passed to somebody else
				found = slices.DeleteFunc(found, func(p api.Person) bool { return p.Disabled })
			}
			switch len(found) {
			case 0:
				return &api.Problem{Status: http.StatusNotFound, Title: "No such person", Detail: args[0] + ": see printq person list"}
			case 1:
				return cli.PrintOne(a, found[0], func(w io.Writer) { writePerson(w, &found[0]) })
			}
			detail := fmt.Sprintf("%d people have the user name %s: give the id from printq person list", len(found), args[0])
			return &api.Problem{Status: http.StatusConflict, Title: "More than one person", Detail: detail}
		},
	}
}

// sameName compares user names as servers do.
func sameName(a, b string) bool {
	return directory.Fold(a) == directory.Fold(b)
}

func writePerson(w io.Writer, p *api.Person) {
	cli.Fact(w, "id", p.ID)
	cli.Fact(w, "name", p.Name)
	cli.Fact(w, "user", p.Login)
	cli.Fact(w, "state", personState(p))
	cli.Fact(w, "source", p.Source)
	cli.Fact(w, "subject", p.Subject)
	facts(w, "groups", p.Groups)
	cli.Fact(w, "roles", cli.OrDash(strings.Join(p.Roles, " ")))
	if !p.Updated.IsZero() {
		cli.Fact(w, "updated", p.Updated.Format(time.RFC3339))
	}
}

// facts writes a name and its values, each on a line of its own: they may contain spaces and commas.
func facts(w io.Writer, name string, values []string) {
	for _, value := range values {
		cli.Fact(w, name, value)
		name = ""
	}
}

// newPersonActionCmd makes the command that posts to the route with its name.
func newPersonActionCmd(a *cli.App, name, short, long string) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: name + " PERSON", Short: short, Long: long, Example: "  printq person " + name + " mobrien", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if strings.TrimSpace(args[0]) == "" {
				return cli.Usage("PERSON must be a user name or an id: see printq person list")
			}
			cl, err := a.Client()
			if err != nil {
				return err
			}
			var p api.Person
			r := &client.Request{Method: http.MethodPost, Path: "/v1/people/" + url.PathEscape(args[0]) + "/" + name, Repeatable: true}
			if err := cl.Call(c.Context(), r, cause, &p); err != nil {
				return err
			}
			if a.Flags.Output != "table" {
				return cli.PrintOne(a, p, nil)
			}
			return cli.PrintList(a, []api.Person{p}, personColumns)
		},
	}
	a.CauseFlags(c, &cause)
	return c
}
