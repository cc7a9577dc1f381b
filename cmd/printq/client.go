package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/login"
	"printq/cmd/printq/internal/secret"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
)

// withClient makes the RunE of a command that needs nothing but a client.
func (a *app) withClient(do func(ctx context.Context, c *client.Client) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		c, err := a.client()
		if err != nil {
			return err
		}
		return do(cmd.Context(), c)
	}
}

// client returns a client for the servers in --server. It checks the global flags.
func (a *app) client() (*client.Client, error) { return a.clientFor(a.servers()) }

// clientFor is client for other servers.
func (a *app) clientFor(servers string) (*client.Client, error) {
	switch a.flags.output {
	case "table", "json", "ndjson":
	default:
		return nil, usage("--output must be table, json or ndjson, got %q", a.flags.output)
	}
	if a.flags.timeout <= 0 {
		return nil, usage("--timeout must be above 0, got %v", a.flags.timeout)
	}
	sources := login.Sources{Token: a.getenv(login.Env), Secret: secret.Source{Text: a.getenv(secret.Env)}}
	c, err := client.New(sources.Encrypt(servers), a.flags.timeout, connect.As(sources.Identity), connect.Stale(a.flags.stale))
	if err != nil {
		return nil, usage("%v", err)
	}
	return c, nil
}

// servers returns the value of --server. Whoever names neither a server nor a credential, and can open the administrator's
// socket of the packaged member, gets that.
func (a *app) servers() string {
	if a.flags.serverFlag.Changed || cmp.Or(a.getenv("PRINTQ_SERVER"), a.getenv(login.Env), a.getenv(secret.Env)) != "" {
		return a.flags.server
	}
	return cmp.Or(a.installed.runningMember(), a.flags.server)
}

// copyFrom writes the body of an answer to w.
func copyFrom(ctx context.Context, c *client.Client, path string, w io.Writer) error {
	resp, err := c.Do(ctx, &client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(w, resp.Body)
	return err
}

// suggestLogin adds the command that signs in to the error of a session that has ended.
func (a *app) suggestLogin(c *cobra.Command, err error) error {
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Type != api.ProblemSignIn || p.Code != "" || c.Name() == "login" || a.getenv(login.Env) != "" || !login.HasSession(a.flags.server) {
		return err
	}
	return fmt.Errorf("%w: printq login %s --user NAME", err, a.flags.server)
}
