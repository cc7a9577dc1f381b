package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/login"
	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
	"printq/internal/texts"
)

func LoginCmd(a *cli.App) *cobra.Command {
	var user, caFile string
	c := &cobra.Command{
		Use: "login SERVER", Short: "Sign in to a cluster with an access token or a password",
		Long: `Sign in with an access token, or with --user and your directory (LDAP) password. The command reads
the token or password from standard input. Your sign-in is saved in your configuration directory,
readable only by you, until you run printq logout.

Later commands connect to this cluster. Sign in again after its members change. You still need
--server or PRINTQ_SERVER if you are signed in to several clusters, or if this machine runs a
member, because the local member takes precedence.

Your password is never saved. It is exchanged for a session, which lasts 13 hours by default. If you
list several members, the command uses the first member that works. The password is sent only if the
member's certificate is trusted by one of these:

  - your system
  - the certificate authority in --ca
  - the certificate authority from your last sign-in to that cluster

A token is sent only if the member's certificate comes from the cluster's authority, or if your
system trusts the certificate for the address that the member had when you signed in.

On a member's own machine, anyone who can read the cluster's secret or open the data directory is an
administrator, and need not sign in. Use sudo printq with the deb or rpm package, or printq
--server DIR otherwise.`,
		Example: `  printq login print-1
  printq login 10.0.0.1:8631 < token
  printq login print-1,print-2,print-3 --user mobrien --ca printq.pem`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if !c.Flags().Changed("user") {
				return loginWithToken(c.Context(), a, args[0], caFile)
			}
			if strings.TrimSpace(user) == "" {
				return cli.Usage("--user must be your user name in the directory")
			}
			return loginWithPassword(c.Context(), a, args[0], caFile, user)
		},
	}
	c.Flags().StringVarP(&user, "user", "u", "", "sign in as `NAME` with your directory password")
	c.Flags().StringVar(&caFile, "ca", "", "send the password only to members that match the CA certificate in `FILE`, from printq ca")
	return c
}

// loginWithToken reads a token, and keeps it for each server. A person at a terminal may turn to a password instead.
func loginWithToken(ctx context.Context, a *cli.App, servers, caFile string) error {
	cl, err := client.New(servers, a.Flags.Timeout)
	if err != nil {
		return cli.Usage("%v", err)
	}
	for _, server := range cl.Servers() {
		if err := login.CheckServer(server); err != nil {
			return err
		}
	}
	prompt, directory := "access token: ", a.Keyboard() != nil && login.HasDirectory(ctx, servers)
	if directory {
		prompt = "access token (or press Enter to use your user name and password): "
	}
	line, err := a.ReadSecret(ctx, prompt)
	if err != nil {
		return err
	}
	text := texts.Word([]byte(line))
	if text == "" && directory {
		return loginWithPassword(ctx, a, servers, caFile, "")
	}
	if _, err := access.ParseToken(text); err != nil {
		return cli.Usage("%v; for a password in your organization's directory, add --user NAME", err)
	}
	if cl, err = client.New(servers, a.Flags.Timeout, connect.As(login.Sources{Token: text}.Identity)); err != nil {
		return err
	}
	for i, server := range cl.Servers() {
		if err := logIn(ctx, a, cl.Only(server), cl.Servers()[:i+1], text); err != nil {
			return err
		}
	}
	a.NoteUnusedLogin()
	return nil
}

// logIn keeps a token for the last of the named servers if that accepts it.
func logIn(ctx context.Context, a *cli.App, c *client.Client, named []string, token string) error {
	server, who := named[len(named)-1], new(api.Caller)
	err := c.Get(ctx, "/v1/whoami", nil, who)
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return fmt.Errorf("%s was not sent the token: it belongs to another cluster, or its administrator has given it a certificate "+
			"that this computer does not trust (%w)", stranger.Server, stranger.Err)
	}
	if err != nil {
		return err
	}
	if err := login.Keep(server, token, memberURLs(who.Members)...); err != nil {
		return err
	}
	if err := login.KeepServers(token, named, who.Members); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.Stdout, "you are %s at %s\n", cli.Printable(who.Name), server)
	return err
}

// memberURLs returns the URLs of the members on other machines.
func memberURLs(addrs []string) (urls []string) {
	for _, addr := range addrs {
		if addr != "" && !connect.IsLoopback(addr) {
			urls = append(urls, "https://"+addr)
		}
	}
	return urls
}

func WhoAmICmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "whoami", Short: "Show who you are signed in as, and your roles", Example: "  printq whoami", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			who := new(api.Caller)
			if err := c.Get(ctx, "/v1/whoami", nil, who); err != nil {
				return err
			}
			return cli.PrintOne(a, who, func(w io.Writer) {
				cli.Fact(w, "name", cmp.Or(who.FullName, who.Name, "nobody: you have not said who you are"))
				if who.FullName != "" {
					cli.Fact(w, "id", who.Name)
				}
				cli.Fact(w, "roles", cli.OrDash(strings.Join(who.Roles, " ")))
				cli.Fact(w, "from", who.From)
				if who.Insecure {
					cli.Fact(w, "note", "the member runs with --insecure: anybody may do anything")
				}
			})
		}),
	}
}
