package printers

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

func newPrinterRenameCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: "rename NAME NEW", Short: "Rename a printer, and keep the old name as an alias",
		Long: `Rename a printer. The old name becomes an alias, so clients can keep printing and waiting jobs keep
their place in the queue. You need the admin role for all printers.

The printer keeps its settings, devices, description, networks and roles. Aliases, redirects and the
default printer are updated to the new name.

All devices move to the new name in one step, which is refused while any of them is printing. If the
command is refused or interrupted, run it again.`,
		Example: "  printq printer rename ward4 ward4-laser", Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, names []string) error {
			return a.WithClient(func(ctx context.Context, c *client.Client) error {
				return (&renaming{a: a, c: c, cause: cause, to: names[1]}).run(ctx, names[0])
			})(cmd, nil)
		},
	}
	a.CauseFlags(c, &cause)
	return c
}

// A renaming makes the new name an alias, gives it what the old name has, and then lets the two change places. The printer
// works under its old name after each step, and each step can be repeated.
type renaming struct {
	a     *cli.App
	c     *client.Client
	cause api.Cause
	to    string

	old      api.Printer
	printers api.Printers
	tokens   api.AccessTokens
	groups   api.Groups
	targets  api.Targets
}

func (r *renaming) run(ctx context.Context, name string) error {
	if err := r.read(ctx, name); err != nil {
		return err
	}
	if r.old.AliasOf != r.to { // otherwise an earlier run has done it all
		if err := r.addName(ctx); err != nil {
			return withValidName(err, r.to)
		}
		if err := r.handOver(ctx); err != nil {
			if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "device-busy" { // its sentence is about a device that is gone
				p.Detail = "a job is printing: wait until it has ended, and if more follow, run printq printer pause " + r.old.Name
			}
			return fmt.Errorf("%w; %s still prints, and %s is an alias so far: run the command again to finish", err, r.old.Name, r.to)
		}
	}
	r.report()
	return changePrinter(ctx, r.a, r.c, &client.Request{Method: http.MethodGet, Path: client.PrinterPath(r.to), Repeatable: true}, nil)
}

// read fetches all that names the printer. Whoever may read it also has the right to make the changes.
func (r *renaming) read(ctx context.Context, name string) error {
	for _, x := range []struct {
		path string
		into any
	}{
		{client.PrinterPath(name), &r.old},
		{"/v1/tokens", &r.tokens},
		{"/v1/groups", &r.groups},
		{"/v1/printers", &r.printers},
	} {
		if err := r.c.Get(ctx, x.path, nil, x.into); err != nil {
			return err
		}
	}
	if err := r.c.Get(ctx, "/v1/targets", nil, &r.targets); err != nil && cli.ExitCode(err) != cli.ExitNotFound { // a server may have none
		return err
	}
	switch {
	case r.old.Name == r.to:
		return cli.Usage("the printer is called %s already", r.to)
	case r.old.RedirectTo != "" && r.old.AliasOf != r.to:
		return cli.Usage("printer %s is redirected: first run printq printer redirect %[1]s --back", r.old.Name)
	}
	return nil
}

// addName creates the alias, unless an earlier run has.
func (r *renaming) addName(ctx context.Context) error {
	for _, p := range r.printers.Printers {
		switch {
		case p.Name == r.to && fleet.IsTwin(&r.old, &p):
			return nil
		case p.Name != r.old.Name && strings.EqualFold(p.Name, r.to):
			return cli.Usage("printer %s exists already, with other settings than %s: choose another name, or remove it first", p.Name, r.old.Name)
		}
	}
	patch, err := fleet.Twin(&r.old)
	if err != nil {
		return err
	}
	create := &client.Request{Method: http.MethodPatch, Path: client.PrinterPath(r.to), Header: http.Header{"If-None-Match": {"*"}}, Repeatable: true}
	err = r.c.Call(ctx, create, withCause(patch, r.cause), nil)
	var now api.Printer
	if isProblem(err, api.ProblemPrecondition) && r.c.Get(ctx, create.Path, nil, &now) == nil && fleet.IsTwin(&r.old, &now) {
		return nil // the request was sent again after a failover
	}
	return err
}

// handOver gives the new name the roles, the states and at last the devices of the old one.
func (r *renaming) handOver(ctx context.Context) (err error) {
	post := func(path string, body any) {
		if err == nil {
			err = r.c.Call(ctx, &client.Request{Method: http.MethodPost, Path: path, Key: rand.Text(), Repeatable: true}, body, nil)
		}
	}
	for _, t := range r.tokens.Tokens {
		for _, role := range r.renamed(t.Roles) {
			post(fmt.Sprintf("/v1/tokens/%d/roles", t.ID), api.ChangeRole{Role: role, Cause: r.cause})
		}
	}
	for _, g := range r.groups.Groups {
		for _, role := range r.renamed(g.Roles) {
			post("/v1/groups/roles", api.ChangeGroupRole{Group: g.Name, Role: role, Cause: r.cause})
		}
	}
	path := client.PrinterPath(r.to)
	if !r.old.Accepting {
		post(path+"/reject", r.cause)
	}
	isOther := func(p api.Printer) bool { return p.Name != r.old.Name && p.Name != r.to }
	if r.old.Default || !slices.ContainsFunc(r.printers.Printers, isOther) { // the only printer is the default without saying so
		post(path+"/default", r.cause)
	}
	if r.old.AliasOf == "" {
		post(path+"/promote", r.cause)
	} else if r.old.Paused {
		post(path+"/pause", r.cause)
	}
	return err
}

// renamed returns the roles for the new name that correspond to those for the old one, unless they are there already.
func (r *renaming) renamed(roles []string) (missing []string) {
	for _, role := range roles {
		if kind, ok := strings.CutSuffix(role, ":"+r.old.Name); ok && !slices.Contains(roles, kind+":"+r.to) {
			missing = append(missing, kind+":"+r.to)
		}
	}
	return missing
}

// report names what does not follow the new name. A pattern may be meant to lose the printer, and a target has secrets that
// cannot be copied.
func (r *renaming) report() {
	note := func(format string, args ...any) {
		fmt.Fprintln(r.a.Stderr, cli.Printable("printq: "+fmt.Sprintf(format, args...)))
	}
	patterns := func(holder string, roles []string) {
		for _, role := range roles {
			if _, pattern, _ := strings.Cut(role, ":"); strings.HasSuffix(pattern, "*") && queue.Matches(pattern, r.old.Name) != queue.Matches(pattern, r.to) {
				note("warning: the role %s of %s covers only one of the two names: see printq grant --help", role, holder)
			}
		}
	}
	for _, t := range r.tokens.Tokens {
		patterns("the token "+t.Name, t.Roles)
	}
	for _, g := range r.groups.Groups {
		patterns("the group "+g.Name, g.Roles)
	}
	for _, t := range r.targets.Targets {
		covers := func(name string) bool {
			return slices.ContainsFunc(t.Printers, func(pattern string) bool { return queue.Matches(pattern, name) })
		}
		if covers(r.old.Name) && !covers(r.to) {
			note("warning: the notification target %s is not told about %s: remove it, and add it again with that name", t.Name, r.to)
		}
	}
	note("%s stays as an alias. Once no client uses it, run printq printer rm %[1]s", r.old.Name)
}
