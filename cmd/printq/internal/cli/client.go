package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/login"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
)

// WithClient makes the RunE of a command that needs nothing but a client.
func (a *App) WithClient(do func(ctx context.Context, c *client.Client) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		c, err := a.Client()
		if err != nil {
			return err
		}
		return do(cmd.Context(), c)
	}
}

// WithName makes the RunE of a command whose first argument is a name, such as that of a printer.
func (a *App) WithName(do func(ctx context.Context, c *client.Client, name string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := a.Client()
		if err != nil {
			return err
		}
		return do(cmd.Context(), c, args[0])
	}
}

// Client returns a client for the servers in --server. It checks the global flags.
func (a *App) Client() (*client.Client, error) { return a.ClientFor(a.Servers()) }

// ClientFor is Client for other servers.
func (a *App) ClientFor(servers string) (*client.Client, error) {
	switch a.Flags.Output {
	case "table", "json", "ndjson":
	default:
		if strings.Contains(a.Flags.Output, "=") { // as for lp
			return nil, Usage("-o sets the output format: for a print option, write -O %s", a.Flags.Output)
		}
		return nil, Usage("--output must be table, json or ndjson, got %q", a.Flags.Output)
	}
	if a.Flags.Timeout <= 0 {
		return nil, Usage("--timeout must be above 0, got %v", a.Flags.Timeout)
	}
	sources := login.Sources{Token: a.Getenv(login.Env), Secret: config.SecretSource{Text: a.Getenv(config.SecretEnv)}}
	c, err := client.New(sources.Encrypt(servers), a.Flags.Timeout, connect.As(sources.Identity), connect.Stale(a.Flags.stale))
	if err != nil {
		return nil, Usage("%v", err)
	}
	return c, nil
}

// CopyFrom writes the body of an answer to w.
func CopyFrom(ctx context.Context, c *client.Client, path string, w io.Writer) error {
	resp, err := c.Do(ctx, &client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(w, resp.Body)
	return err
}

// suggestLogin adds the command that signs in to the error of a session that has ended.
func (a *App) suggestLogin(c *cobra.Command, err error) error {
	servers := cmp.Or(a.signedIn, a.Flags.server)
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Type != api.ProblemSignIn || p.Code != "" || c.Name() == "login" || a.Getenv(login.Env) != "" || !login.HasSession(servers) {
		return err
	}
	return fmt.Errorf("%w: printq login %s --user NAME", err, servers)
}
